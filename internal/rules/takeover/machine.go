// Package takeover is the machine "gate": it lets a retried tool call take over the decision
// that an earlier attempt has opened, and lets exactly one attempt consume that decision.
// It also records how a decided call has ended, and keeps the standing approvals and the
// requests to which programs have given an id. For the timeline, it takes agents' batches and logs a
// summary of each decision.
//
// A gate first sends gate.hold, then proposes the call in an action whose id the hold
// names, or under the spare id that it gets if that is taken. The machine records
// the hash of that action as it is applied. A later attempt compares the hash with the
// proposal that it would have made, so not even the holder of the gate's key can pass off
// another decision as the call's.
package takeover

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

// Name is the machine's name and the first word of its kinds.
const Name = "gate"

var (
	anybody = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}
	table   = machine.NewTable[*step](Name)
)

// The actions and the query.
var (
	KindHold = machine.DeclareAction(table, "hold", anybody, "Wait for the decision on a tool call, taking over from an earlier attempt at the same call.",
		(*step).hold, machine.Since(feature.Takeover), machine.Binding)
	KindRelease = machine.DeclareAction(table, "release", anybody, "Record that an attempt at a tool call no longer waits.",
		(*step).release, machine.Since(feature.Takeover))
	KindConsume = machine.DeclareAction(table, "consume", anybody, "Consume the decision on a tool call, which only one attempt can do.",
		(*step).consume, machine.Since(feature.Takeover), machine.Binding)
	KindReport = machine.DeclareAction(table, "report", anybody, "Record whether a decided tool call ran, which only its proposer can do.",
		(*step).report, machine.Since(feature.CallReports))
	QueryGet = machine.DeclareQuery(table, "get",
		"Show whether a request waits for the decision on a tool call, or has consumed it, and whether the call ran.",
		(*step).get)

	KindUse = machine.DeclareAction(table, "use", anybody, "Have a tool call approved by your standing approvals, or else offer one to its approvers.",
		(*step).use, machine.Since(feature.StandingApprovals), machine.Binding)
	KindAllow = machine.DeclareAction(table, "allow", anybody, "Extend your coming yes for a tool call to the calls like it, within what its requester offers.",
		(*step).allow, machine.Since(feature.StandingApprovals))
	KindRevoke = machine.DeclareAction(table, "revoke", anybody, "Revoke a standing approval.",
		(*step).revoke, machine.Since(feature.StandingApprovals), machine.Binding)
	QueryStanding = machine.DeclareQuery(table, "standing", "List the standing approvals that concern you.", (*step).list)

	KindStart = machine.DeclareAction(table, "start", anybody, "Start the approved call of one of your requests, which only one caller can do.",
		(*step).startRequest, machine.Since(feature.Requests), machine.Binding)
	KindFinish = machine.DeclareAction(table, "finish", anybody, "Record how one of your requests has ended.",
		(*step).finishRequest, machine.Since(feature.Requests), machine.Binding)
	KindWithdraw = machine.DeclareAction(table, "withdraw", anybody, "Withdraw one of your requests whose call has not been started.",
		(*step).withdrawRequest, machine.Since(feature.Requests), machine.Binding)
	QueryRequest  = machine.DeclareQuery(table, "request", "Show one of your requests by its id.", (*step).showRequest)
	QueryRequests = machine.DeclareQuery(table, "requests", "List your requests that are decided and not finished.", (*step).listRequests)
	QueryHeld     = machine.DeclareQuery(table, "held", "Show the call of yours that a retry with this key would take over.", (*step).held)
	QueryWaiting  = machine.DeclareQuery(table, "waiting", "List your tool calls that wait for a decision.", (*step).listWaiting)

	KindRedeem = machine.DeclareAction(table, "redeem", anybody, "Use the approval of a push, as its git server.",
		(*step).redeem, machine.Since(feature.Changes), machine.Binding)
	KindRetract = machine.DeclareAction(table, "retract", anybody, "Withdraw the approval of a push that its server has not used.",
		(*step).retract, machine.Since(feature.Changes), machine.Binding)
	QueryTicket = machine.DeclareQuery(table, "ticket",
		"Show whether a git server can still use an approval that you have asked for or given.", (*step).showTicket)

	KindLog = machine.DeclareAction(table, "log", anybody,
		"Report a batch of your tool calls for the timeline.", (*step).logBatch, machine.Since(feature.Activity))
	QueryAgents = machine.DeclareQuery(table, "agents",
		"List the agents whose calls you may read, with their policy and their last report.", (*step).listAgents)
)

// CodeTakenOver refuses an attempt that a later one has replaced.
const CodeTakenOver = "taken_over"

// CodeReported refuses a report that contradicts an earlier one.
const CodeReported = "already_reported"

// Machine implements machine.Machine.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine {
	return &Machine{Base: machine.NewBase(table, func(s *machine.Step) *step { return &step{s} })}
}

type step struct{ *machine.Step }

// React implements machine.Machine: it records who has proposed a tool call, the proposal
// that a hold or an offer has announced, and what becomes of an offer.
func (*Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if b, ok := e.Data.(clock.SetBack); ok {
		s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
		return nil, errors.Join(s.setBack(b.From-b.To), s.setBackStanding(b.From-b.To), s.setBackPermits(b.From-b.To))
	}
	if voiding.Triggers(ctx, e) {
		s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
		return nil, errors.Join(s.markVoid(), voiding.Begin(tx, ctx))
	}
	if ctx.Version >= feature.Lapsing && mayRevoke(e) {
		return nil, (&step{&machine.Step{Tx: tx, Ctx: ctx}}).beginReview()
	}
	if ctx.Version >= feature.Authority && e.Type == "acp.configured" {
		return nil, machine.Save(tx, configuredAt+e.Subject, ctx.Seq)
	}
	if ctx.Version >= feature.StandingApprovals && (approval.Decides(e.Type) || e.Type == "deliberatic.escalated") {
		s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
		err := errors.Join(s.noteRefusal(e), s.issueTicket(e), s.closeSummary(e), s.decideRequest(e), s.permitDecided(e), s.follow(e))
		return s.Events, err
	}
	if ctx.Cause == nil || e.Type != "agora.proposed" && e.Type != "acp.submitted" && e.Type != "deliberatic.opened" {
		return nil, nil
	}
	s, action := &step{&machine.Step{Tx: tx, Ctx: ctx}}, ctx.Cause.Action()
	if err := s.proposed(action, e); err != nil {
		return nil, err
	}
	return nil, errors.Join(s.openSummary(action, e), s.opened(action, e.Subject))
}

// Due implements machine.Machine: it voids requests, deletes expired standing approvals and the holds that
// can no longer be consumed, and withdraws the requests whose approval no longer holds.
func (*Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	if err := s.sweepVoided(); err != nil {
		return nil, err
	}
	if err := standingEnds.Settle(tx, ctx.Now+1, ctx.Work, s.expireStanding); err != nil {
		return nil, err
	}
	if err := ends.Settle(tx, ctx.Now+1, ctx.Work, s.expireHold); err != nil {
		return nil, err
	}
	err := s.sweepLapsed()
	return s.Events, err
}

// Next implements machine.Machine.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) { return voiding.Next(tx, firstEnd) }

func firstEnd(tx machine.Tx) (first machine.Stamp, found bool, err error) {
	for _, schedule := range []machine.Schedule{ends, standingEnds, permitEnds} {
		at, has, unread := schedule.First(tx)
		first = slices.MinFunc([]machine.Stamp{first, at}, machine.CompareDeadlines)
		found, err = found || has, errors.Join(err, unread)
	}
	return first, found, err
}

// MayRead implements machine.Machine. A batch is for those who oversee its agent. The events under
// a restricted ACP proposal or Agora round are for those who may read that.
func (*Machine) MayRead(_ machine.Tx, ctx machine.Ctx, reader, subject string) (bool, error) {
	if agent := activity.AgentOf(subject); agent != "" {
		return activity.Reader{ID: reader}.Oversees(ctx.World, agent)
	}
	world, ok := ctx.World.(roster.Querier)
	if !ok {
		return false, nil
	}
	query, field := "acp.get", "proposal_id"
	if strings.Contains(subject, "/") { // a proposal's id is a ULID
		query, field = "agora.get", "roundId"
	}
	var decision struct{ Withheld bool }
	text, err := world.Query(query, reader, canon.MustMarshal(map[string]string{field: subject}))
	if _, refused := machine.IsRefusal(err); refused {
		return false, nil
	}
	return err == nil && json.Unmarshal(text, &decision) == nil && !decision.Withheld, err
}
