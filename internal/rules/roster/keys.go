package roster

import (
	"encoding/json"

	"github.com/deliberd/deliberd/machine"
)

// RevocationSince is the state-machine version from which the end of a key reaches the keys
// and webhooks that came from it, and from which [NeedsPrimary] is enforced.
const RevocationSince = 3

// CodeOutOfScope refuses an action that a secondary key may not sign.
const CodeOutOfScope = "out_of_scope"

// NeedsPrimary reports whether a kind with these senders administers the cluster, so that no
// device or delegation may sign it. That is every kind for operators alone, except their
// vote on an amendment, which the inbox asks for.
func NeedsPrimary(kind string, by []machine.PrincipalKind) bool {
	return len(by) == 1 && by[0] == machine.Operator && kind != "deliberatic.vote"
}

// Keyring is what the registry says about keys.
type Keyring interface {
	// Primary is the kid of a principal's primary key. It is empty if that key or the principal is revoked.
	Primary(principal string) (string, error)
	// Live reports whether a primary or secondary key has not ended.
	Live(kid string) (bool, error)
}

// KeyringOf is the keyring behind a world; nil if the world has none.
func KeyringOf(w machine.World) Keyring {
	k, _ := RegistryOf(w).(Keyring)
	return k
}

// Querier is a [machine.World] that answers other machines' queries. Only queries use it.
type Querier interface {
	Query(name, reader string, params json.RawMessage) (json.RawMessage, error)
}
