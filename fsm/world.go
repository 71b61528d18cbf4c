package fsm

import (
	"encoding/binary"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Directory answers who the principals are: package registry's keys, behind a
// view of the registry machine's own keys.
type Directory interface {
	Lookup(tx machine.Tx, id string) (machine.Principal, bool, error)
	// Key is the key that kid names if the actor holds it now; active is false
	// for one that was rotated or revoked.
	Key(tx machine.Tx, actor, kid string) (key sign.PublicKey, active, ok bool, err error)
	Grant(tx machine.Tx, principal, domain string) (machine.Grant, bool, error)
	Holders(tx machine.Tx, domain string) ([]string, error)
	Operators(tx machine.Tx) (int, error)
}

// secondaryKeys is a [Directory] with keys that may sign only some kinds, or only for a time.
// Its Key method reports them as not active, so code that does not ask here refuses them.
type secondaryKeys interface {
	// Secondary reports whether kid is such a key, and why it may not sign this kind now.
	// An empty kind checks only that the key is live.
	Secondary(tx machine.Tx, kid, kind string, now machine.Stamp) (is bool, refusal *machine.Refusal, err error)
}

// Membership answers who the nodes are, behind a view of the membership
// machine's own keys.
type Membership interface {
	Lookup(tx machine.Tx, node string) (machine.Principal, bool, error)
	// NodeKey is the identity key that a peer id embeds; ok is false for an
	// id that is no Ed25519 peer id.
	NodeKey(node string) (key sign.PublicKey, ok bool)
	Epoch(tx machine.Tx) (uint64, error)
	// Version is the state machine's version in force.
	Version(tx machine.Tx) (uint64, error)
	Committee(tx machine.Tx, epoch uint64) (machine.Committee, bool, error)
}

// world is the machines' view of each other inside one transaction.
type world struct {
	f  *FSM
	tx machine.Tx
}

func (w world) registry() machine.Tx   { return w.f.scope(w.tx, w.f.registry) }
func (w world) membership() machine.Tx { return w.f.scope(w.tx, w.f.members) }

func (w world) Principal(id string) (machine.Principal, bool, error) {
	p, ok, err := w.f.directory.Lookup(w.registry(), id)
	if err != nil || ok {
		return p, ok, err
	}
	return w.f.membership.Lookup(w.membership(), id)
}

func (w world) Grant(principal, domain string) (machine.Grant, bool, error) {
	return w.f.directory.Grant(w.registry(), principal, domain)
}

func (w world) Holders(domain string) ([]string, error) {
	return w.f.directory.Holders(w.registry(), domain)
}

func (w world) Operators() (int, error) { return w.f.directory.Operators(w.registry()) }

func (w world) Committee(epoch uint64) (machine.Committee, bool, error) {
	return w.f.membership.Committee(w.membership(), epoch)
}

func (w world) Checkpoint(seq uint64) (machine.Checkpoint, bool, error) {
	return CheckpointAt(w.tx, seq)
}

func (w world) Usage(id string) (machine.Usage, error) {
	a, err := w.account(id)
	if err != nil || a == nil {
		return machine.Usage{}, err
	}
	return a.Usage, nil
}

// HoldsKey reports whether a principal holds the key that kid names now. Membership asks
// for it by a type assertion, because machine.World is frozen.
func (w world) HoldsKey(principal, kid string) (bool, error) {
	_, active, ok, err := w.f.directory.Key(w.registry(), principal, kid)
	return ok && active, err
}

// CheckpointAt is the decision log's head at the end of entry seq.
func CheckpointAt(tx machine.Tx, seq uint64) (machine.Checkpoint, bool, error) {
	raw, err := tx.Get(seqKey(nsCheckpoint, seq))
	if err != nil || len(raw) != 40 {
		return machine.Checkpoint{}, false, err
	}
	return machine.Checkpoint{Seq: seq, Size: binary.BigEndian.Uint64(raw), Root: [32]byte(raw[8:])}, true, nil
}

// key finds the key that an actor claims to act under; it is zero if the actor
// never held it. standing refuses one that the actor holds no more. Strangers
// may be nodes that are not members yet: their key is inside their peer id.
func (w world) key(actor, kid string) (key sign.PublicKey, standing *machine.Refusal, err error) {
	return w.keyFor(actor, kid, "", 0)
}

// keyFor is key, and also refuses a secondary key that may not sign this kind now.
func (w world) keyFor(actor, kid, kind string, now machine.Stamp) (key sign.PublicKey, standing *machine.Refusal, err error) {
	key, active, ok, err := w.f.directory.Key(w.registry(), actor, kid)
	if err != nil {
		return sign.PublicKey{}, nil, err
	}
	if ok && !active {
		p, _, err := w.f.directory.Lookup(w.registry(), actor)
		if err == nil && !p.Active {
			return key, goneForEver(actor), nil
		}
		if err != nil {
			return key, nil, err
		}
		if is, refusal, err := w.secondary(kid, kind, now); is || err != nil {
			return key, refusal, err
		}
		return key, machine.Refuse(machine.CodeRevoked, "sign with the key that replaced it; if there is none, the operator who answers for "+actor+" gives it one with registry.rotate",
			"key %s of %s has been revoked or replaced", kid, actor), nil
	}
	if ok {
		return key, nil, nil
	}
	if node, ok := w.f.membership.NodeKey(actor); ok && node.KID() == kid {
		return node, nil, nil
	}
	return sign.PublicKey{}, nil, nil
}

func (w world) secondary(kid, kind string, now machine.Stamp) (is bool, refusal *machine.Refusal, err error) {
	if d, ok := w.f.directory.(secondaryKeys); ok {
		return d.Secondary(w.registry(), kid, kind, now)
	}
	return false, nil, nil
}

func goneForEver(principal string) *machine.Refusal {
	return machine.Refuse(machine.CodeRevoked, "a revoked principal never returns: have an operator register another under a new id, with registry.register", "%s has been revoked", principal)
}

// notSigned is the one answer to whoever does not prove to hold a key of the
// actor: it does not say whether there is such an actor or key.
func notSigned(actor string) *machine.Refusal {
	return machine.Refuse(machine.CodeBadSignature, "act as a principal that an operator has registered (registry.register), sign with its own key, and send the text as it was signed; "+
		"once a missing key is registered, send the same action again",
		"this is not signed by a key of %.128q", actor)
}

// Authenticate calls verify with the key that kid names, if it is or was a key
// of the actor. It errs with a [*machine.Refusal]: bad_signature if there is no
// such key or verify errs, revoked if the actor holds the key no more.
func (f *FSM) Authenticate(tx machine.Tx, actor, kid string, verify func(sign.PublicKey) error) error {
	key, standing, err := world{f, tx}.key(actor, kid)
	if err != nil {
		return err
	}
	if key.IsZero() || verify(key) != nil {
		return notSigned(actor)
	}
	if standing != nil {
		return standing
	}
	return nil
}
