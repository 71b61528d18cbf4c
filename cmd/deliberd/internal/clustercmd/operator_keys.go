package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

const withdrawHelp = "for an operator: also withdraw its unused invitations and pending proposals, and revoke the devices that its keys have enrolled"

func adviseOnSpare(w io.Writer, path string) {
	fmt.Fprintf(w, "note: %s is the operator's spare key. Move it to a safe place off this machine: if the operator's key is lost, `deliberd operator recover FILE` replaces it\n", path)
}

// foundWithSpare gives the lone operator of a new genesis a spare key, and signs again.
func foundWithSpare(g *membership.Genesis, me *client.Identity, identity string) error {
	spare, err := ensureIdentity(cli.SparePath(identity), me.ID, "")
	if err != nil {
		return err
	}
	g.Nonce = membership.SpareNonce(fsm.Version, spare.PublicJWK().X)
	spare.Cluster = g.Hash()
	return errors.Join(spare.Replace(cli.SparePath(identity)), g.SignBy(me.Key()))
}

// keysOf are an operator's current keys; they are empty for anybody else.
func keysOf(ctx context.Context, c *client.Client, id string) (membership.OperatorKeys, error) {
	list, err := client.Query(ctx, c, membership.QueryOperators, membership.None{})
	if i := slices.IndexFunc(list.Keys, func(k membership.OperatorKeys) bool { return k.ID == id }); i >= 0 {
		return list.Keys[i], err
	}
	return membership.OperatorKeys{}, err
}

func (a *app) operatorSpare() *cobra.Command {
	var out string
	cmd := cli.Calls(string(registry.KindSpare), "spare", "  deliberd operator spare --out /media/usb/ops.spare.json --as ops", func(cmd *cobra.Command, _ []string) error {
		return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
			if err := settleSpare(ctx, c, a.IdentityPath(a.Cfg.As)); err != nil {
				return err
			}
			path := cmp.Or(out, cli.SparePath(a.IdentityPath(a.Cfg.As)))
			spare, err := a.nameSpare(ctx, c, path)
			if err != nil {
				return err
			}
			made := OperatorKey{spare.ID, spare.PublicJWK().X, path}
			return a.Show(made, func(w io.Writer) { cli.Facts(w, "spare key of", made.ID, "public key", made.Key, "file", made.File) })
		})
	})
	cmd.Long = `Generate a spare key, which can replace your key ("operator recover") and restore backups.
An earlier spare key is revoked. If the file holds the current spare key, that key stays.

Whoever has the spare key can take over the operator, so keep it offline.`
	cmd.Flags().StringVar(&out, "out", "", "file to write (default: NAME.spare.json beside your identity file)")
	return cmd
}

// nameSpare makes path hold the caller's spare key. The file is written before the cluster
// is told, and never over a key that may still be of use.
func (a *app) nameSpare(ctx context.Context, c *client.Client, path string) (*client.Identity, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	keys, err := keysOf(ctx, c, c.Me().ID)
	if err != nil {
		return nil, err
	}
	if keys.ID == "" {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "act as an operator (--as)", "only operators have spare keys, and %s is not one", c.Me().ID)
	}
	write := (*client.Identity).Replace
	switch old, err := client.ReadIdentity(path); {
	case client.CodeOf(err) == client.CodeNoIdentity:
		write = (*client.Identity).Create // refuses a link to a disk that is not mounted
	case err != nil:
		return nil, err
	case old.PublicJWK().X == keys.Spare:
		if !old.History.IsZero() {
			return old, nil
		}
		return old, a.completeSpare(ctx, c.Me(), old, path) // an interrupted run, or an earlier release, has named it
	case old.ID != keys.ID || old.Cluster != cluster || old.PublicJWK().X == keys.Key:
		return nil, &cli.UsageError{Message: path + " holds another key", Fix: "move it away, or name another file with --out"}
	}
	spare, err := client.NewIdentity(keys.ID)
	if err != nil {
		return nil, err
	}
	spare.Cluster = cluster
	body, err := registry.NewHeldKey(cluster, spare.ID, spare.Key())
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), write(spare, path)); err != nil {
		return nil, err
	}
	me := *c.Me()
	noted := keys.Spare != "" || !me.History.IsZero()
	if noted {
		me.History.Spare = spare.PublicJWK().X
		if err := me.Replace(a.IdentityPath(a.Cfg.As)); err != nil {
			a.Warn(fmt.Sprintf("%v: restoring an earlier backup makes the earlier spare key valid again, so take a new backup now", err))
		}
	}
	if _, _, err = client.Do(ctx, c, registry.KindSpare, body); err != nil {
		// After a refusal the earlier spare key stays valid. A lost response would have replaced over_quota.
		if e, ok := errors.AsType[*client.Error](err); noted && ok && (e.Data["action_id"] == nil || e.Code == machine.CodeOverQuota) {
			err = errors.Join(err, c.Me().Replace(a.IdentityPath(a.Cfg.As)))
		}
		return nil, err
	}
	if err = a.completeSpare(ctx, c.Me(), spare, path); err == nil {
		adviseOnSpare(a.Err, path)
	}
	return spare, err
}

// completeSpare lets a spare key that the cluster has accepted restore earlier backups.
func (a *app) completeSpare(ctx context.Context, me, spare *client.Identity, path string) error {
	if err := a.succeed(ctx, me, spare); err != nil {
		return cli.Advise(err, "the spare key is valid, but cannot restore earlier backups yet: run `deliberd operator spare --out %s`", path)
	}
	return spare.Replace(path)
}

func (a *app) operatorRecover() *cobra.Command {
	var withdraw bool
	cmd := &cobra.Command{
		Use:   "recover SPARE",
		Short: "Replace a lost operator key, using the spare key",
		Long: `Replace a lost operator key, using the file with the spare key. The new key is written to
ID.json in the keys directory, and a new spare key beside it. The lost key and the used
spare key stop working. If the command is interrupted before ID.json is written, run it
again; afterwards, run "operator spare".`,
		Example: "  deliberd operator recover /media/usb/ops.spare.json",
		Args:    cli.Args("SPARE"),
		RunE:    func(cmd *cobra.Command, given []string) error { return a.recoverKey(cmd, given[0], withdraw) },
	}
	cmd.Flags().BoolVar(&withdraw, "withdraw", false, withdrawHelp)
	return a.withDependents(cmd, func(given []string) (registry.DependentsParams, error) {
		a.actAs(given[0])
		id, err := a.PersonOrMe("")
		return rotation(id, withdraw), err
	})
}

func (a *app) recoverKey(cmd *cobra.Command, file string, withdraw bool) error {
	spare, err := client.ReadIdentity(file)
	if client.CodeOf(err) == client.CodeNoIdentity {
		return &cli.UsageError{Message: "there is no file " + file, Fix: "name the spare key's file; without one, the other operators run `deliberd operator rekey`"}
	} else if err != nil {
		return err
	}
	path := a.IdentityPath(cli.FileName(spare.ID))
	if there, err := client.ReadIdentity(path); err == nil && (there.ID != spare.ID || there.Cluster != "" && there.Cluster != spare.Cluster) {
		return &cli.UsageError{Message: path + " holds the key of another principal or cluster", Fix: "move it away, or name another directory with --keys"}
	}
	a.actAs(file)
	return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		if _, err := os.Stat(path + ".next"); err != nil { // else an interrupted run may have used the spare key
			keys, err := keysOf(ctx, c, spare.ID)
			if err != nil {
				return err
			}
			if keys.Spare != spare.PublicJWK().X {
				return &cli.UsageError{Message: file + " is not an operator's spare key", Fix: "name the file NAME.spare.json that init or `deliberd operator spare` wrote"}
			}
		}
		return a.rotateOwn(ctx, c, path, true, withdraw)
	})
}

// actAs names an identity file so that it is not taken for a name in the keys directory.
func (a *app) actAs(path string) {
	if a.Cfg.As = path; !filepath.IsAbs(path) {
		a.Cfg.As = "./" + path
	}
}

// rotateOwn replaces the caller's key. An operator that had a spare key gets a new one, since a
// rotation revokes it, and is told what the old key has left pending.
func (a *app) rotateOwn(ctx context.Context, c *client.Client, path string, bySpare, withdraw bool) error {
	id := c.Me().ID
	before, err := keysOf(ctx, c, id)
	// An interrupted run has left the key revoked.
	if err != nil && client.CodeOf(err) != machine.CodeRevoked {
		return err // the rotation would revoke a spare key that nothing then replaces
	}
	if err := a.rotate(ctx, c, id, path); err != nil {
		return err
	}
	a.actAs(path)
	c, err = a.DialToWrite()
	if err != nil {
		return err
	}
	now, err := keysOf(ctx, c, id)
	switch {
	case err != nil && (withdraw || before.ID != ""):
		return machine.Refuse(cli.Describe(err).Code, "run `deliberd agent rotate"+cli.Yes(withdraw, " --withdraw")+"` again, and then `deliberd operator spare`",
			"the key is replaced, but what came from the old one is neither listed nor withdrawn: %s", cli.Describe(err).Message)
	case err != nil || now.ID == "":
		return nil // the key is replaced; this is no operator
	case withdraw:
		err = withdrawKeys(ctx, c, before.Key)
		fmt.Fprintf(a.Err, "warning: the principals, keys and grants that the old key has registered stay valid; check `deliberd agent list --operator %s` and `deliberd call registry.grants`\n", id)
	}
	err = errors.Join(err, a.reviewPending(ctx, c, withdraw))
	if before.Spare == "" && !bySpare {
		if now.Spare == "" {
			fmt.Fprintf(a.Err, "note: %s has no spare key; `deliberd operator spare` makes one\n", id)
		}
		return err
	}
	fmt.Fprintln(a.Err, "note: the earlier spare key no longer works")
	_, unnamed := a.nameSpare(ctx, c, cli.SparePath(path)) // also after a failure: a second run would find no spare key to replace
	return errors.Join(err, unnamed)
}

// leftover is something that an operator's replaced key has begun, and how to withdraw it.
type leftover struct {
	what, command string
	kind          string
	body          any
}

func leftovers(ctx context.Context, c *client.Client) (out []leftover, err error) {
	me := c.Me().ID
	invited, err := client.Query(ctx, c, membership.QueryInvitations, membership.InvitationsParams{})
	if err != nil {
		return nil, err
	}
	for _, i := range invited.Invitations {
		if (i.By == me || i.Operator == me) && (i.State == membership.Open || i.State == membership.PendingApproval) {
			what := fmt.Sprintf("invitation %s (%s of %s, until %s)", i.Key, i.Role, i.Operator, cli.Stamp(i.ExpiresMS))
			out = append(out, leftover{what, "invite withdraw -- " + i.Key, string(membership.KindUninvite), membership.Uninvite{Key: i.Key}})
		}
	}
	pending, err := client.Query(ctx, c, membership.QueryChanges, membership.None{})
	for _, p := range pending.Changes {
		if p.By == me {
			what := fmt.Sprintf("proposal %s (%s %s)", p.Change, p.What, p.Subject)
			out = append(out, leftover{what, "approve withdraw " + p.Change, string(membership.KindCancel), membership.Cancel{Change: p.Change}})
		}
	}
	return out, err
}

// reviewPending lists the caller's unused invitations and pending proposals, or withdraws them.
func (a *app) reviewPending(ctx context.Context, c *client.Client, withdraw bool) error {
	list, err := leftovers(ctx, c)
	for _, l := range list {
		if !withdraw {
			fmt.Fprintf(a.Err, "warning: %s is still valid; to withdraw it: deliberd %s\n", l.what, l.command)
		} else if _, failed := c.Do(ctx, l.kind, l.body); failed != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", l.what, failed))
		} else {
			fmt.Fprintf(a.Err, "note: withdrew %s\n", l.what)
		}
	}
	if len(list) > 0 && !withdraw {
		fmt.Fprintln(a.Err, "note: if the old key has leaked, `deliberd agent rotate --withdraw` withdraws all of these")
	}
	return err
}
