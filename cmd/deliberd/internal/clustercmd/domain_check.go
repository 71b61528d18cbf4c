package clustercmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// preview refuses a record that nobody could meet, before its claim is made, and warns of what it would break.
func (p recordPlan) preview(ctx context.Context, c *client.Client) (warnings []string, _ error) {
	var steps []membership.PreviewStep
	if p.Claim != nil {
		steps = append(steps, domaincheck.Step(membership.KindClaim, p.Claim.DomainClaim))
	}
	effect, err := domaincheck.Preview(ctx, c, append(steps, domaincheck.Step(registry.KindSetDomain, p.SetDomain))...)
	switch code := client.CodeOf(err); {
	case code == authority.CodeRuleUnmet && len(p.Record.HoldersDomains()) > 0: // grants may follow the claim
		return []string{"the cluster would refuse this record now: " + cli.Describe(err).Message}, nil
	case code == authority.CodeRuleUnmet, code == registry.CodeBadPin:
		return nil, err
	}
	return domaincheck.Warnings(effect, err), nil
}

// checkMembers warns of members who are of little use.
func checkMembers(ctx context.Context, c *client.Client, r registry.DomainRecord) (warnings []string, _ error) {
	people := domaincheck.People{}
	if err := people.Load(ctx, c, &r); err != nil {
		return nil, err
	}
	warnings = unpinnedPasskeyWarnings(r)
	var outsiders []string
	for _, pin := range r.Pins() {
		if !people.Live(pin) && pin.Passkey {
			warnings = append(warnings, fmt.Sprintf(
				"%s has no passkey %s, and cannot approve; `deliberd agent show %[1]s` lists their passkeys", pin.ID, pin.Origin))
		} else if !people.Live(pin) {
			warnings = append(warnings, fmt.Sprintf(
				"%s has no key with the origin %s, and cannot approve; `deliberd agent show %[1]s` lists their origins", pin.ID, pin.Origin))
		}
		if operator := people[pin.ID].Operator; !slices.Contains(r.Owners, operator) && !slices.Contains(outsiders, operator) {
			outsiders = append(outsiders, operator)
		}
	}
	if len(outsiders) > 0 {
		warnings = append(warnings, "some members belong to "+strings.Join(outsiders, ", ")+
			", outside owners: they can approve, but cannot hold a grant or open a decision here")
	}
	return warnings, nil
}

// unpinnedPasskeyWarnings names the rules whose passkeys protect less than they seem to.
func unpinnedPasskeyWarnings(r registry.DomainRecord) (warnings []string) {
	pins := func(g authority.Group) bool { return g.Holders == "" }
	for i, rule := range []*authority.Rule{r.Rule, r.Change} {
		if rule != nil && rule.Passkey && !slices.ContainsFunc(rule.Groups, pins) {
			warnings = append(warnings, []string{"rule", "change"}[i]+" asks for passkeys, and has only holders: an operator, "+
				"a lead's device or single sign-on can give them passkeys of its own; list members to pin theirs")
		}
	}
	return warnings
}

// pendingWarnings names what competes with a new record.
func pendingWarnings(v registry.DomainView, r registry.DomainRecord) (warnings []string) {
	sha256, _ := canon.HexHash(r) // reading the file has encoded it
	for _, c := range v.Pending {
		if c.Domain == r.Domain && c.SHA256 != sha256 {
			warnings = append(warnings, fmt.Sprintf("change %s by %s is pending with another text, and this one competes with it; "+
				"to agree to that one, use `deliberd inbox`", shortChange(c.SHA256), c.By))
		}
	}
	if v.Reset != nil {
		warnings = append(warnings, domainResetText(*v.Reset))
	}
	return warnings
}
