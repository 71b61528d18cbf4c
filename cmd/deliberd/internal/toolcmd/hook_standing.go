package toolcmd

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/service/policycache"
)

// A dry run offers what the policy permits, but a domain's rule can forbid standing approvals, which only the cluster knows.

// noOffers has the approvers, as in [Ruling.Then], who can give no standing approval.
type noOffers map[string]bool

// forbiddenOffers asks a node about the domains of the parsed policy. Without an answer, a rule counts as permitting
// no standing approvals, which is its default.
func (a *app) forbiddenOffers(ctx context.Context, o *GateOptions) noOffers {
	rules := slices.DeleteFunc(slices.Clone(o.parsed.Rules), func(r *policy.Rule) bool {
		return r.Domain() == "" || !*r.Standing || !o.inCluster() && !r.Agora.Ruled()
	})
	if len(rules) == 0 || o.hold != "" { // a starting policy says it itself
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, policycache.WaitSeconds*time.Second)
	defer cancel()
	a.Cfg.As = cmp.Or(o.key, a.Cfg.As)
	e, forbidden := electorate{ctx: ctx}, noOffers{}
	e.client, e.err = a.DialTo(a.Cfg.Node, false)
	for _, r := range rules {
		if record := e.domain(r.Domain()).Record; record != nil && record.Rule != nil {
			forbidden[r.String()] = !record.Rule.Standing
		} else {
			forbidden[r.String()] = r.Agora.Ruled()
		}
	}
	if e.err != nil {
		a.Warn("the domains' rules cannot be read, so they count as permitting no standing approvals: " + cli.Describe(e.err).Message)
	}
	return forbidden
}

// withdraw takes the forbidden offers out of some rulings.
func (n noOffers) withdraw(rulings []Ruling) {
	for i, r := range rulings {
		if n[r.Then] {
			rulings[i].Like, rulings[i].Parts = nil, nil
		}
	}
}
