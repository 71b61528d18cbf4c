// Package policycheck says why the policy in a domain's record would fail those who use it. The state
// machine never parses a policy, so this is advice for whoever proposes a record or agrees to it.
package policycheck

import (
	"fmt"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Report is what this build finds in a policy. It is empty for a sound policy, and for none.
type Report struct {
	Unusable string   `json:"unusable,omitempty" doc:"Why no hook or gate can use the policy. All their calls would fail."`
	Hooks    string   `json:"hooks,omitempty" doc:"Why hooks and exec cannot use it, though an MCP gate may."`
	Warnings []string `json:"warnings,omitempty" doc:"Rules of the policy that do not fit the records."`
}

// Lines lists all findings as sentences.
func (r Report) Lines() (lines []string) {
	if r.Unusable != "" {
		lines = append(lines, "this program's hooks and gates cannot use the policy: "+r.Unusable)
	}
	if r.Hooks != "" {
		lines = append(lines, "hooks and exec cannot use the policy, though an MCP gate may: "+r.Hooks)
	}
	return append(lines, r.Warnings...)
}

// Check parses a record's policy as hooks and gates do, and compares it with that record.
func Check(r authority.Record) (out Report) {
	if r.Policy == "" {
		return out
	}
	p, err := policy.ParseShared(r.Domain, []byte(r.Policy))
	if refusal, refused := machine.IsRefusal(err); refused {
		return Report{Unusable: refusal.Message}
	} else if err != nil {
		return Report{Unusable: err.Error()}
	}
	if refusal, refused := machine.IsRefusal(p.CheckKinds()); refused {
		out.Hooks = refusal.Message + "; " + refusal.Fix
	}
	for _, rule := range p.Rules {
		own := rule.Agora != nil && authority.Encloses(r.Domain, rule.Domain())
		if own && r.Rule != nil && len(r.Rule.Emergency) > 0 && !rule.Proof.Emergency {
			out.Warnings = append(out.Warnings, rule.Name+" of the policy refuses this record's emergencies, "+
				"which then end the round and run nothing; to accept them, add proof: {emergency: true}")
		}
		if rule.Domain() == r.Domain {
			out.Warnings = append(out.Warnings, stricterProof(rule.Name, rule.Proof, r)...)
		}
	}
	return out
}

// stricterProof warns where a proof demands more than a record's rule, because a round ends once the rule is met.
// Members of different operators are no guarantee: one operator can succeed another.
func stricterProof(name string, proof policy.Proof, r authority.Record) (warnings []string) {
	if r.Rule == nil {
		return nil
	}
	warn := func(demand, setting string) {
		warnings = append(warnings, fmt.Sprintf("%s of the policy demands %s, and the rule of %s does not: "+
			"a round can end approved and run nothing; add `%s` to the rule, or relax the policy's proof", name, demand, r.Domain, setting))
	}
	if proof.Operators > max(r.Rule.Operators, 1) {
		warn(fmt.Sprintf("approvers of %d operators", proof.Operators), fmt.Sprintf("operators: %d", proof.Operators))
	}
	if proof.Passkeys && !r.Rule.Passkey {
		warn("passkeys", "passkey: true")
	}
	return warnings
}

// Lookup answers registry.domain. Outside every claim it returns an empty view.
type Lookup func(domain string) (registry.DomainView, error)

// Domains warns where a record's policy names a domain or a rule that will not exist once the record is set,
// or that gives less than its proof demands.
func Domains(r authority.Record, lookup Lookup) (warnings []string, _ error) {
	p, err := policy.Parse([]byte(r.Policy))
	if err != nil { // there is none, or Check reports it
		return nil, nil
	}
	version, err := nextVersion(r.Domain, lookup)
	if err != nil {
		return nil, err
	}
	for _, rule := range p.Rules {
		if rule.Domain() == "" {
			continue
		}
		v, err := lookup(rule.Domain())
		if err != nil {
			return nil, err
		}
		record, applied := ruleAfter(v, rule.Domain(), r, version)
		if record != nil && rule.Domain() != r.Domain { // Check has compared the record's own domain
			warnings = append(warnings, stricterProof(rule.Name, rule.Proof, *record)...)
		}
		if applied == nil && (rule.Agora.Ruled() || r.Rule != nil) {
			warnings = append(warnings, fmt.Sprintf("%s of the policy decides in %s, which has no rule", rule.Name, rule.Domain()))
		}
		var expected approval.Expected
		if expected.Rule, expected.RuleVersion, err = approval.ParseRule(rule.Proof.Rule); err != nil { // it demands none
			continue
		}
		if refusal, refused := machine.IsRefusal(expected.Check(&machine.Approval{Approved: true, Rule: applied})); refused {
			warnings = append(warnings, fmt.Sprintf("%s of the policy would refuse every approval: %s", rule.Name, refusal.Message))
		}
	}
	return warnings, nil
}

// nextVersion is the version that the next record of a pattern will have.
func nextVersion(pattern string, lookup Lookup) (machine.AppliedRule, error) {
	next := machine.AppliedRule{Domain: pattern, Version: 1}
	v, err := lookup(pattern)
	if v.Version != nil && v.Version.Domain == pattern {
		next.Version, next.Reset = v.Version.Version+1, v.Version.Reset
	}
	return next, err
}

// ruleAfter is the record and the version of the rule that a domain will have once r is set; nil if it will have none.
// v is what applies to the domain now.
func ruleAfter(v registry.DomainView, domain string, r authority.Record, next machine.AppliedRule) (*authority.Record, *machine.AppliedRule) {
	if authority.Encloses(r.Domain, domain) && (v.Record == nil || authority.Encloses(v.Record.Domain, r.Domain)) {
		v.Record, v.Version = &r, &next
	}
	if v.Record == nil || v.Record.Rule == nil {
		return nil, nil
	}
	return v.Record, v.Version
}
