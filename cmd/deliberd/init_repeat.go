package main

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// isFounded reports whether the data directory has its cluster and the configuration exists,
// so that init and join have nothing left to write.
func (a *app) isFounded() bool {
	_, err := node.LoadGenesis(a.cfg.Data)
	return err == nil && exists(a.configPath())
}

// initAgain succeeds if the data directory holds what this init would create. It
// completes an init that was interrupted, and never generates a key.
func (a *app) initAgain(g membership.Genesis, operator, name string) (founded, error) {
	keys, err := node.LoadKeys(a.cfg.Data)
	if err != nil {
		return founded{}, err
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
		return founded{}, machine.Refuse(node.CodeFounded, "start it with `deliberd run`, change its settings in "+a.configPath()+", or choose another directory",
			"the data directory %s already belongs to cluster %.12s, %s", a.cfg.Data, g.Hash(), differs)
	}
	return a.describeFounder(g)
}

// unsavedFlags are the node's flags whose values an existing configuration file lacks;
// generated says whether init or join wrote that file.
func (a *app) unsavedFlags() (flags []string, generated bool) {
	f, err := input.Read(a.configPath(), input.MaxValue)
	saved := defaults()
	if err != nil || saved.readFile(a.configPath(), true) != nil {
		return nil, false
	}
	for _, k := range knobs {
		if !k.path && slices.Contains(nodeKnobs, k.key) && strings.HasPrefix(a.cfg.source[k.key], "flag ") && yamlValue(k.at(&a.cfg)) != yamlValue(k.at(&saved)) {
			flags = append(flags, "--"+k.flag())
		}
	}
	return flags, bytes.HasPrefix(f.Text, []byte(configHeader))
}

// warnUnsaved warns of flags that were not written, because the configuration exists.
func (a *app) warnUnsaved() {
	if flags, _ := a.unsavedFlags(); len(flags) > 0 {
		a.warn(a.configPath() + " was kept, and has other values than " + strings.Join(flags, ", ") + "; edit it, or give `run` the same flags")
	}
}
