package registry

// A key's status does not say whether what it has signed can still be trusted: a device that signs out is "revoked",
// and a stolen key that its operator replaces is "rotated". So a revocation leaves a mark on the key or principal that
// it names. The mark also reaches keys that had ended before, or a thief could keep a yes by signing out first.

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/feature"
)

// distrust has the entries of the latest revocations of a key, or of all keys of a principal.
type distrust struct {
	Own    uint64 `json:"own"`              // that reaches the principal's keys
	Others uint64 `json:"others,omitempty"` // that also reaches those of the people whom it has invited
	Signer string `json:"signer,omitempty"` // see [ending.signer]
}

func (d *distrust) note(e ending, seq uint64) {
	d.Own, d.Signer = seq, e.signer
	if !e.planned && !e.orderly {
		d.Others = seq
	}
}

// noteDistrust records an ending as a revocation, unless it is a sign-out. Call it before the ending changes the
// principal's record.
func (s *step) noteDistrust(e ending) error {
	if s.Version < feature.Lapsing {
		return nil
	}
	if e.kid == "" || e.kid == e.of.KID {
		e.signer = "" // the end of a primary key spares none of its principal's
		e.of.Distrust.note(e, s.Seq)
		return s.savePrincipal(e.of)
	}
	k, err := s.keyOf(e.of, e.kid)
	if err != nil || e.planned {
		return err
	}
	k.Distrust.note(e, s.Seq)
	return s.saveKey(e.kid, k)
}

// takesBack reports whether a revocation reaches signatures that are still trusted, even if their keys have ended.
func (s *step) takesBack(p *principalRecord, b Revoke) (bool, error) {
	if s.Version < feature.Lapsing {
		return false, nil
	}
	others := b.Invited == invitedRevoke && p.Inviter && p.Distrust.Others == 0
	k, err := s.key(b.KID)
	if k == nil {
		return others, err
	}
	revoked, err := rosterView{s.state}.RevokedSince(b.KID, k.Seq+1)
	return !revoked || others && k.Distrust.Others == 0, err
}

// RevokedSince implements [roster.Keyring]. It follows a key's issuers as [state.trace] does.
func (v rosterView) RevokedSince(kid string, seq uint64) (bool, error) {
	if live, err := v.Live(kid); err != nil || live {
		return false, err
	}
	holder, through := "", map[string]bool{}
	for range 2 * maxGenerations { // each has a device and its link
		k, err := v.key(kid)
		if k == nil {
			return false, err
		}
		p, err := v.registered(k.Principal)
		if err != nil {
			return false, err
		}
		holder = cmp.Or(holder, p.ID)
		for _, d := range []distrust{k.Distrust, p.Distrust} {
			if (d.Others >= seq || d.Own >= seq && p.ID == holder) && !through[d.Signer] {
				return true, nil
			}
		}
		through[kid] = true
		if kid = k.installer(); k.Secondary != nil {
			kid = cmp.Or(k.Link, k.Secondary.Issuer)
		}
	}
	return true, nil
}
