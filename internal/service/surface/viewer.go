package surface

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// maxTexts is how many earlier messages a new connection is sent.
const maxTexts = 50

// Viewer is what one connection knows of a participant's projection, and what it has sent.
type Viewer struct {
	coalition, participant, device string

	replay *member.Replay
	view   member.View
	stale  bool // the view lacks events
	open   []coalition.Subject
	asked  []member.Question
	views  *catalog.Views
	given  map[string]coalition.Decide // the viewer's recorded answers, by interrupt id

	room     *roomview.Overview // nil outside rooms
	roomText json.RawMessage    // what it was read from

	texts    []text   // not sent yet
	lastText uint64   // seq of the last that was queued
	ran      bool     // the agent session has had a run
	shown    []string // ids of the interrupts that ended the last one, with what they said of a room

	outdated bool            // the view is newer than sent
	sent     catalog.Surface // as composed, before validation
}

// text is a message from an agent to the viewer.
type text struct{ id, from, words string }

// NewViewer starts before the first event. device is one of [catalog.Devices].
func NewViewer(coalitionID, participant, device string) *Viewer {
	v := &Viewer{coalition: coalitionID, participant: participant, device: device, given: map[string]coalition.Decide{}}
	v.Restart()
	return v
}

// Restart prepares for the log to be added again. Nothing will be sent twice.
func (v *Viewer) Restart() { v.replay, v.stale = member.NewReplay(v.coalition, v.participant), true }

// Add takes the next event that the viewer sees. at is when the host accepted it, or zero.
func (v *Viewer) Add(e member.Event, at time.Time) {
	v.stale = v.replay.Add(e, at) || v.stale
	var d coalition.Decide
	if e.Type == coalition.TypeDecide && e.From == v.participant && json.Unmarshal(e.Payload, &d) == nil {
		v.given[InterruptID(d.Subject, v.participant)] = d
	}
	var said coalition.Say
	if e.Type != coalition.TypeSay || e.Seq <= v.lastText || json.Unmarshal(e.Payload, &said) != nil || said.To != v.participant || said.Text == "" {
		return
	}
	if v.lastText = e.Seq; !v.ran && len(v.texts) == maxTexts {
		v.texts = v.texts[1:]
	}
	v.texts = append(v.texts, text{e.ID, e.From, said.Text})
}

// Recorded reports whether the events so far hold exactly this answer of the viewer.
func (v *Viewer) Recorded(a Answer) bool {
	d, ok := v.given[a.InterruptID]
	return ok && d.Consent == a.Consent && d.Choice == cmp.Or(a.Choice, d.Subject.ID)
}

// Forget drops the unsent messages that a client has already.
func (v *Viewer) Forget(known func(id string) bool) {
	v.texts = slices.DeleteFunc(v.texts, func(t text) bool { return known(t.id) })
}

// Update brings the view up to date, once all events up to live have been added.
func (v *Viewer) Update(live *Live, now time.Time) {
	if text := live.Room["overview"]; !bytes.Equal(text, v.roomText) {
		v.room, v.roomText, v.outdated = roomview.Parse(text), text, true
	}
	if expiry := v.Expiry(); !v.stale && slices.Equal(live.Open, v.open) && (expiry.IsZero() || now.Before(expiry)) {
		return
	}
	v.view, v.stale, v.outdated = v.replay.View(now), false, true
	v.open, v.views, v.asked = live.Open, live.Views, requests(v.view, live.Open)
}

// Expiry is when the view changes without an event; zero if never.
func (v *Viewer) Expiry() (first time.Time) {
	earliest := func(q member.Question) {
		if at, err := coalition.ParseTime(q.Deadline); err == nil && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	for _, q := range v.view.Questions {
		if !q.Closed {
			earliest(q)
		}
	}
	for _, q := range v.asked {
		earliest(q)
	}
	return first
}

// Surface is the ACTIVITY_SNAPSHOT of a new or changed composition, and otherwise nothing.
func (v *Viewer) Surface() []Frame {
	if !v.outdated || v.view.Events == 0 && v.sent.Components == nil {
		return nil
	}
	scene := Scene{View: v.view, Participant: v.participant, Requests: v.asked, Views: v.views, Device: v.device, Room: v.room}
	composed, before := scene.compose(), v.sent
	if v.outdated, v.sent = false, composed; bytes.Equal(composed.Components, before.Components) && bytes.Equal(composed.Data, before.Data) {
		return nil
	}
	s := scene.validated(composed)
	messages := s.Messages(v.coalition)
	// A client that keeps only the last snapshot reads a2ui_operations, which stands alone.
	content := object{"messages": messages, "a2ui_operations": messages}
	if before.Components != nil {
		content["messages"] = messages[1:] // without createSurface
	}
	if words := scene.Text(s); words != "" {
		content["text"] = words
	}
	return []Frame{{"type": "ACTIVITY_SNAPSHOT", "messageId": "a2ui:" + v.coalition, "activityType": "a2ui-surface", "replace": true, "content": content}}
}

// AgentRun is the next run of the agent session: the new messages, then every open consent
// request. After the first it is nil unless one of them has changed.
func (v *Viewer) AgentRun(threadID, runID string) []Frame {
	reading := roomview.Reading{View: v.view, Room: v.room}
	var ids []string
	for _, q := range v.asked {
		ids = append(ids, InterruptID(q.Subject, v.participant)+reading.Background(q).String())
	}
	if v.ran && len(v.texts) == 0 && slices.Equal(ids, v.shown) {
		return nil
	}
	frames := []Frame{{"type": "RUN_STARTED", "threadId": threadID, "runId": runID}}
	for _, t := range v.texts {
		frames = append(frames,
			Frame{"type": "TEXT_MESSAGE_START", "messageId": t.id, "role": "assistant", "name": t.from},
			Frame{"type": "TEXT_MESSAGE_CONTENT", "messageId": t.id, "delta": t.words},
			Frame{"type": "TEXT_MESSAGE_END", "messageId": t.id})
	}
	v.ran, v.texts, v.shown = true, nil, ids
	outcome := object{"type": "success"}
	if len(v.asked) > 0 {
		interrupts := make([]Interrupt, len(v.asked))
		for i, q := range v.asked {
			interrupts[i] = interruptOf(q, reading)
		}
		outcome = object{"type": "interrupt", "interrupts": interrupts}
	}
	return append(frames, Frame{"type": "RUN_FINISHED", "threadId": threadID, "runId": runID, "outcome": outcome})
}
