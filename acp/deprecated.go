package acp

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Limits of actions and queries.
//
// Deprecated: Read them from the JSON Schemas, in [Machine.Kinds] and [Machine.Queries].
const (
	MaxDomain    = 128                            // characters of a domain
	MaxReason    = 4096                           // characters of a reason or note
	MaxName      = 128                            // characters of a policy id or a responsible party
	MaxExpiresIn = 10 * 365 * 24 * 60 * 60 * 1000 // milliseconds
	MaxRules     = 100                            // policy rules of a cluster
	DefaultPage  = defaultPage                    // proposals in one response of acp.list
)

// MaxAsks is how many pending requests of one kind a principal is shown at once.
//
// Deprecated: Answer the requests that the inbox shows; further ones then appear.
const MaxAsks = maxAsks

// DecodeSubmit reads the body of acp.submit.
//
// Deprecated: Use machine.Decode[SubmitBody].
func DecodeSubmit(body json.RawMessage) (SubmitBody, error) { return decodeUnchecked[SubmitBody](body) }

// DecodeRespond reads the body of acp.respond.
//
// Deprecated: Use machine.Decode[RespondBody].
func DecodeRespond(body json.RawMessage) (RespondBody, error) {
	return decodeUnchecked[RespondBody](body)
}

// DecodeEscalate reads the body of acp.escalate.
//
// Deprecated: Use machine.Decode[EscalateBody].
func DecodeEscalate(body json.RawMessage) (EscalateBody, error) {
	return decodeUnchecked[EscalateBody](body)
}

// DecodeResolve reads the body of acp.resolve.
//
// Deprecated: Use machine.Decode[ResolveBody].
func DecodeResolve(body json.RawMessage) (ResolveBody, error) {
	return decodeUnchecked[ResolveBody](body)
}

// DecodeConfigure reads the body of acp.configure.
//
// Deprecated: Use machine.Decode[ConfigureBody].
func DecodeConfigure(body json.RawMessage) (ConfigureBody, error) {
	return decodeUnchecked[ConfigureBody](body)
}

func decodeUnchecked[B any](body json.RawMessage) (B, error) {
	if err := canon.Check(body); err != nil {
		var none B
		return none, machine.Malformed("%v", err)
	}
	return machine.Decode[B](body)
}

// Schema returns a JSON Schema: "proposal", "decision-event", or that of an action or query
// by its verb, such as "submit".
//
// Deprecated: Use [ProposalSchema], [DecisionEventSchema], [Machine.Kinds] and [Machine.Queries].
func Schema(name string) (json.RawMessage, error) {
	m := New()
	schemas := map[string]string{"acp.proposal": ProposalSchema, "acp.decision-event": DecisionEventSchema}
	for _, k := range m.Kinds() {
		schemas[k.Name] = string(k.Schema)
	}
	for _, q := range m.Queries() {
		schemas[q.Name] = string(q.Schema)
	}
	if text, ok := schemas["acp."+name]; ok {
		return json.RawMessage(text), nil
	}
	return nil, ucd.Errorf("no schema %q", name)
}
