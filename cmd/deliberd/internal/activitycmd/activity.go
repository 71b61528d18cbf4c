// Package activitycmd has the command activity, which shows, exports and verifies what agents and operators have done.
package activitycmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/machine"
)

const (
	pageItems = 1000
	// silence is how long an agent has sent nothing before it is named. It is longer than a weekend.
	silence = 3 * 24 * time.Hour
)

// Hooks are the hooks that are installed on this machine.
type Hooks struct {
	Flags func() [][]string               // the flags of each
	Send  func(context.Context, *cli.App) // sends their unsent calls
}

// review is one run of the command.
type review struct {
	app          *cli.App
	hooks        Hooks
	client       *client.Client
	filter       activity.Filter
	since, until string
	limit        int
	export       string
}

// Command returns the command activity.
func Command(shared *cli.App, hooks Hooks) *cobra.Command {
	r := &review{app: shared, hooks: hooks}
	cmd := &cobra.Command{
		Use:   "activity",
		Short: "Show or export what agents and operators have done",
		Long: `Show the last 7 days as a timeline for each run of an agent: its calls, who decided on
them, and the uses of standing approvals. Changes to people, rules and nodes follow, with
gaps and the agents that have gone silent. Times are in UTC.

The command first sends this machine's unsent calls. Without settings it reads the cluster
of the installed hook, or the local node. You see your own and your agents' calls, and an
operator sees those of all its principals.

--export writes every matching item with its proof, for "deliberd activity verify".`,
		Example: `  deliberd activity
  deliberd activity --person kim --project shop --since 24h
  deliberd activity --kind admin --as ops
  deliberd activity --since 2026-01-05 --until 2026-01-12 --export week.csv`,
		Args:        cli.Args(),
		Annotations: map[string]string{cli.MethodNote: string(activity.QueryActivity) + " " + string(activity.QueryAgents)},
		RunE:        r.run,
	}
	r.declare(cmd)
	orLocal := shared.OrLocalReader(cmd).PersistentPreRunE
	cmd.PersistentPreRunE = func(cmd *cobra.Command, given []string) error {
		if err := r.adoptHook(cmd); err != nil {
			return err
		}
		return orLocal(cmd, given)
	}
	cmd.AddCommand(verifyCommand(shared))
	return cmd
}

// adoptHook takes the cluster and the identity from an installed hook, unless the settings name a
// cluster or the hook uses the local node.
func (r *review) adoptHook(cmd *cobra.Command) error {
	if err := r.app.Load(cmd); err != nil || r.app.NamesCluster("") {
		return err
	}
	local, _ := cli.LocalConfig() // without a home directory there is no hook either
	for _, flags := range r.hooks.Flags() {
		if slices.Contains(flags, local) {
			continue
		}
		for _, name := range []string{"config", "node", "as", "cacert", "accept-recovery"} {
			if at := slices.Index(flags, "--"+name); at >= 0 && at+1 < len(flags) && !cmd.Flags().Changed(name) {
				if err := cmd.Flags().Set(name, flags[at+1]); err != nil {
					return err
				}
			}
		}
		break
	}
	return nil
}

func (r *review) run(cmd *cobra.Command, _ []string) (err error) {
	if err := r.settle(cmd, time.Now()); err != nil {
		return err
	}
	if r.client, err = r.app.Dial(false); err != nil {
		return err
	}
	ctx := cmd.Context()
	if _, err := r.agents(ctx); err != nil { // it starts a local node, which no sender does
		return err
	}
	r.hooks.Send(ctx, r.app)
	if r.export != "" {
		return r.writeExport(ctx)
	}
	t, err := r.read(ctx)
	if err != nil {
		return err
	}
	return r.app.Show(t, func(w io.Writer) {
		t.print(w)
		if team, err := cli.TeamFile(); err == nil && cli.Exists(team) {
			fmt.Fprintln(w, "\nA laptop reads only its own agent's calls. A lead sees the whole team in the console.")
		}
	})
}

// query gives each request its own --timeout, since an export may take many.
func (r *review) query(ctx context.Context, name string, params, out any) error {
	ctx, cancel := context.WithTimeout(ctx, r.app.Timeout)
	defer cancel()
	return r.client.Query(ctx, name, params, out)
}

// agents lists those that have reported calls.
func (r *review) agents(ctx context.Context) ([]activity.Agent, error) {
	var list activity.AgentList
	err := r.query(ctx, string(activity.QueryAgents), activity.AgentsParams{Owner: r.filter.Owner}, &list)
	return list.Agents, err
}

// Timeline is what the command prints.
type Timeline struct {
	Filter activity.Filter `json:"filter"`
	Items  []activity.Item `json:"items"`          // newest first
	More   bool            `json:"more,omitempty"` // --limit has left out older ones
	// Silent has the agents whose last batch is more than three days old.
	Silent     []activity.Agent `json:"silent,omitempty"`
	ArchivedMS machine.Stamp    `json:"archived_ms,omitempty"`
}

func (r *review) read(ctx context.Context) (*Timeline, error) {
	t := &Timeline{Filter: r.filter, Items: []activity.Item{}}
	params := activity.Params{Filter: r.filter, Limit: new(min(r.limit+1, pageItems))}
	for more := true; more && len(t.Items) <= r.limit; {
		var page activity.Page
		if err := r.query(ctx, string(activity.QueryActivity), params, &page); err != nil {
			return nil, err
		}
		t.Items, t.ArchivedMS = append(t.Items, page.Items...), max(t.ArchivedMS, page.ArchivedMS)
		params.Cursor, more = page.Next, page.Next != ""
	}
	if t.More = len(t.Items) > r.limit; t.More {
		t.Items = t.Items[:r.limit]
	}
	agents, err := r.agents(ctx)
	f := r.filter
	if f.Kind != "" && f.Kind != activity.KindGap || f.Run != "" || f.Project != "" || f.Result != "" || f.Search != "" {
		return t, err
	}
	for _, agent := range agents {
		if time.Since(time.UnixMilli(int64(agent.LastMS))) > silence && (f.Actor == "" || f.Actor == agent.ID) {
			t.Silent = append(t.Silent, agent)
		}
	}
	return t, err
}
