package deliberatic

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// AskContext is what one needs to know to answer an ask of a round.
type AskContext struct {
	Question     string              `json:"question,omitempty"`
	Domain       string              `json:"domain,omitempty"`
	Options      []any               `json:"options,omitempty"`
	Facts        []constitution.Fact `json:"facts,omitempty"` // what the constitution asks a position to state
	Positions    []PositionSummary   `json:"positions,omitempty"`
	Winner       string              `json:"winner,omitempty"` // the position to confirm or reject
	OutcomeHash  string              `json:"outcome_hash,omitempty"`
	GapNano      *int64              `json:"gap_nano,omitempty"`
	TauNano      int64               `json:"tau_nano,omitempty"`
	Reason       string              `json:"reason,omitempty"` // why a human is asked
	Forecast     *Forecast           `json:"forecast,omitempty"`
	OwnArguments []string            `json:"own_arguments,omitempty"`
}

// PositionSummary is one position in an ask's context.
type PositionSummary struct {
	ID     string `json:"id"`
	Author string `json:"author"`
	Answer any    `json:"answer"`
	Text   string `json:"text,omitempty"` // its first 1,000 characters
}

// Asks implements machine.Machine. What is asked: "position" (state one),
// "argue" (answer others, or say done), "resolve" (of the moderator),
// "confirm", "evidence" (in the conflict path's window) and "review"; and while
// a vote on an amendment goes on "amend" (hand in a text) and "vote".
func (m *Machine) Asks(tx machine.Tx, ctx machine.Ctx, principal string) ([]machine.Ask, error) {
	one := &machine.Step{Tx: tx, Ctx: ctx, Actor: principal}
	ids, err := m.step(one).roundsOf()
	if err != nil {
		return nil, err
	}
	var out []machine.Ask
	for _, id := range ids {
		s := m.step(one)
		if err := s.openStored(id); err != nil {
			return nil, err
		}
		asks, err := s.asks()
		if err != nil {
			return nil, err
		}
		out = append(out, asks...)
	}
	asks, err := m.step(one).reformAsks()
	if err != nil {
		return nil, err
	}
	out = append(out, asks...)
	slices.SortStableFunc(out, func(a, b machine.Ask) int {
		return cmp.Or(machine.CompareDeadlines(a.Deadline, b.Deadline), cmp.Compare(a.Subject, b.Subject))
	})
	return out, nil
}

// roundsOf lists the rounds in which the reader may be asked something; an
// operator may review any escalated round.
func (s *step) roundsOf() ([]string, error) {
	var ids []string
	add := func(rest string, _ []byte) (bool, error) { ids = append(ids, rest); return true, nil }
	if err := machine.Each(s.Tx, key('o', s.Actor, "\x00"), "", add); err != nil {
		return nil, err
	}
	p, ok, err := s.World.Principal(s.Actor)
	if err != nil || !ok || p.Kind != machine.Operator {
		return ids, err
	}
	return ids, machine.Each(s.Tx, key('w'), "", add)
}

func (s *step) asks() ([]machine.Ask, error) {
	p, _ := s.round.Participant(s.Actor)
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return nil, err
	}
	var out []machine.Ask
	ask := func(what, kind string) error {
		c, err := s.askContext(what)
		out = append(out, s.withCall(machine.Ask{Ask: what, Kind: kind, Subject: s.round.ID, Title: s.round.Title, Deadline: s.state.Deadline, Context: c}))
		return err
	}
	in := p.ID != "" && m.Declined == ""
	switch s.state.Phase {
	case PhaseCollecting:
		switch {
		case !in || m.Final == PhaseCollecting:
		case m.Position == "":
			err = ask("position", string(KindPosition))
		default:
			err = ask("argue", string(KindDone))
		}
		if err == nil && in {
			err = s.askModerator(m, ask)
		}
	case PhaseFast, PhaseCertified:
		if in && !s.speaksTo(m.Vote) {
			err = ask("confirm", string(KindConfirm))
		}
	case PhaseFrozen:
		if in && !s.speaksTo(m.Vote) && s.ratifies() {
			err = ask("confirm", string(KindConfirm))
		}
	case PhasePrepare:
		if in && m.Final != PhasePrepare {
			err = ask("evidence", string(KindEvidence))
		}
		if err == nil && m.Stale {
			err = ask("confirm", string(KindConfirm))
		}
	case PhaseRevote:
		if m.Stale {
			err = ask("confirm", string(KindConfirm))
		}
	case PhaseReview:
		if s.mayReview() == nil {
			err = ask("review", string(KindReview))
		}
	}
	return out, err
}

// withCall adds the tool call that the round decides, if any. The gate gives the review
// the rule's whole timeout, and stops waiting that long after the round was opened.
func (s *step) withCall(a machine.Ask) machine.Ask {
	a.Call = toolcall.Row(s.round.Task, s.round.Opener)
	if end := s.round.OpenedAt + machine.Stamp(s.round.Windows.Review); a.Call != nil && s.round.Windows.Review > 0 && machine.CompareDeadlines(end, a.Deadline) < 0 {
		a.Deadline = end
	}
	return a
}

// askModerator asks the moderator once it may resolve.
func (s *step) askModerator(m *Member, ask func(string, string) error) error {
	acted := s.state.Acted
	if !m.Acted {
		acted++
	}
	if acted < s.round.Minimum || s.state.Positions == 0 {
		return nil
	}
	if low, err := s.lowTurnout(); err != nil || low {
		return err
	}
	who, err := s.moderator()
	if err != nil || who != s.Actor {
		return err
	}
	return ask("resolve", string(KindResolve))
}

// summaryLength is how much of a position's text an ask shows.
const summaryLength = 1000

func (s *step) askContext(what string) (*AskContext, error) {
	c := &AskContext{Question: s.round.Question, Domain: s.round.Domain, TauNano: s.round.TauNano, Reason: s.state.Reason}
	if what == "position" {
		for _, o := range s.round.Options {
			c.Options = append(c.Options, o)
		}
		var err error
		if c.Facts, err = s.wantedFacts(); err != nil {
			return nil, err
		}
	}
	if out := s.state.Outcome; out != nil {
		c.Winner, c.OutcomeHash, c.GapNano, c.Forecast = out.Winner, out.Hash, out.GapNano, out.Forecast
	}
	args, err := s.arguments()
	if err != nil {
		return nil, err
	}
	for _, a := range args {
		if a.Author == s.Actor {
			c.OwnArguments = append(c.OwnArguments, a.ID)
		}
		if a.Kind != PositionKind {
			continue
		}
		content, err := s.content(s.round.ID, a.ID, a.Author)
		if err != nil {
			return nil, err
		}
		c.Positions = append(c.Positions, PositionSummary{ID: a.ID, Author: a.Author, Answer: content.Answer, Text: head(content.Text, summaryLength)})
	}
	return c, nil
}

// head is the first n characters of a text.
func head(text string, n int) string {
	for i := range text {
		if n == 0 {
			return text[:i]
		}
		n--
	}
	return text
}
