// These names stay for programs that were written against earlier releases.

package node

import (
	"context"
	"io"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
)

// NewKeys generates a node's keys in memory; [Keys.Save] writes them to a data directory.
//
// Deprecated: Use [EnsureKeys].
func NewKeys(random io.Reader) (k Keys, err error) {
	return datadir.NewKeys(random)
}

// Key returns the actor's active key that kid names. It refuses with unknown_actor, revoked or bad_signature.
//
// Deprecated: Use [Node.Authenticate].
func (n *Node) Key(ctx context.Context, actor, kid string) (key machine.PublicKey, err error) {
	return n.current().core.Key(ctx, actor, kid)
}
