package apitest

import (
	"context"

	"github.com/deliberd/deliberd/machine"
)

// Key returns the actor's active key that kid names. It refuses with unknown_actor or revoked.
//
// Deprecated: Use [Backend.Authenticate].
func (b *Backend) Key(_ context.Context, actor, kid string) (machine.PublicKey, error) {
	b.Lock()
	defer b.Unlock()
	if b.keys[actor] == nil {
		return machine.PublicKey{}, machine.Refuse(machine.CodeUnknownActor, "register it first", "%q is not registered", actor)
	}
	key, ok := b.keys[actor][kid]
	if !ok || b.revoked[actor] {
		return machine.PublicKey{}, machine.Refuse(machine.CodeRevoked, "use an active key", "the key is not active")
	}
	return key, nil
}
