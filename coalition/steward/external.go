package steward

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// CodeBadAnswer is the code of an external Steward's answer that cannot be used.
const CodeBadAnswer = "bad_steward_answer"

// Question is the JSON document that asks an external Steward about a message
// which the core policies did not stop.
type Question struct {
	CoalitionID string  `json:"coalition_id"`
	EventID     string  `json:"event_id"`
	Message     Message `json:"message"`
}

// Answer is the JSON document that an external Steward sends back.
type Answer struct {
	EventID string  `json:"event_id"` // of the question: no answer serves for another message
	Verdict Verdict `json:"verdict"`
}

// Longest texts of an answer, in bytes: it enters the log.
const (
	mostAnswer  = 64 << 10
	mostID      = 128
	mostExplain = 500
)

// ReadQuestion decodes a question, for a Steward written in Go.
func ReadQuestion(raw []byte) (Question, error) {
	var q Question
	if err := canon.Decode(raw, &q); err != nil {
		return Question{}, machine.Malformed("this is no question to a Steward: %s", canon.Detail(err))
	}
	if q.EventID == "" || q.Message.Type == "" || len(q.Message.Payload) == 0 {
		return Question{}, machine.Malformed("a question to a Steward has an event_id, and a message with type and payload")
	}
	return q, nil
}

// ReadAnswer decodes the answer about an event, strictly. It refuses with
// [CodeBadAnswer] unknown or repeated members, an answer about another event,
// an unknown action, and members that do not belong to the action.
func ReadAnswer(raw []byte, eventID string) (Verdict, error) {
	var a Answer
	if len(raw) > mostAnswer {
		return Verdict{}, badAnswer("it has %d bytes, at most %d are read", len(raw), mostAnswer)
	}
	if err := canon.Decode(raw, &a); err != nil {
		return Verdict{}, badAnswer("%s", canon.Detail(err))
	}
	if a.EventID != eventID {
		return Verdict{}, badAnswer("it is about event %.40q, asked was %s", a.EventID, eventID)
	}
	if err := a.Verdict.Check(); err != nil {
		return Verdict{}, err
	}
	slices.Sort(a.Verdict.Redact)
	return a.Verdict, nil
}

// Check refuses with [CodeBadAnswer] a verdict that no Steward may give.
func (v Verdict) Check() error {
	if wrong := v.wrong(); wrong != "" {
		return badAnswer("%s", wrong)
	}
	return nil
}

// CheckFor is [Verdict.Check] of a verdict about a message. A redaction has the
// bounds of the core policies': only what members write has any, and each path must
// hide something, or others would read what the Steward believes hidden.
func (v Verdict) CheckFor(m Message) error {
	if err := v.Check(); err != nil || v.Action != Redact {
		return err
	}
	if !slices.Contains(redactable, m.Type) {
		return badAnswer("a %s is read whole or not at all", m.Type)
	}
	left := slices.Clone(v.Redact)
	w := walk{text: func(string) step { return into }, enter: func(at place) step {
		path := at.path()
		if left = slices.DeleteFunc(left, func(p string) bool { return p == path }); len(left) == 0 {
			return stop
		}
		return into
	}}
	if w.through(m.Payload); len(left) > 0 {
		return badAnswer("the message has nothing at %.128q", left[0])
	}
	return nil
}

func badAnswer(format string, args ...any) error {
	return machine.Refuse(CodeBadAnswer, `let it answer {"event_id": …, "verdict": {"action": "allow"}}, or redact with paths, or escalate or block with policy_id and explain`, "the external Steward's answer cannot be used: "+format, args...)
}

// wrong says what keeps a verdict from entering the log, empty if nothing does.
func (v Verdict) wrong() string {
	_, known := severity[v.Action]
	switch {
	case !known:
		return "its action is not allow, redact, escalate or block"
	case len(v.PolicyID) > mostID || len(v.Explain) > mostExplain:
		return "its policy_id has more than 128 bytes or its explain more than 500"
	case v.Action == Allow && (v.PolicyID != "" || v.Explain != ""):
		return "it allows, yet names a policy or a reason"
	case v.Action != Allow && v.PolicyID == "":
		return "it has no policy_id"
	case (v.Action == Redact) != (len(v.Redact) > 0):
		return "it redacts without paths, or has paths and does not redact"
	case len(v.Redact) > mostPaths:
		return "it has more than 64 paths"
	}
	for i, path := range v.Redact {
		if !strings.HasPrefix(path, "payload.") || path == "payload." || slices.Contains(v.Redact[:i], path) {
			return "a path does not begin with payload. or stands there twice"
		}
	}
	return ""
}
