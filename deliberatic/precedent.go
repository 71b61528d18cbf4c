// Precedents are the vindicated dissents that lead to an amendment (§4.2). The state and the log hold only their ids.
// Queries read the texts from the rounds, so archiving or erasing a round leaves no copy behind.

package deliberatic

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxPrecedents = 20  // of one amendment; further dissents are only counted
	answerLength  = 200 // characters of an answer that a precedent shows
)

// Precedent names a vindicated dissent that counts towards an amendment.
type Precedent struct {
	Round     string            `json:"round"`
	Dissenter string            `json:"dissenter"`
	Summary   *PrecedentSummary `json:"summary,omitempty" doc:"Absent in events, results and the history, and once the round is archived or erased."`
}

// PrecedentSummary says what a dissent was about.
type PrecedentSummary struct {
	Title        string `json:"title"`
	Verdict      string `json:"verdict" doc:"The answer that won, as JSON text of up to 200 characters."`
	Answer       string `json:"answer,omitempty" doc:"The dissenter's answer, in the same form; absent if it held no position."`
	Argued       string `json:"argued,omitempty" doc:"Up to 1,000 characters of its arguments for that answer and against the winner."`
	VindicatedBy string `json:"vindicated_by"`
}

// AmendmentContext is the context of the asks "amend" and "vote". Before state-machine version 5 it is only the Ballot.
type AmendmentContext struct {
	Ballot
	Current    string      `json:"current_text"`
	Vindicated int         `json:"vindicated_dissents"` // also those that Precedents does not name
	Precedents []Precedent `json:"precedents,omitempty"`
}

// precedents lists those since the last amendment, the oldest first. Earlier state-machine versions kept none.
func (s *step) precedents() (list []Precedent, err error) {
	_, err = s.load(key('P'), &list)
	return list, err
}

// addPrecedents notes dissents of the current round. They displace the oldest ones, except during a vote, whose
// operators may have read those.
func (s *step) addPrecedents(r *Reform, dissenters []string) error {
	if s.Version < feature.Precedents {
		return nil
	}
	list, err := s.precedents()
	if err != nil {
		return err
	}
	for _, id := range dissenters {
		if r.Vote == nil || len(list) < maxPrecedents {
			list = append(list, Precedent{Round: s.round.ID, Dissenter: id})
		}
	}
	return s.save(key('P'), list[max(0, len(list)-maxPrecedents):])
}

// recordPrecedents moves the precedents into the version that takes effect.
func (s *step) recordPrecedents(e *Enactment) error {
	if s.Version < feature.Precedents {
		return nil
	}
	r, err := s.loadReform()
	if err != nil {
		return err
	}
	e.Vindicated = r.Vindicated
	e.Precedents, err = s.precedents()
	if err != nil {
		return err
	}
	return s.Delete(key('P'))
}

// amendmentContext is what one needs to write an amendment, or to vote on one.
func (s *step) amendmentContext(r *Reform, b *Ballot) (any, error) {
	if s.Version < feature.Precedents {
		return b, nil
	}
	var current Enactment
	if _, err := s.load(key('l', versionKey(b.Version-1)), &current); err != nil {
		return nil, err
	}
	list, err := s.precedents()
	if err == nil {
		list, err = s.summarized(list)
	}
	return &AmendmentContext{Ballot: *b, Current: current.Text, Vindicated: r.Vindicated, Precedents: list}, err
}

// summarized returns a copy of a list in which each precedent has its summary.
func (b book) summarized(list []Precedent) (_ []Precedent, err error) {
	list = slices.Clone(list)
	for i := 0; i < len(list) && err == nil; i++ {
		list[i].Summary, err = b.precedentSummary(list[i])
	}
	return list, err
}

// precedentSummary is nil if the round has left the state.
func (b book) precedentSummary(p Precedent) (*PrecedentSummary, error) {
	round, err := machine.Load[Round](b.tx, key('d', p.Round))
	if err != nil || round == nil {
		return nil, err
	}
	d, err := machine.Load[DissentRecord](b.tx, key('D', p.Round, p.Dissenter))
	if err != nil || d == nil {
		return nil, err
	}
	args, err := b.arguments(p.Round)
	if err != nil {
		return nil, err
	}
	args = live(args)
	out, held := &PrecedentSummary{Title: round.Title, VindicatedBy: d.By}, holders(args)[d.Agent]
	var texts []string
	for _, a := range args {
		holds, challenges := a == held.argument && held.position == d.Position, slices.Contains(d.Challenges, a.ID)
		if !holds && !challenges && a.ID != d.Winner && a.ID != d.Position {
			continue
		}
		content, err := b.content(p.Round, a.ID, a.Author)
		if err != nil {
			return nil, err
		}
		if holds { // first, so that long challenges cannot cut it off
			texts = slices.Insert(texts, 0, content.Text)
		} else if challenges {
			texts = append(texts, content.Text)
		}
		switch a.ID {
		case d.Winner:
			out.Verdict = head(string(content.Answer), answerLength)
		case d.Position:
			out.Answer = head(string(content.Answer), answerLength)
		}
	}
	out.Argued = head(ucd.TrimSpace(strings.Join(texts, "\n")), summaryLength)
	return out, nil
}
