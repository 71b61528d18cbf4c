package toolcall

import "encoding/json"

// EarlierField is the argument in which a request that is asked again shows its earlier decisions.
const EarlierField = "$earlier"

// Earlier is the value of [EarlierField], or nil.
func (c Call) Earlier() json.RawMessage {
	var values map[string]json.RawMessage
	_ = json.Unmarshal(c.Arguments, &values) // anything but an object has no fields
	return values[EarlierField]
}
