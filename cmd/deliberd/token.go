package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) tokenCommand() *cobra.Command {
	c := group("token", "Bearer tokens for clients that cannot sign: MCP and ACP over HTTP, A2A",
		"  TOKEN=$(deliberd token issue ada --for 720h)\n  deliberd token list\n  deliberd token revoke 3f9c2a71d04be658",
		adminFlag(a.tokenIssue()), adminFlag(a.tokenList()), adminFlag(a.tokenRevoke()))
	c.Long = c.Short + `.

A token is one participant at one node, which signs on its behalf. These commands
need that node's admin token, and speak to the first node of --node only.`
	return c
}

// tokenAdmin runs f against the first node.
func (a *app) tokenAdmin(cmd *cobra.Command, f func(context.Context, hosted.Admin) error) (err error) {
	if len(a.cfg.Node) == 0 {
		return usage("no node is named: add --node URL")
	}
	admin := hosted.Admin{Node: a.cfg.Node[0]}
	if admin.Token, err = a.adminToken(cmd); err != nil {
		return err
	}
	if admin.HTTP, err = a.http(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.timeout)
	defer cancel()
	return f(ctx, admin)
}

func (a *app) tokenIssue() *cobra.Command {
	var (
		name, key  string
		life       time.Duration
		coalitions bool
	)
	cmd := &cobra.Command{
		Use:   "issue ID",
		Short: "Have the node keep an agent's or a human's key, and print the token that uses it",
		Long: `Have the node keep a registered agent's or human's key, and print the token that
uses it. The private key is sent to the node and sealed there under the token,
which is shown only this once. With --coalitions-only ID is just a name: the
participant needs no registration, and takes part in Coalitions only.`,
		Example: "  TOKEN=$(deliberd token issue ada --name ada-laptop --for 720h)\n  deliberd token issue mia --coalitions-only",
		Args:    args("ID"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if cmd.Flags().Changed("for") && life < time.Second {
				return usage("--for is %s: give a second or more, or leave it out", life)
			}
			me, err := a.hostedIdentity(given[0], key, coalitions)
			if err != nil {
				return err
			}
			return a.tokenAdmin(cmd, func(ctx context.Context, admin hosted.Admin) error {
				issued, err := admin.Issue(ctx, cmp.Or(name, given[0]), me, life)
				if err != nil {
					return err
				}
				return a.show(issuedAt{issued, admin.Node}, func(w io.Writer) {
					facts(a.err, "issued", issued.ID, "acts as", actsAs(issued.Info), "node", admin.Node, "expires", expiry(issued.Info))
					fmt.Fprintln(w, issued.Token)
				})
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&name, "name", "", "what to call the token in lists (default: ID)")
	f.StringVar(&key, "key", "", "identity file (default: ID.json in the keys folder)")
	f.DurationVar(&life, "for", 0, "how long it is good (default: until it is revoked)")
	f.BoolVar(&coalitions, "coalitions-only", false, "for somebody who is not registered")
	return cmd
}

// issuedAt is a token and the one node at which it is good.
type issuedAt struct {
	hosted.Issued
	Node string `json:"node"`
}

// hostedIdentity is whom a new token acts as; nil for Coalitions only.
func (a *app) hostedIdentity(id, key string, coalitions bool) (*client.Identity, error) {
	if coalitions {
		if key != "" {
			return nil, usage("--coalitions-only takes no --key")
		}
		return nil, nil
	}
	me, err := client.ReadIdentity(a.identityPath(cmp.Or(key, fileName(id))))
	if client.CodeOf(err) == client.CodeNoIdentity {
		return nil, advice{err, "name the file with --key, make one with `deliberd agent new` and `deliberd agent register`, or add --coalitions-only"}
	}
	if err == nil && me.ID != id {
		return nil, usage("the key is that of %s, not of %s", me.ID, id)
	}
	return me, err
}

func actsAs(i hosted.Info) string { return cmp.Or(i.Principal, "(Coalitions only)") }

func expiry(i hosted.Info) string {
	if i.ExpiresAt.IsZero() {
		return "never"
	}
	return stamp(machine.Stamp(i.ExpiresAt.UnixMilli()))
}

func (a *app) tokenList() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the node's tokens", Example: "  deliberd token list", Args: args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.tokenAdmin(cmd, func(ctx context.Context, admin hosted.Admin) error {
				all, err := admin.List(ctx)
				if err != nil {
					return err
				}
				var rows [][]string
				for _, i := range all {
					rows = append(rows, []string{i.ID, i.Name, actsAs(i), stamp(machine.Stamp(i.IssuedAt.UnixMilli())), expiry(i)})
				}
				return a.show(all, func(w io.Writer) {
					table(w, "no tokens at "+admin.Node, []string{"TOKEN ID", "NAME", "ACTS AS", "ISSUED", "EXPIRES"}, rows)
				})
			})
		},
	}
}

func (a *app) tokenRevoke() *cobra.Command {
	return &cobra.Command{
		Use: "revoke TOKEN", Short: "End a token, given by its id or itself, and delete its keys and Coalition memberships",
		Example: "  deliberd token revoke 3f9c2a71d04be658", Args: args("TOKEN"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.tokenAdmin(cmd, func(ctx context.Context, admin hosted.Admin) error {
				info, err := admin.Revoke(ctx, given[0])
				if err != nil {
					return err
				}
				return a.show(info, func(w io.Writer) { facts(w, "revoked", info.ID, "name", info.Name) })
			})
		},
	}
}
