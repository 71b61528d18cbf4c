package agora

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Status is whether a round goes on.
type Status string

// The statuses.
const (
	Pending  Status = "pending"
	Resolved Status = "resolved"
)

// State is a round for keeping. As JSON it is what other programs that speak
// Agora keep too.
type State struct {
	Proposal   Proposal        `json:"proposal"`
	Votes      map[string]Vote `json:"votes"` // by agent
	Veto       *Veto           `json:"veto"`  // the last; null: none
	Status     Status          `json:"status"`
	Resolution *Resolution     `json:"resolution"` // null while pending
	// Delegations maps voters to their delegates. Other programs have none.
	Delegations map[string]string `json:"delegations,omitempty"`
}

// ToState is the round for keeping. What it shares with the round never changes.
func (r *Round) ToState() State {
	s := State{Proposal: r.proposal, Votes: maps.Clone(r.votes), Veto: r.veto, Status: Pending, Resolution: r.resolution, Delegations: maps.Clone(r.delegations)}
	if r.resolution != nil {
		s.Status = Resolved
	}
	return s
}

// FromState restores a round, also one that another program kept: a veto
// without a reason counts. It refuses a proposal
// as [Propose] does, votes and vetoes of others with not_a_voter and
// not_a_vetoer, other choices with invalid_choice, delegations as [Round.Delegate]
// does, and with malformed a status or resolution that does not follow from the rest.
func FromState(s State) (*Round, error) {
	r, err := Propose(s.Proposal)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(s.Votes)) {
		v := s.Votes[id]
		if v.AgentID != id {
			return nil, broken("the vote of %.64q stands under %.64q", v.AgentID, id)
		}
		if err := r.checkVote(v); err != nil {
			return nil, err
		}
		r.votes[id] = v
	}
	if s.Veto != nil && !slices.Contains(s.Proposal.Vetoers, s.Veto.AgentID) {
		return nil, notAVetoer(s.Veto.AgentID)
	}
	for _, id := range slices.Sorted(maps.Keys(s.Delegations)) {
		if err := r.Delegate(id, s.Delegations[id]); err != nil {
			return nil, err
		}
	}
	r.veto, r.resolution = s.Veto, s.Resolution
	if want := r.ToState().Status; s.Status != want {
		return nil, broken("the status is %.32q, but the round is %s", string(s.Status), want)
	}
	if r.resolution != nil && !r.supports(*r.resolution) {
		return nil, broken("the resolution %.32q does not follow from the votes, the veto and the timeout", string(r.resolution.Outcome))
	}
	return r, nil
}

// supports reports whether the round could have ended with this resolution. Other
// programs may add weights in another order, and ask for one vote more of a fraction.
func (r *Round) supports(end Resolution) bool {
	if end.Outcome == Withdrawn || end.Withdrawal != nil {
		return r.supportsWithdrawal(end)
	}
	if r.veto != nil {
		return end.Outcome == Vetoed && end.Veto != nil && *end.Veto == *r.veto
	}
	t, q := end.Tally, r.proposal.Quorum
	if t == nil || end.Veto != nil || !t.near(r.Tally()) {
		return false
	}
	if (end.Outcome == Emergency) != (end.Emergency != nil) {
		return false
	}
	if needed := float64(r.proposal.Approvals); needed > 0 { // a cluster discounts revoked voters, and may apply a rule
		return end.Outcome == Approved && t.YesWeight >= needed || end.Outcome == Rejected || end.Outcome == Emergency ||
			end.Outcome == TimedOut && r.proposal.timedOut(end.ResolvedAt)
	}
	if end.Outcome == TimedOut {
		cast := t.VotesCast
		if q.fraction != 0 && cast > 0 {
			cast--
		}
		return r.proposal.timedOut(end.ResolvedAt) && !q.Met(cast, t.VotersRegistered)
	}
	want := resolve(q, *t, nil, false, end.ResolvedAt)
	return want != nil && want.Outcome == end.Outcome
}

// supportsWithdrawal holds whatever was cast, even a veto that nobody has evaluated.
func (r *Round) supportsWithdrawal(end Resolution) bool {
	if end.Outcome != Withdrawn || end.Withdrawal == nil || end.Veto != nil || end.Emergency != nil {
		return false
	}
	by := end.Withdrawal.AgentID
	return (by == "" || by == r.proposal.ProposerID) && end.Tally != nil && end.Tally.near(r.Tally())
}

// near reports whether two tallies differ by rounding at most.
func (t Tally) near(u Tally) bool {
	same := func(a, b float64) bool { return max(a-b, b-a) <= b/1e12 }
	return t.VotesCast == u.VotesCast && t.VotersRegistered == u.VotersRegistered &&
		same(t.YesWeight, u.YesWeight) && same(t.NoWeight, u.NoWeight) && same(t.AbstainWeight, u.AbstainWeight)
}

func broken(format string, args ...any) error {
	return machine.Refuse(machine.CodeMalformed, "restore what ToState gave", format, args...)
}

// Store keeps rounds.
type Store interface {
	Save(State) error
	// Load reports false when there is no such round.
	Load(id string) (State, bool, error)
	Delete(id string) error
	// ListIDs lists all ids, ascending.
	ListIDs() ([]string, error)
}

// MemoryStore is a [Store] for tests and single processes. The zero value is
// ready to use; it is not safe for concurrent use.
type MemoryStore struct{ rounds map[string]State }

// Save implements Store.
func (m *MemoryStore) Save(s State) error {
	if m.rounds == nil {
		m.rounds = map[string]State{}
	}
	m.rounds[s.Proposal.ID] = s
	return nil
}

// Load implements Store.
func (m *MemoryStore) Load(id string) (State, bool, error) {
	s, ok := m.rounds[id]
	return s, ok, nil
}

// Delete implements Store.
func (m *MemoryStore) Delete(id string) error {
	delete(m.rounds, id)
	return nil
}

// ListIDs implements Store.
func (m *MemoryStore) ListIDs() ([]string, error) {
	return slices.Sorted(maps.Keys(m.rounds)), nil
}
