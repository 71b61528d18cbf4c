package registry

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// maxGenerations bounds the walk from a key to those that it came from. A key with a longer
// ancestry counts as coming from any key, so a long chain cannot hide it.
const maxGenerations = 32

// ending is the end of one key of a principal, or of all its keys.
type ending struct {
	of  *principalRecord
	kid string // empty: every key that the principal has or had
	// planned is a rotation or a sign-out. It keeps the devices and the recovery code that the key has added.
	planned bool
	// signer is kept with all that came from it: a device may report the loss of the one that added it.
	signer string
	// orderly is a departure or a loss without a thief. It keeps what other principals have enrolled.
	orderly bool
	// revocation also reaches the primary keys that a device has installed.
	revocation bool
}

// The values of [Revoke.Invited].
const (
	invitedKeep   = "keep"
	invitedRevoke = "revoke"
)

// roleInstalled is the role of a descendant that is another principal's primary key.
const roleInstalled KeyStatus = "key"

// descendant is a live key that came from a key that ends.
type descendant struct {
	SecondaryKey
	ends bool
}

// endingOf is what registry.revoke does when it is signed by signer, which a preview may leave empty.
// Only a key that manages people ends the keys of others, or a former lead could lock out a team.
func (s *step) endingOf(p *principalRecord, kid, signer, invited string) (ending, error) {
	manages, err := s.managesPeople(signer, p.Operator)
	if err == nil && !manages && invited == invitedRevoke && p.Inviter {
		err = machine.Refuse(CodeOutOfScope, "have "+p.Operator+" or a lead do it, or leave out invited",
			"this key does not manage people, so it cannot end the keys of those whom %s has invited", p.ID)
	}
	leaves := invited == "" && kid == "" && p.Kind != machine.Operator
	return ending{
		of: p, kid: kid, signer: signer, revocation: true, orderly: leaves || invited == invitedKeep || !manages,
		planned: kid != "" && kid == signer && invited != invitedRevoke,
	}, err
}

// managesPeople reports whether a key is the operator's primary one, or a device with the scope people.
func (s *step) managesPeople(kid, operator string) (bool, error) {
	k, err := s.key(kid)
	if err != nil || k == nil || s.Version < feature.Authority || k.Secondary == nil && k.Principal == operator {
		return err == nil, err
	}
	deputyOf, err := s.deputy(kid, scopePeople)
	return deputyOf == operator, err
}

// beginRevoking records a revocation, and returns what the action's key reaches with it.
func (s *step) beginRevoking(p *principalRecord, b Revoke) ([]descendant, error) {
	e, err := s.endingOf(p, b.KID, s.KID, b.Invited)
	if err != nil {
		return nil, err
	}
	if err := s.noteDistrust(e); err != nil {
		return nil, err
	}
	return s.effects(e)
}

// descendants lists the live keys that came from an ending, by principal and kid.
// Call it before the ending changes the principal's record.
func (s state) descendants(e ending) (out []descendant, err error) {
	primary := e.kid == "" || e.kid == e.of.KID
	holders, err := s.holdersOf(e)
	if err != nil {
		return nil, err
	}
	for _, id := range holders {
		live, err := s.secondaryKeys(id)
		if err != nil {
			return nil, err
		}
		installed, err := s.installedFrom(id, e)
		if err != nil {
			return nil, err
		}
		out = append(out, installed...)
		for _, k := range live {
			if primary && id == e.of.ID { // if the primary key has leaked, any of these may be the thief's
				out = append(out, descendant{k, true})
				continue
			}
			came, spared, err := s.trace(k.KID, e)
			if err != nil {
				return nil, err
			}
			direct := k.Role != KeyDevice && !k.Recovery && (k.Issuer == e.kid || primary && k.Issuer == e.of.KID)
			if !came || k.KID == e.kid {
				continue
			}
			theirs, err := s.outlasts(k, e)
			if err != nil {
				return nil, err
			}
			out = append(out, descendant{k, direct || !e.planned && !spared && !theirs})
		}
	}
	return out, nil
}

// installedFrom lists the primary key of the principal id, if it came from an ending of another's.
func (s state) installedFrom(id string, e ending) ([]descendant, error) {
	if !e.revocation || id == e.of.ID {
		return nil, nil
	}
	p, err := s.registered(id)
	if err != nil || p.KID == "" {
		return nil, err
	}
	k, err := s.knownKey(p.KID)
	if err != nil || k.installer() == "" {
		return nil, err
	}
	came, spared, err := s.trace(p.KID, e)
	if err != nil || !came {
		return nil, err
	}
	key := SecondaryKey{ID: id, KID: p.KID, Role: roleInstalled, Since: k.Since}
	return []descendant{{key, !e.planned && !e.orderly && !spared}}, nil
}

// installer is the device that has registered a primary key, or one that this key has succeeded.
func (k *keyRecord) installer() string {
	if k.Secondary != nil || k.Origin == nil {
		return ""
	}
	return k.Origin.Installer
}

// outlasts reports whether an orderly ending leaves a key to another principal. An unused link does
// not outlast its maker, who knows its secret.
func (s state) outlasts(k SecondaryKey, e ending) (bool, error) {
	if !e.orderly || k.ID == e.of.ID {
		return false, nil
	}
	issuer, err := s.knownKey(k.Issuer)
	return err == nil && (k.Role == KeyDevice || issuer.Principal != e.of.ID), err
}

// holdersOf lists who may have a key that came from an ending. Others are invited by an operator's
// primary key, and by devices with the scope people.
func (s state) holdersOf(e ending) ([]string, error) {
	ids := []string{e.of.ID}
	k, err := s.key(e.kid)
	if err != nil || !e.of.Inviter && (e.of.Kind != machine.Operator || k != nil && k.Secondary != nil) {
		return ids, err
	}
	managed, err := s.managedBy(e.of.Operator)
	for _, p := range managed {
		if p.ID != e.of.ID {
			ids = append(ids, p.ID)
		}
	}
	return ids, err
}

// managedBy lists an operator's active agents and humans.
func (s state) managedBy(operator string) (managed []*principalRecord, err error) {
	err = machine.EachRecord(s.tx, prefixPrincipal, "", func(_ string, p *principalRecord) (bool, error) {
		if p.Operator == operator && p.ID != operator && p.Revoked == nil {
			managed = append(managed, p)
		}
		return true, nil
	})
	return managed, err
}

// trace follows a key's issuers, also through keys that have ended. It reports whether
// the key came from the ending, and whether it did so through the signer.
func (s state) trace(kid string, e ending) (came, spared bool, err error) {
	for range maxGenerations {
		k, err := s.key(kid)
		if err != nil || k == nil {
			return false, false, err
		}
		if kid == e.kid || e.kid == "" && k.Principal == e.of.ID {
			return true, spared, nil
		}
		if e.revocation && k.installer() != "" {
			kid = k.installer()
			continue
		}
		if k.Secondary == nil {
			return false, false, nil
		}
		spared = spared || kid == e.signer
		if e.kid != "" && k.Link == e.kid {
			return true, spared, nil
		}
		kid = k.Secondary.Issuer
	}
	return true, spared, nil
}

// effects is descendants under the version in force. Earlier versions end only the principal's
// own keys, and treat every ending as planned.
func (s *step) effects(e ending) ([]descendant, error) {
	if s.Version >= feature.Revocation {
		return s.descendants(e)
	}
	e.planned = true
	all, err := s.descendants(e)
	for i, d := range all {
		all[i].ends = d.ends && d.ID == e.of.ID
	}
	return all, err
}

// endDescendants revokes those that end.
func (s *step) endDescendants(all []descendant) error {
	for _, d := range all {
		if !d.ends {
			continue
		}
		if err := s.endDescendant(d.SecondaryKey); err != nil {
			return err
		}
	}
	return nil
}

func (s *step) endDescendant(k SecondaryKey) error {
	if k.Role != roleInstalled {
		return s.endSecondary(k, KeyRevoked)
	}
	p, err := s.registered(k.ID)
	if err != nil {
		return err
	}
	s.Emit("registry.revoked", p.ID, Revoked{ID: p.ID, KID: k.KID, Reason: "it came from a revoked key"}, p.ID, p.Operator)
	return s.revokeKey(p, k.KID, false)
}

// Primary implements [roster.Keyring].
func (v rosterView) Primary(principal string) (string, error) {
	p, err := v.principal(principal)
	if err != nil || p == nil || p.Revoked != nil {
		return "", err
	}
	return p.KID, nil
}

// Live implements [roster.Keyring].
func (v rosterView) Live(kid string) (bool, error) {
	k, err := v.key(kid)
	return k != nil && (k.Status == KeyActive || k.Secondary != nil && k.Status == k.Secondary.Role), err
}

// Holds implements [roster.Keyring].
func (v rosterView) Holds(principal, kid string) (bool, error) {
	_, status, err := findKey(v, principal, kid)
	return status == KeyActive || status == KeyDevice || status == KeyDelegation, err
}
