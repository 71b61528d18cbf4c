package bounce

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/internal/rules/listing"
	"github.com/deliberd/deliberd/machine"
)

// GetParams are the parameters of bounce.get.
type GetParams struct {
	Run string `json:"run" is:"ulid" doc:"The run's id."`
}

// View is the answer of bounce.get.
type View struct {
	Status
	EventsAfter uint64 `json:"events_after" doc:"Log position from which to follow the run's events, to see its next change or, if it has ended, its final event."`
	Prompt      string `json:"prompt,omitempty" doc:"The rules and the document for the current turn."`
	Document    string `json:"document,omitempty" doc:"The final document, once the run has ended."`
}

func (s *step) get(p GetParams) (View, error) {
	h, err := s.readable(p.Run)
	if err != nil {
		return View{}, err
	}
	run, err := s.loadRun(p.Run)
	if err != nil {
		return View{}, err
	}
	v, seq := View{Status: h.Status, Prompt: run.Prompt()}, s.Seq
	if h.Outcome != "" {
		v.Document, seq = run.Final(), h.Seq-1
	}
	head, _, err := s.World.Checkpoint(seq)
	v.EventsAfter = max(head.Size, 1) - 1
	return v, err
}

// EntryParams are the parameters of bounce.entry.
type EntryParams struct {
	Run  string `json:"run" is:"ulid" doc:"The run's id."`
	Call int    `json:"call" minimum:"0" maximum:"999" doc:"The number of an answer, from 1; 0 is the start."`
}

// Entry is one step in the history of a run.
type Entry struct {
	Action json.RawMessage `json:"action,omitempty" type:"object" doc:"The signed bounce.start or bounce.pass action."`
	At     machine.Stamp   `json:"stamp_ms"`
	Result *Result         `json:"result,omitempty" doc:"Result of checking the answer; absent for bounce.start."`
}

func (s *step) entry(p EntryParams) (Entry, error) {
	h, err := s.readable(p.Run)
	if err != nil {
		return Entry{}, err
	}
	if p.Call > h.Calls {
		return Entry{}, machine.Refuse(machine.CodeNotFound, fmt.Sprintf("ask for 0 to %d", h.Calls), "the run has no call %d", p.Call)
	}
	e, err := mustLoad[Entry](s.Tx, keyEntry+entryID(p.Run, p.Call))
	if err != nil {
		return Entry{}, err
	}
	action, err := s.text(keyAction + entryID(p.Run, p.Call))
	e.Action = json.RawMessage(action)
	return *e, err
}

// ListParams are the parameters of bounce.list.
type ListParams struct {
	After  string `json:"after,omitempty" is:"ulid" doc:"Pagination cursor: the next field of the previous page."`
	Limit  int    `json:"limit,omitempty" minimum:"1" maximum:"100" doc:"Maximum number of runs; 50 by default."`
	Newest bool   `json:"newest,omitempty" doc:"List the newest first."`
	Text   string `json:"text,omitempty" is:"line" minLength:"1" maxLength:"256" doc:"Only those with all of these words, in any case, in the id, the parties or the document. A page may then be short or empty and still have a next."`
}

// Page is the answer of bounce.list. Next continues it as "after".
type Page struct {
	Runs []Status `json:"runs"`
	Next string   `json:"next,omitempty"`
}

func (s *step) list(p ListParams) (out Page, err error) {
	out.Runs = []Status{}
	page := listing.Page{After: p.After, Newest: p.Newest, Limit: cmp.Or(p.Limit, 50), Text: p.Text}
	out.Next, err = page.Fill(listing.Under(s.Tx, keyParty+s.Actor+nul), func(id string) (bool, error) {
		h, err := mustLoad[header](s.Tx, keyHeader+id)
		if err != nil {
			return false, err
		}
		if p.Text != "" {
			if document, err := s.text(keyConforming + id); err != nil || !page.Matches(append(h.parties(), id, document)...) {
				return false, err
			}
		}
		out.Runs = append(out.Runs, h.Status)
		return true, nil
	})
	return out, err
}

// maxAsks is the most asks that an agent is shown at once. The starters share them.
const maxAsks = 100

// Asks implements machine.Machine: a pass for each run in which it is the principal's turn.
func (*Machine) Asks(tx machine.Tx, ctx machine.Ctx, principal string) ([]machine.Ask, error) {
	var requests []inbox.Request
	err := machine.Each(tx, keyAsked+principal+nul, "", func(key string, _ []byte) (bool, error) {
		h, err := mustLoad[header](tx, keyHeader+key[8:]) // after the deadline
		if err != nil {
			return false, err
		}
		title := fmt.Sprintf("Refine the document of %s as %s, pass %d", h.Starter, h.Turn.Role, h.Turn.Pass)
		ask := machine.Ask{Ask: "pass", Kind: string(KindPass), From: h.Starter, Subject: h.Run, Title: title, Deadline: h.Deadline, Context: h.Status}
		requests = append(requests, inbox.Request{Ask: ask})
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	return inbox.Select(ctx.World, requests, maxAsks)
}

// MayRead implements machine.Machine: the events of a private run are for its parties.
func (*Machine) MayRead(tx machine.Tx, _ machine.Ctx, reader, subject string) (bool, error) {
	h, err := machine.Load[header](tx, keyHeader+subject)
	return h != nil && h.readableBy(reader), err
}
