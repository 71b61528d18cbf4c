package mcp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
)

// Result is a tool's answer. Some clients show a model the text only and some the
// structured content only, which must encode as a JSON object: each must suffice.
func Result(text string, structured any) *sdk.CallToolResult {
	return &sdk.CallToolResult{Content: []sdk.Content{&sdk.TextContent{Text: text}}, StructuredContent: structured}
}

// Failure is an error as a tool's answer, so that the model reads it: isError, a
// text, and {"error": {code, message, fix, data}}. A [*machine.Refusal] and a
// [*client.Error] keep their code.
func Failure(err error) *sdk.CallToolResult {
	e := describe(err)
	text := fmt.Sprintf("Error: %s (%s).", strings.TrimSuffix(e.Message, "."), e.Code)
	if e.Fix != "" {
		text += "\nWhat to do: " + e.Fix + "."
	}
	if data, err := json.Marshal(map[string]any{"data": e.Data}); err == nil && len(e.Data) > 0 {
		outline, _ := ShortOutline(data)
		text += "\n" + outline
	}
	result := Result(text, failure{e})
	result.IsError = true
	return result
}

// failure is the structured content of a [Failure].
type failure struct {
	Error client.Error `json:"error"`
}

// codeFailed is the code of an error that has none of its own.
const codeFailed = "failed"

func describe(err error) client.Error {
	if e, ok := client.AsError(err); ok {
		return *e
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return client.Error{Code: api.CodeTimeout, Message: "the call ended before it had an answer", Fix: "read whether it took effect before you call again"}
	}
	return client.Error{Code: codeFailed, Message: err.Error(), Fix: "tell the user"}
}

// protocolError is an error outside any tool as JSON-RPC has it, with code and fix in its data.
func protocolError(number int64, err error) *jsonrpc.Error {
	e := describe(err)
	data, _ := json.Marshal(map[string]string{"code": e.Code, "fix": e.Fix}) // texts always encode
	return &jsonrpc.Error{Code: number, Message: e.Message + "; " + e.Fix, Data: data}
}
