package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/keyrequest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) agentCommand(further []*cobra.Command) *cobra.Command {
	c := cli.Group("agent", "Manage the keys, registration, grants and inboxes of agents and humans",
		`  deliberd agent invite kim --lead --as ops
  deliberd agent new ada
  deliberd agent register ada --as ops
  deliberd agent grant ada "risk.*" --authority 0.9 --trust 0.8 --as ops
  deliberd agent inbox --as ada --wait 1m`,
		a.agentNew(), a.agentRegister(), a.agentOwn(), a.agentRotate(), a.agentRevoke(),
		a.agentGrant(), a.agentUngrant(),
		a.agentQuota(), a.agentToken(), a.agentPassphrase(),
		a.OrTeam(a.agentList()), a.OrTeam(a.agentShow()), a.OrTeam(a.agentGrants()), a.agentRun())
	c.AddCommand(further...)
	return c
}

// MadeKey is what agent new tells. The secret stays in the file.
type MadeKey struct {
	ID   string   `json:"id"`
	File string   `json:"file"`
	JWK  sign.JWK `json:"jwk"`

	Request   string `json:"request,omitempty"`
	Unchanged bool   `json:"unchanged,omitempty"`
}

func (a *app) agentNew() *cobra.Command {
	var out, cluster, operator string
	cmd := &cobra.Command{
		Use:   "new ID",
		Short: "Generate a key for an agent, a human or an operator",
		Long: `Generate a key for an agent, a human or an operator, and write it to an identity
file that only its owner can read. An existing file is never overwritten: if it holds
a key for the same ID, the command shows that key.

Beside it, the command writes a request with the public key. Send only that file to the
operator. Any operator of any cluster can register it, unless --cluster and --operator
name them. No cluster is contacted.`,
		Example: "  deliberd agent new ada --operator ops\n  deliberd agent new ops --out /secure/ops.json",
		Args:    cli.Args("ID"),
		RunE: func(_ *cobra.Command, given []string) error {
			id := given[0]
			if !registry.ValidID(id) {
				return cli.Usage("%q is no id: use 1 to 128 characters of A-Z a-z 0-9 . _ : @ / -", id)
			}
			if cluster != "" && len(cluster) != 64 {
				return cli.Usage("--cluster is not a genesis hash of 64 hex digits")
			}
			if operator != "" && !registry.ValidID(operator) {
				return cli.Usage("--operator is %q, which is no id", operator)
			}
			path := out
			if path == "" {
				path = a.IdentityPath(cli.FileName(id))
			}
			me, err := client.NewIdentity(id)
			if err != nil {
				return err
			}
			me.Cluster = cluster
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				return err
			}
			kept := cli.KeptIdentity(path, id, cluster)
			if kept != nil {
				a.NoteUnchanged("%s has a key in %s already; `deliberd agent rotate` replaces a key", id, path)
			} else if err := me.Create(path); err != nil {
				return err
			}
			made := MadeKey{ID: id, File: path, JWK: cmp.Or(kept, me).PublicJWK(), Unchanged: kept != nil}
			if err := keyrequest.Write(keyrequest.Path(path), cmp.Or(kept, me), operator); err != nil {
				a.Warn("the request was not written: " + err.Error())
			} else {
				made.Request = keyrequest.Path(path)
			}
			return a.Show(made, func(w io.Writer) {
				cli.Facts(w, cmp.Or(cli.Yes(made.Unchanged, "kept"), "made"), made.ID, "key", made.JWK.KID, "file", made.File)
				fmt.Fprintf(w, "next, send only %s to an operator of the cluster, who runs:\n", keyrequest.Path(path))
				fmt.Fprintf(w, "  deliberd agent register %s --request %s --as OPERATOR\n", id, keyrequest.Path(path))
				fmt.Fprintln(w, "  (for a person, add --kind human)")
				fmt.Fprintf(w, "or, to found a cluster as its operator: deliberd genesis founder --as %s\n", path)
				fmt.Fprintf(w, "  (other operators then compare its public key, %s)\n", made.JWK.X)
			})
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "identity file to write (default: ID.json in the keys directory)")
	cmd.Flags().StringVar(&cluster, "cluster", "", "ID (genesis hash) of the cluster the key is for (default: filled in at registration)")
	cmd.Flags().StringVar(&operator, "operator", "", "the only operator that may register the key (default: any)")
	return cmd
}

func (a *app) agentRotate() *cobra.Command {
	var file, request string
	var withdraw bool
	cmd := &cobra.Command{
		Use:         "rotate [ID]",
		Annotations: map[string]string{cli.MethodNote: string(registry.KindRotate)},
		Short:       "Replace a key; the old key stops working immediately",
		Long: `Replace your own key (--as). An operator can pass ID to replace the key of a
principal it manages, even if that key was revoked. The old key stops working
immediately. Have that principal run "agent new", and give its request with --request:
otherwise you create its private key. A key that an operator installs has a new origin,
so rules that pin the principal stop counting it.

The new key is first written to FILE.next, and replaces the identity file once
the cluster has accepted it. If the command is interrupted, run it again.

The principal's devices, links and MCP clients are revoked. Its webhooks are paused
until "webhook resume". --dry-run lists all of these first.

An operator's unused invitations, its pending proposals, and the devices that it has
enrolled for others stay valid, and are listed. After a leak, add --withdraw. Its spare
key is replaced by a new one. Either new file alone restores earlier backups.`,
		Example: "  deliberd agent rotate --as ada\n  deliberd agent rotate ada --request ada.request --as ops",
		Args:    cli.Maybe("ID"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				other := len(given) == 1 && given[0] != c.Me().ID
				switch {
				case request != "" && (!other || file != "" || withdraw):
					return cli.Usage("--request is for another principal's key: give its ID, and neither --key nor --withdraw")
				case request != "":
					return a.rotateTo(ctx, c, given[0], request)
				case other:
					return a.rotate(ctx, c, given[0], cmp.Or(file, a.IdentityPath(cli.FileName(given[0]))))
				}
				return a.rotateOwn(ctx, c, cmp.Or(file, a.IdentityPath(a.Cfg.As)), false, withdraw)
			})
		},
	}
	cmd.Flags().StringVar(&file, "key", "", "identity file to write the new key to (default: ID.json in the keys directory)")
	cmd.Flags().StringVar(&request, "request", "", "request with the new public key of the principal ID, from its 'agent new'")
	cmd.Flags().BoolVar(&withdraw, "withdraw", false, withdrawHelp)
	return a.withDependents(cmd, func(given []string) (registry.DependentsParams, error) {
		id, err := a.PersonOrMe(strings.Join(given, ""))
		return rotation(id, withdraw), err
	})
}

// rotate gives id a new key and writes it to the identity file path.
func (a *app) rotate(ctx context.Context, c *client.Client, id, path string) error {
	if _, err := client.ReadIdentity(path); client.CodeOf(err) == client.CodeLocked { // the new key would not be encrypted
		return err
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return err
	}
	next, err := ensureIdentity(path+".next", id, cluster)
	if err != nil {
		return err
	}
	next.Cluster = cluster
	body, err := registry.NewRotate(cluster, id, next.Key())
	if err != nil {
		return err
	}
	_, answer, err := client.Do(ctx, c, registry.KindRotate, body)
	// An interrupted run may have been accepted: then the next key is the one that counts.
	if code := client.CodeOf(err); code == machine.CodeRevoked || code == registry.CodeKeyInUse {
		if _, rerr := a.whoami(ctx, next); rerr == nil {
			err = nil
		}
	}
	if err != nil {
		return err
	}
	if me := c.Me(); me.PublicJWK() == next.PublicJWK() { // an interrupted run has written the file
		next = me
	} else if me.ID == id {
		err = a.succeed(ctx, me, next)
	}
	if err != nil {
		return cli.Advise(err, "the cluster has accepted the key in %s.next: run the same command again to complete the change", path)
	}
	if err := next.Replace(path); err != nil {
		return err
	}
	if err := os.Remove(path + ".next"); err != nil {
		return err
	}
	return a.Show(answer, func(w io.Writer) { cli.Facts(w, "rotated", id, "key", next.Key().KID(), "file", path) })
}

// whoami asks the registry about an identity, under its own key.
func (a *app) whoami(ctx context.Context, id *client.Identity) (registry.View, error) {
	c, err := a.DialTo(a.Cfg.Node, true, client.As(id))
	if err != nil {
		return registry.View{}, err
	}
	return client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: id.ID})
}

func (a *app) agentGrant() *cobra.Command {
	var authority, trust string
	var cmd *cobra.Command
	cmd = cli.Does(a.App, registry.KindGrant, "grant ID PATTERN", `  deliberd agent grant ada "risk.*" --authority 0.9 --trust 0.85 --as ops`,
		func(given []string) (registry.Grant, error) {
			if authority == "" || trust == "" {
				return registry.Grant{}, cli.Usage("agent grant needs --authority and --trust, decimals from 0 to 1")
			}
			for _, flag := range [][2]string{{"--authority", authority}, {"--trust", trust}} {
				if !cli.IsUnit(cli.DecimalText(flag[1])) {
					return registry.Grant{}, cli.Usage("%s is %q, not a decimal from 0 to 1 such as 0.85 or 85%%", flag[0], flag[1])
				}
			}
			return registry.Grant{Principal: given[0], Pattern: given[1], Authority: registry.NewDecimal(cli.DecimalText(authority)), Trust: registry.NewDecimal(cli.DecimalText(trust))}, nil
		},
		func(g machine.Grant) { a.printGranted(cmd, g) }, cli.GrantedAlready)
	cmd.Flags().StringVar(&authority, "authority", "", "domain authority, 0 to 1 (required)")
	cmd.Flags().StringVar(&trust, "trust", "", "trust score, 0 to 1 (required)")
	return cmd
}

func (a *app) printGranted(cmd *cobra.Command, g machine.Grant) {
	fmt.Fprintf(a.Out, "granted %s in %s: authority %s, trust %s\n", g.Principal, g.Pattern, g.Authority, g.Trust)
	if why := a.ignoredGrants(cmd, g)[g]; why != "" {
		a.Warn("this grant is " + cli.Cell(why) + "; the owners can add your operator with `deliberd domain set`")
	}
}

func (a *app) agentUngrant() *cobra.Command {
	return cli.Does(a.App, registry.KindUngrant, "ungrant ID PATTERN", `  deliberd agent ungrant ada "risk.*" --as ops`,
		func(given []string) (registry.Ungrant, error) {
			return registry.Ungrant{Principal: given[0], Pattern: given[1]}, nil
		},
		func(u registry.Ungranted) { fmt.Fprintf(a.Out, "withdrew %s from %s\n", u.Pattern, u.Principal) })
}

func (a *app) agentToken() *cobra.Command {
	var life time.Duration
	var file string
	cmd := &cobra.Command{
		Use:   "token",
		Short: "Create a read-only bearer token, valid for up to one hour",
		Example: `  curl -H "Authorization: Bearer $(deliberd agent token --as ada)" \
    http://127.0.0.1:7700/events?for=me`,
		Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.Dial(false)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
			defer cancel()
			me := *c.Me()
			if me.Cluster, err = c.Cluster(ctx); err != nil {
				return err
			}
			text, err := me.Token(life)
			if err != nil {
				return err
			}
			expires := time.Now().Add(life).UTC().Truncate(time.Second)
			if file != "" {
				if err := cli.WriteSecret(file, text); err != nil {
					return err
				}
				return a.Show(map[string]any{"file": file, "sub": me.ID, "cluster": me.Cluster, "expires_at": expires}, func(w io.Writer) { cli.Facts(w, "wrote", file) })
			}
			return a.Show(map[string]any{"token": text, "sub": me.ID, "cluster": me.Cluster, "expires_at": expires}, func(w io.Writer) { fmt.Fprintln(w, text) })
		},
	}
	cmd.Flags().DurationVar(&life, "for", time.Hour, "lifetime of the token, at most 1h")
	cmd.Flags().StringVar(&file, "out", "", "write the token to this file, readable only by its owner (default: standard output)")
	return cmd
}
