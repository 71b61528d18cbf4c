package roster

import (
	"encoding/json"

	"github.com/deliberd/deliberd/machine"
)

// CodeOutOfScope refuses an action that a secondary key may not sign.
const CodeOutOfScope = "out_of_scope"

// NeedsPrimary reports whether a kind with these senders administers the cluster, so that no
// device or delegation may sign it. That is every kind for operators alone, except their
// vote on an amendment, which the inbox asks for. A device's scope makes exceptions: see [Deputy].
func NeedsPrimary(kind string, by []machine.PrincipalKind) bool {
	return len(by) == 1 && by[0] == machine.Operator && kind != "deliberatic.vote"
}

// Keyring is what the registry says about keys.
type Keyring interface {
	// Primary is the kid of a principal's primary key. It is empty if it has none, or is revoked.
	Primary(principal string) (string, error)
	// Live reports whether a primary or secondary key has not ended.
	Live(kid string) (bool, error)
	// RevokedSince reports whether a key has ended, and a revocation in the entry seq or later has reached it. A
	// sign-out, an expiry and a principal's own rotation are none. It knows only those from feature.Lapsing on.
	RevokedSince(kid string, seq uint64) (bool, error)
	// Holds reports whether a principal is active, and can sign or read with this key.
	Holds(principal, kid string) (bool, error)
	// Deputy is the operator for which a device's scope lets it sign a kind. It is empty for any other key.
	Deputy(kid, kind string) (string, error)
}

// KeyringOf is the keyring behind a world; nil if the world has none.
func KeyringOf(w machine.World) Keyring {
	k, _ := RegistryOf(w).(Keyring)
	return k
}

// Deputy is [Keyring.Deputy] in a world that may have no keyring.
func Deputy(w machine.World, kid, kind string) (string, error) {
	if keys := KeyringOf(w); keys != nil {
		return keys.Deputy(kid, kind)
	}
	return "", nil
}

// Querier is a [machine.World] that answers other machines' queries. Only queries use it.
type Querier interface {
	Query(name, reader string, params json.RawMessage) (json.RawMessage, error)
}
