package agora

import (
	"slices"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/machine"
)

// Keys of the machine. Neither a round's name nor a principal's id holds NUL.
const (
	keyRound         = "p/" // ROUND: record of a round
	keyAction        = "a/" // ROUND: the proposed action
	keyVoter         = "v/" // ROUND NUL AGENT: a voter, with the last vote
	keyVetoer        = "w/" // ROUND NUL AGENT: a vetoer, with the last veto
	keyAnswer        = "y/" // ROUND NUL AGENT: a yes as it was signed, while the round is pending
	keyApprovers     = "z/" // ROUND: the approvers in the record of approval of a resolved round
	keyStatus        = "s/" // STATUS NUL ROUND, OUTCOME NUL ROUND: rounds by these
	keyToVote        = "o/" // AGENT NUL ROUND: pending rounds in which a voter has not voted
	keyToVeto        = "q/" // AGENT NUL ROUND: pending rounds in which a vetoer has not vetoed
	keyToEvaluate    = "r/" // PROPOSER NUL ROUND: pending rounds that wait only for their evaluation
	keyRoundLog      = "e/" // ROUND NUL ORDER(4): the dissent log by round
	keyAgentLog      = "d/" // AGENT NUL STAMP(8) ROUND NUL KIND: the dissent log by agent
	keyLog           = "l/" // STAMP(8) ROUND NUL ORDER(4): the dissent log of all rounds
	keyByID          = "n/" // ID NUL ROUND: rounds by their ids
	keyIndexed       = "i/" // the last name up to which keyByID has the rounds of version 1
	keyReserved      = "f/" // ID: the name of the round that had this id in data format 1
	keyByTime        = "t/" // STAMP(8) ROUND: rounds by the time of their proposal
	keyByParty       = "u/" // AGENT NUL STAMP(8) ROUND: likewise, for the proposer, each voter and each vetoer
	keyHistoryUpTo   = "j/" // the last name up to which these two have the rounds of version 1
	keyRuling        = "b/" // ROUND: its copy of the domain's rule
	keyReader        = "c/" // ROUND NUL AGENT: a reader of a restricted round
	keyAlarm         = "g/" // ROUND: its emergency, until that is acknowledged
	keyToAcknowledge = "h/" // AGENT NUL ROUND: the proposer of a round whose emergency waits for a member
	timeouts         = machine.Schedule("x/")
	nul              = "\x00"
)

// record is what the machine keeps of a round besides its action and electorate.
type record struct {
	Proposal     Proposal    `json:"proposal"`         // without action, voters, weights and vetoers
	Domain       string      `json:"domain,omitempty"` // whose grant holders vote; "": the proposer named the voters
	AutoEvaluate bool        `json:"autoEvaluate,omitempty"`
	ActionHash   string      `json:"actionHash"`
	Tally        Tally       `json:"tally"`
	Veto         *Veto       `json:"veto,omitempty"` // the last
	Resolution   *Resolution `json:"resolution,omitempty"`
	firstTerms

	Held          *machine.Held `json:"held,omitempty"`
	StartWithinMS int64         `json:"startWithinMs,omitempty"`

	Handover *handover.Handover `json:"handover,omitempty"`

	Approval *machine.Approval `json:"approval,omitempty"` // complete once the round is resolved, but for keyApprovers
	Opening  *approval.Opening `json:"opening,omitempty"`  // without its panel; nil if it was opened before version 4
	LateKeys bool              `json:"lateKeys,omitempty"` // a voter has used a key that was installed after the opening

	Restricted     bool   `json:"restricted,omitempty"` // see keyReader
	AcknowledgedBy string `json:"acknowledgedBy,omitempty"`
}

func (r *record) id() string { return r.Proposal.ID }

func (r *record) status() Status {
	if r.Resolution == nil {
		return Pending
	}
	return Resolved
}

// decidable reports whether a pending round waits only for its evaluation: it
// has been vetoed or its quorum is met.
func (r *record) decidable() bool {
	return r.Resolution == nil && r.Proposal.Approvals == 0 && (r.Veto != nil || r.Proposal.Quorum.Met(r.Tally.VotesCast, r.Tally.VotersRegistered))
}

func (r *record) origin() Origin {
	o := Origin{RoundID: r.id(), ProposerID: r.Proposal.ProposerID, Electorate: NamedByProposer, Domain: r.Domain, AllowDelegation: r.Proposal.AllowDelegation}
	if o.Rule = r.rule(); o.Rule != nil {
		o.Electorate = RuleMembers
	} else if r.Domain != "" {
		o.Electorate = GrantHolders
	}
	return o
}

func (r *record) result() Result {
	out := Result{Origin: r.origin(), Status: r.status(), Decidable: r.decidable(), Tally: r.Tally, Resolution: r.Resolution}
	if r.Resolution != nil {
		out.Approval = r.Approval
	}
	return out
}

// voter is somebody's place among the voters of a round.
type voter struct {
	Weight     float64  `json:"weight"`
	Vote       *Vote    `json:"vote,omitempty"` // the last
	Delegate   string   `json:"delegate,omitempty"`
	KID        string   `json:"kid,omitempty"`        // that signed the vote, in a round with a record of approval
	Installers []string `json:"installers,omitempty"` // who installed that key, or the delegation's, after the opening
	Passkey    string   `json:"passkey,omitempty"`    // whose assertion the vote has
}

func (v *voter) answer(id string) approval.Answer {
	return approval.Answer{ID: id, KID: v.KID, Passkey: v.Passkey}
}

// vetoer is somebody's place among the vetoers of a round.
type vetoer struct {
	Veto *Veto `json:"veto,omitempty"` // the last
}

// insert writes a new round, its electorate and its index entries.
func (s *step) insert(r *record, p Proposal) error {
	if err := s.Put([]byte(keyAction+p.ID), p.Action); err != nil {
		return err
	}
	marks := []string{keyStatus + string(Pending) + nul + p.ID}
	for _, id := range p.Voters {
		if err := machine.Save(s.Tx, keyVoter+p.ID+nul+id, voter{Weight: p.weight(id)}); err != nil {
			return err
		}
		marks = append(marks, keyToVote+id+nul+p.ID)
	}
	for _, id := range p.Vetoers {
		if err := machine.Save(s.Tx, keyVetoer+p.ID+nul+id, vetoer{}); err != nil {
			return err
		}
		marks = append(marks, keyToVeto+id+nul+p.ID)
	}
	r.Proposal = p
	r.Proposal.Action, r.Proposal.Voters, r.Proposal.Vetoers, r.Proposal.Weights = nil, nil, nil, nil
	if at, ok := r.timeout(); ok {
		marks = append(marks, string(timeouts.Key(at, p.ID)))
	}
	if err := s.mark(marks...); err != nil {
		return err
	}
	return s.put(r)
}

// timeout is when a round is evaluated by itself; false: never.
func (r *record) timeout() (machine.Stamp, bool) {
	if r.Proposal.TimeoutMS == nil {
		return 0, false
	}
	return machine.Stamp(r.Proposal.CreatedAt + *r.Proposal.TimeoutMS), true
}

// close logs the dissent of a round that has just been resolved, and takes the
// round out of the indexes of pending ones. Its event concerns others too.
func (s *step) close(r *record, others ...string) error {
	round, vetoes, err := s.everybody(r)
	if err != nil {
		return err
	}
	concluded, err := s.conclude(r)
	if err != nil {
		return err
	}
	p, dissent := round.proposal, dissentOf(round.counted(), vetoes)
	if err := s.logDissent(r, dissent); err != nil {
		return err
	}
	gone := []string{keyStatus + string(Pending) + nul + p.ID, keyToEvaluate + p.ProposerID + nul + p.ID}
	for _, id := range p.Voters {
		gone = append(gone, keyToVote+id+nul+p.ID)
		if r.signs() && round.votes[id].Choice == Yes {
			gone = append(gone, keyAnswer+p.ID+nul+id)
		}
	}
	for _, id := range p.Vetoers {
		gone = append(gone, keyToVeto+id+nul+p.ID)
	}
	if at, ok := r.timeout(); ok {
		gone = append(gone, string(timeouts.Key(at, p.ID)))
	}
	for _, key := range gone {
		if err := s.Delete([]byte(key)); err != nil {
			return err
		}
	}
	event := resolvedEvent{Origin: r.origin(), Resolution: *r.Resolution, ActionHash: r.ActionHash, AgentID: s.Actor, ActionID: s.ID, Dissent: []Dissent{}, CastBy: round.CastBy(), Approval: concluded}
	event.Handover = r.Handover
	for _, d := range dissent {
		event.Dissent = append(event.Dissent, Dissent{AgentID: d.AgentID, Kind: d.Kind, CastBy: d.CastBy})
	}
	s.emit(r, "agora.resolved", event, concerned(p, others...)...)
	s.Ended(p.ProposerID)
	return s.mark(keyStatus+string(Resolved)+nul+p.ID, keyStatus+string(r.Resolution.Outcome)+nul+p.ID)
}

// everybody reads a round in full, and the last veto of each vetoer.
func (s *step) everybody(r *record) (round *Round, vetoes []Veto, err error) {
	round = &Round{proposal: r.Proposal, votes: map[string]Vote{}, delegations: map[string]string{}, veto: r.Veto, resolution: r.Resolution}
	p, vetoes := &round.proposal, []Veto{}
	p.Vetoers, p.Weights = []string{}, map[string]float64{}
	if p.Action, err = s.Get([]byte(keyAction + p.ID)); err != nil {
		return
	}
	p.Action = slices.Clone(p.Action)
	err = machine.EachRecord(s.Tx, keyVoter+p.ID+nul, "", func(id string, v *voter) (bool, error) {
		p.Voters = append(p.Voters, id)
		if v.Weight != 1 {
			p.Weights[id] = v.Weight
		}
		if v.Vote != nil {
			round.votes[id] = *v.Vote
		}
		if v.Delegate != "" {
			round.delegations[id] = v.Delegate
		}
		return true, nil
	})
	if err != nil {
		return
	}
	err = machine.EachRecord(s.Tx, keyVetoer+p.ID+nul, "", func(id string, v *vetoer) (bool, error) {
		p.Vetoers = append(p.Vetoers, id)
		if v.Veto != nil {
			vetoes = append(vetoes, *v.Veto)
		}
		return true, nil
	})
	return
}

// round refuses with not_found.
func (s *step) round(id string) (*record, error) {
	r, err := machine.Load[record](s.Tx, keyRound+id)
	if err == nil && r == nil {
		return nil, archive.Missing(s.Tx, id, machine.Refuse(machine.CodeNotFound, "name it PROPOSER/ID; agora.list shows the rounds", "there is no round %.300q", id))
	}
	return r, err
}

// touch is find for an action: if the round is voided or its time is up, it is resolved first.
func (s *step) touch(id string) (*record, error) {
	r, err := s.findReadable(id)
	if err != nil || r.Resolution != nil {
		return r, err
	}
	if err := s.void(r); err != nil || r.Resolution != nil {
		return r, err
	}
	if r.rule() != nil { // every action recounts it
		if err := s.Work.Busy(); err != nil {
			return nil, err
		}
	}
	id = r.id()
	if at, ok := r.timeout(); !ok || at > s.Now {
		return r, nil
	}
	if err := s.Work.Busy(); err != nil {
		return nil, err
	}
	if err := s.ByTime(func(t *machine.Step) error { return (&step{t}).timeOut(id) }); err != nil {
		return nil, err
	}
	return s.round(id)
}

// pending is touch for one that takes votes; it refuses with round_already_resolved too.
func (s *step) pending(id string) (*record, error) {
	r, err := s.touch(id)
	if err == nil && r.Resolution != nil {
		return nil, resolved(r.Resolution.Outcome)
	}
	return r, err
}

func (s *step) put(r *record) error { return machine.Save(s.Tx, keyRound+r.id(), r) }

// voter is nil for somebody who may not vote.
func (s *step) voter(round, id string) (*voter, error) {
	return machine.Load[voter](s.Tx, keyVoter+round+nul+id)
}

// seat is the actor's place among the voters. It refuses with not_a_voter.
func (s *step) seat(round string) (*voter, error) {
	v, err := s.voter(round, s.Actor)
	if err == nil && v == nil {
		return nil, notAVoter(s.Actor)
	}
	return v, err
}

func (s *step) putVoter(round, id string, v *voter) error {
	if err := s.Delete([]byte(keyToVote + id + nul + round)); err != nil {
		return err
	}
	return machine.Save(s.Tx, keyVoter+round+nul+id, v)
}

// vetoer is nil for somebody who may not veto.
func (s *step) vetoer(round, id string) (*vetoer, error) {
	return machine.Load[vetoer](s.Tx, keyVetoer+round+nul+id)
}

func (s *step) putVetoer(round, id string, v *vetoer) error {
	if err := s.Delete([]byte(keyToVeto + id + nul + round)); err != nil {
		return err
	}
	return machine.Save(s.Tx, keyVetoer+round+nul+id, v)
}

func (s *step) mark(keys ...string) error {
	for _, k := range keys {
		if err := s.Put([]byte(k), []byte{1}); err != nil {
			return err
		}
	}
	return nil
}
