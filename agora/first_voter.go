package agora

import (
	"bytes"
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

const maxFirstWeight = 1_000_000

// firstVoter is a voter in the first form of agora.propose, with a weight of 1 to maxFirstWeight.
type firstVoter struct {
	ID     string `json:"id"`
	Weight uint64 `json:"weight,omitempty"`
}

// UnmarshalJSON reads an id, or an object with a weight. It refuses with malformed.
func (v *firstVoter) UnmarshalJSON(raw []byte) error {
	w := struct {
		ID     string `json:"id"`
		Weight uint64 `json:"weight"`
	}{Weight: 1}
	var into any = &w
	if bytes.HasPrefix(raw, []byte(`"`)) {
		into = &w.ID
	}
	if canon.Decode(raw, into) != nil || w.ID == "" || w.Weight == 0 || w.Weight > maxFirstWeight {
		return machine.Refuse(machine.CodeMalformed, `give "ID", or {"id":"ID","weight":N} with a weight of 1 to 1000000`, "a voter is %.64s", raw)
	}
	*v = firstVoter(w)
	return nil
}

// JSONSchema implements schema.Describer.
func (firstVoter) JSONSchema() json.RawMessage {
	return json.RawMessage(`{
		"type": ["string", "object"],
		"oneOf": [{"type": "string"}, {
			"type": "object", "required": ["id"], "additionalProperties": false,
			"properties": {"id": {"type": "string"}, "weight": {"type": "integer", "minimum": 1, "maximum": 1000000}}
		}]
	}`)
}
