package registry

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// Registered is the data of registry.registered.
type Registered struct {
	ID       string                `json:"id"`
	KID      string                `json:"kid" doc:"Empty if it was registered without a key."`
	Kind     machine.PrincipalKind `json:"kind"`
	Name     string                `json:"name,omitempty"`
	Operator string                `json:"operator"`
	Owner    string                `json:"owner,omitempty"`
}

// Rotated is the data of registry.rotated.
type Rotated struct {
	ID       string `json:"id"`
	KID      string `json:"kid"`
	Previous string `json:"previous,omitempty"` // absent when the key before had been revoked
}

// Revoked is the data of registry.revoked; without KID the whole principal was revoked.
type Revoked struct {
	ID     string `json:"id"`
	KID    string `json:"kid,omitempty"`
	Reason string `json:"reason"`
}

func (s *step) register(b Register) (Registered, error) {
	operator, err := s.operator()
	if err != nil {
		return Registered{}, err
	}
	if err := s.checkFreeID(b.ID); err != nil {
		return Registered{}, err
	}
	if err := s.checkUnreserved(operator.ID, b.ID); err != nil {
		return Registered{}, err
	}
	var key sign.PublicKey
	if b.Proof != "" {
		if key, err = s.newKey(b.JWK, b.payload(s.Genesis, operator.ID), b.Proof); err != nil {
			return Registered{}, err
		}
	}
	if err := s.checkElectorate(operator.ID); err != nil {
		return Registered{}, err
	}
	p := &principalRecord{ID: b.ID, Kind: b.Kind, Operator: operator.ID, Name: b.Name, Since: s.Now}
	to := []string{p.ID, p.Operator}
	if b.Owner != "" {
		if err := s.setOwner(p, b.Owner); err != nil {
			return Registered{}, err
		}
		to = append(to, b.Owner)
	}
	if key.IsZero() {
		err = s.savePrincipal(p)
	} else {
		var from *origin
		if from, err = s.registeredOrigin(key.KID(), operator.ID); err == nil {
			err = s.takeKey(p, key, from, s.Now, s.Seq)
		}
	}
	if err != nil {
		return Registered{}, err
	}
	data := Registered{ID: p.ID, KID: p.KID, Kind: p.Kind, Name: p.Name, Operator: p.Operator, Owner: p.Owner}
	s.Emit("registry.registered", p.ID, data, to...)
	return data, s.count(operator.ID, +1)
}

// checkFreeID refuses an id that is a node's, or that somebody has or had.
func (s state) checkFreeID(id string) error {
	if isPeerID(id) {
		return machine.Refuse(machine.CodeMalformed, "choose another id", "%s is a node's id", id)
	}
	had, err := s.principal(id)
	if err == nil && had != nil {
		err = machine.Refuse(machine.CodeAlreadyExists, "ids are never freed: choose another, such as OPERATOR"+scopeMark+id+", which is kept for that operator", "%s is registered", id)
	}
	return err
}

// checkFreeKey refuses a key that some principal has or had.
func (s state) checkFreeKey(key sign.PublicKey) error {
	used, err := s.key(key.KID())
	if err == nil && used != nil {
		err = machine.Refuse(CodeKeyInUse, "make a new key; keys are never taken twice", "key %s belongs or belonged to a principal", key.KID())
	}
	return err
}

func (s *step) rotate(b Rotate) (Rotated, error) {
	if b.ID != s.Actor {
		if err := s.needPrimary("replace another principal's key"); err != nil {
			return Rotated{}, err
		}
	}
	p, err := s.changeable(b.ID, true)
	if err != nil {
		return Rotated{}, err
	}
	key, err := s.newKey(b.JWK, b.payload(s.Genesis), b.Proof)
	if err != nil {
		return Rotated{}, err
	}
	affected, err := s.effects(ending{of: p, planned: true})
	if err != nil {
		return Rotated{}, err
	}
	from := s.installed(key.KID(), s.Actor)
	if p.ID == s.Actor { // signed with the primary key, or with the spare key that goes with it
		from, err = s.inherited(p.KID)
	} else {
		err = s.noteDistrust(ending{of: p, planned: true})
	}
	if err != nil {
		return Rotated{}, err
	}
	data := Rotated{ID: p.ID, KID: key.KID(), Previous: p.KID}
	if err := s.takeKey(p, key, from, s.Now, s.Seq); err != nil {
		return Rotated{}, err
	}
	s.Emit("registry.rotated", p.ID, data, p.ID, p.Operator)
	return data, s.endDescendants(affected)
}

func (s *step) revoke(b Revoke) (Revoked, error) {
	p, err := s.changeable(b.ID, true)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeRevoked && b.Invited == invitedRevoke {
		return s.revokeInvited(b, err)
	}
	if err != nil {
		return Revoked{}, err
	}
	asserted, err := authority.Asserted(s.Step, b.Passkey)
	if err != nil {
		return Revoked{}, err
	}
	if is, err := s.isPasskey(p.ID, b.KID); err != nil {
		return Revoked{}, err
	} else if is {
		return s.revokePasskey(p, b, asserted != "")
	}
	if err := s.mayRevoke(p, b.KID); err != nil {
		return Revoked{}, err
	}
	data, err := s.end(p, b)
	if err != nil || b.KID != "" {
		return data, err
	}
	return data, s.revokeAgents(p.ID)
}

// revokeInvited ends the devices that an orderly departure has kept, for when misuse is found later.
// The actor manages the revoked principal. If there are none, it refuses with nothingLeft.
func (s *step) revokeInvited(b Revoke, nothingLeft error) (Revoked, error) {
	p, err := s.registered(b.ID)
	if err == nil {
		err = s.mayRevoke(p, b.KID)
	}
	if err == nil && b.KID != "" {
		_, err = s.keyOf(p, b.KID)
	}
	if err != nil {
		return Revoked{}, err
	}
	takesBack, err := s.takesBack(p, b)
	if err != nil {
		return Revoked{}, err
	}
	affected, err := s.beginRevoking(p, b)
	if err != nil || !takesBack && !slices.ContainsFunc(affected, func(d descendant) bool { return d.ends }) {
		return Revoked{}, cmp.Or(err, nothingLeft)
	}
	data := Revoked{ID: p.ID, KID: b.KID, Reason: b.Reason}
	s.Emit("registry.revoked", p.ID, data, p.ID, p.Operator)
	return data, s.endDescendants(affected)
}

// end revokes a principal or one of its keys, with the keys that came from them.
func (s *step) end(p *principalRecord, b Revoke) (Revoked, error) {
	takesBack, err := s.takesBack(p, b)
	if err != nil {
		return Revoked{}, err
	}
	affected, err := s.beginRevoking(p, b)
	if err != nil {
		return Revoked{}, err
	}
	if b.KID != "" {
		successors := s.Version >= feature.Revocation && slices.ContainsFunc(affected, func(d descendant) bool { return d.ends })
		err = s.revokeKey(p, b.KID, successors || takesBack)
	} else {
		err = s.revokePrincipal(p, b.Reason)
	}
	if err != nil {
		return Revoked{}, err
	}
	data := Revoked{ID: p.ID, KID: b.KID, Reason: b.Reason}
	s.Emit("registry.revoked", p.ID, data, p.ID, p.Operator)
	return data, s.endDescendants(affected)
}

// keyOf is a key that p has or had. It refuses with not_found.
func (s state) keyOf(p *principalRecord, kid string) (*keyRecord, error) {
	k, err := s.key(kid)
	if err == nil && (k == nil || k.Principal != p.ID) {
		err = machine.Refuse(machine.CodeNotFound, "registry.get shows its key", "%s has no key %s", p.ID, kid)
	}
	return k, err
}

// revokeKey refuses a key that is revoked already, unless its successors or its yeses end now: a
// thief must not be able to keep those by signing out first.
func (s *step) revokeKey(p *principalRecord, kid string, endsMore bool) error {
	k, err := s.keyOf(p, kid)
	if err != nil {
		return err
	}
	switch {
	case k.Status == KeyRevoked && endsMore:
		return nil
	case k.Status == KeyRevoked:
		return machine.Refuse(machine.CodeRevoked, "nothing is left to do", "key %s has been revoked", kid)
	case p.Kind == machine.Operator && p.KID == kid:
		return machine.Refuse(machine.CodeNotAuthorized, "replace it with registry.rotate: the old key stops at once", "an operator's active key cannot be revoked")
	}
	if err := s.endKey(kid, KeyRevoked, s.Now); err != nil {
		return err
	}
	if p.KID == kid {
		p.KID = ""
	}
	return s.savePrincipal(p)
}

func (s *step) revokePrincipal(p *principalRecord, reason string) error {
	if p.Kind == machine.Operator {
		fix := "replace its key with registry.rotate"
		if s.Version >= feature.OperatorChanges {
			fix += ", or retire it with membership.retire_operator"
		}
		return machine.Refuse(machine.CodeNotAuthorized, fix, "an operator cannot be revoked")
	}
	if err := s.endPrincipal(p, reason); err != nil {
		return err
	}
	return s.count(p.Operator, -1)
}

// endPrincipal ends a principal for ever. Its grants stay on record but it
// is no longer found among their holders.
func (s *step) endPrincipal(p *principalRecord, reason string) error {
	p.Revoked = &Revocation{At: s.Now, By: s.Actor, Reason: reason}
	if err := s.savePrincipal(p); err != nil {
		return err
	}
	if p.Owner != "" {
		if err := s.tx.Delete(ownedIndex(p.Owner, p.ID)); err != nil {
			return err
		}
	}
	var patterns []string
	err := s.eachGrant(p.ID, func(pattern string, _ grantRecord) (bool, error) {
		patterns = append(patterns, pattern)
		return true, nil
	})
	if err != nil {
		return err
	}
	for _, pattern := range patterns {
		if err := s.tx.Delete([]byte(prefixHolder + pattern + "\x00" + p.ID)); err != nil {
			return err
		}
	}
	return nil
}

// operator is the acting operator, or the one whose people the action's key manages.
func (s *step) operator() (*principalRecord, error) {
	id, err := s.deputy(s.KID, scopePeople)
	if err != nil {
		return nil, err
	}
	p, err := s.principal(cmp.Or(id, s.Actor))
	if err != nil {
		return nil, err
	}
	if p == nil || p.Kind != machine.Operator {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "have an operator sign it", "%s is no operator", s.Actor)
	}
	return p, nil
}

// registered is the principal id, active or not. It refuses with not_found.
func (s state) registered(id string) (*principalRecord, error) {
	p, err := s.principal(id)
	if err == nil && p == nil {
		err = machine.Refuse(machine.CodeNotFound, "registry.list shows who is", "%s is not registered", id)
	}
	return p, err
}

// changeable is the active principal id, if the actor may change it: its
// operator may, a device with the scope people, and the principal itself where self allows it.
func (s *step) changeable(id string, self bool) (*principalRecord, error) {
	p, err := s.registered(id)
	if err != nil {
		return nil, err
	}
	if !self || s.Actor != p.ID {
		if err := s.checkManages(p); err != nil {
			return nil, err
		}
	}
	if p.Revoked != nil {
		return nil, machine.Refuse(machine.CodeRevoked, "a revoked principal never returns: register another under a new id, with registry.register", "%s has been revoked", id)
	}
	return p, nil
}

// checkManages refuses an action that neither p's operator has signed, nor a device in its place.
func (s *step) checkManages(p *principalRecord) error {
	if manages, err := s.deputizes(p); manages || err != nil {
		return err
	}
	if s.Actor != p.Operator {
		return machine.Refuse(machine.CodeNotAuthorized, "have "+p.Operator+" sign it", "%s does not answer for %s", s.Actor, p.ID)
	}
	if operator, err := s.deputy(s.KID, scopePeople); operator == "" || err != nil {
		return err
	}
	return s.needPrimary("change the operator itself")
}

// newKey checks a key somebody brings: a good one, never seen, and held.
func (s *step) newKey(jwk sign.JWK, payload []byte, proof string) (sign.PublicKey, error) {
	key, err := jwk.Public()
	if err != nil {
		return key, machine.Refuse(CodeBadKey, "make a new key", "jwk: %v", err)
	}
	if err := s.checkFreeKey(key); err != nil {
		return key, err
	}
	if err := s.Verify(machine.Signature{Key: key, Typ: sign.TypProof, Payload: payload, JWS: proof}); err != nil {
		return key, machine.Refuse(CodeBadProof, "sign {cluster, id, jwk} (and, to register, the operator) with the new key, typ "+sign.TypProof, "proof: %v", err)
	}
	return key, nil
}

func (s *step) checkElectorate(operator string) error {
	limit, err := s.number(keyLimit)
	if err != nil || limit == 0 {
		return err
	}
	n, err := s.number(prefixCount + operator)
	if err != nil {
		return err
	}
	if n >= limit {
		return machine.Refuse(CodeElectorateLimit, "revoke a principal first",
			"%s answers for %d principals, as many as the genesis allows", operator, n).With("limit", limit)
	}
	return nil
}
