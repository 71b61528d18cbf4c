package deliberatic

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Assessment is what the round's constitution says of a position that keeps it.
// Specialist is the cluster's word on its author: the domain of the grant that
// covers the round's, "" without one or when the grant is for all domains.
type Assessment struct {
	DeltaNano   int64                     `json:"delta_nano"`  // by which the preferences move σ
	Preferences []constitution.Adjustment `json:"preferences"` // those that apply
	Needs       constitution.Needs        `json:"needs"`       // what a verdict for it takes
	Specialist  string                    `json:"specialist,omitempty"`
}

// Rejection is a position that the round's constitution has rejected. It is the
// data of deliberatic.position_rejected.
type Rejection struct {
	Round      string                   `json:"round"`
	Action     string                   `json:"action"` // that stated it
	Author     string                   `json:"author"`
	AnswerHash string                   `json:"answer_hash"`
	Violations []constitution.Violation `json:"violations"`
	Specialist string                   `json:"specialist,omitempty"` // as in Assessment
	At         Stamp                    `json:"at_ms"`
}

// lawInForce names the constitution in force, and reads it; nil if there is none.
func (s *step) lawInForce() (*Charter, *constitution.Constitution, error) {
	charter, err := machine.Load[Charter](s.Tx, key('k'))
	if err != nil || charter == nil {
		return nil, nil, err
	}
	law, err := s.charter(charter)
	return charter, law, err
}

// govern puts a new round under its constitution, if there is one, and
// reports whether that may ask for a human's review. A task that lacks what
// boundaries name is refused: no position could keep them. named is the influence
// that the opener has asked for, if any.
func (s *step) govern(r *Round, c *constitution.Constitution, named Influence) (reviewed bool, err error) {
	if c == nil {
		return false, nil
	}
	s.Work.Spend(c.Work())
	return slices.ContainsFunc(c.Named, func(f constitution.Fact) bool { return f.Name == "human_review" }), r.govern(c, named)
}

func (r *Round) govern(c *constitution.Constitution, named Influence) error {
	r.setElo(c.Elo)
	if required := Influence(c.Influence); required != "" {
		fix := ""
		switch {
		case r.Method == TrackRecord || (named != "" && named != required):
			fix = "leave influence out, and use another method than track-record"
		case r.Method == Merit || r.Influence == PerArgument:
			fix = "leave out method, or have the constitution amended"
		}
		if fix != "" {
			return machine.Refuse(constitution.CodeViolated, fix, "the constitution requires the influence %s", required).With("influence", required)
		}
		r.setInfluence(required)
	}
	return c.CheckTask(r.Task, r.known(""))
}

// known is what the cluster tells of the round's task and of a position's author.
func (r *Round) known(specialist string) map[string]any {
	facts := map[string]any{"specialist_agent": specialist != "", "specialist.domain": specialist}
	if r.Domain != "" {
		facts["task.domain"] = r.Domain
	}
	return facts
}

// specialist is the domain that an author's grant names, if not all of them.
func (s *step) specialist(author string) (string, error) {
	if s.ratedDomain() == "" {
		return "", nil
	}
	g, ok, err := s.World.Grant(author, s.ratedDomain())
	if !ok || g.Pattern == "*" {
		return "", err
	}
	return strings.TrimSuffix(g.Pattern, ".*"), err
}

// wantedFacts are those that a position's author has to state.
func (s *step) wantedFacts() ([]constitution.Fact, error) {
	if s.round.Constitution == nil {
		return nil, nil
	}
	c, err := s.charter(s.round.Constitution)
	if err != nil {
		return nil, err
	}
	return c.FactsFrom(constitution.FromPosition), nil
}

// uphold holds a position against the round's constitution; nil without one.
func (s *step) uphold(m *Member, answerHash string, facts json.RawMessage) (*Assessment, error) {
	if s.round.Constitution == nil {
		return nil, nil
	}
	c, err := s.charter(s.round.Constitution)
	if err != nil {
		return nil, err
	}
	specialist, err := s.specialist(s.Actor)
	if err != nil {
		return nil, err
	}
	report, err := s.hold(c, facts, specialist)
	if err != nil {
		return nil, err
	}
	if refusal, rejected := machine.IsRefusal(report.Refusal()); rejected {
		if err := s.reject(m, &Rejection{Round: s.round.ID, Action: s.ID, Author: s.Actor, AnswerHash: answerHash, Violations: report.Violations, Specialist: specialist, At: s.Now}); err != nil {
			return nil, err
		}
		return nil, s.quoting(refusal.Keep())
	}
	return assessed(report, specialist), nil
}

// hold is [Round.held] for a position that is being stated. It puts the round under version 4 rules when
// they first make a difference. Until then earlier releases can verify the round.
func (s *step) hold(c *constitution.Constitution, facts json.RawMessage, specialist string) (*constitution.Report, error) {
	s.Work.Spend(c.Work())
	report, err := s.round.held(c, facts, specialist)
	if err != nil || s.state.Version < feature.RoundQuorum || !c.NamesQuorum() {
		return report, err
	}
	s.Work.Spend(4 * c.Work()) // the boundaries are tried with every quorum
	if s.round.Rules >= feature.RoundQuorum {
		return report, nil
	}
	later := *s.round
	later.Rules = feature.RoundQuorum
	stricter, err := later.held(c, facts, specialist)
	if err != nil || same(stricter, report) {
		return report, err
	}
	s.round.Rules = feature.RoundQuorum
	return stricter, s.save(key('d', s.round.ID), s.round)
}

// held is what a constitution says of a position with these facts.
func (r *Round) held(c *constitution.Constitution, facts json.RawMessage, specialist string) (*constitution.Report, error) {
	subject := constitution.Subject{Position: facts, Task: r.Task, Cluster: r.known(specialist)}
	if r.Rules >= feature.RoundQuorum {
		subject.Participants = len(r.Participants)
	}
	return c.Check(subject)
}

func assessed(r *constitution.Report, specialist string) *Assessment {
	return &Assessment{r.Delta, r.Adjustments, r.Needs, specialist}
}

// reject keeps a rejection for the evidence chain, and what its author signed,
// within his share.
func (s *step) reject(m *Member, r *Rejection) error {
	text, err := canon.Marshal(r)
	if err != nil {
		return err
	}
	if err := s.grow(m, len(text)+len(s.Signed)); err != nil {
		return err
	}
	if err := s.keep(r.Action); err != nil {
		return err
	}
	for _, v := range r.Violations {
		if i, there := slices.BinarySearch(s.state.Broken, v.ID); !there {
			s.state.Broken = slices.Insert(s.state.Broken, i, v.ID)
		}
	}
	if err := s.saveMember(m); err != nil {
		return err
	}
	s.emit("deliberatic.position_rejected", r)
	if err := s.Put(key('x', r.Round, r.Action), text); err != nil {
		return err
	}
	return s.store()
}

// rejections lists the positions that the constitution has rejected, ascending
// by action.
func (s *step) rejections() ([]Rejection, error) {
	out := []Rejection{}
	err := machine.EachRecord(s.Tx, key('x', s.round.ID), "", func(_ string, r *Rejection) (bool, error) { out = append(out, *r); return true, nil })
	return out, err
}

// delta is by how much the constitution moves the argument's strength.
func (a *Argument) delta() int64 {
	if a.Constitution == nil {
		return 0
	}
	return a.Constitution.DeltaNano
}

// needs is what the constitution asks for a verdict for this position.
func (a *Argument) needs() constitution.Needs {
	if a == nil || a.Constitution == nil {
		return constitution.Needs{}
	}
	return a.Constitution.Needs
}

// needs is what the constitution asks for the present winner's verdict.
func (s *step) needs() constitution.Needs {
	if out := s.state.Outcome; out != nil && out.Needs != nil {
		return *out.Needs
	}
	return constitution.Needs{}
}

// rule is how many participants carry the verdict: what the opener chose, or
// more if the constitution asks for it.
func (s *step) rule() Rule {
	if s.needs().Supermajority {
		return Supermajority
	}
	return s.round.Rule
}

// contested says why a winner goes the conflict path however clear it is; "" if
// it need not.
func (r *Round) contested(needs constitution.Needs) Why {
	switch {
	case r.Rule == Supermajority:
		return WhySupermajority
	case needs.ConflictPath:
		return WhyConstitution
	}
	return ""
}

// earned refuses a reviewer's choice that lacks what the constitution asks for
// it besides the review. Where the constitution has asked for the review, the
// participants have chosen.
func (s *step) earned(arg *Argument) error {
	if winner := s.state.Outcome.Winner; s.state.Reason == ReasonConstitution && arg.ID != winner {
		return machine.Refuse(CodeOtherWinner, "let it win, or nothing", "the participants have carried %s", winner).With("winner", winner)
	}
	needs := arg.needs()
	count, err := s.count()
	if err != nil || gives(needs, arg.ID == s.state.Outcome.Winner, s.state.Certificate != nil, count) {
		return err
	}
	return machine.Refuse(CodeNotCarried, "let the rejection stand, or choose a position that needs no more than a review",
		"the constitution (%s) asks for more than a review: the voters' certificate, or the participants' confirmations", strings.Join(needs.Rules, ", ")).With("needs", needs)
}

// gives reports whether a round has given a position what it needs besides a review. Votes and
// certificates are about the position that leads.
func gives(needs constitution.Needs, leads, certified bool, count Count) bool {
	switch {
	case needs.ConflictPath && !(leads && certified):
		return false
	case needs.Supermajority:
		return count.Ratify() == Confirmed
	}
	return !needs.Majority || leads && count.Fast() == Confirmed
}
