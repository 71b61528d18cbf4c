package registry

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// maxSecondary bounds a principal's live secondary keys of each role.
const maxSecondary = 32

// expiries schedules the end of secondary keys that expire, by kid.
const expiries machine.Schedule = "x/"

// expiryWork is the cost of ending one key, in microseconds.
const expiryWork = 50

// SecondaryKey is a key that a principal has besides its primary one. It is the result of
// registry.invite, registry.enrol and registry.delegate, and the data of registry.key_added.
type SecondaryKey struct {
	ID      string        `json:"id" doc:"The principal."`
	KID     string        `json:"kid"`
	Role    KeyStatus     `json:"role" enum:"invitation,device,delegation,spare"`
	Name    string        `json:"name,omitempty"`
	Scope   []string      `json:"scope,omitempty" doc:"The protocols whose actions a delegation may sign. For a device and its invitation: people, upgrade or both."`
	Issuer  string        `json:"issuer" doc:"The key that signed the invitation or the delegation."`
	Since   machine.Stamp `json:"since_ms"`
	Expires machine.Stamp `json:"expires_ms,omitempty" doc:"Absent for a key that never expires."`

	DeviceExpires machine.Stamp `json:"device_expires_ms,omitempty" doc:"For an invitation: when its device will expire, if ever."`
	Recovery      bool          `json:"recovery,omitempty" doc:"The invitation is the principal's recovery code."`
	Recovered     bool          `json:"recovered,omitempty" doc:"The device was enrolled with a recovery code, which its issuer had made."`

	JWK         *sign.JWK `json:"jwk,omitempty" doc:"The public key. Only in registry.keys, from state-machine version 4."`
	Origin      string    `json:"origin,omitempty" doc:"The nearest key that an operator has installed, among this key and those that it came from. Only in registry.keys."`
	InstalledBy string    `json:"installed_by,omitempty" doc:"The operator that installed the origin. Only in registry.keys."`
}

// KeyList is the result of registry.keys, oldest first.
type KeyList struct {
	Keys []SecondaryKey `json:"keys"`
}

// keyEnded is the data of registry.key_ended, for a secondary key that no action named.
type keyEnded struct {
	ID     string    `json:"id"`
	KID    string    `json:"kid"`
	Status KeyStatus `json:"status"`
}

// addSecondary stores a checked key for p. The caller sets k's role, name, scope, issuer and expiry.
func (s *step) addSecondary(p *principalRecord, key sign.PublicKey, k SecondaryKey) (SecondaryKey, error) {
	live, err := s.secondaryKeys(p.ID)
	if err != nil {
		return k, err
	}
	if len(slices.DeleteFunc(live, func(o SecondaryKey) bool { return o.Role != k.Role })) >= maxSecondary {
		return k, machine.Refuse(CodeTooManyKeys, "revoke one first; registry.keys lists them", "%s has %d %ss, which is the limit", p.ID, maxSecondary, k.Role)
	}
	k.ID, k.KID, k.Since = p.ID, key.KID(), s.Now
	record := &keyRecord{Principal: p.ID, X: key.X(), Status: k.Role, Since: s.Now, Seq: s.Seq, Secondary: &k}
	if k.Role == KeyDevice && s.Version >= feature.Revocation {
		record.Link = s.KID // revoking the link a moment too late still reaches the device
	}
	if record.Origin, err = s.secondaryOrigin(k.KID, record); err != nil {
		return k, err
	}
	if err := s.saveKey(k.KID, record); err != nil {
		return k, err
	}
	if k.Expires != 0 {
		if err := s.tx.Put(expiries.Key(k.Expires, k.KID), []byte{}); err != nil {
			return k, err
		}
	}
	s.Emit("registry.key_added", p.ID, k, p.ID, p.Operator)
	return k, s.tx.Put(secondaryIndex(p.ID, k.KID), []byte{})
}

func secondaryIndex(id, kid string) []byte { return []byte(prefixSecondary + id + "\x00" + kid) }

// secondaryKeys lists a principal's live secondary keys, by kid.
func (s state) secondaryKeys(id string) ([]SecondaryKey, error) {
	out := []SecondaryKey{}
	err := machine.Each(s.tx, secondaryIndex(id, ""), "", func(kid string, _ []byte) (bool, error) {
		k, err := s.secondary(kid)
		out = append(out, k)
		return err == nil, err
	})
	return out, err
}

// secondary loads a key that an index names.
func (s state) secondary(kid string) (SecondaryKey, error) {
	k, err := s.key(kid)
	if err != nil {
		return SecondaryKey{}, err
	}
	if k == nil || k.Secondary == nil {
		return SecondaryKey{}, fmt.Errorf("registry: secondary key %s is missing", kid)
	}
	return *k.Secondary, nil
}

// unlist removes a secondary key that has ended from the indexes.
func (s state) unlist(k *SecondaryKey) error {
	if k.Expires != 0 {
		if err := s.tx.Delete(expiries.Key(k.Expires, k.KID)); err != nil {
			return err
		}
	}
	return s.tx.Delete(secondaryIndex(k.ID, k.KID))
}

func (s *step) endSecondary(k SecondaryKey, status KeyStatus) error {
	s.Emit("registry.key_ended", k.ID, keyEnded{k.ID, k.KID, status}, k.ID)
	return s.endKey(k.KID, status, s.Now)
}

// revokeSecondary revokes the secondary keys of a principal that match.
func (s *step) revokeSecondary(id string, match func(SecondaryKey) bool) error {
	live, err := s.secondaryKeys(id)
	if err != nil {
		return err
	}
	for _, k := range live {
		if !match(k) {
			continue
		}
		if err := s.endSecondary(k, KeyRevoked); err != nil {
			return err
		}
	}
	return nil
}

func (s *step) keys(p GetParams) (KeyList, error) {
	if _, err := s.registered(p.ID); err != nil {
		return KeyList{}, err
	}
	live, err := s.secondaryKeys(p.ID)
	live = slices.DeleteFunc(live, func(k SecondaryKey) bool { return k.expired(s.Now) })
	slices.SortStableFunc(live, func(a, b SecondaryKey) int { return machine.CompareDeadlines(a.Since, b.Since) })
	for i := 0; err == nil && i < len(live); i++ {
		err = s.describe(&live[i])
	}
	return KeyList{live}, err
}

func (k SecondaryKey) expired(now machine.Stamp) bool { return k.Expires != 0 && k.Expires <= now }

// Due implements [machine.Machine]: it ends expired secondary keys, and settles domains.
func (Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := &step{state: state{tx}, Step: &machine.Step{Tx: tx, Ctx: ctx}}
	err := expiries.Settle(tx, ctx.Now+1, ctx.Work, func(kid string) error {
		ctx.Work.Spend(expiryWork)
		k, err := s.secondary(kid)
		if err != nil {
			return err
		}
		return s.endSecondary(k, KeyExpired)
	})
	if err == nil {
		err = s.settleDomains()
	}
	return s.Events, err
}

// Next implements [machine.Machine].
func (Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) {
	at, ok, err := expiries.First(tx)
	if err != nil {
		return 0, false, err
	}
	other, pending, err := domainDeadlines.First(tx)
	if pending && (!ok || other < at) {
		at = other
	}
	return at, ok || pending, err
}

// Secondary reports whether kid is or was a secondary key, and refuses if that key may
// not sign an action of this kind now. With an empty kind it checks only that the key is live.
func (r *Reader) Secondary(tx machine.Tx, kid, kind string, now machine.Stamp) (is bool, refusal *machine.Refusal, err error) {
	s := r.over(tx)
	defer s.release()
	record, err := s.key(kid)
	if err != nil || record == nil || record.Secondary == nil {
		return false, nil, err
	}
	k := record.Secondary
	switch {
	case record.Status != k.Role:
		return true, k.ended(record.Status), nil
	case k.expired(now):
		return true, k.ended(KeyExpired), nil
	case kind != "" && !k.maySign(kind):
		return true, k.outOfScope(kind), nil
	}
	return true, nil, nil
}

func (k SecondaryKey) maySign(kind string) bool {
	protocol, _, _ := strings.Cut(kind, ".")
	switch k.Role {
	case KeyInvitation:
		return kind == Name+".enrol"
	case KeySpare:
		return kind == Name+".rotate"
	case KeyDelegation:
		return slices.Contains(k.Scope, protocol) || kind == Name+".revoke" // of itself only
	}
	if kind == Name+".set_domain" || kind == Name+".withdraw_domain" || kind == Name+".agree_reset" { // see checkDomainSigner
		return true
	}
	if k.has(scopeFor(kind)) || kind == Name+".passkey" {
		return true
	}
	switch protocol {
	case Name: // the handlers confine these to the principal's own secondary keys
		return kind == Name+".invite" || kind == Name+".delegate" || kind == Name+".revoke"
	case "membership", "cluster": // "cluster" is membership's former name
		return false
	}
	return true
}

func (k SecondaryKey) outOfScope(kind string) *machine.Refusal {
	fix := "sign it with the principal's primary key, on the command line"
	switch k.Role {
	case KeyDelegation:
		fix = "authorize the client again with a wider scope, or " + fix
	case KeyDevice:
		if scope := scopeFor(kind); scope != "" {
			fix = "have the operator sign it, or make a link with `deliberd console --scope " + scope + "`"
		}
	case KeySpare:
		fix = "exchange it for a new primary key with `deliberd operator recover FILE`"
	}
	return machine.Refuse(CodeOutOfScope, fix, "this %s of %s may not sign %.64q", k.Role, k.ID, kind)
}

func (k SecondaryKey) ended(status KeyStatus) *machine.Refusal {
	const newLink = "get a new link with `deliberd console`, or from a device that is signed in"
	switch {
	case status == KeyUsed:
		return machine.Refuse(CodeLinkUsed, newLink, "this link has been used")
	case k.Role == KeyInvitation && status == KeyExpired:
		return machine.Refuse(CodeLinkExpired, newLink, "this link has expired")
	case k.Role == KeyDevice && status == KeyExpired:
		return machine.Refuse(machine.CodeRevoked, "sign in again", "this device of %s has expired", k.ID)
	case k.Role == KeySpare:
		return machine.Refuse(machine.CodeRevoked, "use the latest spare key, or have the other operators run `deliberd operator rekey`",
			"this spare key of %s has been used or replaced, or the primary key has changed since", k.ID)
	case k.Role == KeyDelegation:
		return machine.Refuse(machine.CodeRevoked, "authorize the client again", "this delegation of %s is %s", k.ID, status)
	}
	return machine.Refuse(machine.CodeRevoked, newLink, "this %s of %s has been revoked", k.Role, k.ID)
}
