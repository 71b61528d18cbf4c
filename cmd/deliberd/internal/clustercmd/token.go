package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) tokenCommand() *cobra.Command {
	c := cli.Group("token", "Manage bearer tokens for MCP, ACP and A2A clients that cannot sign",
		"  TOKEN=$(deliberd token issue ada --for 720h)\n  deliberd token list\n  deliberd token revoke 3f9c2a71d04be658",
		cli.AdminFlag(a.tokenIssue()), cli.AdminFlag(a.tokenList()), cli.AdminFlag(a.tokenRevoke()))
	c.Long = c.Short + `.

A token identifies one participant at one node, which signs on that participant's
behalf. These commands need that node's admin token, and connect only to the first
node in --node.`
	return c
}

func (a *app) tokenIssue() *cobra.Command {
	var (
		name, key  string
		life       time.Duration
		coalitions bool
		ask        bool
		file       cli.SecretFile
	)
	cmd := &cobra.Command{
		Use:   "issue ID",
		Short: "Store an agent's or a human's key on the node, and print a token that uses it",
		Long: `Store the key of a registered agent or human on the node, and print a token that uses
it. The private key is sent to the node and encrypted there under the token. The token
is shown only once.

Give a human's token --ask: over A2A it then shows each action to the person, and signs
only after a yes. Over MCP a human is always asked.

With --coalitions-only, ID is only a name: the participant needs no registration and
can take part only in Coalitions.`,
		Example: "  TOKEN=$(deliberd token issue ada --name ada-laptop --for 720h)\n  deliberd token issue kim --ask\n  deliberd token issue mia --coalitions-only",
		Args:    cli.Args("ID"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if cmd.Flags().Changed("for") && life < time.Second {
				return cli.Usage("--for is %s: give a second or more, or leave it out", life)
			}
			me, err := a.hostedIdentity(given[0], key, coalitions)
			if err != nil {
				return err
			}
			return a.TokenAdmin(cmd, func(ctx context.Context, admin hosted.Admin) error {
				return a.issueToken(ctx, admin, file, cmp.Or(name, given[0]), me, life, ask)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&name, "name", "", "name of the token in listings (default: ID)")
	f.StringVar(&key, "key", "", "identity file (default: ID.json in the keys directory)")
	f.DurationVar(&life, "for", 0, "lifetime of the token (default: until revoked)")
	f.BoolVar(&ask, "ask", false, "for a human: ask the person before signing, also over A2A")
	f.BoolVar(&coalitions, "coalitions-only", false, "issue the token to an unregistered participant, for Coalitions only")
	file.Flags(f, "token")
	return cmd
}

func (a *app) issueToken(ctx context.Context, admin hosted.Admin, file cli.SecretFile, name string, me *client.Identity, life time.Duration, ask bool) error {
	earlier, err := file.Earlier()
	if err != nil {
		return err
	}
	if earlier != "" {
		return a.ReuseToken(ctx, admin, file, earlier, name, me, life, ask)
	}
	issue := admin.Issue
	if ask {
		issue = admin.IssueAsking
	}
	issued, err := issue(ctx, name, me, life)
	if err != nil {
		return err
	}
	if file.Path == "" {
		return a.Show(IssuedAt{issued, admin.Node}, func(w io.Writer) {
			cli.Facts(a.Err, "issued", issued.ID, "acts as", cli.ActsAs(issued.Info), "node", admin.Node, "expires", cli.Expiry(issued.Info))
			fmt.Fprintln(w, issued.Token)
		})
	}
	if err := cli.WriteSecret(file.Path, issued.Token); err != nil {
		return cli.Advise(err, "revoke the token that was lost: deliberd token revoke %s", issued.ID)
	}
	return a.ShowWrittenToken(cli.WrittenToken{Info: issued.Info, Node: admin.Node, File: file.Path})
}

// IssuedAt is a token and the one node at which it is good.
type IssuedAt struct {
	hosted.Issued
	Node string `json:"node"`
}

// hostedIdentity is whom a new token acts as; nil for Coalitions only.
func (a *app) hostedIdentity(id, key string, coalitions bool) (*client.Identity, error) {
	if coalitions {
		if key != "" {
			return nil, cli.Usage("--coalitions-only takes no --key")
		}
		return nil, nil
	}
	me, err := client.ReadIdentity(a.IdentityPath(cmp.Or(key, cli.FileName(id))))
	if client.CodeOf(err) == client.CodeNoIdentity {
		return nil, cli.Advise(err, "name the file with --key, make one with `deliberd agent new` and `deliberd agent register`, or add --coalitions-only")
	}
	if err == nil && me.ID != id {
		return nil, cli.Usage("the key is that of %s, not of %s", me.ID, id)
	}
	return me, err
}

func (a *app) tokenList() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the node's tokens", Example: "  deliberd token list", Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.TokenAdmin(cmd, func(ctx context.Context, admin hosted.Admin) error {
				all, err := admin.List(ctx)
				if err != nil {
					return err
				}
				var rows [][]string
				for _, i := range all {
					rows = append(rows, []string{i.ID, i.Name, cli.ActsAs(i), cli.Stamp(machine.Stamp(i.IssuedAt.UnixMilli())), cli.Expiry(i)})
				}
				return a.Show(all, func(w io.Writer) {
					cli.Table(w, "no tokens at "+admin.Node, []string{"TOKEN ID", "NAME", "ACTS AS", "ISSUED", "EXPIRES"}, rows)
				})
			})
		},
	}
}

func (a *app) tokenRevoke() *cobra.Command {
	return &cobra.Command{
		Use: "revoke TOKEN", Short: "Revoke a token, given by ID or value, and delete its keys and Coalition memberships",
		Example: "  deliberd token revoke 3f9c2a71d04be658", Args: cli.Args("TOKEN"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.TokenAdmin(cmd, func(ctx context.Context, admin hosted.Admin) error {
				info, err := admin.Revoke(ctx, given[0])
				if err != nil {
					return err
				}
				return a.Show(info, func(w io.Writer) { cli.Facts(w, "revoked", info.ID, "name", info.Name) })
			})
		},
	}
}
