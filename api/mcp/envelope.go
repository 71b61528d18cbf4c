package mcp

import "github.com/modelcontextprotocol/go-sdk/jsonrpc"

// envelope reads a message that is too large to keep, and keeps its top level, with nested values
// emptied. The id is there, and clients write it last.
type envelope struct {
	kept            []byte
	depth           int
	inText, escaped bool
}

const maxEnvelope = 4 << 10

func (e *envelope) write(chunk []byte) {
	for _, b := range chunk {
		outermost := e.depth
		switch {
		case e.inText:
			e.inText, e.escaped = e.escaped || b != '"', !e.escaped && b == '\\'
		case b == '"':
			e.inText = true
		case b == '{' || b == '[':
			e.depth++
		case b == '}' || b == ']':
			e.depth--
			outermost = e.depth
		case b == ' ' || b == '\t':
			continue
		}
		if outermost <= 1 && len(e.kept) < maxEnvelope {
			e.kept = append(e.kept, b)
		}
	}
}

// call is the message without its parameters; nil if it is no call.
func (e *envelope) call() *jsonrpc.Request {
	m, _ := readMessage(e.kept)
	return callOf(m)
}
