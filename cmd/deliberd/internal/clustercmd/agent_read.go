package clustercmd

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) agentList() *cobra.Command {
	var p registry.ListParams
	cmd := cli.Asks(a.App, registry.QueryList, "list", "  deliberd agent list --domain risk.credit --as ada",
		func([]string) (registry.ListParams, error) { return p, nil },
		func(list registry.List) {
			var rows [][]string
			for _, p := range list.Principals {
				rows = append(rows, []string{p.ID, string(p.Kind), p.Operator, p.Name, keyOf(p), cli.Stamp(p.KeySince)})
			}
			cli.Table(a.Out, "nobody", []string{"ID", "KIND", "OPERATOR", "NAME", "KEY", "KEY SINCE"}, rows)
			cli.More(a.Out, list.Next)
		})
	f := cmd.Flags()
	f.StringVar((*string)(&p.Kind), "kind", "", "filter by kind: agent, human or operator")
	f.StringVar(&p.Operator, "operator", "", "list only principals managed by this operator")
	f.StringVar(&p.Domain, "domain", "", "list only principals with a grant in this domain")
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

func keyOf(v registry.View) string {
	switch {
	case v.Revoked != nil:
		return "revoked"
	case v.JWK != nil:
		return v.JWK.KID
	}
	return ""
}

func (a *app) agentShow() *cobra.Command {
	var cmd *cobra.Command
	cmd = cli.Asks(a.App, registry.QueryGet, "show ID", "  deliberd agent show ada --as ada",
		func(given []string) (registry.GetParams, error) { return registry.GetParams{ID: given[0]}, nil },
		func(v registry.View) {
			quota, used := "", ""
			if v.Account != nil {
				quota, used = quotaText(v.Account.Quota), usedText(*v.Account, time.Now())
			}
			cli.Facts(a.Out, "id", v.ID, "kind", string(v.Kind), "name", v.Name, "operator", v.Operator, "owner", v.Owner,
				"key", keyOf(v), "since", cli.Stamp(v.Since), "quota", quota, "used", used)
			printOrigins(a.Out, v)
			a.printPasskeys(cmd, v)
			if v.Account != nil && v.Account.Wanted != nil {
				a.printWanted([]registry.Wanted{*v.Account.Wanted})
			}
			a.printGrants(cmd, v.Grants, 1)
		})
	return cmd
}

// printOrigins shows what a rule can pin the principal to.
func printOrigins(w io.Writer, v registry.View) {
	var rows [][]string
	for _, o := range v.Origins {
		devices, keys := len(o.Keys), []string{}
		if o.Origin == v.Origin {
			devices, keys = devices-1, append(keys, "the primary key")
		}
		if devices > 0 {
			keys = append(keys, fmt.Sprintf("%d device%s", devices, cli.Yes(devices > 1, "s")))
		}
		rows = append(rows, []string{o.Origin, o.InstalledBy, strings.Join(keys, " and ")})
	}
	if rows != nil {
		cli.Table(w, "", []string{"ORIGIN", "INSTALLED BY", "OF"}, rows)
	}
}

// printPasskeys shows what a rule with passkey: true can pin, and the lines for a keys file.
func (a *app) printPasskeys(cmd *cobra.Command, v registry.View) {
	if v.Kind == machine.Agent {
		return
	}
	var list registry.PasskeyList
	err := a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
		list, err = client.Query(ctx, c, registry.QueryPasskeys, registry.GetParams{ID: v.ID}, cli.Stale(cmd)...)
		return err
	})
	if err != nil {
		a.Warn("the passkeys could not be listed (" + client.CodeOf(err) + ")")
	}
	if len(list.Passkeys) == 0 {
		return
	}
	var rows [][]string
	for _, p := range list.Passkeys {
		rows = append(rows, []string{p.KID, cli.Line(p.Name, 40), strings.Join(p.Origins, " "), cli.Stamp(p.Since)})
	}
	cli.Table(a.Out, "", []string{"PASSKEY", "NAME", "USABLE AT", "ADDED"}, rows)
	fmt.Fprintln(a.Out, "for `proof verify --keys`, once they have confirmed these lines:")
	for _, p := range list.Passkeys {
		fmt.Fprintln(a.Out, "  "+cli.Visible(p.Line))
	}
}

func (a *app) agentGrants() *cobra.Command {
	var p registry.GrantsParams
	var cmd *cobra.Command
	cmd = cli.Asks(a.App, registry.QueryGrants, "grants [ID]", "  deliberd agent grants --domain risk.credit --as ada",
		func(given []string) (registry.GrantsParams, error) {
			if len(given) == 1 {
				p.Principal = given[0]
			}
			return p, nil
		},
		func(list registry.GrantList) {
			a.printGrants(cmd, list.Grants, 0)
			cli.More(a.Out, list.Next)
		})
	cmd.Flags().StringVar(&p.Domain, "domain", "", "list only the grants that apply in this domain")
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}
