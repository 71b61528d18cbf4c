package clustercmd

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// isFounded reports whether the data directory has its cluster and the configuration exists,
// so that init and join have nothing left to write.
func (a *app) isFounded() bool {
	_, err := node.LoadGenesis(a.Cfg.Data)
	return err == nil && cli.Exists(a.ConfigPath())
}

// initAgain succeeds if the data directory holds what this init would create. It
// completes an init that was interrupted, and never generates a key.
func (a *app) initAgain(g membership.Genesis, operator, name string) (Founded, error) {
	keys, err := node.LoadKeys(a.Cfg.Data)
	if err != nil {
		return Founded{}, err
	}
	differs := ""
	flags, generated := a.unsavedFlags()
	switch {
	case len(g.Voters) != 1 || g.Voters[0].Node != keys.ID() || len(g.Restores) > 0:
		differs = "which this command did not create"
	case g.Voters[0].Operator != operator:
		differs = "whose operator is " + g.Voters[0].Operator
	case g.Name != name:
		differs = fmt.Sprintf("whose name is %q", g.Name)
	case generated && len(flags) > 0:
		differs = "with another " + strings.Join(flags, ", ")
	}
	if differs != "" {
		return Founded{}, machine.Refuse(node.CodeFounded, "start it with `deliberd run`, change its settings in "+a.ConfigPath()+", or choose another directory",
			"the data directory %s already belongs to cluster %.12s, %s", a.Cfg.Data, g.Hash(), differs)
	}
	return a.describeFounder(g)
}

// unsavedFlags are the node's flags whose values an existing configuration file lacks;
// generated says whether init or join wrote that file.
func (a *app) unsavedFlags() (flags []string, generated bool) {
	f, err := input.Read(a.ConfigPath(), input.MaxValue)
	saved := cli.Defaults()
	if err != nil || saved.ReadFile(a.ConfigPath(), true) != nil {
		return nil, false
	}
	for _, k := range cli.Knobs {
		if !k.Path && slices.Contains(cli.NodeKnobs, k.Key) && strings.HasPrefix(a.Cfg.Source[k.Key], "flag ") && cli.YAMLValue(k.At(&a.Cfg)) != cli.YAMLValue(k.At(&saved)) {
			flags = append(flags, "--"+k.Flag())
		}
	}
	return flags, bytes.HasPrefix(f.Text, []byte(cli.ConfigHeader))
}

// warnUnsaved warns of flags that were not written, because the configuration exists.
func (a *app) warnUnsaved() {
	if flags, _ := a.unsavedFlags(); len(flags) > 0 {
		a.Warn(a.ConfigPath() + " was kept, and has other values than " + strings.Join(flags, ", ") + "; edit it, or give `run` the same flags")
	}
}
