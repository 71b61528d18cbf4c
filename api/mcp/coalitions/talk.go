package coalitions

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

type sayArgs struct {
	CoalitionID string `json:"coalition_id" is:"id26"`
	Text        string `json:"text" minLength:"1" maxLength:"280"`
	Intent      string `json:"intent,omitempty" enum:"ask,answer,trade,caveat,agree,disagree" doc:"answer by default."`
	To          string `json:"to,omitempty" minLength:"1" maxLength:"128" doc:"The participant whom it is for; room by default. All members can read it either way."`
	Re          string `json:"re,omitempty" is:"id26" doc:"The event_id of the line that it answers."`
}

func (c *call) say(ctx context.Context, in sayArgs) (accepted, error) {
	return c.send(ctx, in.CoalitionID, fixed(message{body: coalition.Say{To: in.To, Text: in.Text, Intent: in.Intent, Re: in.Re}}))
}

const (
	maxLines    = 50  // that read_talk returns
	maxLineText = 500 // characters
	talkPage    = 1 << 20
)

type talkArgs struct {
	CoalitionID string `json:"coalition_id" is:"id26"`
	Since       uint64 `json:"since,omitempty" doc:"The value of through from an earlier call, to read only what is new."`
}

type talk struct {
	Lines   []line `json:"lines"`
	Through uint64 `json:"through"`
}

type line struct {
	EventID string `json:"event_id"`
	From    string `json:"from"`
	Name    string `json:"name,omitempty"` // of the sender, in a room
	By      string `json:"by"`             // agent or person
	To      string `json:"to,omitempty"`
	Intent  string `json:"intent,omitempty"`
	Text    string `json:"text"`
}

// add keeps the latest lines that have a text.
func (t *talk) add(l line) {
	if l.Text != "" {
		t.Lines = append(t.Lines[max(0, len(t.Lines)+1-maxLines):], l)
	}
}

// name adds the senders' names. Outside a room, participants have none but their ids.
func (t *talk) name(room *roomview.Overview) {
	if room == nil {
		return
	}
	names := map[string]string{}
	for _, p := range room.People {
		names[p.Seat] = p.Name
	}
	for i, l := range t.Lines {
		t.Lines[i].Name = names[l.From]
	}
}

func (t talk) summary() string {
	var lines []string
	for _, l := range t.Lines {
		lines = append(lines, fmt.Sprintf("%q (%s): %q", cmp.Or(l.Name, l.From), l.By, l.Text))
	}
	return cmp.Or(strings.Join(lines, "\n"), "There are no new lines.")
}

func (c *call) readTalk(ctx context.Context, in talkArgs) (talk, error) {
	out := talk{[]line{}, in.Since}
	err := c.seated(ctx, in.CoalitionID, func(ctx context.Context, s *seat) error {
		err := s.survey(ctx)
		if err == nil {
			out.Through, err = s.entries(ctx, in.Since, func(entry json.RawMessage) { out.add(lineOf(entry)) })
			out.name(s.reading.Room)
		}
		return err
	})
	return out, err
}

// entries visits the log after a seq, and returns the last seq.
func (s *seat) entries(ctx context.Context, after uint64, visit func(json.RawMessage)) (_ uint64, err error) {
	for page := (member.LogPage{More: true}); err == nil && page.More; after = page.Through {
		page, err = s.LogPage(ctx, after, talkPage)
		for _, entry := range page.Entries {
			visit(entry)
		}
	}
	return after, err
}

// lineOf has no text unless a log entry is an agent's line or a person's words, and the caller may read them.
func lineOf(entry json.RawMessage) (l line) {
	var e struct {
		ID      string         `json:"event_id"`
		From    string         `json:"on_behalf_of"`
		Type    coalition.Type `json:"type"`
		Payload struct{ To, Intent, Text, Source, Content string }
	}
	switch p := &e.Payload; {
	case json.Unmarshal(entry, &e) != nil:
	case e.Type == coalition.TypeSay:
		l = line{EventID: e.ID, From: e.From, By: "agent", To: p.To, Intent: p.Intent, Text: p.Text}
	case e.Type == coalition.TypeObserve && p.Source != "document" && p.Source != "device":
		l = line{EventID: e.ID, From: e.From, By: "person", Text: member.Printable(p.Content, maxLineText)}
	}
	return l
}
