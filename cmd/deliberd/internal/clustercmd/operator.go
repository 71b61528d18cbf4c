package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) operatorCommand() *cobra.Command {
	return cli.Group("operator", "Add, retire and re-key operators, and manage spare keys",
		`  deliberd operator new ops-b                    # on the new operator's machine
  deliberd operator add ops-b --key KEY --as ops
  deliberd operator list --as ops`,
		a.operatorNew(), a.operatorList(), a.operatorAdd(), a.operatorConfirm(), a.operatorRetire(), a.operatorRekey(), a.operatorSpare(), a.operatorRecover())
}

// OperatorKey is the result of operator new.
type OperatorKey struct {
	ID   string `json:"id"`
	Key  string `json:"key"` // public
	File string `json:"file"`
}

func (a *app) operatorNew() *cobra.Command {
	var out, cluster string
	cmd := &cobra.Command{
		Use:   "new ID",
		Short: "Generate an operator's key, and print its public half",
		Long: `Generate an operator's key, and print the public key to send to the cluster's
operators. The secret stays in the identity file. If that file exists, its key is printed.`,
		Example: "  deliberd operator new ops-b --cluster CLUSTER_ID",
		Args:    cli.Args("ID"),
		RunE: func(_ *cobra.Command, given []string) error {
			if !registry.ValidID(given[0]) {
				return cli.Usage("%q is no id: use 1 to 128 characters of A-Z a-z 0-9 . _ : @ / -", given[0])
			}
			if cluster != "" && !schema.SHA256.Match(cluster) {
				return cli.Usage("--cluster is not a genesis hash of 64 hex digits")
			}
			path := cmp.Or(out, a.IdentityPath(cli.FileName(given[0])))
			me, err := ensureIdentity(path, given[0], cluster)
			if err != nil {
				return err
			}
			made := OperatorKey{me.ID, me.PublicJWK().X, path}
			return a.Show(made, func(w io.Writer) {
				cli.Facts(w, "operator", made.ID, "public key", made.Key, "file", made.File)
				fmt.Fprintf(w, "next, an operator of the cluster: deliberd operator add %s --key=%s\n", made.ID, made.Key)
				fmt.Fprintf(w, "or, to replace a lost key: deliberd operator rekey %s --key=%s\n", made.ID, made.Key)
			})
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "identity file to write (default: ID.json in the keys directory)")
	cmd.Flags().StringVar(&cluster, "cluster", "", "ID (genesis hash) of the cluster; the key then signs for no other")
	return cmd
}

// ensureIdentity reads the identity of id from path, or creates one there.
func ensureIdentity(path, id, cluster string) (*client.Identity, error) {
	me, err := client.ReadIdentity(path)
	switch {
	case client.CodeOf(err) == client.CodeNoIdentity:
	case err != nil:
		return nil, err
	case me.ID != id || cluster != "" && me.Cluster != "" && me.Cluster != cluster:
		return nil, &cli.UsageError{Message: path + " holds the key of another principal or cluster", Fix: "move it away, or name another file"}
	default:
		return me, nil
	}
	if me, err = client.NewIdentity(id); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	me.Cluster = cluster
	return me, me.Create(path)
}

func (a *app) operatorList() *cobra.Command {
	return cli.Asks(a.App, membership.QueryOperators, "list", "  deliberd operator list --as ops",
		func([]string) (membership.None, error) { return membership.None{}, nil },
		func(list membership.OperatorsAnswer) {
			var rows [][]string
			for _, k := range list.Keys {
				p, _ := list.Of(k.ID)
				rows = append(rows, []string{k.ID, shareText(p), powerText(p), k.Key, cmp.Or(cli.Yes(k.Spare != "", "yes"), "no")})
			}
			cli.Table(a.Out, "no operators", []string{"OPERATOR", "VOTERS", "POWER", "PUBLIC KEY", "SPARE KEY"}, rows)
			fmt.Fprintf(a.Out, "voters: %d, quorum: %d, f: %d\n", list.N, list.Quorum, list.F)
			for _, u := range list.Unconfirmed {
				fmt.Fprintf(a.Out, "unconfirmed: %s may run voter %s, until %s runs `deliberd operator confirm` on its machine\n",
					u.InvitedBy, cli.ShortID(u.Node), u.Operator)
			}
		})
}

const publicKeyHelp = "public key, as \"operator new\" printed it (required)"

func publicKey(text string) (string, error) {
	if _, err := sign.ParseX(text); err != nil {
		return "", &cli.UsageError{Message: "--key must be an Ed25519 public key of 43 characters", Fix: "have the operator run `deliberd operator new ID`, and copy the public key that it prints"}
	}
	return text, nil
}

func (a *app) operatorAdd() *cobra.Command {
	var key, name string
	body := func(given []string) (membership.AddOperator, error) {
		x, err := publicKey(key)
		return membership.AddOperator{ID: given[0], Name: name, Key: x}, err
	}
	cmd := cli.Does(a.App, membership.KindAddOperator, "add ID", "  deliberd operator add ops-b --key KEY --name \"Beta Ltd\" --as ops",
		body, a.printChange("added operator"),
		func(ctx context.Context, c *client.Client, b membership.AddOperator) error {
			return holdsAlready(ctx, c, "add_operator", b.ID, b.Key)
		})
	cmd.Long = `Add an operator. It owns no voter at first, and invites its own with "invite".
If its ID is taken, choose one that begins with "::", which only a quorum can give out.
` + votersRule
	cmd.Flags().StringVar(&key, "key", "", publicKeyHelp)
	cmd.Flags().StringVar(&name, "name", "", "display name")
	return a.withPreview(cmd, stepOf(membership.KindAddOperator, body), func(given []string) membership.PreviewParams {
		return membership.PreviewParams{What: "add_operator", Subject: given[0]}
	})
}

func (a *app) operatorRekey() *cobra.Command {
	var key string
	body := func(given []string) (membership.RekeyOperator, error) {
		x, err := publicKey(key)
		return membership.RekeyOperator{ID: given[0], Key: x}, err
	}
	cmd := cli.Does(a.App, membership.KindRekeyOperator, "rekey ID", "  deliberd operator rekey ops-b --key KEY --as ops",
		body, a.printChange("replaced the key of"),
		func(ctx context.Context, c *client.Client, b membership.RekeyOperator) error {
			return holdsAlready(ctx, c, "rekey_operator", b.ID, b.Key)
		})
	cmd.Long = `Replace the key of an operator that has lost it, or whose key was stolen. Its unused
invitations, pending proposals and approvals are withdrawn, and its spare key and all
devices that came from its keys are revoked. An operator that still has its key uses "agent rotate" instead.
The new key cannot restore earlier backups: take a new one as soon as the change is made.
` + votersRule
	cmd.Flags().StringVar(&key, "key", "", publicKeyHelp)
	return a.withPreview(cmd, stepOf(membership.KindRekeyOperator, body), func(given []string) membership.PreviewParams {
		return membership.PreviewParams{What: "rekey_operator", Subject: given[0]}
	})
}

func (a *app) operatorRetire() *cobra.Command {
	var successor string
	var revoke, expel bool
	var losers []string
	body := func(given []string) (membership.RetireOperator, error) {
		if revoke == (successor != "") {
			return membership.RetireOperator{}, &cli.UsageError{Message: "operator retire needs either --successor or --revoke", Fix: "say who takes over the operator's agents and humans, or that they are revoked"}
		}
		b := membership.RetireOperator{ID: given[0], Successor: successor, Expel: expel}
		if len(losers) > 0 { // sorted, so that equal proposals add up
			b.Also = &membership.AlsoExpelled{UnconfirmedOf: slices.Compact(slices.Sorted(slices.Values(losers)))}
		}
		return b, nil
	}
	cmd := cli.Does(a.App, membership.KindRetireOperator, "retire ID", "  deliberd operator retire ops --successor ops-b --as ops-b\n  deliberd operator retire ops-z --expel --revoke --as ops-b",
		body, a.printChange("retired operator"), retiredAlready)
	cmd.Long = `Retire an operator permanently. Its observers, joining nodes and invitations end with it.
Its agents and humans go to the successor, who must approve, or are revoked.

Remove its voters first, or add --expel. The same change then removes its voters.
Check that the remaining voters run. If it has invited voters for other operators,
each of those either confirms its voter first, or is named in --unconfirmed-of and loses it.
` + votersRule
	cmd.Flags().StringVar(&successor, "successor", "", "operator that takes over its agents and humans")
	cmd.Flags().BoolVar(&revoke, "revoke", false, "revoke its agents and humans permanently")
	cmd.Flags().BoolVar(&expel, "expel", false, "also remove its voters, in the same change")
	cmd.Flags().StringSliceVar(&losers, "unconfirmed-of", nil, "with --expel: operators that lose the unconfirmed voters which it has invited for them")
	return a.withPreview(cmd, stepOf(membership.KindRetireOperator, body), func(given []string) membership.PreviewParams {
		if dry, _ := cmd.Flags().GetBool("dry-run"); dry && !revoke && successor == "" {
			a.Warn("the change needs either --successor or --revoke; this shows it with --revoke")
		}
		return membership.PreviewParams{What: "retire_operator", Subject: given[0], Operator: successor, Expel: expel}
	})
}

// holdsAlready lets a command that has given an operator this key be repeated.
func holdsAlready(ctx context.Context, c *client.Client, what, id, x string) error {
	if keys, err := keysOf(ctx, c, id); err != nil || keys.Key != x {
		return err
	}
	return cli.InPlace[membership.Proposal]{Result: membership.Proposal{What: what, Subject: id, Done: true}, Reason: id + " is an operator with this key already"}
}

func retiredAlready(ctx context.Context, c *client.Client, b membership.RetireOperator) error {
	if v, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: b.ID}); err != nil || v.Active || v.Kind != machine.Operator {
		return nil // the action says what is wrong
	}
	return cli.InPlace[membership.Proposal]{Result: membership.Proposal{What: "retire_operator", Subject: b.ID, Done: true}, Reason: b.ID + " has retired already"}
}

// printChange prints the result of an action that proposes a change.
func (a *app) printChange(done string) func(membership.Proposal) {
	return func(p membership.Proposal) {
		fmt.Fprintln(a.Err, "note: "+cli.BackUpNow)
		if p.Done {
			fmt.Fprintln(a.Out, done, p.Subject)
			return
		}
		a.printProposed(p)
	}
}

func (a *app) printProposed(p membership.Proposal) {
	fmt.Fprintf(a.Out, "proposed change %s: %s %s\n", p.Change, p.What, p.Subject)
	a.printWaiting(p.Change, p.Standing)
}
