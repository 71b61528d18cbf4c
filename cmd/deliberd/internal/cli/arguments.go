package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// Adopt makes all commands read their flags and arguments by the rules of package input,
// and accept short IDs. It also notes which command calls each method.
func (a *App) Adopt(root *cobra.Command, ids map[string]map[string]IDKind) {
	a.Commands = commandsOf(root)
	a.adoptBelow(root, ids)
}

func (a *App) adoptBelow(c *cobra.Command, ids map[string]map[string]IDKind) {
	flags.Adopt(c.Flags())
	flags.Adopt(c.PersistentFlags())
	if run := c.RunE; run != nil {
		c.RunE = func(cmd *cobra.Command, given []string) error {
			a.beginSelection()
			for _, name := range flags.Overridden(cmd.Flags(), a.CommandLine) { // scripts rely on the last one, so it is no error
				a.Warn("--" + name + " takes one value, so only the last one is used")
			}
			FoldKeywords(cmd, given)
			if err := a.completeIDs(cmd, given, ids); err != nil {
				return err
			}
			return run(cmd, given)
		}
	}
	for _, child := range c.Commands() {
		a.adoptBelow(child, ids)
	}
}

// argumentNames are the names of a command's first n arguments, as its usage line has them.
func argumentNames(cmd *cobra.Command, n int) []string {
	names := strings.Fields(strings.NewReplacer("[", "", "]", "").Replace(cmd.Use))[1:]
	return names[:min(n, len(names))]
}

var alternatives = lazyregexp.New(`^[a-z_-]+(\|[a-z_-]+)+$`)

// FoldKeywords lets keywords be written in any case: the arguments that the usage line
// lists as yes|no, and the flags named after an enumeration of the command's method.
// Other flags declare their keywords with [flags.Keywords].
func FoldKeywords(cmd *cobra.Command, given []string) {
	for i, name := range argumentNames(cmd, len(given)) {
		if alternatives.MatchString(name) {
			given[i] = input.Fold(given[i], strings.Split(name, "|")...)
		}
	}
	method, _, _ := strings.Cut(cmd.Annotations[MethodNote], " ")
	type enumerations struct {
		Properties map[string]struct{ Enum []string }
	}
	schema := sync.OnceValue(func() (s enumerations) {
		_ = json.Unmarshal(Declared[method].Schema(), &s) // what is not a list of strings has no keywords
		return s
	})
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() != "string" || filepath.IsAbs(f.Value.String()) { // so a hook call builds no schema
			return
		}
		if words := schema().Properties[strings.ReplaceAll(f.Name, "-", "_")].Enum; words != nil {
			_ = f.Value.Set(input.Fold(f.Value.String(), words...)) // a string takes any value
		}
	})
}
