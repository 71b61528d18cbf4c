package mcp

import (
	"encoding/json"
	"slices"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
)

// cancelledID is the id of the call that a message cancels, if it does.
func cancelledID(m jsonrpc.Message) (jsonrpc.ID, bool) {
	var params struct{ RequestID any }
	if req, ok := m.(*jsonrpc.Request); !ok || req.IsCall() || req.Method != "notifications/cancelled" || json.Unmarshal(req.Params, &params) != nil {
		return jsonrpc.ID{}, false
	}
	id, err := jsonrpc.MakeID(params.RequestID)
	return id, err == nil && id.IsValid()
}

// cancellable are the running calls over HTTP that have no session. Some clients cancel one with a
// notification in another request, and leave the call's own request open.
type cancellable struct {
	mu    sync.Mutex
	calls map[callKey]*sameID
}

type callKey struct {
	token string
	id    jsonrpc.ID
}

// sameID are the calls of several clients that share a token. A notification does not say whose
// call it means, so they end only when there has been one for each.
type sameID struct {
	cancels  []*func()
	notified int
}

// add registers a call until remove is called.
func (c *cancellable) add(key callKey, cancel func()) (remove func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls[key] == nil {
		c.calls[key] = &sameID{}
	}
	same := c.calls[key]
	same.cancels = append(same.cancels, &cancel)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		same.cancels = slices.DeleteFunc(same.cancels, func(other *func()) bool { return other == &cancel })
		same.notified = max(0, same.notified-1) // this may have been the cancelled one
		if len(same.cancels) == 0 {
			delete(c.calls, key)
		}
	}
}

func (c *cancellable) cancel(key callKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	same := c.calls[key]
	if same == nil {
		return
	}
	if same.notified++; same.notified >= len(same.cancels) {
		for _, cancel := range same.cancels {
			(*cancel)()
		}
	}
}
