package agora

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

var (
	speakers = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}
	table    = machine.NewTable[*step]("agora")
)

// The kinds of action.
var (
	KindPropose  = machine.DeclareAction(table, "propose", speakers, "Open a round to vote on an action, with voters, a quorum or a number of approvals, and optional vetoers and timeout.", (*step).propose)
	KindVote     = machine.DeclareAction(table, "vote", speakers, "Vote yes, no or abstain; your most recent vote counts.", (*step).vote)
	KindDelegate = machine.DeclareAction(table, "delegate", speakers, "Delegate your vote to another voter; a vote of your own overrides the delegation.", (*step).delegate)
	KindRevoke   = machine.DeclareAction(table, "revoke", speakers, "Revoke your delegation in a round.", (*step).revoke)
	KindVeto     = machine.DeclareAction(table, "veto", speakers, "Veto a round with a reason, regardless of the votes.", (*step).veto, machine.Binding)
	KindEvaluate = machine.DeclareAction(table, "evaluate", speakers, "Resolve a round if it has been vetoed or has reached its quorum.", (*step).evaluate, machine.Binding)

	KindAcknowledge = machine.DeclareAction(table, "acknowledge", speakers, "Acknowledge another member's emergency, which takes it out of your inbox, and usually out of the other members'.",
		(*step).acknowledge, machine.Since(feature.Authority))
)

// The queries.
var (
	QueryGet      = machine.DeclareQuery(table, "get", "Show a round with its votes, vetoes and resolution.", (*step).get)
	QueryList     = machine.DeclareQuery(table, "list", "List rounds in name order or newest first, optionally filtered by status, outcome or text.", (*step).list)
	QueryDissents = machine.DeclareQuery(table, "dissents", "List dissents, optionally of one round or one agent.", (*step).dissents)
)

// Machine is Agora as a replicated state machine, named "agora". It has no
// state of its own: everything is in its keys.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine {
	return &Machine{Base: machine.NewBase(table, func(s *machine.Step) *step { return &step{s} })}
}

// step is one action being applied, what is due, or one query.
type step struct{ *machine.Step }

// Result is the answer of every action.
type Result struct {
	Origin
	Status     Status      `json:"status"`
	Decidable  bool        `json:"decidable"` // a veto or the quorum applies: agora.evaluate resolves it
	Tally      Tally       `json:"tally"`
	Resolution *Resolution `json:"resolution"` // null while pending
	// Approval is present once a tool call or a round with approvals is resolved. Only agora.get and
	// the event have its approvers.
	Approval *machine.Approval `json:"approval,omitempty"`
}

func (s *step) propose(b ProposeBody) (Result, error) { return s.open(b, firstTerms{}) }

func (s *step) open(b ProposeBody, terms firstTerms) (Result, error) {
	id := s.Actor + "/" + cmp.Or(b.ID, s.ID)
	if taken, err := archive.Taken(s.Tx, keyRound+id, id); err != nil {
		return Result{}, err
	} else if taken {
		return Result{}, machine.Refuse(machine.CodeAlreadyExists, "give the round another id", "there is a round %s already", id)
	}
	if err := approval.CheckRequest(s.Step, b.Request, b.Action); err != nil {
		return Result{}, err
	}
	domain, err := s.governing(b.Domain)
	if err != nil {
		return Result{}, err
	}
	rule, err := s.convene(domain, b)
	if err != nil {
		return Result{}, err
	}
	p, err := s.proposal(id, b, rule)
	if err != nil {
		return Result{}, err
	}
	r := &record{
		firstTerms: terms, Domain: b.Domain, Held: b.Held, AutoEvaluate: b.AutoEvaluate || b.Approvals > 0,
		Tally: Tally{VotersRegistered: uint64(len(p.Voters))}, Approval: s.request(p), Opening: approval.Open(s.Step),
		StartWithinMS: b.StartWithinMS, Handover: s.handoverOf(p),
	}
	if err := s.putUnderRule(r, p, domain, rule); err != nil {
		return Result{}, err
	}
	if r.ActionHash, err = canon.HexHash(p.Action); err != nil {
		return Result{}, err
	}
	if err := s.insert(r, p); err != nil {
		return Result{}, err
	}
	if err := s.indexIDs(r); err != nil {
		return Result{}, err
	}
	parties := concerned(p)
	if err := s.indexHistory(r, parties); err != nil {
		return Result{}, err
	}
	s.emit(r, "agora.proposed", proposedEvent{
		Origin: r.origin(), Voters: p.Voters, Weights: p.Weights, Vetoers: p.Vetoers, Quorum: p.Quorum, TimeoutMS: p.TimeoutMS,
		ActionHash: r.ActionHash, ActionID: s.ID, AutoEvaluate: r.AutoEvaluate, Approvals: p.Approvals,
		StartWithinMS: r.StartWithinMS,
	}, parties...)
	s.Began(p.ProposerID)
	return r.result(), nil
}

func (s *step) vote(b VoteBody) (Result, error) {
	r, err := s.pending(b.RoundID)
	if err != nil {
		return Result{}, err
	}
	if err := s.checkSeen(r, b); err != nil {
		return Result{}, err
	}
	passkey, err := s.asserted(r, b)
	if err != nil {
		return Result{}, err
	}
	if b.Emergency {
		return s.declareEmergency(r, b, passkey)
	}
	seat, err := s.seat(r.id())
	if err != nil {
		return Result{}, err
	}
	if err := s.checkUnderRule(r, b, passkey); err != nil {
		return Result{}, err
	}
	if err := s.claimParty(r, seat, b.Choice); err != nil {
		return Result{}, err
	}
	if err := s.keepAnswer(r, b.Choice); err != nil {
		return Result{}, err
	}
	event := votedEvent{Origin: r.origin(), ActionID: s.ID}
	if seat.Vote != nil {
		event.Before = seat.Vote.Choice
		r.Tally.count(seat.Vote.Choice, seat.Weight, -1)
	}
	seat.Vote = &Vote{AgentID: s.Actor, Choice: b.Choice, Reason: b.Reason, CastAt: int64(s.Now)}
	seat.KID, seat.Passkey = approval.Key(s.Step, r.Approval), passkey
	r.Tally.count(b.Choice, seat.Weight, 1)
	if err := s.putVoter(r.id(), s.Actor, seat); err != nil {
		return Result{}, err
	}
	if r.Proposal.AllowDelegation {
		round, err := s.toRecount(r)
		if err != nil {
			return Result{}, err
		}
		r.Tally = round.Tally()
	}
	event.Vote, event.Tally = *seat.Vote, r.Tally
	s.emit(r, "agora.voted", event, r.Proposal.ProposerID, s.Actor)
	return s.settle(r, r.AutoEvaluate)
}

func (s *step) veto(b VetoBody) (Result, error) {
	r, err := s.pending(b.RoundID)
	if err != nil {
		return Result{}, err
	}
	seat, err := s.vetoer(r.id(), s.Actor)
	if err != nil {
		return Result{}, err
	}
	if seat == nil {
		err = s.admitOwner(r)
	}
	if err == nil {
		err = s.checkVetoKey(r, b)
	}
	if err != nil {
		return Result{}, err
	}
	r.Veto = &Veto{AgentID: s.Actor, Reason: b.Reason, CastAt: int64(s.Now)}
	if err := s.putVetoer(r.id(), s.Actor, &vetoer{Veto: r.Veto}); err != nil {
		return Result{}, err
	}
	s.emit(r, "agora.vetoed", vetoedEvent{Origin: r.origin(), ActionID: s.ID, Veto: *r.Veto}, r.Proposal.ProposerID, s.Actor)
	return s.settle(r, r.AutoEvaluate || seat == nil)
}

func (s *step) evaluate(b EvaluateBody) (Result, error) {
	r, err := s.touch(b.RoundID)
	if err != nil {
		return Result{}, err
	}
	if err := s.mayEvaluate(r); err != nil {
		return Result{}, err
	}
	if r.Resolution != nil { // the same as ever
		return r.result(), nil
	}
	return s.settle(r, true)
}

// mayEvaluate admits the proposer, voters, vetoers and the operators that oversee the round.
func (s *step) mayEvaluate(r *record) error {
	if s.Actor == r.Proposal.ProposerID {
		return nil
	}
	voter, err := s.voter(r.id(), s.Actor)
	if err != nil || voter != nil {
		return err
	}
	vetoer, err := s.vetoer(r.id(), s.Actor)
	if err != nil || vetoer != nil {
		return err
	}
	if oversees, err := s.oversees(r); err != nil || oversees {
		return err
	}
	return machine.Refuse(machine.CodeNotAuthorized, "ask its proposer, a voter, a vetoer, or the proposer's operator (in a claimed domain, an owner)",
		"%s has no part in %s", s.Actor, r.id())
}

func (s *step) oversees(r *record) (bool, error) {
	if r.Opening != nil {
		return authority.Oversees(s.World, s.Actor, r.Domain, r.Opening.Seq, r.Proposal.ProposerID)
	}
	who, _, err := s.World.Principal(s.Actor)
	return who.Kind == machine.Operator, err
}

// resolution decides a pending round, or returns nil while it stays so.
func (s *step) resolution(r *record) (*Resolution, error) {
	if r.rule() != nil && r.Veto == nil {
		return s.resolveUnderRule(r)
	}
	now, p := int64(s.Now), r.Proposal
	if p.timedOut(now) && r.DeadlineFirst {
		p.Quorum = Quorum{} // never met
	}
	yes, err := s.approvalsOf(r)
	return p.resolve(r.Tally, yes, r.Veto, now), err
}

// settle keeps a pending round, after resolving it if it is to be evaluated
// and a veto, its quorum or its timeout applies.
func (s *step) settle(r *record, evaluate bool) (_ Result, err error) {
	if evaluate {
		if r.Resolution, err = s.resolution(r); err != nil {
			return Result{}, err
		}
	}
	if r.Resolution != nil {
		if err := s.close(r); err != nil {
			return Result{}, err
		}
	}
	if r.decidable() {
		if err := s.mark(keyToEvaluate + r.Proposal.ProposerID + nul + r.id()); err != nil {
			return Result{}, err
		}
	}
	return r.result(), s.put(r)
}

// Due implements machine.Machine: it ends the voided rounds, and evaluates those whose time is up.
func (*Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	if err := voiding.Continue(tx, ctx.Work, s.voidByName, pendingRounds); err != nil {
		return nil, err
	}
	if err := timeouts.Settle(tx, ctx.Now+1, ctx.Work, s.timeOut); err != nil {
		return nil, err
	}
	err := voiding.ContinueRevoked(tx, ctx.Work, s.voidByName, pendingRounds)
	return s.Events, err
}

// timeOut resolves a round whose time is up.
func (s *step) timeOut(id string) error {
	r, err := s.round(id)
	if err != nil {
		return err
	}
	if err := s.void(r); err != nil || r.Resolution != nil {
		return err
	}
	s.Work.Spend(100 + 10*int(r.Tally.VotersRegistered))
	if _, err := s.settle(r, true); err != nil {
		return err
	}
	if r.Resolution == nil {
		return ucd.Errorf("agora: local state is corrupt: the time of %q is up, but it does not resolve", id)
	}
	return nil
}

// Next implements machine.Machine: the earliest timeout, or at once while rounds are being voided.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) {
	return voiding.Next(tx, timeouts.First)
}
