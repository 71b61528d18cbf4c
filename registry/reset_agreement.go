package registry

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// The notice of a reset protects the owners and the pinned members, so it ends once all of them have agreed.
// Removing one gains nothing: a pin stays awaited when its key has ended, and an overruled owner forces the notice.

// KindAgreeReset waives the actor's notice of a reset.
var KindAgreeReset = machine.DeclareAction(table, "agree_reset", anybody,
	"Agree to a pending reset; it happens at once when every owner and pinned member has agreed.",
	(*step).agreeReset, machine.Binding, machine.Since(feature.AgreedResets))

// AgreeReset is the body of registry.agree_reset. It names the reset as registry.domain shows it.
type AgreeReset struct {
	Claim  string        `json:"claim" is:"domain-pattern"`
	Owners []string      `json:"owners" is:"principal" minItems:"1" maxItems:"64" doc:"The owners after the reset, ascending."`
	At     machine.Stamp `json:"at_ms" minimum:"1" doc:"The reset's at_ms."`

	Passkey *machine.Assertion `json:"passkey,omitempty" doc:"An assertion by your passkey. Required where a record pins one."`
}

// Agreement is the body that agrees to the reset.
func (r DomainReset) Agreement() AgreeReset {
	return AgreeReset{Claim: r.Claim, Owners: r.Owners, At: r.At}
}

// ResetStanding is the result of registry.agree_reset.
type ResetStanding struct {
	Awaits []string `json:"awaits,omitempty" doc:"Those who have yet to agree."`
	Done   bool     `json:"done" doc:"The records have been removed."`
}

// resetAgreement is the keys with which one party has agreed.
type resetAgreement struct {
	KID     string `json:"kid"`
	Passkey string `json:"passkey,omitempty"`
}

func partyKey(p authority.Pin) string { return p.ID + " " + p.Origin }

// resetParties lists who must agree: each pin, and each owner as a pin without an origin. There are none if the
// notice cannot be skipped.
func (s *step) resetParties(claim string) (parties []authority.Pin, _ error) {
	if s.Version < feature.AgreedResets {
		return nil, nil
	}
	within, err := s.ownerships(claim)
	if err != nil {
		return nil, err
	}
	for _, o := range within {
		stored, err := s.record(o.Pattern, nil)
		if err != nil || o.Overruled || len(o.Owners) == 0 {
			return nil, err
		}
		s.Work.Spend(stored.work)
		parties = append(parties, stored.Record.Pins()...)
		for _, id := range o.Owners {
			parties = append(parties, authority.Pin{ID: id})
		}
	}
	s.Work.Spend(seatWork * len(parties))
	return parties, nil
}

func (s *step) agreeReset(b AgreeReset) (out ResetStanding, _ error) {
	r, err := s.pendingReset(b.Claim)
	if err != nil {
		return out, err
	}
	if r == nil || r.At <= s.Now || r.At != b.At || !slices.Equal(r.Owners, b.Owners) {
		return out, machine.Refuse(machine.CodeNotFound, "registry.domain shows what is pending", "no such reset of %s is pending", b.Claim)
	}
	if err := s.checkDomainSigner(); err != nil {
		return out, err
	}
	passkey, err := authority.Asserted(s.Step, b.Passkey)
	if err != nil {
		return out, err
	}
	parties, err := s.resetParties(r.Claim)
	if err != nil {
		return out, err
	}
	if len(parties) == 0 {
		return out, machine.Refuse(machine.CodeNotAuthorized, "wait for the reset; registry.domain shows its time",
			"the notice cannot be skipped: an owner within %s was removed or re-keyed without its consent, or none is left", r.Claim)
	}
	counts, err := s.noteAgreement(r, parties, s.Actor, resetAgreement{s.KID, passkey})
	if err != nil {
		return out, err
	}
	if !counts {
		return out, machine.Refuse(authority.CodeWrongKey, "sign as an owner or with a pinned key; for a pinned passkey, use the console",
			"no record within %s gives this key of %s a say", r.Claim, s.Actor)
	}
	s.Emit("registry.domain_reset_agreed", r.Claim, map[string]string{"claim": r.Claim, "by": s.Actor})
	return s.resetIfAgreed(r, parties)
}

// countClaimApprovals takes an operator's approval of the second claim as its agreement.
func (s *step) countClaimApprovals(r *pendingReset) error {
	parties, err := s.resetParties(r.Claim)
	if err != nil || len(parties) == 0 {
		return err
	}
	for _, id := range r.By {
		kid, err := rosterView{s.state}.Primary(id)
		if err == nil && kid != "" {
			_, err = s.noteAgreement(r, parties, id, resetAgreement{KID: kid})
		}
		if err != nil {
			return err
		}
	}
	_, err = s.resetIfAgreed(r, parties)
	return err
}

// noteAgreement keeps an agreement for each party that its keys stand for, and reports whether there is one.
func (s *step) noteAgreement(r *pendingReset, parties []authority.Pin, id string, a resetAgreement) (counts bool, _ error) {
	key, err := rosterView{s.state}.Provenance(a.KID)
	if err != nil || key.Delegated {
		return false, err
	}
	if r.Agreed == nil {
		r.Agreed = map[string]resetAgreement{}
	}
	for _, p := range parties {
		shown := key.Origin
		if p.Passkey {
			shown = a.Passkey
		}
		if p.ID == id && (p.Origin == "" || p.Origin == shown) {
			r.Agreed[partyKey(p)], counts = a, true
		}
	}
	return counts, nil
}

// awaited keeps the parties that have not agreed with keys that still stand.
func (s *step) awaited(r *pendingReset, parties []authority.Pin) (ids []string, _ error) {
	for _, p := range parties {
		a, agreed := r.Agreed[partyKey(p)]
		stands, err := approval.Answer{ID: p.ID, KID: a.KID, Passkey: a.Passkey}.Stands(s.World)
		if err != nil {
			return nil, err
		}
		party, _, err := s.World.Principal(p.ID) // revoking a principal leaves the record of its key as it is
		if err != nil {
			return nil, err
		}
		if !agreed || !stands || !party.Active {
			ids = append(ids, p.ID)
		}
	}
	return union(ids), nil
}

func (s *step) resetIfAgreed(r *pendingReset, parties []authority.Pin) (ResetStanding, error) {
	awaits, err := s.awaited(r, parties)
	if err != nil {
		return ResetStanding{}, err
	}
	if len(awaits) > 0 {
		return ResetStanding{Awaits: awaits}, s.save(prefixReset+r.Claim, r)
	}
	if err := s.forgetReset(r); err != nil { // it is scheduled under its old time
		return ResetStanding{}, err
	}
	r.At = s.Now
	return ResetStanding{Done: true}, s.reset(r)
}

// shownReset is a pending reset with those whom it awaits.
func (s *step) shownReset(r *pendingReset) (*DomainReset, error) {
	parties, err := s.resetParties(r.Claim)
	if err != nil {
		return nil, err
	}
	shown := r.DomainReset
	for _, p := range parties {
		if p.Passkey {
			shown.WithPasskey = append(shown.WithPasskey, p.ID)
		}
	}
	shown.WithPasskey = union(shown.WithPasskey)
	shown.Awaits, err = s.awaited(r, parties)
	return &shown, err
}
