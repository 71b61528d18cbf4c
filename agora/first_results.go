package agora

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// The values that the first form spells otherwise.
const (
	firstOpen     = "open"
	firstTimedOut = "timed_out"
)

// firstStatus is open, or the outcome.
func firstStatus(r *Resolution) string {
	if r == nil {
		return firstOpen
	}
	if r.Outcome == TimedOut {
		return firstTimedOut
	}
	return string(r.Outcome)
}

// firstTally counts voters, and also adds up weights if some voter weighs more than 1.
type firstTally struct {
	firstCounts
	Cast       uint64       `json:"cast"`
	Registered uint64       `json:"registered"`
	Weighted   *firstCounts `json:"weighted,omitempty"`
}

// firstCounts has a number for each choice: of voters, or of their weights.
type firstCounts struct {
	Yes     uint64 `json:"yes"`
	No      uint64 `json:"no"`
	Abstain uint64 `json:"abstain"`
}

func (w *firstCounts) add(c Choice) {
	switch c {
	case Yes:
		w.Yes++
	case No:
		w.No++
	case Abstain:
		w.Abstain++
	}
}

// unweighted is the first form of a tally in which every vote weighs 1.
func unweighted(t Tally) firstTally {
	counts := firstCounts{uint64(t.YesWeight), uint64(t.NoWeight), uint64(t.AbstainWeight)}
	return firstTally{firstCounts: counts, Cast: t.VotesCast, Registered: t.VotersRegistered}
}

type firstVeto struct {
	AgentID string `json:"agent_id"`
	Reason  string `json:"reason"`
}

type firstDissent struct {
	AgentID string `json:"agent_id"`
	Kind    string `json:"kind"`
}

type firstResolution struct {
	Outcome    string         `json:"outcome"`
	Tally      firstTally     `json:"tally"`
	ResolvedAt int64          `json:"resolved_at_ms"`
	Veto       *firstVeto     `json:"veto,omitempty"`
	Dissent    []firstDissent `json:"dissent"`
}

type firstResult struct {
	RoundID    string           `json:"round_id"`
	Status     string           `json:"status"`
	Tally      firstTally       `json:"tally"`
	Resolution *firstResolution `json:"resolution"`
}

// firstStanding reads a whole round: the record has the weights' sums, but no count of voters.
func (s *step) firstStanding(id string, r *record) (firstResult, error) {
	round, vetoes, err := s.everybody(r)
	if err != nil {
		return firstResult{}, err
	}
	votes := round.counted()
	out := firstResult{RoundID: id, Status: firstStatus(r.Resolution), Tally: unweighted(r.Tally)}
	if len(round.proposal.Weights) > 0 {
		var voters firstCounts
		for _, vote := range votes { // order: a sum of integers
			voters.add(vote.Choice)
		}
		out.Tally.firstCounts, out.Tally.Weighted = voters, new(out.Tally.firstCounts)
	}
	end := r.Resolution
	if end == nil {
		return out, nil
	}
	out.Resolution = &firstResolution{
		Outcome: out.Status, Tally: out.Tally, ResolvedAt: end.ResolvedAt, Dissent: []firstDissent{},
	}
	if end.Veto != nil {
		out.Resolution.Veto = &firstVeto{end.Veto.AgentID, end.Veto.Reason}
	}
	slices.SortStableFunc(vetoes, func(a, b Veto) int { return cmp.Compare(a.CastAt, b.CastAt) })
	for _, d := range dissentOf(votes, vetoes) {
		out.Resolution.Dissent = append(out.Resolution.Dissent, firstDissent{d.AgentID, d.Kind})
	}
	return out, nil
}

// firstResult is the answer to an action that named its round by id.
func (s *step) firstResult(id string, result Result) (firstResult, error) {
	if err := s.Work.Busy(); err != nil {
		return firstResult{}, err
	}
	s.Work.Spend(5 * int(result.Tally.VotersRegistered))
	r, err := s.round(result.RoundID)
	if err != nil {
		return firstResult{}, err
	}
	return s.firstStanding(id, r)
}

// firstID is what an answer in the first form calls a round that the request did
// not name: its id if that is known to lead to it, else its name.
func (s *step) firstID(r *record) (string, error) {
	id := cmp.Or(r.FreeID, idOf(r.id()))
	if upTo, err := s.indexedUpTo(); err != nil || upTo != allIndexed {
		return r.id(), err // a proposal must not scan all rounds
	}
	found, err := s.findFirst(id)
	if codeOf(err) == CodeAmbiguousID || err == nil && found.id() != r.id() {
		return r.id(), nil
	}
	return id, err
}

// firstTally reads the voters only if exact is set or the tally shows that they have
// weights. Otherwise it leaves out the weights' sums, which equal the counts.
func (s *step) firstTally(r *record, exact bool) (firstTally, error) {
	if t := unweighted(r.Tally); !exact && t.Yes+t.No+t.Abstain == t.Cast {
		return t, nil
	}
	result, err := s.firstStanding(r.id(), r)
	return result.Tally, err
}

// Apply implements machine.Machine. A proposal can fit both forms, so from version 2 on its result
// has the fields of both. Where both have a field, it has the current value.
func (m Machine) Apply(tx machine.Tx, ctx machine.Ctx, c machine.Call) (any, []machine.Event, error) {
	answer, events, err := m.Base.Apply(tx, ctx, c)
	if b, proposed := c.Body.(ProposeBody); proposed && err == nil && ctx.Version >= feature.RoundIDs {
		answer, err = (&step{&machine.Step{Tx: tx, Ctx: ctx}}).proposedInBothForms(answer.(Result), len(b.Weights) > 0)
	}
	return answer, events, err
}

type bothTally struct {
	Tally
	firstTally
}

type bothResult struct {
	Result
	ID    string    `json:"round_id"`
	Tally bothTally `json:"tally"`
}

func (s *step) proposedInBothForms(result Result, weighted bool) (bothResult, error) {
	r, err := s.round(result.RoundID)
	if err != nil {
		return bothResult{}, err
	}
	tally, err := s.firstTally(r, weighted)
	if err != nil {
		return bothResult{}, err
	}
	id, err := s.firstID(r)
	return bothResult{result, id, bothTally{result.Tally, tally}}, err
}
