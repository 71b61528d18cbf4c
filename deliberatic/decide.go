package deliberatic

import (
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/semantics"
)

// Why is the reason for a path: one of package semantics' reasons, or one of these.
type Why string

// Reasons that lead to the conflict path besides the gap.
const (
	WhySupermajority Why = "supermajority_rule"
	WhyConstitution  Why = "constitution" // it asks for a certificate for this winner
	WhySilence       Why = "silence"      // no majority spoke before the deadline
	WhyNoMajority    Why = "no_majority"  // all spoke, and no majority came about
)

// Who or what ended collecting, besides a moderator's id.
const (
	ClosedAllFinal = "all_final"
	ClosedWindow   = "window"
)

// Outcome is what semantics makes of the round as it stands.
type Outcome struct {
	Winner    string     `json:"winner"`
	Second    string     `json:"second,omitempty"`
	GapNano   *int64     `json:"gap_nano"` // null with one position
	Clear     bool       `json:"clear"`    // the gap rule says fast
	Reason    Why        `json:"reason"`
	Status    string     `json:"status"`
	Strengths []Strength `json:"strengths"` // positions, strongest first
	Hash      string     `json:"hash"`      // SHA-256 over the round's id and the graded semantics
	// Needs is what the constitution asks for the winner's verdict, if the round has one.
	Needs     *constitution.Needs `json:"needs,omitempty"`
	Forecast  *Forecast           `json:"forecast,omitempty"`   // under merit and track-record
	HeadCount *HeadCount          `json:"head_count,omitempty"` // under merit
}

// OutcomeBrief is an outcome as events tell it.
type OutcomeBrief struct {
	Winner  string `json:"winner"`
	GapNano *int64 `json:"gap_nano"`
	TauNano int64  `json:"tau_nano"`
	Clear   bool   `json:"clear"`
	Hash    string `json:"outcome_hash"`
}

func (s *step) brief() *OutcomeBrief {
	o := s.state.Outcome
	if o == nil {
		return nil
	}
	return &OutcomeBrief{Winner: o.Winner, GapNano: o.GapNano, TauNano: s.round.TauNano, Clear: o.Clear, Hash: o.Hash}
}

// Evaluated is the data of deliberatic.evaluated: semantics ran and the path is chosen.
type Evaluated struct {
	Round    string        `json:"round"`
	ClosedBy string        `json:"closed_by"`
	Path     Path          `json:"path,omitempty"`
	Why      Why           `json:"why"`
	Outcome  *OutcomeBrief `json:"outcome"`
	Deadline Stamp         `json:"deadline_ms,omitempty"`
}

// decide ends collecting: semantics, then the fast path or the conflict path.
func (s *step) decide(closedBy string) error {
	s.state.ClosedBy = closedBy
	if s.state.Positions == 0 {
		return s.end(&Verdict{Status: PhaseNoVerdict, Reason: ReasonNoPositions})
	}
	if err := s.evaluateOnCredit(); err != nil {
		return err
	}
	if low, err := s.lowTurnout(); err != nil {
		return err
	} else if low {
		return s.rejected(ReasonLowTurnout)
	}
	out := s.state.Outcome
	why, fast := out.Reason, out.Clear
	if forced := s.round.contested(s.needs()); forced != "" {
		why, fast = forced, false
	}
	if !fast {
		s.emit("deliberatic.evaluated", Evaluated{Round: s.round.ID, ClosedBy: closedBy, Path: PathConflict, Why: why, Outcome: s.brief()})
		return s.contest(why)
	}
	s.state.Path, s.state.Why = PathFast, why
	s.move(PhaseFast, s.round.Windows.Confirm)
	s.emit("deliberatic.evaluated", Evaluated{Round: s.round.ID, ClosedBy: closedBy, Path: PathFast, Why: why, Outcome: s.brief(), Deadline: s.state.Deadline})
	if err := s.useStanding(); err != nil {
		return err
	}
	return s.tally()
}

// evaluate runs semantics over the round as it stands.
func (s *step) evaluate() error {
	if err := s.regrade(); err != nil {
		return err
	}
	out, err := outcome(s.round.ID, s.graded, s.authors)
	if err != nil {
		return err
	}
	s.state.Outcome = out
	winner, err := s.argument(s.round.ID, out.Winner)
	if winner != nil && winner.Constitution != nil {
		out.Needs = &winner.Constitution.Needs
	}
	return err
}

// regrade computes the graded semantics of the round as it stands.
func (s *step) regrade() error {
	args, err := s.arguments()
	if err != nil {
		return err
	}
	s.graded, s.authors, err = Grade(s.round, args)
	if err == nil {
		s.Work.Spend(s.graded.Sweeps * (len(args) + s.state.CrossRefs) / 100)
	}
	return corrupt(err)
}

// outcome is what the graded semantics make of a round.
func outcome(round string, g *Graded, authors map[string]string) (*Outcome, error) {
	out := &Outcome{Winner: g.Winner, Second: g.Second, GapNano: g.GapNano, Clear: g.Path == string(semantics.Fast), Reason: Why(g.Reason),
		Status: g.Status, Forecast: g.Forecast, HeadCount: g.HeadCount}
	sigma := make(map[string]int64, len(g.Arguments))
	for _, a := range g.Arguments {
		sigma[a.ID] = a.SigmaNano
	}
	for _, id := range g.Ranking {
		out.Strengths = append(out.Strengths, Strength{Position: id, Author: authors[id], SigmaNano: sigma[id]})
	}
	var err error
	out.Hash, err = canon.HexHash(struct {
		Round  string  `json:"round"`
		Graded *Graded `json:"graded_semantics"`
	}{round, g})
	return out, err
}
