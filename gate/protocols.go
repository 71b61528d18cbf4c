package gate

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/machine"
)

// protocol is one round or proposal, as its proposer deals with it.
type protocol interface {
	// advance reads how it stands, and does what is the proposer's to do. It returns nil until it has ended.
	advance(ctx context.Context) (*ending, error)
	// judge reads one of its events. The outcome is empty unless the event ends it.
	judge(event string, data json.RawMessage) (approved bool, outcome string)
	// requirement says who must approve, for a decision that has ended without them.
	requirement() string
	// withdraw spares the others a decision that nobody waits for, if the protocol
	// has a way. Otherwise it ends with its timeout.
	withdraw(ctx context.Context)
}

// ending is what a node says about a decision that has ended.
type ending struct {
	event      string // the type of the last event; empty if its time is not known
	at         machine.Stamp
	objections []Objection
}

// protocolOf is what the action with this id opens, and its subject.
func protocolOf(r *policy.Rule, c *client.Client, id string) (protocol, string) {
	switch {
	case r.Agora != nil:
		id = c.Me().ID + "/" + id
		return agoraRound{c, id, r.Agora}, id
	case r.ACP != nil:
		return acpProposal{c, id, r.ACP}, id
	}
	return deliberaticRound{c, id, r.Deliberatic}, id
}

// agoraRound resolves by itself once it has its approvals, or can no longer get them.
type agoraRound struct {
	client *client.Client
	id     string
	rule   *policy.Agora
}

func (r agoraRound) requirement() string {
	if r.rule.Ruled() {
		return "the rule of " + r.rule.Domain + " must be met"
	}
	return fmt.Sprintf("%d approvers must vote yes, and neither the gate nor a grant without authority counts", r.rule.Approvals)
}

func (r agoraRound) advance(ctx context.Context) (*ending, error) {
	v, err := client.Query(ctx, r.client, agora.QueryGet, agora.GetParams{RoundID: r.id})
	if err != nil {
		return nil, err
	}
	if v.Resolution != nil {
		return &ending{"agora.resolved", machine.Stamp(v.Resolution.ResolvedAt), r.objections(v)}, nil
	}
	if v.Proposal.Approvals == 0 { // no vote in it could count, so the voters are spared
		err = r.veto(ctx, unrecordedReason)
	}
	return nil, err
}

func (r agoraRound) objections(v agora.View) (out []Objection) {
	for _, veto := range v.Vetoes {
		if veto.AgentID != r.client.Me().ID {
			out = append(out, Objection{veto.AgentID, "veto", veto.Reason})
		}
	}
	for _, voter := range v.Proposal.Voters {
		if vote, ok := v.Votes[voter]; ok && vote.Choice != agora.Yes {
			out = append(out, Objection{voter, string(vote.Choice), vote.Reason})
		} else if !ok && v.Resolution.Outcome == agora.TimedOut {
			out = append(out, Objection{By: voter, Kind: "silent"})
		}
	}
	return out
}

func (r agoraRound) veto(ctx context.Context, reason string) error {
	if _, _, err := client.Do(ctx, r.client, agora.KindVeto, agora.VetoBody{RoundID: r.id, Reason: reason}); err != nil {
		return err
	}
	_, _, err := client.Do(ctx, r.client, agora.KindEvaluate, agora.EvaluateBody{RoundID: r.id})
	return err
}

func (r agoraRound) withdraw(ctx context.Context) {
	_ = r.veto(ctx, "the caller no longer waits") // or its timeout ends it
}

func (r agoraRound) judge(event string, data json.RawMessage) (bool, string) {
	var e struct {
		Resolution agora.Resolution
		Approval   *machine.Approval
	}
	if event != "agora.resolved" || json.Unmarshal(data, &e) != nil {
		return false, ""
	}
	// The tally keeps the yes of a revoked voter. Where such votes have met a quorum, the caller explains that.
	if a := e.Approval; a != nil && e.Resolution.Tally != nil && (a.Approved || e.Resolution.Outcome != agora.Approved) {
		e.Resolution.Tally.YesWeight = float64(len(a.By))
	}
	switch res := e.Resolution; {
	case res.Veto != nil && res.Veto.AgentID == r.client.Me().ID:
		return false, res.Veto.Reason
	case res.Withdrawal != nil && res.Withdrawal.Reason != "":
		return false, "withdrawn: " + res.Withdrawal.Reason
	case res.Tally == nil:
		return false, string(res.Outcome)
	case res.Outcome == agora.Approved && res.Tally.YesWeight < float64(r.rule.Approvals): // abstentions met the quorum
		return false, fmt.Sprintf("only %v of %v approvals", res.Tally.YesWeight, r.rule.Approvals)
	case res.Outcome == agora.Rejected && uint64(res.Tally.YesWeight)+res.Tally.VotersRegistered-res.Tally.VotesCast < r.rule.Approvals:
		return false, fmt.Sprintf("rejected, %v yes and %v no: %v approvals cannot be reached any more", res.Tally.YesWeight, res.Tally.NoWeight, r.rule.Approvals)
	default:
		return res.Outcome == agora.Approved, fmt.Sprintf("%s, %v yes and %v no", res.Outcome, res.Tally.YesWeight, res.Tally.NoWeight)
	}
}

// acpProposal waits for a human too, once it is escalated.
type acpProposal struct {
	client *client.Client
	id     string
	rule   *policy.ACP
}

func (p acpProposal) requirement() string {
	if p.rule.Human {
		return "a human with authority in " + p.rule.Domain + " must approve"
	}
	return fmt.Sprintf("%d participants with authority in %s must respond, and a human decides for them only after a tie or with `override: true`", p.rule.Quorum, p.rule.Domain)
}

func (p acpProposal) advance(ctx context.Context) (*ending, error) {
	v, err := client.Query(ctx, p.client, acp.QueryGet, acp.GetParams{ProposalID: p.id})
	if err != nil || v.Status != acp.Resolved && v.Status != acp.Expired {
		return nil, err
	}
	var objections []Objection
	for _, r := range v.Responses {
		if r.ResponseType == acp.Challenge {
			o := Objection{By: r.ParticipantID, Kind: "challenge"}
			if r.Reason != nil {
				o.Reason = *r.Reason
			}
			objections = append(objections, o)
		}
	}
	for _, d := range v.Decisions {
		if d.Outcome == acp.Rejected && d.Trigger == acp.ByHand && d.Actor != "" {
			objections = append(objections, Objection{d.Actor, "reject", v.ResolutionNote})
		}
	}
	if v.Resolution == nil {
		return &ending{objections: objections}, nil
	}
	return &ending{"acp.decided", v.Resolution.DecidedAt.Stamp(), objections}, nil
}

func (acpProposal) withdraw(context.Context) {}

func (acpProposal) judge(event string, data json.RawMessage) (bool, string) {
	var e acp.DecisionEvent
	switch {
	case event != "acp.decided" || json.Unmarshal(data, &e) != nil || e.Outcome == acp.OutcomeEscalated:
		return false, ""
	case e.Supersedes != "" && e.Actor == "":
		return false, "no human answered in time"
	case e.Trigger == acp.ByTimeout: // ACP §8.2 would approve on a single response
		return false, "the quorum was not met in time"
	case e.Trigger == acp.ByHand && e.Actor == "":
		return false, "rejected by the cluster; its note says why"
	case e.Trigger == acp.ByHand:
		return e.Outcome == acp.Approved, fmt.Sprintf("%s by %s", e.Outcome, e.Actor)
	}
	return e.Outcome == acp.Approved, fmt.Sprintf("%s, %s for and %s against", e.Outcome, e.VotesFor, e.VotesAgainst)
}

// deliberaticRound approves by the verdict "allow".
type deliberaticRound struct {
	client *client.Client
	id     string
	rule   *policy.Deliberatic
}

func (deliberaticRound) requirement() string {
	return "two thirds of the participants or a reviewer whom the policy names must confirm, and neither the gate nor a grant without authority counts"
}

const answerAllow = `"` + string(policy.Allow) + `"`

func (r deliberaticRound) advance(ctx context.Context) (*ending, error) {
	v, err := client.Query(ctx, r.client, deliberatic.QueryGet, deliberatic.RoundParams{Round: r.id})
	if err != nil || v.Verdict == nil {
		return nil, err
	}
	var objections []Objection
	allows, denies := map[string]bool{}, map[string]bool{} // by position
	for _, a := range v.Arguments {
		allows[a.ID] = string(a.Answer) == answerAllow
		denies[a.ID] = a.Kind == deliberatic.PositionKind && !allows[a.ID]
	}
	for _, a := range v.Arguments {
		switch {
		case a.Withdrawn != 0:
		case denies[a.ID], a.Kind == deliberatic.SupportKind && denies[a.Target]:
			objections = append(objections, Objection{a.Author, "deny", a.Text})
		case a.Kind == deliberatic.ChallengeKind && allows[a.Target]:
			objections = append(objections, Objection{a.Author, "challenge", a.Text})
		}
	}
	for _, m := range v.Members {
		if m != nil && m.Vote != nil && !m.Vote.Accept && allows[m.Vote.Winner] {
			objections = append(objections, Objection{By: m.Agent, Kind: "reject"})
		}
	}
	if v.Verdict.Reviewer != "" && !allows[v.Verdict.Winner] {
		objections = append(objections, Objection{By: v.Verdict.Reviewer, Kind: "reject"})
	}
	return &ending{deliberatic.DecidedEvent, v.Verdict.DecidedAt, objections}, nil
}

func (deliberaticRound) withdraw(context.Context) {}

func (r deliberaticRound) judge(event string, data json.RawMessage) (bool, string) {
	var v deliberatic.Verdict
	switch {
	case event != deliberatic.DecidedEvent || json.Unmarshal(data, &v) != nil:
		return false, ""
	case v.Status != deliberatic.PhaseVerdict:
		return false, "no verdict: " + strings.ReplaceAll(v.Reason, "_", " ")
	}
	return string(v.Answer) == answerAllow, "the verdict is " + string(v.Answer)
}
