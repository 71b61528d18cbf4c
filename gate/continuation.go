package gate

import (
	"crypto/rand"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// continuations are approved calls for which the server wants input from the client.
// In MCP 2026-07-28 the client then sends the call again with the server's requestState.
// The gate hands out a state of its own instead, good once and for that call only.
type continuations struct {
	mu   sync.Mutex
	open []continuation // the oldest first, maxOpen at most
}

type continuation struct {
	token     string
	tool      string
	arguments [32]byte        // their hash
	state     json.RawMessage // the server's; nil: it gave none
	decision  *Decision
	until     time.Time
}

// suspend returns the state with which the client may go on.
func (cs *continuations) suspend(c *call, state json.RawMessage) string {
	k := continuation{rand.Text(), c.Tool, canon.Hash(c.Arguments), state, c.decision, time.Now().Add(c.rule.Timeout)}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.open = append(cs.open, k); len(cs.open) > maxOpen {
		cs.open = slices.Delete(cs.open, 0, 1)
	}
	return k.token
}

// resume gives a call its approval and the server's state back.
func (cs *continuations) resume(c *call) error {
	token, arguments := c.params.text("requestState"), canon.Hash(c.Arguments)
	cs.mu.Lock()
	defer cs.mu.Unlock()
	i := slices.IndexFunc(cs.open, func(k continuation) bool {
		return k.token == token && k.tool == c.Tool && k.arguments == arguments && time.Now().Before(k.until)
	})
	if i < 0 {
		return machine.Refuse(CodeStaleState, "call again without requestState and inputResponses", "its requestState is used, has expired or belongs to another call")
	}
	k := cs.open[i]
	cs.open = slices.Delete(cs.open, i, i+1)
	c.decision = k.decision
	if delete(c.params, "requestState"); k.state != nil {
		c.params["requestState"] = k.state
	}
	return nil
}
