package registry

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// Keys of claims and records. A pattern has an ownership if it is claimed or has a record, so that
// looking up a grant never reads a record. A policy is apart from its record, so that no decision reads it.
//
//	claims              decimal: how many claims there are; absent while there is none
//	owners/<pattern>    ownership
//	record/<pattern>    storedRecord
//	policy/<pattern>    the text of the record's policy, if it has one
const (
	keyClaims       = "claims"
	prefixOwnership = "owners/"
	prefixRecord    = "record/"
	prefixPolicy    = "policy/"
)

// decodedPerMicro is how many bytes of a record are decoded in a microsecond, for [machine.Work].
const decodedPerMicro = 20

// ownership says whose principals count under a pattern, unless a longer pattern has its own.
type ownership struct {
	Pattern string   `json:"pattern"`
	Owners  []string `json:"owners"` // ascending; empty once all have retired without a successor
	Claim   string   `json:"claim"`
	Claimed uint64   `json:"claimed"` // the entry that made the claim, or last reset it

	Joined  map[string]uint64    `json:"joined,omitempty"`  // see [authority.Domain]
	Version *machine.AppliedRule `json:"version,omitempty"` // of the pattern's record
	// Overruled says that under this version an owner was retired or re-keyed without its approval.
	Overruled bool   `json:"overruled,omitempty"`
	Replaced  uint64 `json:"replaced,omitempty"` // see [authority.Domain]
}

// storedRecord outlives its record, which a reset removes, so that versions never go back.
type storedRecord struct {
	Record  *authority.Record   `json:"record,omitempty"` // without its policy
	Version machine.AppliedRule `json:"version"`
	Seq     uint64              `json:"seq"`

	work int // what reading it has cost
}

func (s state) hasClaims() (bool, error) { return machine.Has(s.tx, keyClaims) }

func (s state) ownership(pattern string) (*ownership, error) {
	return machine.Load[ownership](s.tx, prefixOwnership+pattern)
}

func (s state) saveOwnership(o *ownership) error { return s.save(prefixOwnership+o.Pattern, o) }

// ownerships lists those whose patterns lie within a pattern, ascending.
func (s state) ownerships(within string) (found []*ownership, err error) {
	start := strings.TrimSuffix(strings.TrimSuffix(within, "*"), ".")
	err = machine.EachRecord(s.tx, prefixOwnership+start, "", func(_ string, o *ownership) (bool, error) {
		if authority.Encloses(within, o.Pattern) {
			found = append(found, o)
		}
		return true, nil
	})
	return found, err
}

// record is never nil. Its rules seat only holders of the given owners.
func (s state) record(pattern string, owners []string) (*storedRecord, error) {
	text, err := s.tx.Get([]byte(prefixRecord + pattern))
	stored := &storedRecord{work: len(text) / decodedPerMicro}
	if err == nil {
		_, err = machine.Read(s.tx, prefixRecord+pattern, stored)
	}
	for _, rule := range stored.Record.Rules() {
		rule.Among = append([]string{}, owners...)
	}
	return stored, err
}

// wholeRecord is the record of an ownership with its policy, as it was sent.
func (s state) wholeRecord(o *ownership) (*storedRecord, error) {
	stored, err := s.record(o.Pattern, o.Owners)
	if err != nil || stored.Record == nil {
		return stored, err
	}
	policy, err := s.tx.Get([]byte(prefixPolicy + o.Pattern))
	stored.Record.Policy = string(policy)
	return stored, err
}

// saveRecord stores a version of a pattern's record, which is nil after a reset.
func (s state) saveRecord(pattern string, stored storedRecord) error {
	key := []byte(prefixPolicy + pattern)
	if stored.Record == nil || stored.Record.Policy == "" {
		return errors.Join(s.tx.Delete(key), s.save(prefixRecord+pattern, stored))
	}
	bare := *stored.Record
	policy := []byte(bare.Policy)
	bare.Policy, stored.Record = "", &bare
	return errors.Join(s.tx.Put(key, policy), s.save(prefixRecord+pattern, stored))
}

// owning finds the ownership with the longest pattern that encloses a domain or a pattern.
// It is nil outside every claim.
func owning(s source, name string) (*ownership, error) {
	if claimed, err := s.hasClaims(); err != nil || !claimed || name == "" {
		return nil, err
	}
	for _, pattern := range enclosing(name) {
		if o, err := s.ownership(pattern); err != nil || o != nil {
			return o, err
		}
	}
	return nil, nil
}

// owningGrants is the ownership that grants in a domain obey.
func owningGrants(s source, domain string) (*ownership, error) {
	return owning(s, strings.TrimPrefix(domain, authority.Evaluation))
}

// admits reports whether an operator's principals count. Outside every claim o is nil, and all do.
func (o *ownership) admits(operator string) bool {
	return o == nil || slices.Contains(o.Owners, operator)
}

// admitted keeps the principals that count.
func (s state) admitted(o *ownership, ids []string) (kept []string, err error) {
	if o == nil {
		return ids, nil
	}
	for _, id := range ids {
		p, err := s.registered(id)
		if err != nil {
			return nil, err
		}
		if o.admits(p.Operator) {
			kept = append(kept, id)
		}
	}
	return kept, nil
}

// Owning implements [authority.Directory].
func (v rosterView) Owning(domain string) (*authority.Domain, error) {
	o, err := owning(v.state, domain)
	if err != nil || o == nil {
		return nil, err
	}
	return &authority.Domain{Claim: o.Claim, Owners: o.Owners, Claimed: o.Claimed, Joined: o.Joined,
		Version: o.Version, Replaced: o.Replaced}, nil
}

// Governing implements [authority.Directory].
func (v rosterView) Governing(domain string) (*authority.Domain, error) {
	d, err := v.Owning(domain)
	if d == nil || d.Version == nil {
		return d, err
	}
	stored, err := v.record(d.Version.Domain, d.Owners)
	d.Record, d.Work = stored.Record, stored.work
	return d, err
}

// Unconfined is the grants without regard to claims, from which a rule takes its holders.
func (v rosterView) Unconfined() authority.Grants { return unconfined{v.state} }

type unconfined struct{ state state }

func (u unconfined) Holders(domain string) ([]string, error) { return u.state.grantees(domain) }

func (u unconfined) Grant(id, domain string) (machine.Grant, bool, error) {
	return closestGrant(u.state, id, domain)
}
