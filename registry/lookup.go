package registry

import (
	"encoding/json"
	"fmt"
	"sort"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// Operator is one founding operator, as the genesis names it.
type Operator struct {
	ID   string
	Name string
	JWK  sign.JWK
}

// Limits are what the genesis bounds.
type Limits struct {
	// MaxPrincipalsPerOperator is how many active agents and humans one
	// operator may answer for; 0: no limit.
	MaxPrincipalsPerOperator int
}

// Init writes the founding operators into empty state. It errs on a bad or
// repeated id or key: a genesis that has been checked has none.
func Init(tx machine.Tx, operators []Operator, limits Limits) error {
	s := state{tx}
	for _, o := range operators {
		if !ValidID(o.ID) || isPeerID(o.ID) {
			return ucd.Errorf("registry: %q is no id for an operator", o.ID)
		}
		key, err := o.JWK.Public()
		if err != nil {
			return fmt.Errorf("registry: operator %s: %w", o.ID, err)
		}
		had, err := s.principal(o.ID)
		if err != nil {
			return err
		}
		used, err := s.key(key.KID())
		if err != nil {
			return err
		}
		if had != nil || used != nil {
			return fmt.Errorf("registry: operator %s: the id or the key is taken", o.ID)
		}
		if err := s.takeKey(&principalRecord{ID: o.ID, Kind: machine.Operator, Operator: o.ID, Name: o.Name}, key, nil, 0, 0); err != nil {
			return err
		}
	}
	if err := tx.Put([]byte(keyOperators), strconv.AppendInt(nil, int64(len(operators)), 10)); err != nil {
		return err
	}
	return tx.Put([]byte(keyLimit), strconv.AppendInt(nil, int64(limits.MaxPrincipalsPerOperator), 10))
}

// Lookup finds an agent, human or operator; ok is false when the id is unknown.
func Lookup(tx machine.Tx, id string) (p machine.Principal, ok bool, err error) {
	return lookup(state{tx}, id)
}

func lookup(s source, id string) (p machine.Principal, ok bool, err error) {
	r, err := s.principal(id)
	if err != nil || r == nil {
		return machine.Principal{}, false, err
	}
	return r.public(), true, nil
}

// KeyStatus is what a key is to a principal.
type KeyStatus string

// The statuses of a key.
const (
	KeyActive           KeyStatus = "active"
	KeyRotated          KeyStatus = "rotated"           // replaced; verifies nothing new
	KeyRevoked          KeyStatus = "revoked"           // the key itself was revoked
	KeyPrincipalRevoked KeyStatus = "principal_revoked" // its principal was revoked
	KeyUnknown          KeyStatus = "unknown_key"       // no key of this principal
	KeyUnknownPrincipal KeyStatus = "unknown_principal"
)

// The statuses of a secondary key, besides [KeyRevoked]. The first three are the roles of live keys.
const (
	KeyInvitation KeyStatus = "invitation" // signs one registry.enrol
	KeyDevice     KeyStatus = "device"     // signs everything except administration beyond its scopes
	KeyDelegation KeyStatus = "delegation" // signs the actions of the protocols in its scope
	KeyUsed       KeyStatus = "used"       // an invitation that has enrolled a device
	KeyExpired    KeyStatus = "expired"
)

// Key finds the key kid of actor and says whether it may act now. The key is
// returned whenever it is known to be the actor's, for checking old
// signatures; only [KeyActive] verifies every new action. For the other live
// keys, see [Reader.Secondary].
func Key(tx machine.Tx, actor, kid string) (sign.PublicKey, KeyStatus, error) {
	return findKey(state{tx}, actor, kid)
}

func findKey(s source, actor, kid string) (sign.PublicKey, KeyStatus, error) {
	p, err := s.principal(actor)
	if err != nil {
		return sign.PublicKey{}, "", err
	}
	if p == nil {
		return sign.PublicKey{}, KeyUnknownPrincipal, nil
	}
	k, err := s.key(kid)
	if err != nil {
		return sign.PublicKey{}, "", err
	}
	if k == nil || k.Principal != actor {
		return sign.PublicKey{}, KeyUnknown, nil
	}
	key, err := k.publicKey(kid)
	if err != nil {
		return sign.PublicKey{}, "", fmt.Errorf("registry: key %s is damaged: %w", kid, err)
	}
	if p.Revoked != nil {
		return key, KeyPrincipalRevoked, nil
	}
	return key, k.Status, nil
}

// Registration is a key that somebody has or had, and the entry that gave it to
// him; 0: the genesis did.
func Registration(tx machine.Tx, kid string) (key sign.PublicKey, seq uint64, err error) {
	k, err := state{tx}.key(kid)
	if err != nil {
		return key, 0, err
	}
	if k == nil {
		return key, 0, machine.Refuse(machine.CodeNotFound, "registry.get shows a principal's key", "nobody has key %s", kid)
	}
	key, err = sign.StoredKey(k.X, kid)
	return key, k.Seq, err
}

// Taken reads from an event of the decision log who took which key; ok is false
// when the event is not about that.
func Taken(typ string, data json.RawMessage) (principal, kid string, ok bool) {
	if typ != "registry.registered" && typ != "registry.rotated" && typ != "registry.key_added" {
		return "", "", false
	}
	var taken struct{ ID, KID string } // of Registered, Rotated and SecondaryKey
	err := json.Unmarshal(data, &taken)
	return taken.ID, taken.KID, err == nil && taken.KID != ""
}

// GrantFor is what an active principal holds in a domain: the grant whose
// pattern covers it most closely. ok is false when there is none, and within
// a claim that the principal's operator does not own.
func GrantFor(tx machine.Tx, principal, domain string) (g machine.Grant, ok bool, err error) {
	return grantFor(state{tx}, principal, domain)
}

func grantFor(s source, principal, domain string) (g machine.Grant, ok bool, err error) {
	if !schema.Domain.Match(domain) {
		return machine.Grant{}, false, nil
	}
	p, err := s.principal(principal)
	if err != nil || p == nil || p.Revoked != nil {
		return machine.Grant{}, false, err
	}
	if o, err := owningGrants(s, domain); err != nil || !o.admits(p.Operator) {
		return machine.Grant{}, false, err
	}
	return closestGrant(s, principal, domain)
}

// closestGrant is grantFor without regard to claims.
func closestGrant(s source, principal, domain string) (machine.Grant, bool, error) {
	for _, pattern := range coverings(domain) {
		r, err := s.grantOf(principal, pattern)
		if err != nil {
			return machine.Grant{}, false, err
		}
		if r != nil {
			return machine.Grant{Principal: principal, Pattern: pattern, Authority: r.Authority, Trust: r.Trust}, true, nil
		}
	}
	return machine.Grant{}, false, nil
}

// Holders lists the active principals that hold a grant covering domain,
// ascending; within a claim, only those of its owners. It costs one range per level of the domain.
func Holders(tx machine.Tx, domain string) ([]string, error) {
	if !schema.Domain.Match(domain) {
		return nil, nil
	}
	s := state{tx}
	o, err := owningGrants(s, domain)
	if err != nil {
		return nil, err
	}
	all, err := s.grantees(domain)
	if err != nil {
		return nil, err
	}
	return s.admitted(o, all)
}

// grantees is Holders without regard to claims.
func (s state) grantees(domain string) ([]string, error) {
	seen := map[string]bool{}
	var out []string
	for _, pattern := range coverings(domain) {
		err := machine.Each(s.tx, prefixHolder+pattern+"\x00", "", func(id string, _ []byte) (bool, error) {
			if !seen[id] {
				seen[id] = true
				out = append(out, id)
			}
			return true, nil
		})
		if err != nil {
			return nil, err
		}
	}
	sort.Strings(out)
	return out, nil
}

// Operators is how many operators there are.
func Operators(tx machine.Tx) (int, error) { return state{tx}.number(keyOperators) }

// isPeerID reports whether an id is a node's: the registry leaves those to membership.
func isPeerID(id string) bool {
	_, err := sign.ParsePeerID(id)
	return err == nil
}
