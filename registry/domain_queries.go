package registry

import (
	"slices"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// The queries about claims and records.
var (
	QueryDomain  = machine.DeclareQuery(table, "domain", "Show the claim, the owners and the record that apply to a domain.", (*step).domain)
	QueryDomains = machine.DeclareQuery(table, "domains", "List the claims and the records.", (*step).domains)
)

var _ = machine.DeclareQuery(table, "domain_change",
	"Show a pending change of a record, with the proposed text and the current one.", (*step).domainChange)

type changeParams struct {
	Change string `json:"change" is:"sha256" doc:"The sha256 of a pending change, as registry.domain lists it."`
}

// DomainParams names a domain.
type DomainParams struct {
	Domain string `json:"domain" is:"domain-pattern" doc:"A domain, or the pattern of a claim or a record."`
}

// DomainView is the result of registry.domain.
type DomainView struct {
	Claim   string               `json:"claim" doc:"The pattern of the claim."`
	Claimed uint64               `json:"claimed,omitempty" doc:"The entry that made the claim, or that last reset it and logged registry.domain_reset."`
	Owners  []string             `json:"owners" doc:"The operators whose principals count here. After a retirement they differ from the record's."`
	Record  *DomainRecord        `json:"record,omitempty" doc:"The record with the longest pattern that covers the domain, if there is one."`
	Version *machine.AppliedRule `json:"version,omitempty"`
	Seq     uint64               `json:"seq,omitempty" doc:"The entry that set the record, and logged registry.domain_set."`
	Stale   bool                 `json:"stale,omitempty" doc:"An owner was replaced without its approval. Verifiers refuse approvals by holders until the record is set again."`
	Pending []DomainChange       `json:"pending,omitempty" doc:"The pending changes of records that overlap the domain."`
	Reset   *DomainReset         `json:"reset,omitempty" doc:"Present while a reset of the claim is pending."`
}

// DomainsParams is which part of the list is wanted.
type DomainsParams struct {
	After string `json:"after,omitempty" is:"domain-pattern" doc:"Pagination cursor: the next field of the previous page."`
	Limit int    `json:"limit,omitempty" minimum:"1" maximum:"500" doc:"Maximum number of rows; 100 by default."`
}

// DomainList is the result of registry.domains, ascending by pattern.
type DomainList struct {
	Domains []DomainRow `json:"domains"`
	Next    string      `json:"next,omitempty"`
}

// DomainRow is a pattern that is claimed or has a record.
type DomainRow struct {
	Domain  string               `json:"domain"`
	Claim   string               `json:"claim"`
	Owners  []string             `json:"owners"`
	Version *machine.AppliedRule `json:"version,omitempty" doc:"Absent for a claim without a record."`
	Rule    bool                 `json:"rule,omitempty" doc:"The record has a rule."`
	Policy  bool                 `json:"policy,omitempty" doc:"The record has a policy."`
	ResetAt machine.Stamp        `json:"reset_ms,omitempty" doc:"When a pending reset of the claim happens."`
}

func (s *step) domain(p DomainParams) (DomainView, error) {
	o, err := owning(s.state, p.Domain)
	if err != nil {
		return DomainView{}, err
	}
	if o == nil {
		return DomainView{}, machine.Refuse(machine.CodeNotFound, "registry.domains lists the claims; membership.claim makes one",
			"%s lies within no claim", p.Domain)
	}
	v := DomainView{Claim: o.Claim, Claimed: o.Claimed, Owners: o.Owners}
	stored, err := s.wholeRecord(o)
	if err != nil {
		return v, err
	}
	if stored.Record != nil {
		v.Record, v.Version, v.Seq = stored.Record, &stored.Version, stored.Seq
		v.Stale = o.stale(stored.Record)
	}
	if v.Pending, err = s.changesOverlapping(p.Domain); err != nil {
		return v, err
	}
	r, err := s.pendingReset(o.Claim)
	if r != nil {
		v.Reset, err = s.shownReset(r)
	}
	return v, err
}

// domainChange shows a draft to those who are asked about it, and to the owners' principals.
func (s *step) domainChange(p changeParams) (out DomainRequest, err error) {
	c, err := s.openedChange(p.Change)
	if err != nil {
		return out, err
	}
	reader, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return out, err
	}
	if !slices.Contains(c.asked(), s.Actor) && !slices.Contains(c.Owners, reader.Operator) {
		return out, machine.Refuse(machine.CodeNotAuthorized, "ask its proposer, "+c.By,
			"only those who are asked and the owners' principals may read a proposed record of %s", c.Domain)
	}
	standing, _, err := s.standing(c)
	if err != nil {
		return out, err
	}
	return s.compared(standing)
}

func (s *step) changesOverlapping(pattern string) (out []DomainChange, err error) {
	pending, err := s.pendingChanges(func(c *pendingChange) bool {
		return c.Expires > s.Now && authority.Overlap(c.Domain, pattern)
	})
	for i := 0; err == nil && i < len(pending); i++ {
		var standing DomainChange
		standing, _, err = s.standing(pending[i])
		out = append(out, standing)
	}
	return out, err
}

func (s *step) domains(p DomainsParams) (DomainList, error) {
	out := DomainList{Domains: []DomainRow{}}
	err := machine.EachRecord(s.tx, prefixOwnership, p.After, func(_ string, o *ownership) (bool, error) {
		if len(out.Domains) == limitOf(p.Limit) {
			out.Next = out.Domains[len(out.Domains)-1].Domain
			return false, nil
		}
		row := DomainRow{Domain: o.Pattern, Claim: o.Claim, Owners: o.Owners}
		stored, err := s.wholeRecord(o)
		if err != nil {
			return false, err
		}
		if r := stored.Record; r != nil {
			row.Version, row.Rule, row.Policy = &stored.Version, r.Rule != nil, r.Policy != ""
		}
		reset, err := s.pendingReset(o.Claim)
		if reset != nil {
			row.ResetAt = reset.At
		}
		out.Domains = append(out.Domains, row)
		return err == nil, err
	})
	return out, err
}
