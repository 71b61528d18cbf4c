package agent

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Codes of failed attempts, besides those with which machines refuse a body.
const (
	CodeMalformedAnswer = "malformed_answer" // neither an action nor a decline
	CodeNotAsked        = "not_asked"        // another kind of action, or another subject
	CodeAnswerTimeout   = "answer_timeout"   // no answer within [Config.Timeout]
	CodeTooMuchOutput   = "too_much_output"  // a command printed more than it may
	CodeCommandFailed   = "command_failed"   // it did not start, or did not exit with 0
	CodeTooManyActions  = "too_many_actions" // the ask stays open however much is sent
)

// answer is what a handler has chosen: an action, or with an empty kind nothing.
type answer struct {
	kind   string
	body   json.RawMessage // canonical, with the fixed members
	reason string          // for declining
	later  *bool           // true: the decline is not sent to the round, which asks again when it changes
}

// waits reports whether a decline is only for now. A program that does not say, and declines
// before anybody has a position, is taken to wait for one.
func (a answer) waits(ask client.Ask, fromModel bool) bool {
	if a.later != nil {
		return *a.later
	}
	context, _ := ask.Context.(map[string]any)
	return !fromModel && ask.Kind == string(deliberatic.KindPosition) && context["positions"] == nil
}

func malformed(why string) error {
	return machine.Refuse(CodeMalformedAnswer, `print exactly one JSON object: {"kind": KIND, "body": {…}} or {"decline": REASON}`, "the answer cannot be read: %.200s", why)
}

// parseAnswer accepts a decline, or one of the offered actions with a body that its machine can decode.
func parseAnswer(text []byte, offered []Action) (answer, error) {
	var said struct {
		Kind    string                     `json:"kind"`
		Body    map[string]json.RawMessage `json:"body"`
		Decline *string                    `json:"decline"`
		Later   *bool                      `json:"later"`
	}
	switch err := canon.Decode(text, &said); {
	case err != nil:
		return answer{}, malformed(err.Error())
	case said.Decline != nil && (said.Kind != "" || said.Body != nil):
		return answer{}, malformed("it both declines and acts")
	case said.Decline != nil:
		return answer{reason: *said.Decline, later: said.Later}, nil
	case said.Kind == "":
		return answer{}, malformed("it names no kind")
	}
	var names []string
	for _, a := range offered {
		if a.Kind == said.Kind {
			body, err := a.complete(said.Body)
			return answer{kind: a.Kind, body: body}, err
		}
		names = append(names, a.Kind)
	}
	return answer{}, machine.Refuse(CodeNotAsked, "answer with "+strings.Join(names, ", ")+", or decline", "%.64q does not answer this ask", said.Kind)
}

// complete adds the fixed members to a body and checks the whole.
func (a Action) complete(given map[string]json.RawMessage) (json.RawMessage, error) {
	members := map[string]json.RawMessage{}
	maps.Copy(members, given)
	for _, name := range slices.Sorted(maps.Keys(a.Fixed)) {
		var said string
		if raw, ok := given[name]; ok && (json.Unmarshal(raw, &said) != nil || said != a.Fixed[name]) {
			return nil, machine.Refuse(CodeNotAsked, "leave "+name+" out: it is filled in", "the answer's %s is not %q", name, a.Fixed[name])
		}
		members[name] = canon.AppendText(nil, a.Fixed[name])
	}
	body, err := canon.Marshal(members)
	if err != nil {
		return nil, malformed(err.Error())
	}
	_, err = kinds()[a.Kind].Decode(body)
	return body, err
}

// describe gives any failure of an attempt a code.
func describe(err error) *client.Error {
	if e, ok := client.AsError(err); ok {
		return e
	}
	return &client.Error{Code: CodeCommandFailed, Message: err.Error(), Fix: "answer, or decline"}
}
