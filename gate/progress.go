package gate

import (
	"encoding/json"
	"fmt"
	"math"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
)

const methodProgress = "notifications/progress"

// shifts keeps a call's progress rising, as MCP requires, when the server's numbers follow
// the gate's. It maps a progress token to a whole number above all that the gate has sent.
type shifts struct{ byToken sync.Map }

// tokenKey is the same for all spellings of a token.
func tokenKey(token json.RawMessage) string {
	var value any
	_ = json.Unmarshal(token, &value) // none is nil
	return fmt.Sprintf("%#v", value)
}

// progress keeps a client waiting that has asked for progress. The number stays small.
func (s *session) progress(token json.RawMessage) func(string) {
	sent := 0
	return func(message string) {
		if sent++; token != nil {
			progress := float64(sent) / 1e6
			s.shifts.byToken.Store(tokenKey(token), math.Floor(progress)+1)
			s.tell(&jsonrpc.Request{Method: methodProgress, Params: encode(map[string]any{"progressToken": token, "progress": progress, "message": message})})
		}
	}
}

// shift raises the numbers in the server's notification of progress.
func (s *shifts) shift(params json.RawMessage) json.RawMessage {
	p := objectOf(params)
	by, ok := s.byToken.Load(tokenKey(p["progressToken"]))
	if !ok {
		return params
	}
	for _, name := range []string{"progress", "total"} {
		var n *float64
		if json.Unmarshal(p[name], &n) == nil && n != nil {
			p[name] = encode(*n + by.(float64))
		}
	}
	return encode(p)
}

// forget frees the token of a call that has ended.
func (s *shifts) forget(c *call) { s.byToken.Delete(tokenKey(c.token)) }
