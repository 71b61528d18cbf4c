package agora

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// The values that the first release spelled otherwise.
const (
	firstOpen     = "open"
	firstTimedOut = "timed_out"
)

func firstOutcome(o Outcome) string {
	if o == TimedOut {
		return firstTimedOut
	}
	return string(o)
}

// firstStatus is open, or the outcome.
func firstStatus(r *Resolution) string {
	if r == nil {
		return firstOpen
	}
	return firstOutcome(r.Outcome)
}

// firstTally counts voters, and also adds up weights if some voter weighs more than 1.
type firstTally struct {
	Weights
	Cast       uint64   `json:"cast"`
	Registered uint64   `json:"registered"`
	Weighted   *Weights `json:"weighted,omitempty"`
}

func (w *Weights) add(c Choice, n uint64) {
	switch c {
	case Yes:
		w.Yes += n
	case No:
		w.No += n
	case Abstain:
		w.Abstain += n
	}
}

// unweighted is the first form of a tally in which every vote weighs 1.
func unweighted(t Tally) firstTally {
	return firstTally{Weights: Weights{uint64(t.YesWeight), uint64(t.NoWeight), uint64(t.AbstainWeight)}, Cast: t.VotesCast, Registered: t.VotersRegistered}
}

type firstVote struct {
	AgentID string `json:"agent_id"`
	Choice  Choice `json:"choice"`
	Reason  string `json:"reason,omitempty"`
}

type firstVeto struct {
	AgentID string `json:"agent_id"`
	Reason  string `json:"reason"`
}

type firstDissent struct {
	AgentID string `json:"agent_id"`
	Kind    string `json:"kind"`
	Reason  string `json:"reason,omitempty"`
}

type firstResolution struct {
	Outcome    string         `json:"outcome"`
	Tally      firstTally     `json:"tally"`
	ResolvedAt int64          `json:"resolved_at_ms"`
	Veto       *firstVeto     `json:"veto,omitempty"`
	Dissent    []firstDissent `json:"dissent"`
}

type firstView struct {
	ID           string           `json:"id"`
	ProposerID   string           `json:"proposer_id"`
	Action       json.RawMessage  `json:"action"`
	Voters       []Voter          `json:"voters"`
	Vetoers      []string         `json:"vetoers,omitempty"`
	Quorum       Quorum           `json:"quorum"`
	Deadline     machine.Stamp    `json:"deadline_ms,omitempty"`
	Status       string           `json:"status"`
	AutoEvaluate bool             `json:"auto_evaluate"`
	CreatedAt    int64            `json:"created_at_ms"`
	ActionHash   string           `json:"action_hash"`
	Tally        firstTally       `json:"tally"`
	Needed       uint64           `json:"needed"`
	Votes        []firstVote      `json:"votes"`  // by voter; a delegated vote is the voter's
	Vetoes       []firstVeto      `json:"vetoes"` // the oldest first
	Resolution   *firstResolution `json:"resolution"`
}

func (s *step) firstGet(p firstRound) (firstView, error) {
	r, err := s.findFirst(p.RoundID)
	if err == nil {
		err = s.readable(r)
	}
	if err != nil {
		return firstView{}, err
	}
	return s.firstView(p.RoundID, r)
}

// firstView reads a whole round: the record has the weights' sums, but no count of voters.
func (s *step) firstView(id string, r *record) (firstView, error) {
	round, vetoes, err := s.everybody(r)
	if err != nil {
		return firstView{}, err
	}
	p, votes := round.proposal, round.counted()
	v := firstView{
		ID: id, ProposerID: p.ProposerID, Action: p.Action, Vetoers: p.Vetoers, Quorum: p.Quorum, Status: firstStatus(r.Resolution),
		AutoEvaluate: r.AutoEvaluate, CreatedAt: p.CreatedAt, ActionHash: r.ActionHash, Tally: unweighted(r.Tally), Votes: []firstVote{}, Vetoes: []firstVeto{},
	}
	v.Deadline, _ = r.timeout()
	v.Needed, _ = p.Quorum.Needed(r.Tally.VotersRegistered)
	for _, voter := range p.Voters {
		v.Voters = append(v.Voters, Voter{ID: voter, Weight: uint64(p.weight(voter))})
	}
	var voters Weights
	for _, voter := range slices.Sorted(maps.Keys(votes)) {
		v.Votes = append(v.Votes, firstVote{voter, votes[voter].Choice, votes[voter].Reason})
		voters.add(votes[voter].Choice, 1)
	}
	if len(p.Weights) > 0 {
		v.Tally.Weights, v.Tally.Weighted = voters, new(v.Tally.Weights)
	}
	slices.SortStableFunc(vetoes, func(a, b Veto) int { return cmp.Compare(a.CastAt, b.CastAt) })
	for _, veto := range vetoes {
		v.Vetoes = append(v.Vetoes, firstVeto{veto.AgentID, veto.Reason})
	}
	if end := r.Resolution; end != nil {
		v.Resolution = &firstResolution{Outcome: v.Status, Tally: v.Tally, ResolvedAt: end.ResolvedAt, Dissent: []firstDissent{}}
		if end.Veto != nil {
			v.Resolution.Veto = &firstVeto{end.Veto.AgentID, end.Veto.Reason}
		}
		for _, d := range dissentOf(votes, vetoes) {
			v.Resolution.Dissent = append(v.Resolution.Dissent, firstDissent{d.AgentID, d.Kind, d.Reason})
		}
	}
	return v, nil
}

type firstResult struct {
	RoundID    string           `json:"round_id"`
	Status     string           `json:"status"`
	Tally      firstTally       `json:"tally"`
	Resolution *firstResolution `json:"resolution"` // its dissent without reasons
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
	v, err := s.firstView(id, r)
	if v.Resolution != nil {
		for i := range v.Resolution.Dissent {
			v.Resolution.Dissent[i].Reason = ""
		}
	}
	return firstResult{RoundID: id, Status: v.Status, Tally: v.Tally, Resolution: v.Resolution}, err
}

// firstID is what an answer in the first form calls a round that the request did
// not name: its id if that is known to lead to it, else its name.
func (s *step) firstID(r *record) (string, error) {
	id := cmp.Or(r.FreeID, idOf(r.id()))
	if upTo, err := s.indexedUpTo(); err != nil || upTo != allIndexed {
		return r.id(), err // a list must not scan all rounds for each row
	}
	found, err := s.findFirst(id)
	if codeOf(err) == CodeAmbiguousID || err == nil && found.id() != r.id() {
		return r.id(), nil
	}
	return id, err
}

// firstRowFields are the fields of a row that the current form names otherwise.
type firstRowFields struct {
	ID         string        `json:"round_id"`
	Proposer   string        `json:"proposer_id"`
	Created    int64         `json:"created_at_ms"`
	Deadline   machine.Stamp `json:"deadline_ms,omitempty"`
	ResolvedAt int64         `json:"resolved_at_ms,omitempty"`
}

type firstRow struct {
	firstRowFields
	Status string     `json:"status"`
	Tally  firstTally `json:"tally"`
	Quorum Quorum     `json:"quorum"`
}

// firstTally reads the voters only if exact is set or the tally shows that they have
// weights. Otherwise it leaves out the weights' sums, which equal the counts.
func (s *step) firstTally(r *record, exact bool) (firstTally, error) {
	if t := unweighted(r.Tally); !exact && t.Yes+t.No+t.Abstain == t.Cast {
		return t, nil
	}
	v, err := s.firstView(r.id(), r)
	return v.Tally, err
}

func (s *step) firstRow(name string, exact bool) (firstRow, error) {
	r, err := s.round(name)
	if err != nil {
		return firstRow{}, err
	}
	row := firstRow{
		firstRowFields: firstRowFields{Proposer: r.Proposal.ProposerID, Created: r.Proposal.CreatedAt},
		Status:         firstStatus(r.Resolution), Quorum: r.Proposal.Quorum,
	}
	row.Deadline, _ = r.timeout()
	if r.Resolution != nil {
		row.ResolvedAt = r.Resolution.ResolvedAt
	}
	if row.Tally, err = s.firstTally(r, exact); err != nil {
		return firstRow{}, err
	}
	row.ID, err = s.firstID(r)
	return row, err
}

type firstPage struct {
	Rounds []firstRow `json:"rounds"`
	Next   string     `json:"next,omitempty"`
}

func (s *step) firstPage(page Page) (firstPage, error) {
	out := firstPage{Rounds: []firstRow{}, Next: page.Next}
	for _, current := range page.Rounds {
		row, err := s.firstRow(current.RoundID, true)
		if err != nil {
			return out, err
		}
		out.Rounds = append(out.Rounds, row)
	}
	return out, nil
}

type firstDissentRecord struct {
	RoundID string `json:"round_id"`
	firstDissent
	Outcome    string `json:"outcome"`
	ResolvedAt int64  `json:"resolved_at_ms"`
}

type firstDissentPage struct {
	Dissents []firstDissentRecord `json:"dissents"`
	Next     string               `json:"next,omitempty"`
}

func (s *step) firstDissentPage(page DissentPage) (firstDissentPage, error) {
	out := firstDissentPage{Dissents: []firstDissentRecord{}, Next: page.Next}
	for _, d := range page.Dissents {
		r, err := s.round(d.RoundID)
		if err != nil {
			return out, err
		}
		id, err := s.firstID(r)
		if err != nil {
			return out, err
		}
		out.Dissents = append(out.Dissents, firstDissentRecord{id, firstDissent{d.AgentID, d.Kind, d.Reason}, firstOutcome(d.Outcome), d.ResolvedAt})
	}
	return out, nil
}
