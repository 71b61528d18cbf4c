package registry

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// origin is the nearest key that an operator has installed, among a key and those that it came
// from. A key inherits an origin only through the signature of a key of the same principal.
type origin struct {
	KID string `json:"kid"`
	By  string `json:"by"`  // the operator that installed it
	Seq uint64 `json:"seq"` // the entry in which it did; for a device, that of the invitation

	Deputy    string `json:"deputy,omitempty"`     // the person who installed it for the operator
	DeputyKID string `json:"deputy_kid,omitempty"` // their device, which has the scope people
	Deputies  int    `json:"deputies,omitempty"`   // how many follow one another between the operator and this key

	// Installer is the device that has registered a primary key, whether a person's or the operator's own.
	Installer string `json:"installer,omitempty"`
}

// Provenance implements [authority.Directory]. A key that nobody has is its own origin.
func (v rosterView) Provenance(kid string) (authority.Provenance, error) {
	k, err := v.key(kid)
	if err != nil || k == nil {
		return authority.Provenance{Origin: kid}, err
	}
	o, err := v.originOf(kid, k)
	delegated := k.Secondary != nil && k.Secondary.Role == KeyDelegation
	return authority.Provenance{
		Origin: o.KID, InstalledBy: o.By, InstalledAt: o.Seq, Deputy: o.Deputy, DeputyKID: o.DeputyKID, Delegated: delegated,
	}, err
}

// originOf is the origin of the key kid, whose record is k. A key from the genesis or from before
// [feature.Authority] has none stored. It is its own origin if it is primary, and otherwise follows
// its issuers. Where their chain is too long to follow, it inherits nothing.
func (s state) originOf(kid string, k *keyRecord) (origin, error) {
	at, record := kid, k
	for range maxGenerations {
		if record.Origin != nil {
			return *record.Origin, nil
		}
		if record.Secondary == nil || record.Secondary.Issuer == "" {
			return s.ownOrigin(at, record)
		}
		issuer, err := s.knownKey(record.Secondary.Issuer)
		if err != nil {
			return origin{}, err
		}
		if issuer.Principal != record.Principal {
			return s.linkedOrigin(at, record, issuer)
		}
		at, record = record.Secondary.Issuer, issuer
	}
	return s.ownOrigin(kid, k)
}

// ownOrigin attributes a key to its principal's operator, who may have installed it.
func (s state) ownOrigin(kid string, k *keyRecord) (origin, error) {
	p, err := s.registered(k.Principal)
	if err != nil {
		return origin{}, err
	}
	return origin{KID: kid, By: p.Operator, Seq: k.Seq}, nil
}

// linkedOrigin is the origin of an invitation for another principal, or of the device that it has
// enrolled. The issuer knows the invitation's secret, so the device starts afresh. An issuer that
// is a person's device has acted for that person's operator.
func (s state) linkedOrigin(kid string, k, issuer *keyRecord) (origin, error) {
	by, err := s.registered(issuer.Principal)
	if err == nil && k.Link != "" {
		k, err = s.knownKey(k.Link)
	}
	if err != nil {
		return origin{}, err
	}
	return origin{KID: kid, By: by.Operator, Seq: k.Seq}, nil
}

// knownKey loads a key that another record names.
func (s state) knownKey(kid string) (*keyRecord, error) {
	k, err := s.key(kid)
	if err == nil && k == nil {
		err = fmt.Errorf("registry: key %s is missing", kid)
	}
	return k, err
}

// installed is the origin of a key that an operator installs now. It is nil below [feature.Authority].
func (s *step) installed(kid, operator string) *origin {
	if s.Version < feature.Authority {
		return nil
	}
	return &origin{KID: kid, By: operator, Seq: s.Seq}
}

// inherited is the origin that the key kid passes on. It is nil below [feature.Authority].
func (s *step) inherited(kid string) (*origin, error) {
	if s.Version < feature.Authority {
		return nil, nil
	}
	k, err := s.knownKey(kid)
	if err != nil {
		return nil, err
	}
	o, err := s.originOf(kid, k)
	return &o, err
}

// secondaryOrigin is the origin of the new secondary key kid. It is nil below [feature.Authority].
func (s *step) secondaryOrigin(kid string, k *keyRecord) (*origin, error) {
	if s.Version < feature.Authority {
		return nil, nil
	}
	issuer, err := s.knownKey(k.Secondary.Issuer)
	if err != nil {
		return nil, err
	}
	if issuer.Principal == k.Principal {
		return s.inherited(k.Secondary.Issuer)
	}
	o, err := s.linkedOrigin(kid, k, issuer)
	if err != nil {
		return nil, err
	}
	return &o, s.noteDeputy(&o, issuer.Principal, k.Secondary.Issuer)
}

// noteDeputy adds to a new origin, which may be nil, the principal that installs it with the key kid,
// unless that is the operator. A count follows the chain of deputies, so its length is bounded.
func (s *step) noteDeputy(o *origin, id, kid string) error {
	if o == nil || id == o.By {
		return nil
	}
	theirs, err := s.inherited(kid)
	if err != nil {
		return err
	}
	if theirs.Deputies >= maxGenerations {
		return machine.Refuse(CodeOutOfScope, "have "+o.By+" do it, or link a new device for "+id,
			"the scope people has passed through %d links on its way to this device", maxGenerations)
	}
	o.Deputy, o.DeputyKID, o.Deputies = id, kid, theirs.Deputies+1
	return nil
}

// registeredOrigin is the origin of the primary key kid, with which the action registers a principal.
func (s *step) registeredOrigin(kid, operator string) (*origin, error) {
	o := s.installed(kid, operator)
	if deputy, err := s.deputy(s.KID, scopePeople); o == nil || deputy == "" || err != nil {
		return o, err
	}
	o.Installer = s.KID
	if err := s.noteDeputy(o, s.Actor, s.KID); err != nil {
		return nil, err
	}
	return o, s.markInviter()
}

// Origin is one origin among a principal's primary key and devices. A rule pins a person by it.
type Origin struct {
	Origin      string   `json:"origin" doc:"The nearest key that an operator has installed, among these keys and those that they came from."`
	InstalledBy string   `json:"installed_by" doc:"The operator that installed it."`
	Seq         uint64   `json:"seq" doc:"The entry in which it did."`
	Keys        []string `json:"keys" doc:"The primary key and the devices that have this origin now."`
}

// originsOf groups an active principal's primary key, which comes first, and its devices by origin.
func (s *step) originsOf(p *principalRecord) (origins []Origin, err error) {
	if s.Version < feature.Authority || p.Revoked != nil {
		return nil, nil
	}
	live, err := s.secondaryKeys(p.ID)
	if err != nil {
		return nil, err
	}
	var kids []string
	if p.KID != "" {
		kids = append(kids, p.KID)
	}
	for _, k := range live {
		if k.Role == KeyDevice {
			kids = append(kids, k.KID)
		}
	}
	for _, kid := range kids {
		o, err := s.inherited(kid)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(origins, func(known Origin) bool { return known.Origin == o.KID })
		if i < 0 {
			i, origins = len(origins), append(origins, Origin{Origin: o.KID, InstalledBy: o.By, Seq: o.Seq})
		}
		origins[i].Keys = append(origins[i].Keys, kid)
	}
	return origins, nil
}

// describe adds to a secondary key what only registry.keys shows, from [feature.Authority].
func (s *step) describe(k *SecondaryKey) error {
	o, err := s.inherited(k.KID)
	if err != nil || o == nil {
		return err
	}
	x, err := s.xOf(k.KID)
	k.JWK, k.Origin, k.InstalledBy = &sign.JWK{Kty: "OKP", Crv: "Ed25519", X: x, KID: k.KID}, o.KID, o.By
	return err
}
