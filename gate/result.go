package gate

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/advice"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

var errCancelled = machine.Refuse(CodeCancelled, "call again", "the request or its session has ended")

// result is a tool's result with what the gate has to say, and without what a server
// says in the gate's name.
func (c *call) result(r object, refused *client.Error) json.RawMessage {
	meta := objectOf(r["_meta"])
	delete(meta, MetaDecision)
	delete(meta, MetaError)
	if c.decision != nil {
		meta[MetaDecision] = encode(c.decision)
	}
	if refused != nil {
		meta[MetaError] = encode(refused)
	}
	if delete(r, "_meta"); len(meta) > 0 {
		r["_meta"] = encode(meta)
	}
	return encode(r)
}

// refusal answers a call that was not made. What a model can act on is a tool's error,
// without structured content, which clients hold against the tool's output schema. A
// request that is wrong as such, or that expects a task, gets an error of JSON-RPC.
func (c *call) refusal(err error) (json.RawMessage, error) {
	e := describe(err)
	if c.rule == nil && e.Code != policy.CodeBadArguments {
		return nil, err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%s was not called: %s.\n", c.Tool, e.Message)
	if c.decision != nil {
		for _, o := range c.decision.Objections {
			fmt.Fprintf(&text, "- %s\n", o)
		}
	}
	fmt.Fprintf(&text, "What to do: %s. (%s)", e.Fix, e.Code)
	if c.params["task"] != nil {
		return nil, &jsonrpc.Error{Code: jsonrpc.CodeInvalidParams, Message: text.String(), Data: encode(e)}
	}
	r := object{"isError": encode(true), "content": encode([]mcp.Content{&mcp.TextContent{Text: text.String()}})}
	if objectOf(c.params["_meta"])[mcp.MetaKeyProtocolVersion] != nil {
		r["resultType"] = encode("complete")
	}
	return c.result(r, e), nil
}

// ReadResult is for a gate's clients: the decision on a call, and why the call was not
// made. Each is nil if the result has none.
func ReadResult(r *mcp.CallToolResult) (*Decision, *client.Error, error) {
	var meta struct {
		Decision *Decision     `json:"deliberd/decision"`
		Error    *client.Error `json:"deliberd/error"`
	}
	text, err := canon.Marshal(map[string]any{MetaDecision: r.Meta[MetaDecision], MetaError: r.Meta[MetaError]}) // the proof holds canonical JSON
	if err == nil {
		err = json.Unmarshal(text, &meta)
	}
	return meta.Decision, meta.Error, err
}

// String is one line, such as `ben (no): "not on a Friday"`.
func (o Objection) String() string {
	if o.Reason == "" {
		return fmt.Sprintf("%s (%s)", o.By, o.Kind)
	}
	return fmt.Sprintf("%s (%s): %.2000q", o.By, o.Kind, o.Reason)
}

// describe gives any error a code and advice.
func describe(err error) *client.Error {
	if e, ok := client.AsError(err); ok {
		if _, unknown := client.UnknownOutcome(err); unknown { // the action is the gate's, and the tool has not run
			own := *e
			own.Fix = advice.Add(advice.Without(e.Fix, "same action"), "call again later")
			return &own
		}
		return e
	}
	return &client.Error{Code: api.CodeInternal, Message: err.Error(), Fix: "tell who runs the gate"}
}

// wireError is an error as JSON-RPC carries it. The server's own stay as they are.
func wireError(err error) error {
	if _, ok := errors.AsType[*jsonrpc.Error](err); ok || err == nil {
		return err
	}
	e, code := describe(err), int64(jsonrpc.CodeInternalError)
	if e.Code == machine.CodeMalformed || e.Code == policy.CodeUnknownTool {
		code = jsonrpc.CodeInvalidParams
	}
	return &jsonrpc.Error{Code: code, Message: e.Message + "; " + e.Fix, Data: encode(e)}
}
