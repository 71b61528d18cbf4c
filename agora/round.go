package agora

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Choice is what a voter says.
type Choice string

// The choices. An abstention counts toward the quorum and takes no side.
const (
	Yes     Choice = "yes"
	No      Choice = "no"
	Abstain Choice = "abstain"
)

// Outcome is how a round ended.
type Outcome string

// The outcomes. A round that timed out is neither approved nor rejected. Nor is an emergency, which
// one member has declared under a domain's rule in a cluster, or a round on a tool call that was
// withdrawn there before it was decided.
const (
	Approved Outcome = "approved"
	Rejected Outcome = "rejected"
	Vetoed   Outcome = "vetoed"
	TimedOut Outcome = "timed-out"

	Emergency Outcome = "emergency"
	Withdrawn Outcome = "withdrawn"
)

// Proposal is what a round is about, who decides it, and how.
type Proposal struct {
	ID         string             `json:"id"`
	ProposerID string             `json:"proposerId"`
	Action     json.RawMessage    `json:"action,omitempty"` // the round does not look into it
	Voters     []string           `json:"voters"`
	Quorum     Quorum             `json:"quorum"`
	Vetoers    []string           `json:"vetoers,omitzero"`
	Weights    map[string]float64 `json:"weights,omitzero"`   // 0 to 2^53; a voter who is not in it weighs 1
	TimeoutMS  *int64             `json:"timeoutMs,omitzero"` // from CreatedAt; nil: none
	CreatedAt  int64              `json:"createdAt,omitzero"` // ms since 1970
	// AllowDelegation lets voters delegate to each other: one of them may then decide for many.
	AllowDelegation bool `json:"allowDelegation,omitzero"`
	// Approvals, if above 0, replaces the specification's rule: so many yes votes approve the
	// round, and it is rejected once they cannot be reached. Quorum is then the same count.
	Approvals uint64 `json:"approvals,omitzero"`
}

// Vote is what a voter has said.
type Vote struct {
	AgentID string `json:"agentId"`
	Choice  Choice `json:"choice"`
	Reason  string `json:"reason,omitempty"`
	CastAt  int64  `json:"castAt,omitzero"` // ms since 1970, by the clock of the round
}

// Veto stops a round whatever the tally.
type Veto struct {
	AgentID string `json:"agentId"`
	Reason  string `json:"reason,omitempty"` // never empty, except in a state that another program made
	CastAt  int64  `json:"castAt,omitzero"`  // ms since 1970, by the clock of the round
}

// Withdrawal says who has ended a round undecided, and why.
type Withdrawal struct {
	AgentID string `json:"agentId,omitempty"` // the proposer; empty if a restore or a recovery has voided the round
	Reason  string `json:"reason,omitempty"`
}

// Resolution is how a round ended; it never changes.
type Resolution struct {
	Outcome    Outcome `json:"outcome"`
	Tally      *Tally  `json:"tally,omitempty"` // nil when vetoed
	Veto       *Veto   `json:"veto,omitempty"`  // nil unless vetoed
	ResolvedAt int64   `json:"resolvedAt"`      // ms since 1970

	Emergency *Vote `json:"emergency,omitempty"` // nil unless that is the outcome; the tally does not have it

	Withdrawal *Withdrawal `json:"withdrawal,omitempty"` // nil unless the outcome is withdrawn
}

// Round is one deliberation in memory, for use without a cluster. The caller
// knows who is speaking and what time it is, and makes one call at a time.
type Round struct {
	proposal    Proposal
	votes       map[string]Vote
	delegations map[string]string // voter to delegate, without cycles
	veto        *Veto             // the last
	resolution  *Resolution
}

// Propose opens a round. It refuses with invalid_proposal one without an id or
// voters, one that names a voter twice, and a quorum the voters cannot reach.
func Propose(p Proposal) (*Round, error) {
	if p.ID == "" {
		return nil, invalid("give the round an id", "the id is empty")
	}
	if len(p.Voters) == 0 {
		return nil, invalid("name at least one voter", "nobody may vote")
	}
	if twice := repeated(p.Voters); twice != "" {
		return nil, invalid("name each voter once", "voter %.64q is named twice", twice)
	}
	for _, id := range p.Voters {
		if w := p.Weights[id]; !(w >= 0 && w <= 1<<53) { // refuses NaN too
			return nil, invalid("give a weight from 0 to 2^53", "voter %.64q weighs %g", id, w)
		}
	}
	if p.Approvals > 0 {
		if err := p.checkApprovals(); err != nil {
			return nil, err
		}
		p.Quorum = Count(p.Approvals)
	}
	if err := p.Quorum.check(uint64(len(p.Voters))); err != nil {
		return nil, err
	}
	p.Voters = slices.Clone(p.Voters)
	p.Vetoers = append([]string{}, p.Vetoers...)
	weights := map[string]float64{}
	maps.Copy(weights, p.Weights)
	p.Weights = weights
	return &Round{proposal: p, votes: map[string]Vote{}}, nil
}

// repeated is an id that stands in a list twice, "" when there is none.
func repeated(ids []string) string {
	sorted := slices.Sorted(slices.Values(ids))
	for i := 1; i < len(sorted); i++ {
		if sorted[i] == sorted[i-1] {
			return sorted[i]
		}
	}
	return ""
}

// weight is what a voter counts between yes and no.
func (p Proposal) weight(voter string) float64 {
	if w, ok := p.Weights[voter]; ok {
		return w
	}
	return 1
}

func (p Proposal) timedOut(now int64) bool {
	return p.TimeoutMS != nil && now-p.CreatedAt >= *p.TimeoutMS
}

// CastVote takes a vote at now, in place of the voter's earlier one; CastAt is
// set. Refusals: round_already_resolved, not_a_voter, invalid_choice.
func (r *Round) CastVote(v Vote, now int64) error {
	if r.resolution != nil {
		return resolved(r.resolution.Outcome)
	}
	if err := r.checkVote(v); err != nil {
		return err
	}
	v.CastAt = now
	r.votes[v.AgentID] = v
	return nil
}

func (r *Round) checkVote(v Vote) error {
	if !slices.Contains(r.proposal.Voters, v.AgentID) {
		return notAVoter(v.AgentID)
	}
	if v.Choice != Yes && v.Choice != No && v.Choice != Abstain {
		return machine.Refuse(CodeInvalidChoice, "say yes, no or abstain", "the choice is %.64q", string(v.Choice))
	}
	return nil
}

// CastVeto takes a veto at now, in place of any earlier one; CastAt is set.
// Refusals: round_already_resolved, not_a_vetoer, veto_reason_required.
func (r *Round) CastVeto(v Veto, now int64) error {
	if r.resolution != nil {
		return resolved(r.resolution.Outcome)
	}
	if !slices.Contains(r.proposal.Vetoers, v.AgentID) {
		return notAVetoer(v.AgentID)
	}
	if err := checkReason(v.Reason); err != nil {
		return err
	}
	v.CastAt = now
	r.veto = &v
	return nil
}

// Evaluate resolves the round at now if a veto, its quorum or its timeout
// applies. It returns nil while the round is pending, and the same resolution
// ever after.
func (r *Round) Evaluate(now int64) *Resolution {
	if r.resolution == nil {
		t := r.Tally()
		r.resolution = r.proposal.resolve(t, uint64(t.YesWeight), r.veto, now)
	}
	return r.resolution
}

// Tally is what the votes add up to so far, delegated ones included.
func (r *Round) Tally() Tally {
	t := Tally{VotersRegistered: uint64(len(r.proposal.Voters))}
	votes := r.counted()
	for _, id := range r.proposal.Voters { // in their order: doubles add up alike everywhere
		if v, ok := votes[id]; ok {
			t.count(v.Choice, r.proposal.weight(id), 1)
		}
	}
	return t
}

// checkReason wants a character that can be seen: a veto that nobody explains
// cannot be audited.
func checkReason(reason string) error {
	if strings.ContainsFunc(reason, visible) {
		return nil
	}
	return machine.Refuse(CodeReasonRequired, "say why", "a veto needs a reason that can be read")
}

// blanks are letters and symbols that are drawn as nothing.
const blanks = "\u115f\u1160\u2800\u3164\uffa0"

func visible(r rune) bool {
	return ucd.IsPrint(r) && !ucd.IsMark(r) && r != ' ' && // a letter, number, punctuation or symbol
		!strings.ContainsRune(blanks, r)
}

func invalid(fix, format string, args ...any) error {
	return machine.Refuse(CodeInvalidProposal, fix, format, args...)
}

func resolved(outcome Outcome) error {
	return machine.Refuse(CodeResolved, "what happened stands; open another round", "the round is %s", outcome)
}

func notAVoter(id string) error {
	return machine.Refuse(CodeNotAVoter, "name one of the round's voters", "%.64q is not a voter of this round", id)
}

func notAVetoer(id string) error {
	return machine.Refuse(CodeNotAVetoer, "only registered vetoers veto", "%.64q is not a vetoer of this round", id)
}
