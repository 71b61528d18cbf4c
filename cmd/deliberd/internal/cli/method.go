package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// Declared is what the machines declare, by method.
var Declared = standard.Methods()

// MethodNote is the annotation of a command that names the method it calls.
const MethodNote = "method"

// Calls makes a command of a declared method. Its short text is the
// declaration's; the words behind the first in use are its arguments, those in
// brackets may be left out.
func Calls(method, use, example string, run func(cmd *cobra.Command, given []string) error) *cobra.Command {
	names := strings.Fields(use)[1:]
	check := Args(names...)
	if n := len(names); n > 0 && strings.HasPrefix(names[n-1], "[") {
		names[n-1] = strings.Trim(names[n-1], "[]")
		check = Maybe(names...)
	}
	return &cobra.Command{
		Use: use, Short: strings.TrimSuffix(Declared[method].Summary, "."), Example: example, Args: check, RunE: run,
		Annotations: map[string]string{MethodNote: method},
	}
}

// Does makes the command that sends a kind of action: body reads it off the
// arguments and flags, text prints the answer for people.
func Does[B, R any](a *App, kind machine.ActionOf[B, R], use, example string, body func(given []string) (B, error), text func(R),
	checks ...func(context.Context, *client.Client, B) error) *cobra.Command {
	return Calls(string(kind), use, example, func(cmd *cobra.Command, given []string) error {
		b, err := body(given)
		if err != nil {
			return err
		}
		return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
			for _, check := range checks { // against the cluster's state, before signing
				err := check(ctx, c, b)
				if done, ok := errors.AsType[InPlace[R]](err); ok {
					return done.Show(a, text)
				}
				if err != nil {
					return err
				}
			}
			result, answer, err := client.Do(ctx, c, kind, b)
			if err != nil {
				return err
			}
			return a.Show(answer, func(io.Writer) { text(result) })
		})
	})
}

// Asks makes the command that runs a query, with the flag --stale.
func Asks[P, R any](a *App, query machine.QueryOf[P, R], use, example string, params func(given []string) (P, error), text func(R)) *cobra.Command {
	return StaleFlag(Calls(string(query), use, example, func(cmd *cobra.Command, given []string) error {
		p, err := params(given)
		if err != nil {
			return err
		}
		var result R
		return a.Ask(cmd, string(query), p, &result, func() { text(result) })
	}))
}

// CallCommand sends any action and runs any query by its method's name.
func (a *App) CallCommand() *cobra.Command {
	return StaleFlag(&cobra.Command{
		Use:   "call [METHOD [JSON]]",
		Short: "Submit any action or run any query by its method name",
		Long: `Submit any action or run any query by its method name, including methods that have
no command of their own. Pass the body or parameters as JSON or @FILE.

Without METHOD, list the actions and queries. The method "rpc.discover" returns all
methods with their schemas.`,
		Example:     `  deliberd call acp.configure '{"hypotheses":"respond"}' --as ops` + "\n" + `  deliberd call registry.list --as ada`,
		Annotations: map[string]string{MethodNote: "rpc.discover"},
		Args: func(cmd *cobra.Command, given []string) error {
			if len(given) == 0 {
				return nil
			}
			return Maybe("METHOD", "JSON")(cmd, given)
		},
		RunE: func(cmd *cobra.Command, given []string) error {
			if len(given) == 0 {
				return a.listMethods()
			}
			body := json.RawMessage("{}")
			if len(given) == 2 {
				var err error
				if body, err = a.JSONValue("the body", given[1], false); err != nil {
					return err
				}
			}
			if d, known := Declared[given[0]]; known && d.Action {
				return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
					answer, err := c.Do(ctx, given[0], body)
					if err != nil {
						return err
					}
					if given[0] == "registry.rotate" || given[0] == "registry.spare" || strings.HasSuffix(given[0], "_operator") {
						fmt.Fprintln(a.Err, "note: if an operator's key changes, "+BackUpNow)
					}
					return a.PrintJSON(answer)
				})
			}
			var result json.RawMessage
			return a.Ask(cmd, given[0], body, &result, func() { _ = a.PrintJSON(result) })
		},
	})
}

// listMethods prints what the machines of this build declare.
func (a *App) listMethods() error {
	type method struct {
		Method  string `json:"method"`
		Action  bool   `json:"action"`
		Summary string `json:"summary"`
	}
	var list []method
	var rows [][]string
	for _, name := range slices.Sorted(maps.Keys(Declared)) {
		d := Declared[name]
		list = append(list, method{name, d.Action, d.Summary})
		rows = append(rows, []string{name, map[bool]string{true: "action", false: "query"}[d.Action], d.Summary})
	}
	return a.Show(list, func(w io.Writer) { Table(w, "none", []string{"METHOD", "KIND", "WHAT IT DOES"}, rows) })
}

// methodName is how a refusal's advice names a method.
var methodName = lazyregexp.New(`\b[a-z]+\.[a-z_]+\b`)

// Typed puts a refusal's advice, which names methods, in this program's words.
func (a *App) Typed(fix string) string {
	if a.AllCommands != nil && methodName.MatchString(fix) {
		a.Commands, a.AllCommands = commandsOf(a.AllCommands()), nil
	}
	return methodName.ReplaceAllStringFunc(fix, func(name string) string {
		switch _, known := Declared[name]; {
		case a.Commands[name] != "":
			return "`" + a.Commands[name] + "`"
		case known:
			return "`deliberd call " + name + "`"
		}
		return name
	})
}

// commandsOf says which command calls a method.
func commandsOf(c *cobra.Command) map[string]string {
	out := map[string]string{}
	for _, method := range strings.Fields(c.Annotations[MethodNote]) {
		out[method] = c.CommandPath()
	}
	for _, child := range c.Commands() {
		for method, path := range commandsOf(child) { // order: one command a method
			out[method] = path
		}
	}
	return out
}
