package node

import "context"

// Flush writes the attested state to disk now. The node does so by itself in the
// background, and no acknowledged write depends on it.
func (n *Node) Flush(ctx context.Context) error { return n.current().store.Flush(ctx) }
