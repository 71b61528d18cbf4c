package mcp

import (
	"bytes"
	"encoding/json"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxMessage = canon.MaxBytes // of one JSON-RPC message
	maxCalls   = 32             // that one participant has running

	codeServerError = -32000 // JSON-RPC's number for refusals that it has no name for
)

// readMessage reads one JSON-RPC message. Batches, which only MCP 2025-03-26 had, are
// refused: one of them could ask for a thousand times its size.
func readMessage(text []byte) (jsonrpc.Message, *jsonrpc.Error) {
	const fix = "send one JSON-RPC 2.0 message at a time"
	if !json.Valid(text) {
		return nil, protocolError(jsonrpc.CodeParseError, machine.Refuse(string(canon.NotJSON), fix, "the message is not JSON"))
	}
	if bytes.TrimSpace(text)[0] != '{' {
		return nil, protocolError(jsonrpc.CodeInvalidRequest, machine.Refuse(machine.CodeMalformed, fix, "the message is not an object"))
	}
	m, err := jsonrpc.DecodeMessage(text)
	if err != nil {
		return nil, protocolError(jsonrpc.CodeInvalidRequest, machine.Refuse(machine.CodeMalformed, fix, "the message is malformed: %.200s", err))
	}
	return m, nil
}

// callOf is the request that waits for an answer; nil for notifications and responses.
func callOf(m jsonrpc.Message) *jsonrpc.Request {
	if req, ok := m.(*jsonrpc.Request); ok && req.IsCall() {
		return req
	}
	return nil
}

// errorResponse answers a call; with nil, a message whose id is not known.
func errorResponse(call *jsonrpc.Request, e *jsonrpc.Error) json.RawMessage {
	var id any
	if call != nil {
		id = call.ID.Raw()
	}
	text, _ := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": id, "error": e}) // an id is a text or an integer
	return text
}
