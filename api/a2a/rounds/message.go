package rounds

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// members are those of a JSON object, as they were written.
type members map[string]json.RawMessage

// membersOf is nil for what is not an object.
func membersOf(text json.RawMessage) (m members) {
	if json.Unmarshal(text, &m) != nil {
		return nil
	}
	return m
}

// text is "" for a member that is not a string.
func (m members) text(name string) (s string) {
	_ = json.Unmarshal(m[name], &s)
	return s
}

// step finds a step by its kind or by its verb alone.
func (a *Agent) step(name string) (step, error) {
	if name == roundType {
		name = string(deliberatic.KindOpen)
	}
	for _, prefix := range []string{"", deliberatic.Name + ".", agoraName + "."} {
		if s, ok := a.steps[prefix+name]; ok {
			return s, nil
		}
	}
	return step{}, machine.Refuse(machine.CodeUnknownKind, "set the data part's type to one of "+strings.Join(slices.Sorted(maps.Keys(a.steps)), ", "), "%.64q is not a step of a round", name)
}

// order is the action that a message asks for.
type order struct {
	kind   string
	body   members
	round  string          // "" where it opens one
	signed json.RawMessage // the whole action, where the sender has signed it
}

func orderOf[B, R any](kind machine.ActionOf[B, R], round string, body B) order {
	return order{kind: string(kind), round: round, body: membersOf(jsonOf(body))}
}

func checkAuthor(sender, author string) error {
	if author == sender {
		return nil
	}
	return machine.Refuse(machine.CodeNotAuthorized, "let each agent send its own messages", "the token is that of %s, and the message speaks for %.64q", sender, author)
}

// parse reads a message in any of its three forms: a typed data part, a signed
// action, or a message of Agora's reference. The machines judge the body.
func (a *Agent) parse(sender string, m *tasks.Message) (order, error) {
	if m.Metadata["agoraType"] != nil {
		return agoraOrder(sender, m)
	}
	var data []json.RawMessage
	var texts []string
	for _, p := range m.Parts {
		switch {
		case p.Data != nil:
			data = append(data, p.Data)
		case p.Text != nil:
			texts = append(texts, *p.Text)
		default:
			return order{}, tasks.BadMediaType.Refuse("unsupported_media_type", "name the file's URL as the source of an item of evidence", "a round takes data and text parts, not files")
		}
	}
	if len(data) != 1 {
		return order{}, machine.Refuse(machine.CodeMalformed, `send one, such as {"type": "position", "answer": …}`, "the message has %d data parts", len(data))
	}
	fields := membersOf(data[0])
	if fields["sig"] == nil {
		return a.typedOrder(m, fields, strings.Join(texts, "\n"))
	}
	s, err := a.step(fields.text("kind"))
	body := membersOf(fields["body"])
	return order{kind: s.Name, body: body, round: body.text(s.round), signed: data[0]}, cmp.Or(err, checkAuthor(sender, fields.text("actor")))
}

// typedOrder completes a data part with what the message says elsewhere.
func (a *Agent) typedOrder(m *tasks.Message, body members, text string) (order, error) {
	s, err := a.step(body.text("type"))
	if err != nil {
		return order{}, err
	}
	delete(body, "type")
	if s.text != "" && text != "" && body[s.text] == nil {
		body[s.text] = jsonOf(text)
	}
	if id := cmp.Or(m.TaskID, m.ContextID); s.round != "" && id != "" && body[s.round] == nil {
		body[s.round] = jsonOf(id)
	}
	if s.Name == string(deliberatic.KindOpen) && m.ContextID != "" {
		metadata := members{}
		if body["task"] != nil {
			metadata = membersOf(body["task"])
		}
		if metadata != nil {
			metadata[contextMember] = jsonOf(m.ContextID)
			body["task"] = jsonOf(metadata)
		}
	}
	return order{kind: s.Name, body: body, round: body.text(s.round)}, nil
}

// usage answers a message that has only text with what can be sent.
func (a *Agent) usage(m *tasks.Message) *tasks.Message {
	types := object{}
	for name, s := range a.steps {
		types[name] = object{"summary": s.Summary, "body_schema": s.Schema}
	}
	id := contentID(m.ID, nil)
	return &tasks.Message{ID: id, ContextID: cmp.Or(m.ContextID, id), Role: tasks.RoleAgent, Parts: []tasks.Part{
		tasks.Text(`Nothing was done: this agent acts on data parts. Open a round with {"type": "deliberation_round", "title": "…", "participants": ["…"]}. ` +
			`Take part with its taskId and {"type": "position", "answer": …}. ListTasks shows your rounds.`),
		tasks.Data(object{"types": types}),
	}}
}
