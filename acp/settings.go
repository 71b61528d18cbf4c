package acp

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// settings are what applies to one proposal. They come from its domain's record, or else from its
// author's operator, with the shared settings for whatever that operator has not set.
type settings struct {
	Config             // its Clearances are the shared ones
	own    []Clearance // of the operator or the record, sorted
	party  Party
	// named says that the operator or the record has chosen the party. Any operator may have
	// written the shared settings before [feature.Authority].
	named bool

	operator string            // of the author; empty if only the shared settings apply
	claim    *authority.Domain // nil unless a claim reaches the proposal
	recorded bool              // the domain's record has replaced the operator's settings
	sealed   bool              // the proposal is a classified tool call, closed to outsiders
}

// settingsKey is all that a proposal's settings depend on, besides the state.
type settingsKey struct {
	author, domain string
	sealed, ruled  bool
	claimed        bool   // the domain's claim reaches the proposal
	owners         string // those who have been its owners since the proposal was opened
}

// readOnce is what a step has read already.
type readOnce struct {
	settings map[settingsKey]*settings
	claims   map[string]*authority.Domain // by domain
}

func (s *step) known() *readOnce {
	if s.read == nil {
		s.read = &readOnce{settings: map[settingsKey]*settings{}, claims: map[string]*authority.Domain{}}
	}
	return s.read
}

// settingsOf is looked up at each use, so that operators can replace members who have left. A
// proposal that was opened before [feature.Authority] keeps the shared settings until it ends.
func (s *step) settingsOf(p *record) (*settings, error) {
	key := settingsKey{domain: p.Domain}
	var claim *authority.Domain
	if p.Opening != nil || s.Version >= feature.Authority && p.Status != Pending && p.Status != Escalated {
		key.author, key.sealed, key.ruled = p.Author, p.Approval != nil && p.Classification > 0, p.panel() != nil
		present, err := s.governing(p.Domain)
		if err != nil {
			return nil, err
		}
		if claim = present.At(p.opened()); claim != nil {
			key.claimed, key.owners = true, strings.Join(claim.Owners, nul)
		}
	}
	if known := s.known().settings[key]; known != nil {
		return known, nil
	}
	found, err := s.readSettings(key, claim)
	s.known().settings[key] = found
	return found, err
}

// governing reads a domain's claim and record once in a step.
func (s *step) governing(domain string) (*authority.Domain, error) {
	if known, read := s.known().claims[domain]; read {
		return known, nil
	}
	d, err := authority.Governing(s.Step, domain)
	if err != nil {
		return nil, err
	}
	s.known().claims[domain] = d
	return d, nil
}

func (s *step) readSettings(key settingsKey, claim *authority.Domain) (*settings, error) {
	shared, err := s.sharedSettings()
	if err != nil {
		return nil, err
	}
	if key.author == "" {
		return &settings{Config: shared, party: partyOf(shared.Responsible, key.domain)}, nil
	}
	author, _, err := s.World.Principal(key.author)
	if err != nil {
		return nil, err
	}
	c := &settings{operator: author.Operator, sealed: key.sealed, claim: claim}
	var own ConfigureBody
	switch {
	case c.claim != nil && c.claim.Record != nil && c.claim.Record.ACP != nil:
		shared, own, c.recorded = defaultSettings(), recordedSettings(c.claim.Record), true
	case key.ruled: // no single operator may narrow a rule's members
		shared = defaultSettings()
	default:
		if own, err = s.ownSettings(c.operator); err != nil {
			return nil, err
		}
	}
	if key.sealed {
		if shared, err = s.defused(shared, c, key); err != nil {
			return nil, err
		}
	}
	c.Config, c.own, c.named = shared.with(own), own.Clearances, own.Responsible != nil
	c.party = partyOf(c.Responsible, key.domain)
	return c, nil
}

// recordedSettings translates the acp block of a domain's record.
func recordedSettings(r *authority.Record) ConfigureBody {
	b := ConfigureBody{Hypotheses: r.ACP.Hypotheses, Levels: r.ACP.Levels, GraceMS: &r.ACP.GraceMS}
	if r.ACP.Escalate != "" {
		b.Escalate = []PolicyRule{{Policy: r.ACP.Escalate, Domain: "*"}}
	}
	if len(r.ACP.Responsible) > 0 {
		b.Responsible = []Party{{Name: r.Domain, Domain: r.Domain, Humans: r.ACP.Responsible}}
	}
	for _, id := range slices.Sorted(maps.Keys(r.ACP.Clearances)) {
		b.Clearances = append(b.Clearances, Clearance{Principal: id, Level: new(r.ACP.Clearances[id])})
	}
	return b
}

// defused removes from the shared settings whatever would let another operator, which may have
// written them, decide or block a classified tool call. A shared party can still narrow the call's
// approvers to some of the insiders, because their own operator may have wanted that.
func (s *step) defused(shared Config, c *settings, key settingsKey) (Config, error) {
	sole, err := s.soleOperator()
	if err != nil {
		return shared, err
	}
	if !sole {
		shared.Levels = nil
	}
	parties := shared.Responsible
	shared.Responsible = nil
	for _, party := range parties {
		if !covers(party.Domain, key.domain) {
			continue
		}
		usable, members := len(party.Humans) == 0, party.Humans
		party.Humans = nil
		for _, id := range members {
			who, _, err := s.World.Principal(id)
			counts, unread := approval.Counts(s.World, key.author, key.domain, id)
			if err := cmp.Or(err, unread); err != nil {
				return shared, err
			}
			if c.insider(who) {
				party.Humans, usable = append(party.Humans, id), usable || counts || sole
			}
		}
		if usable {
			shared.Responsible = []Party{party}
			break
		}
	}
	return shared, nil
}

// insider reports whether a principal belongs to the author's operator or, in a claim, to an owner.
func (c *settings) insider(who machine.Principal) bool {
	if c.claim != nil {
		return c.claim.Owns(who.Operator)
	}
	return c.operator == "" || who.Operator == c.operator
}

// clearance is the highest classification that a principal may read.
func (c *settings) clearance(who machine.Principal) uint64 {
	byName, byKind := Clearance{Principal: who.ID}, Clearance{Kind: who.Kind}
	named := entryOf(c.own, byName)
	if c.sealed && !c.insider(who) {
		if c.claim != nil && !c.recorded {
			return 0
		}
		return named.level()
	}
	if named = cmp.Or(named, entryOf(c.Clearances, byName)); named != nil && named.Level != nil {
		return *named.Level
	}
	own, shared := entryOf(c.own, byKind), entryOf(c.Clearances, byKind)
	switch {
	case own == nil:
		return shared.level()
	case who.Operator == c.operator:
		return own.level()
	}
	return min(own.level(), shared.level()) // other operators choose who is of a kind
}

// level is 0 for an entry that is absent or has been removed.
func (e *Clearance) level() uint64 {
	if e == nil || e.Level == nil {
		return 0
	}
	return *e.Level
}

// remedy says who changes these settings, and how.
func (c *settings) remedy() string {
	if c.recorded {
		return "have the acp block of the domain's record changed with registry.set_domain"
	}
	return "have " + cmp.Or(c.operator, "an operator") + " change that with acp.configure"
}
