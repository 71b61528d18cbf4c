package steward

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// Message is what the Steward judges. Its payload has passed the schema of its type.
type Message struct {
	Type      coalition.Type  `json:"type"`
	From      string          `json:"on_behalf_of" doc:"The participant, or host."`
	Scope     coalition.Scope `json:"scope"`
	Payload   json.RawMessage `json:"payload"`
	Consented []string        `json:"consented,omitempty" doc:"Those listed in scope.participants who agreed to be contacted, by accepting the charter or otherwise."`
	Members   int             `json:"members,omitempty" doc:"How many share the work. 1 lifts the fairness cap."`
}

// place is where in a payload something stands: the names of the members
// around it, outermost first. Lists add no name.
type place [][]byte

// A longer redaction than this hides the member around it instead.
const maxNameInPath = 128

// path is what scope.redact calls the place. A name that a path cannot hold
// ends it early, so more is hidden rather than less; empty if nothing is left.
func (at place) path() string {
	path := "payload"
	for _, name := range at {
		if len(name) == 0 || len(name) > maxNameInPath || bytes.IndexByte(name, '.') >= 0 {
			break
		}
		path += "." + string(name)
	}
	if path == "payload" {
		return ""
	}
	return path
}

// isParticipant reports whether the place holds a participant's id, which
// may look like an email address.
func (at place) isParticipant() bool {
	if len(at) == 0 || string(at[0]) == "ext" {
		return false
	}
	last := string(at[len(at)-1])
	return last == "to" || last == "verified_by" || last == "assignee"
}

// walk goes through a payload. enter is called at each member and says whether
// to go on inside; text, if not nil, at each string. Either ends the walk by returning stop.
type walk struct {
	enter func(place) step
	text  func(string) step
	// placed, if not nil, is called instead of text, with the string's place.
	placed func(place, string)
}

type step int

const (
	into step = iota
	over
	stop
)

func (w walk) through(payload []byte) {
	at := canon.Walk(payload)
	w.value(&at, nil, 0)
}

func (w walk) value(at *canon.Walker, where place, depth int) step {
	if depth > canon.MaxDepth { // no payload that was checked
		return stop
	}
	switch at.Peek() {
	case '{':
		for at.Next('}') {
			inside := append(where, at.Name())
			switch w.enter(inside) {
			case stop:
				return stop
			case over:
				at.Value()
			case into:
				if w.value(at, inside, depth+1) == stop {
					return stop
				}
			}
		}
	case '[':
		for at.Next(']') {
			if w.value(at, where, depth+1) == stop {
				return stop
			}
		}
	case '"':
		if w.placed != nil {
			w.placed(where, string(at.Text()))
			break
		}
		if w.text == nil {
			at.Value()
			break
		}
		return w.text(string(at.Text()))
	default:
		at.Value()
	}
	return into
}

// hidden reports whether the sender redacted the place or what is around it.
func (m *Message) hidden(at place) bool {
	if len(m.Scope.Redact) == 0 {
		return false
	}
	path := at.path()
	return slices.ContainsFunc(m.Scope.Redact, func(r string) bool { return path == r || strings.HasPrefix(path, r+".") })
}
