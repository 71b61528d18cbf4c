//go:build e2e

package lifecycle

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
)

// operator owns all nodes and makes all decisions.
const operator = "ops"

// command runs a command line with --json, and decodes its output into result unless that is nil.
// It decodes the output of a failed command too, because doctor prints its findings either way.
func (w *world) command(result any, args ...string) error {
	var out, errs bytes.Buffer
	a := &cli.App{In: strings.NewReader(""), Out: &out, Err: &errs}
	root := &cobra.Command{
		Use: "deliberd", SilenceErrors: true, SilenceUsage: true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.Load(cmd) },
	}
	root.PersistentFlags().StringVar(&a.Config, "config", "", "")
	a.ClientFlags(root.PersistentFlags())
	a.JSON, a.Timeout = true, *patience
	for _, group := range []string{cli.GroupNode, cli.GroupPeople, cli.GroupDecide, cli.GroupCheck} {
		root.AddGroup(&cobra.Group{ID: group})
	}
	root.AddCommand(slices.Concat(clustercmd.Commands(a), decidecmd.Commands(a))...)
	root.AddCommand(a.CallCommand())
	root.SetArgs(args)

	err := root.ExecuteContext(w.Context())
	if result != nil && (err == nil || out.Len() > 0) {
		w.must(json.Unmarshal(out.Bytes(), result))
	}
	if err != nil {
		a.Fail(err)
		return fmt.Errorf("deliberd %s: %s", strings.Join(args, " "), bytes.TrimSpace(errs.Bytes()))
	}
	return nil
}

// at runs a command as the operator, with one node's configuration.
func (w *world) at(m *machine, result any, args ...string) error {
	return w.command(result, append(args, "--config", m.Config(), "--keys", w.keys, "--as", operator)...)
}

// ask runs a command as the operator, with the addresses of all voters, whether they run or not.
func (w *world) ask(result any, args ...string) error {
	var urls []string
	for _, m := range w.voters {
		urls = append(urls, m.URL)
	}
	return w.command(result, append(args, "--node", strings.Join(urls, ","), "--keys", w.keys, "--as", operator)...)
}

// do is ask for a command that must succeed.
func (w *world) do(args ...string) {
	w.Helper()
	w.must(w.ask(nil, args...))
}
