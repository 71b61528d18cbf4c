package clustercmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

func (a *app) operatorConfirm() *cobra.Command {
	var out string
	cmd := cli.Does(a.App, membership.KindConfirm, "confirm [FILE]", `  deliberd operator confirm --config b/deliberd.yaml --as ops-b
  deliberd operator confirm --out node.proof    # on the node's machine, without the operator's key
  deliberd operator confirm node.proof --as ops-b`,
		func(given []string) (membership.Confirm, error) {
			if len(given) == 0 {
				return a.localNodeProof()
			}
			return cli.ReadWith(a.Source(), given[0], parseNodeProof)
		},
		func(c membership.Confirmed) {
			fmt.Fprintf(a.Out, "confirmed: node %s belongs to %s\n", c.Node, c.Operator)
		})
	cmd.Long = `Confirm that a node which another operator invited for you is yours. Until then it
counts as the inviter's, because the inviter could have used the invitation itself.

Run the command on the node's machine: it needs the node's key, and takes no node ID.
If your operator key is elsewhere, write the node's proof with --out, and give that
FILE to the command there. Never confirm a file that somebody else has sent you.

If you do not run the node that "deliberd peers" lists for you, have it removed.`
	cmd.Flags().StringVar(&out, "out", "", "write the node's proof to this new file, and send nothing")
	a.AddFlags(cmd.Flags(), []string{"data"})
	send := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		switch {
		case out == "":
			return send(cmd, given)
		case len(given) > 0:
			return &cli.UsageError{Message: "--out writes a proof, and FILE is one already", Fix: "give only one of them"}
		}
		return a.writeNodeProof(out)
	}
	return cmd
}

// localNodeProof shows that the node's key is in the data directory.
func (a *app) localNodeProof() (membership.Confirm, error) {
	g, err := node.LoadGenesis(a.Cfg.Data)
	if r, ok := machine.IsRefusal(err); ok && r.Code == node.CodeNotFounded {
		r.Fix = "run the command on the node's machine, with its --config or --data"
	}
	if err != nil {
		return membership.Confirm{}, err
	}
	keys, err := node.LoadKeys(a.Cfg.Data)
	if err != nil {
		return membership.Confirm{}, err
	}
	return membership.NewConfirm(g.Hash(), keys.Identity)
}

func (a *app) writeNodeProof(path string) error {
	proof, err := a.localNodeProof()
	if err != nil {
		return err
	}
	if err := writeNew(path, canon.MustMarshal(proof)); err != nil {
		return err
	}
	return a.Show(map[string]string{"file": path, "node": proof.Node}, func(w io.Writer) {
		cli.Facts(w, "wrote", path, "node", proof.Node, "next", "where the operator's key is: deliberd operator confirm "+path+" --as OPERATOR")
	})
}

func parseNodeProof(text []byte) (proof membership.Confirm, err error) {
	if canon.Decode(text, &proof) != nil || proof.Node == "" || proof.Proof == "" {
		err = machine.Refuse(machine.CodeMalformed, "write one on the node's machine with `deliberd operator confirm --out FILE`", "not a node's proof")
	}
	return proof, err
}

// confirmJoined confirms a node that has just joined for an operator, if that operator's key is
// on this machine. The node is a member either way, so a failure is only a warning.
func (a *app) confirmJoined(ctx context.Context, cfg node.Config, inv membership.Invitation, operator string) {
	me, err := a.identityOf(operator, inv.Genesis)
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, a.Timeout)
		defer cancel()
		err = node.Confirm(ctx, cfg, inv, me.ID, me.Key())
	}
	operator = cli.Visible(operator) // a member has named it
	if err != nil {
		a.Warn(fmt.Sprintf("the node is unconfirmed (%s), and counts as its inviter's. Once it runs, on this machine: deliberd operator confirm --config %s --as %s",
			cli.Describe(err).Message, a.ConfigPath(), operator))
		return
	}
	fmt.Fprintf(a.Err, "note: %s has confirmed the node as its own\n", operator)
}

// identityOf finds a principal's identity for a cluster: the one that acts, or the one under its name.
func (a *app) identityOf(id, cluster string) (*client.Identity, error) {
	paths := []string{a.IdentityPath(cli.FileName(id))}
	if a.Cfg.As != "" {
		paths = append([]string{a.IdentityPath(a.Cfg.As)}, paths...)
	}
	for _, path := range paths {
		if me, err := a.Unlock(path); err == nil && me.ID == id && (me.Cluster == "" || me.Cluster == cluster) {
			return me, nil
		}
	}
	return nil, fmt.Errorf("%s has no usable key of %s", a.Cfg.Keys, cli.Visible(id))
}
