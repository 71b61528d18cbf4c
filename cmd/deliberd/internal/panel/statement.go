package panel

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of one statement. With [MaxDebate] they keep a model's transcript within one argument's text.
const (
	maxAnswer     = 500 // bytes; a longer one is refused
	maxReasons    = 2000
	maxObjection  = 500
	maxChallenges = 5
)

// Statement is what one model says at one time. Its texts are printable.
type Statement struct {
	Answer      string      `json:"answer"`
	Probability *float64    `json:"probability,omitempty"` // as claimed; it is scored later, and weighs nothing
	Reasons     string      `json:"reasons"`
	Challenges  []Challenge `json:"challenges,omitempty"`
}

// Challenge is an objection to another answer.
type Challenge struct {
	Answer string `json:"answer"`
	Reason string `json:"reason"`
}

// reader turns replies into statements.
type reader struct {
	options []string // the allowed answers; none: any
	rivals  []string // the answers that may be challenged
	redact  func(string) string
}

// read needs a usable answer, and leaves out whatever else is malformed.
func (r reader) read(reply string) (Statement, error) {
	object, err := llm.Object(reply)
	if err != nil {
		if option, ok := match(reply, r.options); ok {
			return Statement{Answer: option}, nil
		}
		r, _ := machine.IsRefusal(err)
		return Statement{}, unreadable("%s", r.Message)
	}
	f := fieldsOf(object)
	s := Statement{Answer: r.text(f["answer"]), Reasons: cut(r.prose(f), maxReasons)}
	switch option, allowed := match(s.Answer, r.options); {
	case oneLine(strings.Trim(s.Answer, "\u200c\u200d")) == "":
		return s, unreadable(`the reply has no "answer" that is a string or a number`)
	case len(s.Answer) > maxAnswer:
		return s, unreadable("the answer is longer than %d bytes", maxAnswer)
	case allowed:
		s.Answer = option
	case r.options != nil:
		return s, unreadable("the answer %s is none of the options", llm.Quote(cut(s.Answer, 60)))
	}
	for _, name := range []string{"confidence", "probability"} {
		if p, err := llm.Probability(f[name]); err == nil {
			s.Probability = &p
		}
	}
	s.Challenges = r.challenges(f["challenges"], s.Answer)
	return s, nil
}

func unreadable(format string, args ...any) error {
	return machine.Refuse(llm.CodeUnreadable, "use a model that follows instructions better", format, args...)
}

// challenges keeps one for each rival answer.
func (r reader) challenges(list json.RawMessage, own string) (out []Challenge) {
	var items []json.RawMessage
	_ = json.Unmarshal(list, &items) // anything else is no challenge
	closed := []string{own}
	for _, item := range items[:min(len(items), 4*MaxModels)] {
		f := fieldsOf(item)
		target, known := match(r.text(f["answer"]), r.rivals)
		if _, again := match(target, closed); known && !again && len(out) < maxChallenges {
			out, closed = append(out, Challenge{target, cut(r.prose(f), maxObjection)}), append(closed, target)
		}
	}
	return out
}

// fieldsOf is an object's fields by lowercase name; nothing for any other value.
func fieldsOf(object json.RawMessage) map[string]json.RawMessage {
	var written map[string]json.RawMessage
	_ = json.Unmarshal(object, &written)
	fields := map[string]json.RawMessage{}
	for _, name := range slices.Sorted(maps.Keys(written)) {
		fields[strings.ToLower(name)] = written[name]
	}
	return fields
}

// text is a string, or a number or truth value as written; empty for any other value.
func (r reader) text(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) != nil && len(value) > 0 && value[0] != '[' && value[0] != '{' {
		text = string(value)
	}
	return r.redact(printable(text))
}

// prose finds the reasons under the names that models give them, as a string or a list of strings.
func (r reader) prose(f map[string]json.RawMessage) (text string) {
	for _, name := range []string{"reasons", "reason", "reasoning", "rationale", "explanation"} {
		var list []string
		_ = json.Unmarshal(f[name], &list)
		text = cmp.Or(text, r.text(f[name]), r.redact(printable(strings.Join(list, "\n"))))
	}
	return text
}
