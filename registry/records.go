package registry

import (
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// The actions that change a domain's record.
var (
	KindSetDomain = machine.DeclareAction(table, "set_domain", anybody,
		"Propose a domain's record, or agree to it; it applies once enough have sent the same text.",
		(*step).setDomain, machine.Binding, machine.Since(feature.Authority))
	KindWithdrawDomain = machine.DeclareAction(table, "withdraw_domain", anybody,
		"Withdraw or decline a pending change of a domain's record, or call off a reset.",
		(*step).withdrawDomain, machine.Binding, machine.Since(feature.Authority))
)

// Codes of the refusals of claims and records.
const (
	CodeClaimOverlaps  = "claim_overlaps"   // another claim covers a part of the pattern
	CodeUnclaimed      = "unclaimed"        // a record or a holders' domain lies outside the claim
	CodeRecordChanged  = "record_changed"   // previous or previous_sha256 does not name the current record
	CodeBadPin         = "bad_pin"          // a pin is not an origin of its principal
	CodeTooManyDomains = "too_many_domains" // the limit of claims, of records or of pending changes
)

// maxRecords bounds the records within one claim, besides that of the claim's own pattern.
const maxRecords = 64

// A domain's record and its parts.
type (
	DomainRecord   = authority.Record
	DomainRule     = authority.Rule
	DomainGroup    = authority.Group
	DomainSettings = authority.Settings
	DomainPin      = authority.Pin
)

// SetDomain is the body of registry.set_domain.
type SetDomain struct {
	Record   DomainRecord `json:"record"`
	Previous uint64       `json:"previous,omitempty" doc:"The version of the record that this one replaces. Omit it if the pattern has no record of its own."`

	PreviousSHA256 string `json:"previous_sha256,omitempty" is:"sha256" doc:"Hash of the canonical JSON of what the signer was shown as current: the record that applies, or {domain} if none does, with the present owners as its owners. Compute it yourself, so that no node can hide a difference."`

	Passkey *machine.Assertion `json:"passkey,omitempty" doc:"An assertion by one of your passkeys. Required of members if the rule for changes asks for passkeys."`
}

// NewSetDomain is the body that agrees to a record, for a signer who has compared it with current and
// owners. current is nil if no record applies.
func NewSetDomain(record DomainRecord, previous uint64, current *DomainRecord, owners []string) (SetDomain, error) {
	sha256, err := canon.HexHash(authority.Before(record.Domain, current, owners))
	return SetDomain{Record: record, Previous: previous, PreviousSHA256: sha256}, err
}

// Check implements [machine.Checker].
func (b SetDomain) Check() error { return b.Record.Check() }

// DomainSet is the data of registry.domain_set.
type DomainSet struct {
	Record  DomainRecord        `json:"record"`
	Version machine.AppliedRule `json:"version"`
}

// SetDomainResult is the result of registry.set_domain.
type SetDomainResult struct {
	DomainChange
	Done    bool                 `json:"done" doc:"The record applies."`
	Version *machine.AppliedRule `json:"version,omitempty" doc:"Present once the record applies."`
}

func (s *step) setDomain(b SetDomain) (out SetDomainResult, err error) {
	o, err := owning(s.state, b.Record.Domain)
	if err != nil {
		return out, err
	}
	if o == nil {
		return out, machine.Refuse(CodeUnclaimed, "claim it first with membership.claim", "%s lies within no claim", b.Record.Domain)
	}
	own, err := s.record(b.Record.Domain, nil)
	if err != nil {
		return out, err
	}
	s.Work.Spend(own.work)
	if current := own.current(); b.Previous != current {
		return out, machine.Refuse(CodeRecordChanged, "read the record again with registry.domain, and give its version as previous",
			"previous is %d, and the record of %s has version %d", b.Previous, b.Record.Domain, current).With("version", current)
	}
	c, err := s.agree(o, &b.Record, b.Passkey)
	if err != nil {
		return out, err
	}
	if err := s.checkShown(o, b); err != nil {
		return out, err
	}
	if err := s.checkRecord(o, b.Record); err != nil {
		return out, err
	}
	if out.DomainChange, out.Done, err = s.standing(c); err != nil {
		return out, err
	}
	if !out.Done {
		s.Emit("registry.domain_proposed", c.Domain, out.DomainChange, c.asked()...)
		return out, s.save(prefixChange+c.SHA256, c)
	}
	out.Version = &machine.AppliedRule{Domain: c.Domain, Version: own.Version.Version + 1, SHA256: c.SHA256, Reset: own.Version.Reset}
	if own.Record != nil && o.Overruled && !own.Record.GuardedByPins() {
		out.Version.Reset = out.Version.Version // the quorum has chosen who agrees, as in a reset
	}
	return out, errors.Join(s.forgetChange(c), s.applyRecord(o, DomainSet{b.Record, *out.Version}))
}

// checkShown refuses an agreement whose signer has compared the record with another than the current one.
func (s *step) checkShown(o *ownership, b SetDomain) error {
	if b.PreviousSHA256 == "" {
		return nil
	}
	stored, err := s.wholeRecord(o)
	if err != nil {
		return err
	}
	before := authority.Before(b.Record.Domain, stored.Record, o.Owners)
	s.Work.Spend(2 * (stored.work + len(before.Policy)/decodedPerMicro)) // to read it, and to hash it
	if sha256, err := canon.HexHash(before); err != nil || sha256 == b.PreviousSHA256 {
		return err
	}
	return machine.Refuse(CodeRecordChanged, "review the change again; if this repeats, use another operator's node",
		"the record or the owners that were shown as current for %s are not the cluster's", b.Record.Domain)
}

// current is the version of the record, or 0 if there is none.
func (r *storedRecord) current() uint64 {
	if r.Record == nil {
		return 0
	}
	return r.Version.Version
}

// checkDomainSigner wants an operator's primary key, as all administration does.
func (s *step) checkDomainSigner() error {
	p, err := s.registered(s.Actor)
	if err == nil && p.Kind == machine.Operator && p.KID != s.KID {
		err = machine.Refuse(CodeOutOfScope, "sign it with the operator's primary key, on the command line",
			"a device of %s may not agree to a change of a domain", s.Actor)
	}
	return err
}

// applyRecord stores a record, and ends the pending changes that it guards from now on.
func (s *step) applyRecord(around *ownership, set DomainSet) error {
	pattern := set.Record.Domain
	o := &ownership{Pattern: pattern, Owners: union(set.Record.Owners), Claim: around.Claim, Claimed: around.Claimed,
		Joined: map[string]uint64{}, Version: &set.Version}
	if pattern == around.Pattern {
		o.Replaced = around.Replaced
	}
	for _, id := range o.Owners {
		if !around.admits(id) {
			o.Joined[id] = s.Seq
		} else if joined := around.Joined[id]; joined > 0 {
			o.Joined[id] = joined
		}
	}
	s.Emit("registry.domain_set", pattern, set)
	return errors.Join(
		s.saveRecord(pattern, storedRecord{Record: &set.Record, Version: set.Version, Seq: s.Seq}),
		s.saveOwnership(o),
		s.endChanges(endedOutdated, func(c *pendingChange) bool {
			return authority.Encloses(pattern, c.Domain) && authority.Encloses(c.Guard, pattern)
		}))
}

// checkRecord refuses a record that does not fit the state. o is the ownership that its pattern has now.
func (s *step) checkRecord(o *ownership, r authority.Record) error {
	for _, id := range r.Owners {
		if err := s.checkServing(id); err != nil {
			return err
		}
	}
	for _, domain := range r.HoldersDomains() {
		if !authority.Encloses(o.Claim, domain) {
			return machine.Refuse(CodeUnclaimed, "name a domain within "+o.Claim+", or list the members",
				"holders is %s, where any operator could grant authority: it lies outside the claim on %s", domain, o.Claim)
		}
	}
	for _, pin := range r.Pins() {
		if err := s.checkPin(pin); err != nil {
			return err
		}
	}
	if err := s.checkMeetable(&r, "rule", r.Rule); err != nil {
		return err
	}
	if err := s.checkMeetable(&r, "change", r.Change); err != nil || r.Domain == o.Pattern {
		return err
	}
	within, err := s.ownerships(o.Claim)
	if err == nil && len(within) > maxRecords {
		err = machine.Refuse(CodeTooManyDomains, "let one record cover several domains, with a pattern",
			"%s has %d narrower records, which is the limit", o.Claim, maxRecords)
	}
	return err
}

func (s state) checkPin(pin authority.Pin) error {
	if _, err := s.registered(pin.ID); err != nil {
		return err
	}
	if pin.Passkey {
		return s.checkPinnedPasskey(pin)
	}
	k, err := s.key(pin.Origin)
	if err != nil {
		return err
	}
	if k != nil && k.Principal == pin.ID {
		if is, err := s.hasOrigin(pin.Origin, pin.Origin); err != nil || is {
			return err
		}
	}
	return machine.Refuse(CodeBadPin, "pin an origin that registry.get or registry.keys shows for "+pin.ID,
		"%s is not the origin of a key of %s", pin.Origin, pin.ID).With("principal", pin.ID)
}

func (s state) hasOrigin(kid, origin string) (bool, error) {
	key, err := rosterView{s}.Provenance(kid)
	return err == nil && key.Origin == origin && !key.Delegated, err
}

// checkMeetable refuses a rule, which may be nil, that all who can sign today would not meet together.
func (s *step) checkMeetable(r *authority.Record, field string, rule *authority.Rule) error {
	if rule == nil {
		return nil
	}
	bound := *rule
	bound.Among = r.Owners
	panel, err := authority.Convene(s.World, &bound, "")
	if _, unmet := machine.IsRefusal(err); err != nil && (!unmet || len(panel.WithoutPasskey) > 0) {
		return err
	}
	s.Work.Spend(seatWork * len(panel.Seats))
	able, err := s.able(panel)
	if err != nil {
		return err
	}
	if rule.Owner == authority.OwnerOnly && panel.Needed() > 1 {
		return machine.Refuse(authority.CodeRuleUnmet, "ask for one approval, or leave out owner",
			"with owner: only, one person approves, and %s needs %d", field, panel.Needed())
	}
	lack, err := panel.Lacks(s.World, able)
	if err != nil || lack.Approvers() == 0 {
		return err
	}
	if lack.Operators > 0 && slices.Max(lack.Groups) == 0 {
		return machine.Refuse(authority.CodeRuleUnmet, "lower operators, or add members of other operators",
			"nobody could meet %s: it needs %d operators, and those who can sign belong to %d",
			field, rule.Operators, rule.Operators-lack.Operators)
	}
	return machine.Refuse(authority.CodeRuleUnmet, "lower need or operators, pin keys that are in use, or grant the holders' domain first",
		"nobody could meet %s: %d principals can sign for it, and each counts in one group only", field, len(able))
}

// joining lists the operators that a record adds to the owners, ascending.
func joining(o *ownership, r *authority.Record) []string {
	return slices.DeleteFunc(union(r.Owners), o.admits)
}
