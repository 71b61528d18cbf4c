// `run --genesis` does what a founder would do in a row: `genesis sign`, `genesis merge` and `init --genesis`.

package clustercmd

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/founding"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/p2p"
)

// found sets the node up as a founder of the genesis in a file, unless it is one.
func (a *app) found(cmd *cobra.Command, file string, yes bool) error {
	g, err := cli.ReadGenesis(file)
	if err != nil {
		return err
	}
	if there, err := node.LoadGenesis(a.Cfg.Data); err == nil && there.Hash() != g.Hash() {
		return machine.Refuse(node.CodeFounded, "leave out --genesis, or choose another directory",
			"the data directory %s belongs to cluster %.12s already", a.Cfg.Data, there.Hash())
	}
	if a.isFounded() {
		return nil
	}
	keys, operator, err := a.foundingNode(g)
	if err != nil {
		return err
	}
	if err := a.settleAddresses(file); err != nil {
		return err
	}
	a.Cfg.As = cmp.Or(a.Cfg.As, cli.FileName(operator))
	if err := a.agreeTo(cmd, &g, operator, yes); err != nil {
		return err
	}
	if _, err := a.describeNode(&Founded{}, a.Cfg); err != nil {
		return err
	}
	a.warnUnsaved()
	g, err = founding.Collect(cmd.Context(), p2p.Config{Key: keys.Identity.Private(), Listen: a.Cfg.Listen, Logger: a.Logger()}, g)
	if err != nil {
		return err
	}
	out, err := a.initFounder(g)
	if out.Spare != "" {
		adviseOnSpare(a.Err, out.Spare)
	}
	return err
}

// foundingNode finds the data directory's node in a genesis. It refuses before anything is signed what
// [node.Found] would refuse only afterwards.
func (a *app) foundingNode(g membership.Genesis) (keys node.Keys, operator string, err error) {
	if len(g.Restores) > 0 {
		return keys, "", machine.Refuse(membership.CodeWrongGenesis,
			"run `deliberd genesis sign`, and then `deliberd restore BACKUP DIR --genesis FILE`", "the genesis continues a backup")
	}
	if err := g.Merge(g); err != nil { // the other nodes would refuse a copy with a bad signature
		return keys, "", err
	}
	keys, err = node.LoadKeys(a.Cfg.Data)
	if err != nil {
		return keys, "", machine.Refuse(node.CodeNotFounded, "run this where `deliberd genesis founder` has made the node's keys",
			"%s holds no usable node: %v", a.Cfg.Data, cli.RootCause(err))
	}
	i := slices.IndexFunc(g.Voters, func(v membership.Voter) bool { return v.Node == keys.ID() })
	if i < 0 {
		return keys, "", machine.Refuse(membership.CodeWrongGenesis, "have the genesis written again, from your founder's file",
			"the genesis does not name node %s", keys.ID())
	}
	return keys, g.Voters[i].Operator, nil
}

// agreeTo checks and shows a genesis, and then signs it if its operator has not. A signature that is there already
// proves nothing, because whoever wrote the genesis may have put in its own key for this operator.
func (a *app) agreeTo(cmd *cobra.Command, g *membership.Genesis, operator string, yes bool) error {
	signed := !slices.Contains(g.Unsigned(), operator)
	me, err := a.Me()
	if signed && client.CodeOf(err) == client.CodeNoIdentity {
		a.Warn("the key of " + cli.Cell(operator) + " is not on this machine, so compare that one too")
		return a.askToFound(cmd, *g, yes)
	}
	if err != nil {
		return err
	}
	if !named(*g, operator, me) {
		return machine.Refuse(membership.CodeWrongGenesis, "check --as, or have the genesis written again, from your founder's file",
			"the genesis gives this node to an operator %s that has another key than %s", operator, a.IdentityPath(a.Cfg.As))
	}
	own := slices.DeleteFunc(slices.Clone(g.Voters), func(v membership.Voter) bool { return v.Operator != operator })
	if len(own) > 1 && !signed { // a warning would come too late
		return machine.Refuse(membership.CodeWrongGenesis, "if you run them all, first sign with `deliberd genesis sign --founder FILE`",
			"the genesis has %d voters in the name of %s", len(own), operator)
	}
	if err := a.checkOwnVoters(*g, me, nil); err != nil {
		return err
	}
	if err := a.askToFound(cmd, *g, yes); err != nil || signed {
		return err
	}
	return g.SignBy(me.Key())
}

func (a *app) askToFound(cmd *cobra.Command, g membership.Genesis, yes bool) error {
	if !yes && !cli.IsTerminal(a.In) {
		return &cli.UsageError{Message: "the genesis needs your agreement, and there is no terminal to ask in",
			Fix: "review it with `deliberd genesis check`, then add --yes"}
	}
	printGenesis(a.Err, g, "Compare each public key with its operator:")
	if yes {
		return nil
	}
	return a.askToSign(cmd)
}
