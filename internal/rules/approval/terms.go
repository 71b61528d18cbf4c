package approval

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// HeldField is the field of a proposal's body that has a [machine.Held], from feature.HeldProposals on.
const HeldField = "held"

// WithoutHeld is a proposal's canonical body as every attempt of its call would write it.
func WithoutHeld(body []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil || fields[HeldField] == nil {
		return body
	}
	delete(fields, HeldField)
	rest, err := canon.Marshal(fields)
	if err != nil {
		return body
	}
	return rest
}

// Terms are what the proposal of a tool call says besides the call: who decides, and how.
type Terms struct {
	SHA256 string `json:"sha256"` // of the kind, and the body without the call
	Domain string `json:"domain,omitempty"`
	// Quorum is the number of responses that ACP needs. Its record of approval does not have it.
	Quorum uint64 `json:"quorum,omitempty"`

	StartWithinMS int64 `json:"start_within_ms,omitempty" doc:"A covered request must start within this time of the use."`
}

// Split reads the canonical body of an action that proposes a tool call. ok is false for any other.
func Split(kind string, body []byte) (call toolcall.Call, terms Terms, ok bool) {
	field := map[string]string{"agora.propose": "action", "acp.submit": "payload", "deliberatic.open": "task"}[kind]
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil {
		return call, terms, false
	}
	if call, ok = toolcall.Read(fields[field]); !ok {
		return call, terms, false
	}
	delete(fields, field)
	delete(fields, HeldField)
	delete(fields, "request")                           // it names one call
	_ = json.Unmarshal(fields["domain"], &terms.Domain) // it may be absent
	if kind == "acp.submit" {
		_ = json.Unmarshal(fields["quorum"], &terms.Quorum) // likewise
	}
	_ = json.Unmarshal(fields["startWithinMs"], &terms.StartWithinMS) // likewise
	rest, err := canon.Marshal(fields)
	terms.SHA256 = hash(append([]byte(kind+" "), rest...))
	return call, terms, err == nil
}
