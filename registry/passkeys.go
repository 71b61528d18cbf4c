package registry

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/machine"
)

// Keys of passkeys. They are apart from the other keys, because a passkey signs no action and
// outlives the key that added it.
//
//	passkey/<id>\0<kid>    passkeyRecord, while it is live
//	passkey-of/<kid>       the principal that has or had it
const (
	prefixPasskey   = "passkey/"
	prefixPasskeyOf = "passkey-of/"
)

// maxPasskeys bounds a person's live passkeys.
const maxPasskeys = 8

// The action and the query of passkeys. registry.revoke ends one.
var (
	KindPasskey = machine.DeclareAction(table, "passkey", []machine.PrincipalKind{machine.Human, machine.Operator},
		"Add a passkey of your own, which a domain's rule can ask for.",
		(*step).addPasskey, machine.Binding, machine.Since(feature.Authority))
	QueryPasskeys = machine.DeclareQuery(table, "passkeys", "List a person's passkeys.", (*step).passkeys)
)

// AddPasskey is the body of registry.passkey.
type AddPasskey struct {
	Name         string             `json:"name" is:"line" minLength:"1" maxLength:"128"`
	JWK          machine.PasskeyJWK `json:"jwk"`
	CredentialID string             `json:"credential_id" minLength:"1" maxLength:"1364" doc:"The credential's raw id, in base64url without padding."`
	RPID         string             `json:"rp_id" minLength:"1" maxLength:"253" doc:"The relying party ID, a DNS name."`
	Origins      []string           `json:"origins" minLength:"1" maxLength:"267" minItems:"1" maxItems:"16" uniqueItems:"true" doc:"The web origins of the pages that may use it, each within rp_id."`
	Proof        machine.Assertion  `json:"proof" doc:"An assertion by the new passkey."`
	Passkey      *machine.Assertion `json:"passkey,omitempty" doc:"An assertion by one of your passkeys. Required if you have one."`
}

// Check implements [machine.Checker].
func (b AddPasskey) Check() error {
	const base64url = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	if strings.Trim(b.CredentialID, base64url) != "" {
		return machine.Malformed("credential_id is not base64url without padding")
	}
	return nil
}

// Passkey is a live passkey. It is the result of registry.passkey.
type Passkey struct {
	ID string `json:"id" doc:"The principal."`
	machine.Passkey
	Name         string        `json:"name,omitempty" doc:"Absent once it has been erased."`
	CredentialID string        `json:"credential_id"`
	Since        machine.Stamp `json:"since_ms"`
	Line         string        `json:"line" doc:"Its line for the keys file of proof verify."`
}

// PasskeyList is the result of registry.passkeys, oldest first.
type PasskeyList struct {
	Passkeys []Passkey `json:"passkeys"`
}

// passkeyAdded is the data of registry.passkey_added.
type passkeyAdded struct {
	ID string `json:"id"`
	machine.Passkey
	Name   string `json:"name"`
	Issuer string `json:"issuer"` // the key that signed the action
}

type passkeyRecord struct {
	authority.Passkey
	Name         string        `json:"name,omitempty"`
	CredentialID string        `json:"credential_id"`
	Since        machine.Stamp `json:"since_ms"`
}

func (r passkeyRecord) public(id string) Passkey {
	p := r.Passkey.Passkey
	return Passkey{
		ID: id, Passkey: p, Name: r.Name, CredentialID: r.CredentialID, Since: r.Since, Line: approval.PasskeyLine(id, p),
	}
}

func passkeyKey(id, kid string) string { return prefixPasskey + id + "\x00" + kid }

// passkeyRecords lists a principal's passkeys by kid, even if the principal is revoked.
func (s state) passkeyRecords(id string) (all []passkeyRecord, err error) {
	err = machine.EachRecord(s.tx, passkeyKey(id, ""), "", func(_ string, r *passkeyRecord) (bool, error) {
		all = append(all, *r)
		return true, nil
	})
	return all, err
}

// Passkeys implements [authority.Passkeys].
func (v rosterView) Passkeys(id string) (live []authority.Passkey, _ error) {
	all, err := v.passkeyRecords(id)
	for _, r := range all {
		live = append(live, r.Passkey)
	}
	return live, err
}

func (s *step) passkeys(p GetParams) (PasskeyList, error) {
	out := PasskeyList{Passkeys: []Passkey{}}
	if who, err := s.registered(p.ID); err != nil || who.Revoked != nil {
		return out, err
	}
	all, err := s.passkeyRecords(p.ID)
	slices.SortStableFunc(all, func(a, b passkeyRecord) int { return machine.CompareDeadlines(a.Since, b.Since) })
	for _, r := range all {
		out.Passkeys = append(out.Passkeys, r.public(p.ID))
	}
	return out, err
}

func (s *step) addPasskey(b AddPasskey) (Passkey, error) {
	person, err := s.registered(s.Actor)
	if err != nil {
		return Passkey{}, err
	}
	if err := s.mayAddPasskey(b.Passkey); err != nil {
		return Passkey{}, err
	}
	p, err := s.newPasskey(b)
	if err != nil {
		return Passkey{}, err
	}
	r := passkeyRecord{Passkey: authority.Passkey{Passkey: p, Seq: s.Seq}, Name: b.Name, CredentialID: b.CredentialID, Since: s.Now}
	s.Emit("registry.passkey_added", person.ID, passkeyAdded{person.ID, p, b.Name, s.KID}, person.ID, person.Operator)
	return r.public(person.ID), errors.Join(
		s.save(passkeyKey(person.ID, p.KID), r),
		s.tx.Put([]byte(prefixPasskeyOf+p.KID), []byte(person.ID)))
}

// mayAddPasskey asks for one of the actor's passkeys, if there is one, so that a stolen device key cannot add its own.
func (s *step) mayAddPasskey(assertion *machine.Assertion) error {
	have, err := s.passkeyRecords(s.Actor)
	switch {
	case err != nil:
		return err
	case len(have) >= maxPasskeys:
		return machine.Refuse(CodeTooManyKeys, "revoke one first; registry.passkeys lists them",
			"%s has %d passkeys, which is the limit", s.Actor, maxPasskeys)
	case len(have) > 0 && assertion == nil:
		return s.needOwnPasskey("add another")
	}
	_, err = authority.Asserted(s.Step, assertion)
	return err
}

func (s *step) needOwnPasskey(to string) error {
	return machine.Refuse(passkey.CodeRequired,
		"do it on the console's Devices page; if the passkey is lost, have a lead or your operator revoke it",
		"%s must use a passkey to %s", s.Actor, to)
}

// newPasskey checks a passkey that the actor brings: a good one, never seen, and held.
func (s *step) newPasskey(b AddPasskey) (machine.Passkey, error) {
	p, err := passkey.New(b.JWK, b.RPID, b.Origins)
	if err != nil {
		return p, machine.Refuse(CodeBadKey, "add it in the console, opened by a host name or as localhost", "%v", err)
	}
	if taken, err := machine.Has(s.tx, prefixPasskeyOf+p.KID); err != nil {
		return p, err
	} else if taken {
		return p, machine.Refuse(CodeKeyInUse, "make a new passkey; keys are never taken twice",
			"passkey %s belongs or belonged to a principal", p.KID)
	}
	return p, authority.VerifyAssertion(s.Step, p, b.Proof)
}

// isPasskey reports whether the principal id has or had the passkey kid.
func (s state) isPasskey(id, kid string) (bool, error) {
	holder, err := s.tx.Get([]byte(prefixPasskeyOf + kid))
	return err == nil && string(holder) == id, err
}

// revokePasskey ends a passkey of p, whom the actor may change. asserted says that the action has an
// assertion by the actor.
func (s *step) revokePasskey(p *principalRecord, b Revoke, asserted bool) (Revoked, error) {
	if live, err := machine.Has(s.tx, passkeyKey(p.ID, b.KID)); err != nil {
		return Revoked{}, err
	} else if !live {
		return Revoked{}, machine.Refuse(machine.CodeRevoked, "nothing is left to do", "passkey %s has been revoked", b.KID)
	}
	if err := s.mayRevokePasskey(p, asserted); err != nil {
		return Revoked{}, err
	}
	data := Revoked{ID: p.ID, KID: b.KID, Reason: b.Reason}
	s.Emit("registry.revoked", p.ID, data, p.ID, p.Operator)
	return data, s.tx.Delete([]byte(passkeyKey(p.ID, b.KID)))
}

// mayRevokePasskey asks p for an assertion, or a stolen device key could revoke the passkey and add its own.
// A lasting device with the scope people needs none, since it could link itself as a colleague and do it from there.
func (s *step) mayRevokePasskey(p *principalRecord, asserted bool) error {
	if s.Actor != p.ID {
		return s.needManager(p.ID, "revoke this passkey")
	}
	if asserted || p.Kind == machine.Operator && s.KID == p.KID {
		return nil
	}
	lead, err := s.deputizes(p)
	if err != nil {
		return err
	}
	if expires, err := s.signerExpiry(); err != nil || lead && expires == 0 {
		return err
	}
	return s.needOwnPasskey("revoke one")
}

// checkPinnedPasskey refuses a pin that is no passkey of its member. Like a dead origin, a revoked one may stay in a record.
func (s state) checkPinnedPasskey(pin authority.Pin) error {
	if is, err := s.isPasskey(pin.ID, pin.Origin); err != nil || is {
		return err
	}
	return machine.Refuse(CodeBadPin, "pin a passkey that registry.passkeys shows for "+pin.ID+", who adds one in the console",
		"the rule asks for passkeys, and %s is no passkey of %s", pin.Origin, pin.ID).With("principal", pin.ID)
}

func (s state) erasePasskeyNames(id string) error {
	all, err := s.passkeyRecords(id)
	for i := 0; err == nil && i < len(all); i++ {
		all[i].Name = ""
		err = s.save(passkeyKey(id, all[i].KID), all[i])
	}
	return err
}
