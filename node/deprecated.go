// These names stay for programs that were written against earlier releases.

package node

import (
	"context"
	"io"

	"github.com/deliberd/deliberd/machine"
)

// NewKeys generates a node's keys in memory; [Keys.Save] writes them to a data directory.
//
// Deprecated: Use [EnsureKeys].
func NewKeys(random io.Reader) (k Keys, err error) {
	var attest machine.PrivateKey
	for _, into := range []*machine.PrivateKey{&k.Identity, &k.PBFT, &attest} {
		if *into, err = machine.NewPrivateKey(random); err != nil {
			return Keys{}, err
		}
	}
	k.Attest, k.unsavedAttest = attest.Public().X(), attest.Seed()
	return k, nil
}

// Key returns the actor's active key that kid names. It refuses with unknown_actor, revoked or bad_signature.
//
// Deprecated: Use [Node.Authenticate].
func (n *Node) Key(ctx context.Context, actor, kid string) (key machine.PublicKey, err error) {
	return n.current().core.Key(ctx, actor, kid)
}
