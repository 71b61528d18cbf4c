package registry

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// Keys of claims and records. A pattern has an ownership if it is claimed or has a record, so that
// looking up a grant never reads a record.
//
//	claims              decimal: how many claims there are; absent while there is none
//	owners/<pattern>    ownership
//	record/<pattern>    storedRecord
const (
	keyClaims       = "claims"
	prefixOwnership = "owners/"
	prefixRecord    = "record/"
)

// ownership says whose principals count under a pattern, unless a longer pattern has its own.
type ownership struct {
	Pattern string   `json:"pattern"`
	Owners  []string `json:"owners"` // ascending; empty once all have retired without a successor
	Claim   string   `json:"claim"`
	Claimed uint64   `json:"claimed"` // the entry that made the claim, or last reset it
}

// storedRecord outlives its record, which a reset removes, so that versions never go back.
type storedRecord struct {
	Record  *authority.Record   `json:"record,omitempty"`
	Version machine.AppliedRule `json:"version"`
	Seq     uint64              `json:"seq"`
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
	stored := &storedRecord{}
	_, err := machine.Read(s.tx, prefixRecord+pattern, stored)
	for _, rule := range stored.Record.Rules() {
		rule.Among = append([]string{}, owners...)
	}
	return stored, err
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

// Governing implements [authority.Directory].
func (v rosterView) Governing(domain string) (*authority.Domain, error) {
	o, err := owning(v.state, domain)
	if err != nil || o == nil {
		return nil, err
	}
	d := &authority.Domain{Claim: o.Claim, Owners: o.Owners, Claimed: o.Claimed}
	stored, err := v.record(o.Pattern, o.Owners)
	if stored.Record != nil {
		d.Record, d.Version = stored.Record, &stored.Version
	}
	return d, err
}
