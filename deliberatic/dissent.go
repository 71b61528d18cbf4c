package deliberatic

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/reputation"
	"github.com/deliberd/deliberd/semantics"
)

// Dissent is a participant who stood against the winner: with another
// position, with a challenge of the winning position or with a rejection. Who
// has no other position and confirmed the winner in the end does not.
// Under the zero-sum rule, supporting a position counts like stating it.
type Dissent struct {
	Agent      string   `json:"agent"`
	Position   string   `json:"position,omitempty"`
	Challenges []string `json:"challenges,omitempty"`
	Rejected   bool     `json:"rejected,omitempty"` // his last vote on the winner, on whatever evidence
	// E before the round, at 1e-9, for what the dissent earns or costs when
	// the outcome is known (§6.1): of a position's author against all other
	// authors, of anybody else against the winner's author. In the round's domain.
	// Under the zero-sum rule, holders take the place of authors.
	ExpectedNano int64 `json:"expected_nano"`
}

// judge names the winner's author and the dissents, and scores the
// participants in the round's domain and globally.
func (s *step) judge(v *Verdict) ([]*ledger, error) {
	if v.Status != PhaseVerdict && !s.round.zeroSum() {
		return nil, nil
	}
	args, err := s.arguments()
	if err != nil {
		return nil, err
	}
	var authors, supporters []string
	for _, a := range args {
		if a.Kind == PositionKind {
			authors = append(authors, a.Author)
		}
		if a.ID == v.Winner {
			v.Author = a.Author
		}
		if a.relatesTo(v.Winner, Support) && !slices.Contains(supporters, a.Author) {
			supporters = append(supporters, a.Author)
		}
	}
	if s.round.zeroSum() {
		return s.judgeHolders(v, args)
	}
	slices.Sort(authors)
	slices.Sort(supporters)
	scored := parts(v.Author, authors, supporters)
	var ledgers []*ledger
	for _, domain := range s.scales() {
		l, err := s.settle(domain, scored)
		if err != nil {
			return nil, err
		}
		ledgers = append(ledgers, l)
	}
	return ledgers, s.dissents(v, args, ledgers[0])
}

// relatesTo reports whether an argument has an edge to another.
func (a *Argument) relatesTo(id string, rel Relation) bool {
	if a.Target == id && a.relation() == rel {
		return true
	}
	for _, ref := range a.Refs {
		if ref.To == id && ref.Relation == rel {
			return true
		}
	}
	return false
}

// lastVotes is each participant's last vote, by agent.
func (s *step) lastVotes() (map[string]*Vote, error) {
	members, err := s.members()
	votes := map[string]*Vote{}
	for _, m := range members {
		votes[m.Agent] = m.Vote
	}
	return votes, err
}

// dissents records who stood against the winner, ascending by id.
func (s *step) dissents(v *Verdict, args []*Argument, l *ledger) error {
	votes, err := s.lastVotes()
	if err != nil {
		return err
	}
	v.Dissents = dissenters(s.round, v, args, votes)
	for i := range v.Dissents {
		d := &v.Dissents[i]
		if d.Position != "" {
			d.ExpectedNano = l.moves[slices.IndexFunc(l.parts, func(p part) bool { return p.agent == d.Agent })].ExpectedNano()
		} else {
			d.ExpectedNano = semantics.Nano(reputation.Expected(s.before(d.Agent, s.ratedDomain()), []reputation.Rating{s.before(v.Author, s.ratedDomain())}))
		}
	}
	return nil
}

// dissenters are who stood against a verdict's winner, ascending by id, as the arguments
// that stand and everybody's last vote tell it. There are none without a verdict.
func dissenters(r *Round, v *Verdict, args []*Argument, votes map[string]*Vote) []Dissent {
	by := map[string]*Dissent{}
	of := func(agent string) *Dissent {
		if by[agent] == nil {
			by[agent] = &Dissent{Agent: agent}
		}
		return by[agent]
	}
	for _, a := range args {
		if a.Kind == PositionKind {
			of(a.Author).Position = a.ID
		}
		if a.relatesTo(v.Winner, Attack) {
			of(a.Author).Challenges = append(of(a.Author).Challenges, a.ID)
		}
	}
	if r.zeroSum() {
		for agent, h := range holders(args) { // order: each by itself
			of(agent).Position = h.position
		}
	}
	for agent, vote := range votes { // order: each by itself
		of(agent).Rejected = vote != nil && vote.Winner == v.Winner && !vote.Accept
	}
	out := []Dissent{}
	for _, agent := range slices.Sorted(maps.Keys(by)) {
		d, vote := by[agent], votes[agent]
		voted := vote != nil && vote.Winner == v.Winner
		if v.Winner != "" && d.Position != v.Winner && (d.Position != "" || d.Rejected || d.Challenges != nil && !voted) {
			out = append(out, *d)
		}
	}
	return out
}
