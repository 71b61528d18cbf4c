package elicit

import (
	"cmp"
	"encoding/json"
)

// Form is a [Question] with what only some questions need.
type Form struct {
	Question
	// Basis, if set, is what must stay the same until the answer, instead of the whole Message.
	// It is for a message that also tells of things that the answer does not depend on.
	Basis string
	// Box is an optional second field.
	Box *Box
}

// Box is a check box that a client may leave out of its answer.
type Box struct {
	Name, Title, Description string
	Checked                  bool // at first
}

// Reply is a person's answer to a [Form].
type Reply struct {
	Yes     bool
	Checked *bool // nil if the form or the answer has no box
}

// consentField has no default and is no check box: whoever just presses Enter says nothing.
const consentField = `{"type":"string","title":"Do you consent?","enum":["yes","no"]}`

func (f Form) schema() json.RawMessage {
	type object = map[string]any
	fields := object{Field: json.RawMessage(consentField)}
	if b := f.Box; b != nil {
		fields[b.Name] = object{"type": "boolean", "title": b.Title, "description": b.Description, "default": b.Checked}
	}
	text, _ := json.Marshal(object{"type": "object", "properties": fields, "required": []string{Field}}) // plain values
	return text
}

// binding is the question that an answer counts for.
func (f Form) binding() Question {
	q := f.Question
	q.Message = cmp.Or(f.Basis, q.Message)
	if f.Box != nil {
		q.Message += string(f.schema())
	}
	return q
}
