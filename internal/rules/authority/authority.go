// Package authority holds what the machines share about who may decide: claims on domains, the
// domains' records with their rules, and the origins of keys.
//
// Its invariant is that only the parties that a decision's rule names can change the decision's
// outcome or its deciders. Membership has a claim approved, the registry stores claims, records and
// origins, and the protocols read them through a [Directory].
package authority

import (
	"slices"

	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// CodeRuleRequired refuses a decision that would bypass the rule of its domain.
const CodeRuleRequired = "rule_required"

// Provenance says how a key came to its principal.
type Provenance struct {
	// Origin is the nearest key that an operator has installed, among this key and those that it
	// came from. A principal's own rotations and links keep it.
	Origin string
	// InstalledBy is the operator that installed the origin, and InstalledAt the entry in which it did.
	InstalledBy string
	InstalledAt uint64
	// Deputy is the person who did so for the operator, if any, and DeputyKID the device that they used.
	Deputy    string
	DeputyKID string
	// Delegated is true for a delegation, whose private key a node or another program holds.
	Delegated bool
}

// Domain is what governs a domain that lies within a claim.
type Domain struct {
	Claim   string   // the claim's pattern
	Owners  []string // the operators whose principals count here, ascending
	Claimed uint64   // the entry that made the claim, or last reset it
	// Joined has the entry in which a record added an owner. The claim's first owners are absent.
	Joined map[string]uint64
	// Record is the record with the longest pattern that covers the domain, without its policy, and
	// Version names it. Both are nil if no record covers the domain.
	Record  *Record
	Version *machine.AppliedRule
	// Replaced is the latest version under which a quorum has given an owner's place to another
	// operator or key without that owner's approval; 0 if it never has.
	Replaced uint64
	// Work is what reading the record has cost, for [machine.Work].
	Work int
}

// Reaches reports whether the claim, which may be nil, governs a decision that was opened in this
// entry. A claim or a reset does not hand earlier decisions to its owners.
func (d *Domain) Reaches(opened uint64) bool { return d != nil && d.Claimed <= opened }

// At is the claim as it governs a decision that was opened in this entry: without the owners that
// have joined since, and nil if it does not reach the decision.
func (d *Domain) At(opened uint64) *Domain {
	if !d.Reaches(opened) {
		return nil
	}
	then := *d
	then.Owners = slices.DeleteFunc(slices.Clone(d.Owners), func(id string) bool { return d.Joined[id] > opened })
	return &then
}

// Owns reports whether an operator is among the owners.
func (d *Domain) Owns(operator string) bool { return slices.Contains(d.Owners, operator) }

// Rule is the domain's rule. It is nil if the domain, which may be nil, has none.
func (d *Domain) Rule() *Rule {
	if d == nil || d.Record == nil {
		return nil
	}
	return d.Record.Rule
}

// Directory is what the registry says about domains and keys.
type Directory interface {
	// Governing returns nil for a domain outside every claim, and for the empty domain.
	Governing(domain string) (*Domain, error)
	// Owning is Governing for callers that need no Record, and is cheap whatever the record's size.
	Owning(domain string) (*Domain, error)
	// Provenance describes any key that a principal has or had.
	Provenance(kid string) (Provenance, error)
}

// Of is the directory behind a world. In a world without one, no domain is claimed and every key
// is its own origin.
func Of(w machine.World) Directory {
	if d, ok := w.(Directory); ok {
		return d
	}
	if d, ok := roster.RegistryOf(w).(Directory); ok {
		return d
	}
	return unclaimed{}
}

// Governing is [Directory.Governing] at the expense of a step's work.
func Governing(s *machine.Step, domain string) (*Domain, error) {
	d, err := Of(s.World).Governing(domain)
	if d != nil {
		s.Work.Spend(d.Work)
	}
	return d, err
}

type unclaimed struct{}

func (unclaimed) Owning(string) (*Domain, error) { return nil, nil }

func (unclaimed) Governing(string) (*Domain, error) { return nil, nil }

func (unclaimed) Provenance(kid string) (Provenance, error) { return Provenance{Origin: kid}, nil }

// Oversees reports whether a principal is an operator that may override a decision in a domain,
// which may be empty. Those are the owners who have been owners since the entry opened. If there are
// none, they are the operators of the given parties.
func Oversees(w machine.World, id, domain string, opened uint64, parties ...string) (bool, error) {
	who, _, err := w.Principal(id)
	if err != nil || who.Kind != machine.Operator {
		return false, err
	}
	d, err := Of(w).Owning(domain)
	if d = d.At(opened); err != nil || d != nil && len(d.Owners) > 0 {
		return err == nil && d.Owns(id), err
	}
	for _, party := range parties {
		if p, _, err := w.Principal(party); err != nil || p.Operator == id {
			return err == nil, err
		}
	}
	return false, nil
}

// RuleRequired is the refusal of a decision that the rule of its domain does not permit.
func RuleRequired(d *Domain, domain string) *machine.Refusal {
	return machine.Refuse(CodeRuleRequired, "open an Agora round with this domain and approvals; in a policy, write agora: {domain: "+domain+", approvals: 1}",
		"decisions in %s must follow the rule of %s", domain, d.Version.Domain)
}
