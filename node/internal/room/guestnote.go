package room

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/machine"
)

// The note for the guests starts as the charter's goal. A correction leaves the charter alone, so nobody signs again.

// NoteRequest is the body of POST /v1/room/note (the owner). The response is [Sent].
type NoteRequest struct {
	Note *string `json:"note"` // "" removes it
}

type correctedNote struct {
	text  string
	slots []Slot // that were on offer when it was written
	late  bool   // it came after the first plan
}

func (s *snapshot) replaceNote(text string) {
	s.newNote = &correctedNote{clip(text, coalitionstart.MaxGoal), slices.Clone(s.slots), s.planned()}
}

// guestNote is nil if the note was removed, or the goal only repeats the title.
func (s *snapshot) guestNote() *roomview.GuestNote {
	text, slots := s.charter.Goal, s.settings.Slots
	if s.newNote != nil {
		text, slots = s.newNote.text, s.newNote.slots
	}
	if text == "" || s.newNote == nil && text == s.firstTitle() {
		return nil
	}
	withdrawn := func(slot Slot) bool { return s.slot(slot.ID) == nil }
	return &roomview.GuestNote{Text: text, Outdated: slices.ContainsFunc(slots, withdrawn)}
}

func (c *caller) correctNote(ctx context.Context, in NoteRequest) (any, error) {
	switch err := c.checkOwner(); {
	case err != nil:
		return nil, err
	case in.Note == nil:
		return nil, machine.Refuse(machine.CodeMalformed, `send a string, or "" for no note`, "the body has no note")
	}
	text, err := coalitionstart.CheckNote(*in.Note)
	if err != nil {
		return nil, err
	}
	return c.state(ctx, everybody, document{GuestNote: 1, Text: text})
}
