package deliberatic

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// maxAsks is the most asks of rounds that a principal is shown at once. The openers share them.
const maxAsks = 500

// inlineQuotations is the most quotations that an ask carries. The checker is asked again for the rest.
const inlineQuotations = 64

// inlineTask is the size of the longest task that an ask carries.
const inlineTask = 4096

// AskContext is what one needs to know to answer an ask of a round.
type AskContext struct {
	Question     string              `json:"question,omitempty"`
	Task         json.RawMessage     `json:"task,omitempty"` // absent for a tool call, and when long: read it with deliberatic.get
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
	HeadCount    *HeadCount          `json:"head_count,omitempty"` // under merit
	OwnArguments []string            `json:"own_arguments,omitempty"`
	Documents    []Document          `json:"documents,omitempty"`
	Quotations   []Quotation         `json:"quotations,omitempty"` // for the checker: the first of the unchecked ones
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
// "confirm", "evidence" (in the conflict path's window) and "review"; under merit "check",
// "measure" and, after an overruling, "outcome"; and while
// a vote on an amendment goes on "amend" (hand in a text) and "vote".
func (m *Machine) Asks(tx machine.Tx, ctx machine.Ctx, principal string) ([]machine.Ask, error) {
	one := &machine.Step{Tx: tx, Ctx: ctx, Actor: principal}
	ids, err := m.step(one).roundsOf()
	if err != nil {
		return nil, err
	}
	var requests []inbox.Request
	for _, id := range ids {
		s := m.step(one)
		if err := s.openStored(id); err != nil {
			return nil, err
		}
		if end := s.callEnd(); end != 0 && end < ctx.Now {
			continue // it must not take the row of a call that still waits
		}
		asked, err := s.asked()
		if err != nil {
			return nil, err
		}
		for _, a := range asked {
			requests = append(requests, inbox.Request{Ask: a, Read: func() (machine.Ask, error) {
				s := m.step(one) // opened again, so that the rounds are not all in memory at once
				if err := s.openStored(id); err != nil {
					return a, err
				}
				return s.withContent(a)
			}})
		}
	}
	out, err := inbox.Select(ctx.World, requests, maxAsks)
	if err != nil {
		return nil, err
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
// operator may have to review an escalated round, and any person to report an outcome.
func (s *step) roundsOf() ([]string, error) {
	var ids []string
	add := func(rest string, _ []byte) (bool, error) { ids = append(ids, rest); return true, nil }
	if err := machine.Each(s.Tx, key('o', s.Actor, "\x00"), "", add); err != nil {
		return nil, err
	}
	p, ok, err := s.World.Principal(s.Actor)
	if err != nil || !ok || !slices.Contains(people, p.Kind) {
		return ids, err
	}
	if p.Kind == machine.Operator {
		if err := machine.Each(s.Tx, key('w'), "", add); err != nil {
			return nil, err
		}
	}
	overruled, err := s.unreportedRounds()
	return union(ids, overruled), err
}

// request is an ask of the round's present phase.
func (s *step) request(what, kind string) machine.Ask {
	return machine.Ask{Ask: what, Kind: kind, From: s.round.Opener, Subject: s.round.ID, Title: s.round.Title, Deadline: s.state.Deadline}
}

func (s *step) asks() ([]machine.Ask, error) {
	asks, err := s.asked()
	for i := 0; i < len(asks) && err == nil; i++ {
		asks[i], err = s.withContent(asks[i])
	}
	return asks, err
}

// asked lists what the reader is asked in the round, without context and call.
func (s *step) asked() ([]machine.Ask, error) {
	p, _ := s.round.Participant(s.Actor)
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return nil, err
	}
	out, err := s.witnessAsks()
	if err != nil {
		return nil, err
	}
	ask := func(what, kind string) { out = append(out, s.request(what, kind)) }
	in := p.ID != "" && m.Declined == ""
	switch s.state.Phase {
	case PhaseCollecting:
		switch {
		case !in || m.Final == PhaseCollecting:
		case m.Position == "":
			ask("position", string(KindPosition))
		default:
			ask("argue", string(KindDone))
		}
		if in && s.state.Positions > 0 {
			err = s.askModerator(ask)
		}
	case PhaseFast, PhaseCertified:
		if in && !s.speaksTo(m.Vote) {
			ask("confirm", string(KindConfirm))
		}
	case PhaseFrozen:
		if in && !s.speaksTo(m.Vote) && s.ratifies() {
			ask("confirm", string(KindConfirm))
		}
	case PhasePrepare:
		if in && m.Final != PhasePrepare {
			ask("evidence", string(KindEvidence))
		}
		if m.Stale {
			ask("confirm", string(KindConfirm))
		}
	case PhaseRevote:
		if m.Stale {
			ask("confirm", string(KindConfirm))
		}
	case PhaseVerdict, PhaseNoVerdict:
		return s.outcomeAsks()
	case PhaseReview:
		if s.mayReview() == nil {
			ask("review", string(KindReview))
		}
	}
	return out, err
}

// callEnd is when the gate stops waiting for the round, or 0 if it decides no tool call. The gate
// gives the review the rule's whole timeout, and stops that long after the round was opened.
func (s *step) callEnd() machine.Stamp {
	if _, isCall := toolcall.Read(s.round.Task); !isCall || s.round.Windows.Review <= 0 || s.state.Phase.Ended() {
		return 0
	}
	w := s.round.Windows
	if s.round.Quorum != nil { // a short review must not hide the round from those who can still reject its winner
		w.Review = max(w.Review, w.Collect+w.Evidence+2*w.Confirm)
	}
	return s.round.OpenedAt + machine.Stamp(w.Review)
}

// withContent adds the context, and the tool call that the round decides or else its task.
func (s *step) withContent(a machine.Ask) (machine.Ask, error) {
	c, err := s.askContext(a.Ask)
	if err != nil {
		return a, err
	}
	a.Context, a.Call = c, toolcall.Row(s.round.Task, s.round.Opener, nil)
	if s.state.Phase.Ended() { // it must not look like a call that waits for approval
		a.Call = nil
	}
	if a.Call == nil && len(s.round.Task) <= inlineTask {
		c.Task = s.round.Task
	}
	if end := s.callEnd(); machine.CompareDeadlines(end, a.Deadline) < 0 {
		a.Deadline = end
	}
	return a, nil
}

// askModerator asks the moderator once it may resolve.
func (s *step) askModerator(ask func(what, kind string)) error {
	who, err := s.moderator()
	if err != nil || who != s.Actor {
		return err
	}
	if _, err = s.mayResolve(); err == nil {
		ask("resolve", string(KindResolve))
	}
	if _, early := machine.IsRefusal(err); early {
		return nil
	}
	return err
}

// summaryLength is how much of a position's text an ask shows.
const summaryLength = 1000

func (s *step) askContext(what string) (*AskContext, error) {
	c := &AskContext{Question: s.round.Question, Domain: s.round.Domain, TauNano: s.round.TauNano, Reason: s.state.Reason, Documents: s.round.Documents}
	if what == "position" || what == "measure" || what == "outcome" {
		for _, o := range s.round.Options {
			c.Options = append(c.Options, o)
		}
	}
	if what == "position" {
		var err error
		if c.Facts, err = s.wantedFacts(); err != nil {
			return nil, err
		}
	}
	if out := s.state.Outcome; out != nil {
		c.Winner, c.OutcomeHash, c.GapNano, c.Forecast = out.Winner, out.Hash, out.GapNano, out.Forecast
		c.HeadCount = out.HeadCount
	}
	args, err := s.arguments()
	if err != nil {
		return nil, err
	}
	if what == "check" {
		all := s.round.unchecked(args)
		c.Quotations = all[:min(len(all), inlineQuotations)]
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
