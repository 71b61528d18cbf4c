package domainfile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/service/policycheck"
)

// Guard says in words who must agree to a change of a record, which may be nil.
func Guard(r *authority.Record, owners []string) string {
	needed, rule := r.Guard(len(owners))
	var parts []string
	if needed > 0 {
		parts = append(parts, fmt.Sprintf("%d of the owners (%s)", needed, strings.Join(owners, ", ")))
	}
	if rule != nil {
		parts = append(parts, Needs(rule))
	}
	return strings.Join(parts, " and ")
}

// Needs says in words whose approvals meet a rule.
func Needs(r *authority.Rule) string {
	var groups []string
	for _, g := range r.Groups {
		who := "the holders of " + g.Holders
		if g.Holders == "" {
			who = "(" + strings.Join(slices.Sorted(maps.Keys(g.Members)), ", ") + ")"
		}
		groups = append(groups, fmt.Sprintf("%d of %s", g.Need, who))
	}
	text := strings.Join(groups, " and ")
	if r.Operators > 1 {
		text += fmt.Sprintf(", from %d operators", r.Operators)
	}
	if r.Passkey {
		text += ", with passkeys"
	}
	return text
}

// warnings lists what somebody who agrees to a record could regret.
func warnings(before, r authority.Record) (out []string) {
	if r.Rule != nil && r.Change != nil && weaker(r.Change, r.Rule) {
		out = append(out, "change asks for less than rule: those who meet it can replace the rule, and then approve without its members")
	}
	if _, guard := r.Guard(len(r.Owners)); guard != nil && slices.ContainsFunc(guard.Groups, needsAll) {
		out = append(out, "a change needs every member of a group: if one of them loses their keys or leaves, only a reset of the claim helps")
	}
	var repinned []string
	known := before.Pins()
	for _, pin := range r.Pins() {
		if !slices.Contains(known, pin) && !slices.Contains(repinned, pin.ID) {
			repinned = append(repinned, pin.ID)
		}
	}
	if len(repinned) > 0 {
		out = append(out, "the pins of "+strings.Join(repinned, ", ")+" are new: ask each of them whether it is the key that they made")
	}
	return append(out, policycheck.Check(r).Lines()...)
}

func needsAll(g authority.Group) bool { return g.Need == uint64(len(g.Members)) }

// weaker reports whether one rule needs fewer approvers, pinned members or operators than another, or omits its passkeys.
func weaker(a, b *authority.Rule) bool {
	allA, pinnedA := approvers(a)
	allB, pinnedB := approvers(b)
	return allA < allB || pinnedA < pinnedB || max(a.Operators, 1) < b.Operators || b.Passkey && !a.Passkey
}

func approvers(r *authority.Rule) (all, pinned uint64) {
	for _, g := range r.Groups {
		if all += g.Need; g.Holders == "" {
			pinned += g.Need
		}
	}
	return max(all, r.Operators), pinned
}
