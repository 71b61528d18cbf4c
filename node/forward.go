// A Node forwards each request to the part that serves it. A repair replaces the parts, so each method looks up the
// current ones.

package node

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/internal/service/resign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

var _ api.Backend = (*Node)(nil)

// Submit implements api.Backend: it refuses at once what apply would refuse
// for its signature, its sender or its shape, then orders the action and waits
// until it is attested, or applied here if ctx asks for [api.Ordered].
func (n *Node) Submit(ctx context.Context, action []byte) (api.Answer, error) {
	return n.current().core.Submit(ctx, action)
}

// Query implements api.Backend.
func (n *Node) Query(ctx context.Context, name, principal string, params json.RawMessage, stale bool) (out json.RawMessage, err error) {
	n = n.current()
	switch name {
	case string(activity.QueryActivity):
		return n.activity.page(ctx, principal, params, stale)
	case string(activity.QueryAgents):
		return n.activity.reportingAgents(ctx, principal, params, stale)
	}
	return n.core.Query(ctx, name, principal, params, stale)
}

// Attest implements api.Backend. The response is taken from its proof, since a reset
// may have replaced an ordered one.
func (n *Node) Attest(ctx context.Context, actor string, answer api.Answer) api.Answer {
	return n.current().core.Attest(ctx, actor, answer)
}

// Prove implements api.Backend.
func (n *Node) Prove(ctx context.Context, principal string, want api.Wanted) (p *proof.Proof, err error) {
	return n.current().core.Prove(ctx, principal, want)
}

// Asks implements api.Backend.
func (n *Node) Asks(ctx context.Context, principal string, stale bool) (asks []machine.Ask, err error) {
	return n.current().core.Asks(ctx, principal, stale)
}

// Subscribe implements api.Backend.
func (n *Node) Subscribe(ctx context.Context, reader string, since uint64, wanted api.Finality) (api.Stream, error) {
	return n.current().core.Subscribe(ctx, reader, since, wanted)
}

// Resume continues an ordered stream after the record that had this [api.Record.Cursor],
// which may come from another node. If a reset has revoked that record, the stream begins
// with one of type [api.Revoked]. It refuses with malformed or beyond_log.
func (n *Node) Resume(ctx context.Context, reader, cursor string) (api.Stream, error) {
	return n.current().core.Resume(ctx, reader, cursor)
}

// Pulse implements api.Backend.
func (n *Node) Pulse(rec api.Record) (e *cloudevent.Event, err error) {
	return n.current().core.Pulse(rec)
}

// Authenticate implements api.Backend.
func (n *Node) Authenticate(ctx context.Context, actor, kid string, verify func(sign.PublicKey) error) error {
	return n.current().core.Authenticate(ctx, actor, kid, verify)
}

// Operator implements api.Backend.
func (n *Node) Operator(ctx context.Context, principal string) (operator string, err error) {
	return n.current().core.Operator(ctx, principal)
}

// Guilt implements api.Backend.
func (n *Node) Guilt(ctx context.Context) ([]api.Guilt, error) {
	return n.current().core.Guilt(ctx)
}

// Status implements api.Backend. While the disk hangs, only its problems and readiness are current.
func (n *Node) Status(ctx context.Context) (api.Status, error) {
	return n.current().monitor.Status(ctx)
}

// Peers implements api.Backend.
func (n *Node) Peers(ctx context.Context) (peers []api.Peer, err error) {
	return n.current().monitor.Peers(ctx)
}

// Trouble implements api.Backend.
func (n *Node) Trouble() *machine.Refusal {
	return n.current().monitor.Trouble()
}

// Kinds implements api.Backend.
func (n *Node) Kinds() []machine.Kind { return n.parts.FSM.Kinds() }

// Queries implements api.Backend.
func (n *Node) Queries() []machine.Query { return n.parts.FSM.Queries() }

// Flush writes the attested state to disk now. The node does so by itself in the
// background, and no acknowledged write depends on it.
func (n *Node) Flush(ctx context.Context) error {
	return n.current().parts.Store.Flush(ctx)
}

// shedding is the node as a backend that JSON-RPC asks before it decodes a write, and that it can ask to resign.
type shedding struct{ *Node }

// Shed refuses with busy a write that would not get a turn.
func (s shedding) Shed(kind string, size int) error { return s.current().core.Shed(kind, size) }

// Resign gives up the lead at the request of this node's operator.
func (s shedding) Resign(ctx context.Context, action []byte) (resign.Result, error) {
	return s.current().resignations.resign(ctx, action)
}
