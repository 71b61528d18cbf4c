package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/machine"
)

// declaration is what a machine says of one of its methods.
type declaration struct {
	summary string
	action  bool            // else a query
	schema  json.RawMessage // of the body or the parameters
}

// declared is what the machines declare, by method.
var declared = func() map[string]declaration {
	out := map[string]declaration{}
	for _, m := range standard.Machines() {
		for _, k := range m.Kinds() {
			out[k.Name] = declaration{k.Summary, true, k.Schema}
		}
		for _, q := range m.Queries() {
			out[q.Name] = declaration{q.Summary, false, q.Schema}
		}
	}
	return out
}()

// methodNote is the annotation of a command that names the method it calls.
const methodNote = "method"

// calls makes a command of a declared method. Its short text is the
// declaration's; the words behind the first in use are its arguments, those in
// brackets may be left out.
func calls(method, use, example string, run func(cmd *cobra.Command, given []string) error) *cobra.Command {
	names := strings.Fields(use)[1:]
	check := args(names...)
	if n := len(names); n > 0 && strings.HasPrefix(names[n-1], "[") {
		names[n-1] = strings.Trim(names[n-1], "[]")
		check = maybe(names...)
	}
	return &cobra.Command{
		Use: use, Short: strings.TrimSuffix(declared[method].summary, "."), Example: example, Args: check, RunE: run,
		Annotations: map[string]string{methodNote: method},
	}
}

// does makes the command that sends a kind of action: body reads it off the
// arguments and flags, text prints the answer for people.
func does[B, R any](a *app, kind machine.ActionOf[B, R], use, example string, body func(given []string) (B, error), text func(R),
	checks ...func(context.Context, *client.Client, B) error) *cobra.Command {
	return calls(string(kind), use, example, func(cmd *cobra.Command, given []string) error {
		b, err := body(given)
		if err != nil {
			return err
		}
		return a.call(cmd, func(ctx context.Context, c *client.Client) error {
			for _, check := range checks { // against the cluster's state, before signing
				err := check(ctx, c, b)
				if done, ok := errors.AsType[inPlace[R]](err); ok {
					return done.show(a, text)
				}
				if err != nil {
					return err
				}
			}
			result, answer, err := client.Do(ctx, c, kind, b)
			if err != nil {
				return err
			}
			return a.show(answer, func(io.Writer) { text(result) })
		})
	})
}

// asks makes the command that runs a query, with the flag --stale.
func asks[P, R any](a *app, query machine.QueryOf[P, R], use, example string, params func(given []string) (P, error), text func(R)) *cobra.Command {
	return staleFlag(calls(string(query), use, example, func(cmd *cobra.Command, given []string) error {
		p, err := params(given)
		if err != nil {
			return err
		}
		var result R
		return a.ask(cmd, string(query), p, &result, func() { text(result) })
	}))
}

// callCommand sends any action and runs any query by its method's name.
func (a *app) callCommand() *cobra.Command {
	return staleFlag(&cobra.Command{
		Use:   "call [METHOD [JSON]]",
		Short: "Submit any action or run any query by its method name",
		Long: `Submit any action or run any query by its method name, including methods that have
no command of their own. Pass the body or parameters as JSON or @FILE.

Without METHOD, list the actions and queries. The method "rpc.discover" returns all
methods with their schemas.`,
		Example:     `  deliberd call acp.configure '{"hypotheses":"respond"}' --as ops` + "\n" + `  deliberd call registry.list --as ada`,
		Annotations: map[string]string{methodNote: "rpc.discover"},
		Args: func(cmd *cobra.Command, given []string) error {
			if len(given) == 0 {
				return nil
			}
			return maybe("METHOD", "JSON")(cmd, given)
		},
		RunE: func(cmd *cobra.Command, given []string) error {
			if len(given) == 0 {
				return a.listMethods()
			}
			body := json.RawMessage("{}")
			if len(given) == 2 {
				var err error
				if body, err = a.jsonValue("the body", given[1], false); err != nil {
					return err
				}
			}
			if d, known := declared[given[0]]; known && d.action {
				return a.call(cmd, func(ctx context.Context, c *client.Client) error {
					answer, err := c.Do(ctx, given[0], body)
					if err != nil {
						return err
					}
					return a.printJSON(answer)
				})
			}
			var result json.RawMessage
			return a.ask(cmd, given[0], body, &result, func() { _ = a.printJSON(result) })
		},
	})
}

// listMethods prints what the machines of this build declare.
func (a *app) listMethods() error {
	type method struct {
		Method  string `json:"method"`
		Action  bool   `json:"action"`
		Summary string `json:"summary"`
	}
	var list []method
	var rows [][]string
	for _, name := range slices.Sorted(maps.Keys(declared)) {
		d := declared[name]
		list = append(list, method{name, d.action, d.summary})
		rows = append(rows, []string{name, map[bool]string{true: "action", false: "query"}[d.action], d.summary})
	}
	return a.show(list, func(w io.Writer) { table(w, "none", []string{"METHOD", "KIND", "WHAT IT DOES"}, rows) })
}

// methodName is how a refusal's advice names a method.
var methodName = regexp.MustCompile(`\b[a-z]+\.[a-z_]+\b`)

// typed puts a refusal's advice, which names methods, in this program's words.
func typed(fix string) string {
	commands := commandsOf((&app{}).root())
	return methodName.ReplaceAllStringFunc(fix, func(name string) string {
		switch _, known := declared[name]; {
		case commands[name] != "":
			return "`" + commands[name] + "`"
		case known:
			return "`deliberd call " + name + "`"
		}
		return name
	})
}

// commandsOf says which command calls a method.
func commandsOf(c *cobra.Command) map[string]string {
	out := map[string]string{}
	for _, method := range strings.Fields(c.Annotations[methodNote]) {
		out[method] = c.CommandPath()
	}
	for _, child := range c.Commands() {
		for method, path := range commandsOf(child) { // order: one command a method
			out[method] = path
		}
	}
	return out
}
