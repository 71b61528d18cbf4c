// Package roster holds what the machines share about changes of the operators. Membership
// has a change approved and logs it; the registry and Deliberatic react to that event.
package roster

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Add is the body of membership.add_operator and the data of membership.operator_added.
type Add struct {
	ID   string `json:"id" is:"principal" doc:"The new operator's id; never freed."`
	Name string `json:"name,omitempty" is:"line" minLength:"1" maxLength:"128" doc:"Display name."`
	Key  string `json:"key" is:"key" doc:"x of its Ed25519 public key."`
}

// Retire is the body of membership.retire_operator and the data of membership.operator_retired.
type Retire struct {
	ID        string `json:"id" is:"principal"`
	Successor string `json:"successor,omitempty" is:"principal" doc:"Operator that takes over its agents and humans, and must approve. Without one they are revoked."`
	Expel     bool   `json:"expel,omitempty" since:"4" doc:"Also remove its voters, and the unconfirmed nodes that it has invited."`
	Also      *Also  `json:"also,omitempty" since:"4" doc:"What other operators lose by the expulsion. It is refused if they would lose more."`

	// Imposed is set for the machines that react, if the operator has not approved. It is neither sent nor logged.
	Imposed bool `json:"-"`
}

// Also is what an expulsion takes from other operators.
type Also struct {
	UnconfirmedOf []string `json:"unconfirmed_of" is:"principal" minItems:"1" maxItems:"100" uniqueItems:"true" doc:"The operators that lose the unconfirmed nodes and approved invitations which the expelled one has made for them."`
}

// Rekey is the body of membership.rekey_operator and the data of membership.operator_rekeyed.
type Rekey struct {
	ID  string `json:"id" is:"principal"`
	Key string `json:"key" is:"key" doc:"x of its new Ed25519 public key."`

	// Imposed is as in [Retire].
	Imposed bool `json:"-"`
}

// Keys are an operator's current public keys.
type Keys struct {
	ID    string `json:"id"`
	Key   string `json:"key" doc:"x of its primary key."`
	Spare string `json:"spare,omitempty" doc:"x of its spare key."`
}

// Holds reports whether x is one of the keys.
func (k Keys) Holds(x string) bool { return x != "" && (x == k.Key || x == k.Spare) }

// HoldsKID reports whether a key id names one of the keys.
func (k Keys) HoldsKID(kid string) bool {
	return kid == sign.Thumbprint(k.Key) || kid == sign.Thumbprint(k.Spare)
}

// Registry is the registry's state as membership reads it. A reaction cannot undo an event,
// so the checks refuse beforehand what the registry could not follow.
type Registry interface {
	Keys(operator string) (Keys, error)
	CheckAdd(Add) error
	CheckRetire(Retire) error
	CheckRekey(Rekey) error
}

// World is what the state machine's [machine.World] offers beyond that interface, which is frozen.
type World interface {
	// Registry is nil in a state machine that is assembled with another registry.
	Registry() Registry
	// Reserved reports whether a pending change would add an operator with this id.
	Reserved(id string) (bool, error)
}

// Confirmations is a world that knows which nodes their operators have signed for.
type Confirmations interface {
	Unconfirmed(node string) (bool, error)
}

// Unconfirmed reports whether a principal is a node whose operator has not signed its key. Its
// inviter may run it, so it has none of that operator's rights.
func Unconfirmed(ctx machine.Ctx, p machine.Principal) (bool, error) {
	w, ok := ctx.World.(Confirmations)
	if !ok || p.Kind != machine.Node || ctx.Version < feature.ConfirmedNodes {
		return false, nil
	}
	return w.Unconfirmed(p.ID)
}

// RegistryOf is the registry behind a world; nil if the world has none.
func RegistryOf(w machine.World) Registry {
	if wider, ok := w.(World); ok {
		return wider.Registry()
	}
	return nil
}
