package clustercmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// ignoredGrants says of each grant that a claim keeps from counting why it does not count.
func (a *app) ignoredGrants(cmd *cobra.Command, grants ...machine.Grant) map[machine.Grant]string {
	ignored := map[machine.Grant]string{}
	_ = a.Call(cmd, func(ctx context.Context, c *client.Client) error { // the grants are shown in any case
		rows, err := domaincheck.List(ctx, c, client.Stale())
		if err != nil {
			return err
		}
		for _, g := range grants {
			if _, claimed := domaincheck.Ignores(rows, g.Pattern, ""); !claimed {
				continue
			}
			holder, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: g.Principal}, client.Stale())
			if err != nil {
				return err
			}
			if owners, is := domaincheck.Ignores(rows, g.Pattern, holder.Operator); is {
				ignored[g] = "ignored: only the principals of [" + strings.Join(owners, ", ") + "] count there"
			}
		}
		return nil
	})
	return ignored
}

// printGrants prints a table of grants, with a note on those that do not count. The first skip columns are left out.
func (a *app) printGrants(cmd *cobra.Command, grants []machine.Grant, skip int) {
	ignored := a.ignoredGrants(cmd, grants...)
	head := []string{"ID", "DOMAIN", "AUTHORITY", "TRUST"}
	if len(ignored) > 0 {
		head = append(head, "NOTE")
	}
	var rows [][]string
	for _, g := range grants {
		rows = append(rows, []string{g.Principal, g.Pattern, g.Authority, g.Trust, ignored[g]}[skip:len(head)])
	}
	cli.Table(a.Out, "no grants", head[skip:], rows)
}
