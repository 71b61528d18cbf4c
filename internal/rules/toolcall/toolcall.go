// Package toolcall recognizes the tool calls that the gate puts to a decision, and
// writes them so that a person sees exactly what is asked.
package toolcall

import (
	"bytes"
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// inlineArguments is the size of the largest arguments that an inbox row carries.
const inlineArguments = 16 << 10

// Call is Agora's action, ACP's payload or Deliberatic's task, as the gate writes it.
type Call struct {
	Type      string          `json:"type"`
	ID        string          `json:"id"`
	Server    string          `json:"server"`
	Tool      string          `json:"tool"`
	Arguments json.RawMessage `json:"arguments"`
	Reason    string          `json:"reason,omitempty"`
}

// Read reads a proposal's canonical JSON as a tool call. A proposal with any further
// field is none, because showing only the call would hide a part of what is approved.
func Read(proposal []byte) (c Call, ok bool) {
	ok = bytes.HasSuffix(proposal, []byte(`,"type":"tool_call"}`)) && // the last field in canonical order
		canon.DecodeChecked(proposal, &c) == nil && c.Server != "" && c.Tool != "" && bytes.HasPrefix(c.Arguments, []byte("{"))
	return c, ok
}

// Row is what an inbox says about a proposal that is a tool call, and otherwise nil. held may be nil.
func Row(proposal []byte, proposer string, held *machine.Held) *machine.ToolCall {
	c, ok := Read(proposal)
	if !ok {
		return nil
	}
	row := &machine.ToolCall{
		Server: c.Server, Tool: c.Tool, Title: c.Headline(held), Summary: c.Summary(), Reason: c.Reason, By: proposer,
		Agent: c.Agent(held), Held: held,
	}
	if len(c.Arguments) <= inlineArguments {
		row.Arguments = bytes.Clone(c.Arguments)
	}
	return row
}
