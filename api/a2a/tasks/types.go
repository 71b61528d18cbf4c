package tasks

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/base/plainjson"
)

// State is the state of a task (A2A 1.0 §4.1.3).
type State string

// The states.
const (
	Submitted     State = "TASK_STATE_SUBMITTED"
	Working       State = "TASK_STATE_WORKING"
	InputRequired State = "TASK_STATE_INPUT_REQUIRED"
	AuthRequired  State = "TASK_STATE_AUTH_REQUIRED"
	Completed     State = "TASK_STATE_COMPLETED"
	Failed        State = "TASK_STATE_FAILED"
	Canceled      State = "TASK_STATE_CANCELED"
	Rejected      State = "TASK_STATE_REJECTED"
)

// Terminal reports whether a task in this state never changes again.
func (s State) Terminal() bool {
	return s == Completed || s == Failed || s == Canceled || s == Rejected
}

// settled reports whether the task has ended or waits for its caller.
func (s State) settled() bool { return s.Terminal() || s == InputRequired || s == AuthRequired }

// The roles of a message's sender.
const (
	RoleUser  = "ROLE_USER"
	RoleAgent = "ROLE_AGENT"
)

// Part holds exactly one of Text, Raw, URL and Data. Data is kept as it was written.
type Part struct {
	Text      *string         `json:"text,omitempty"`
	Raw       []byte          `json:"raw,omitzero"`
	URL       string          `json:"url,omitempty"`
	Data      json.RawMessage `json:"data,omitempty"`
	Filename  string          `json:"filename,omitempty"`
	MediaType string          `json:"mediaType,omitempty"`
	Metadata  map[string]any  `json:"metadata,omitempty"`
}

// Text makes a text part.
func Text(text string) Part { return Part{Text: &text} }

// Data makes a data part. It panics if v cannot be written as JSON.
func Data(v any) Part { return Part{Data: marshal(v), MediaType: jsonType} }

const jsonType = "application/json"

// Message is one turn of a client or of the agent.
type Message struct {
	ID         string         `json:"messageId"`
	ContextID  string         `json:"contextId,omitempty"`
	TaskID     string         `json:"taskId,omitempty"`
	Role       string         `json:"role"`
	Parts      []Part         `json:"parts"`
	Metadata   map[string]any `json:"metadata,omitempty"`
	Extensions []string       `json:"extensions,omitempty"`
	References []string       `json:"referenceTaskIds,omitempty"`
}

// Artifact is a result of a task.
type Artifact struct {
	ID    string `json:"artifactId"`
	Name  string `json:"name,omitempty"`
	Parts []Part `json:"parts"`
}

// Status is where a task stands.
type Status struct {
	State     State    `json:"state"`
	Message   *Message `json:"message,omitempty"`
	Timestamp Time     `json:"timestamp"`
}

// MarshalJSON implements json.Marshaler. It leaves out a timestamp that is not set.
func (s Status) MarshalJSON() ([]byte, error) {
	return marshal(struct {
		State     State    `json:"state"`
		Message   *Message `json:"message,omitempty"`
		Timestamp Time     `json:"timestamp,omitzero"`
	}(s)), nil
}

// Time is milliseconds since 1970. As JSON it is RFC 3339 in UTC.
type Time int64

// MarshalText implements encoding.TextMarshaler.
func (t Time) MarshalText() ([]byte, error) {
	return time.UnixMilli(int64(t)).UTC().AppendFormat(nil, "2006-01-02T15:04:05.000Z"), nil
}

// Task is a unit of work as one caller sees it.
type Task struct {
	ID        string         `json:"id"`
	ContextID string         `json:"contextId"`
	Status    Status         `json:"status"`
	Artifacts []Artifact     `json:"artifacts,omitempty"`
	History   []Message      `json:"history,omitempty"` // oldest first
	Metadata  map[string]any `json:"metadata,omitempty"`
}

// Event is A2A's StreamResponse: exactly one member is set.
type Event struct {
	Task     *Task           `json:"task,omitempty"`
	Message  *Message        `json:"message,omitempty"`
	Status   *StatusUpdate   `json:"statusUpdate,omitempty"`
	Artifact *ArtifactUpdate `json:"artifactUpdate,omitempty"`
}

// StatusUpdate tells a task's new status.
type StatusUpdate struct {
	TaskID    string `json:"taskId"`
	ContextID string `json:"contextId"`
	Status    Status `json:"status"`
	Metadata  struct {
		Messages []Message `json:"messages"` // added to the history since the last event
	} `json:"metadata,omitzero"`
}

// ArtifactUpdate brings an artifact, or with Append more parts of one.
type ArtifactUpdate struct {
	TaskID    string   `json:"taskId"`
	ContextID string   `json:"contextId"`
	Artifact  Artifact `json:"artifact"`
	Append    bool     `json:"append,omitempty"`
	LastChunk bool     `json:"lastChunk,omitempty"`
}

// StatusEvent is the event that gives the task a status and adds to its history.
func (t *Task) StatusEvent(s Status, added ...Message) Event {
	update := &StatusUpdate{TaskID: t.ID, ContextID: t.ContextID, Status: s}
	update.Metadata.Messages = added
	return Event{Status: update}
}

// ArtifactEvent is the event that gives the task a whole artifact.
func (t *Task) ArtifactEvent(a Artifact) Event {
	return Event{Artifact: &ArtifactUpdate{TaskID: t.ID, ContextID: t.ContextID, Artifact: a, LastChunk: true}}
}

// Apply changes the task by an update. Earlier copies of the task stay as they are.
func (t *Task) Apply(e Event) {
	if e.Status != nil {
		t.Status = e.Status.Status
		t.History = append(slices.Clip(t.History), e.Status.Metadata.Messages...)
	}
	if e.Artifact == nil {
		return
	}
	a := e.Artifact.Artifact
	t.Artifacts = slices.Clone(t.Artifacts)
	switch i := slices.IndexFunc(t.Artifacts, func(b Artifact) bool { return b.ID == a.ID }); {
	case i < 0:
		t.Artifacts = append(t.Artifacts, a)
	case e.Artifact.Append:
		t.Artifacts[i].Parts = slices.Concat(t.Artifacts[i].Parts, a.Parts)
	default:
		t.Artifacts[i] = a
	}
}

// trimmed is a copy with the last n messages of the history; all for nil.
func (t *Task) trimmed(n *int) *Task {
	out := *t
	if n != nil && len(out.History) > *n {
		out.History = slices.Clone(out.History[len(out.History)-*n:])
	}
	return &out
}

// marshal writes a value of the program's own.
func marshal(v any) []byte { return plainjson.MustMarshal(v) }
