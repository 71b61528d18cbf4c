package coalitioncmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
)

func (a *app) coalitionPlan() *cobra.Command {
	var tasks []string
	var decide time.Duration
	cmd := &cobra.Command{
		Use:   "plan COALITION",
		Short: "Have the host propose task assignments from the members' offers",
		Long: `Have the host propose task assignments, using the offers that every decider can see.
The deciders then answer with "deliberd coalition decide PLAN".`,
		Example: "  deliberd coalition plan dinner --decide-in 24h",
		Args:    cli.Args("COALITION"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				planned, err := o.Plan(ctx, given[0], decide, tasks...)
				for !cmd.Flags().Changed("decide-in") && decide > time.Minute && offersExpire(err) {
					decide /= 2
					planned, err = o.Plan(ctx, given[0], decide, tasks...)
				}
				if err != nil {
					return explainNoPlan(err, hostedTaskNames(cli.IDLookup{App: a.App, Cmd: cmd, Given: given}))
				}
				said, err := coalition.Read(planned.Accepted)
				if err != nil {
					return err
				}
				return a.Show(planned, func(w io.Writer) {
					showPlanned(w, said, planned.LeftOut, hostedTaskNames(cli.IDLookup{App: a.App, Cmd: cmd, Given: given}))
				})
			})
		},
	}
	cmd.Flags().StringSliceVar(&tasks, "task", nil, "plan only these tasks (default: all that can be planned)")
	cmd.Flags().DurationVar(&decide, "decide-in", 24*time.Hour, "time the deciders have to decide; if not given, it is halved while offers would expire first")
	return cli.AdminFlag(cmd)
}

func showPlanned(w io.Writer, said coalition.Message, left map[string]string, names taskNames) {
	set, _ := said.Body().(coalition.Propose) // a host that says something else has proposed nothing
	for _, p := range set.Plans {
		cli.Facts(w, "plan", p.PlanID)
		for _, a := range p.Assignments {
			fmt.Fprintf(w, "  %s does %s%s\n", member.Printable(a.Assignee, 128), a.TaskID, names.after(a.TaskID))
		}
	}
	for _, task := range slices.Sorted(maps.Keys(left)) {
		fmt.Fprintf(w, "left out: %s (%s)%s\n", task, strings.ReplaceAll(left[task], "_", " "), names.after(task))
	}
	cli.Facts(w, "until", set.DecisionDeadline)
	fmt.Fprintln(w, "next, each decider: deliberd coalition decide PLAN")
}

func (a *app) coalitionList() *cobra.Command {
	return cli.AdminFlag(&cobra.Command{
		Use:     "list [COALITION]",
		Short:   "List the Coalitions that your node created, or show one in detail",
		Example: "  deliberd coalition list\n  deliberd coalition list dinner",
		Args:    cli.Maybe("COALITION"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				if len(given) == 0 {
					return listed(ctx, a, o, "", showListed)
				}
				return listed(ctx, a, o, given[0], showDirected)
			})
		},
	})
}

func listed[T any](ctx context.Context, a *app, o *member.Operator, id string, text func(io.Writer, T)) error {
	raw, err := o.Coalitions(ctx, id)
	if err != nil {
		return err
	}
	var known T
	if err := json.Unmarshal(raw, &known); err != nil {
		return err
	}
	return a.Show(raw, func(w io.Writer) { text(w, known) })
}

func showListed(w io.Writer, all host.Listed) {
	var rows [][]string
	for _, c := range all.Coalitions {
		rows = append(rows, []string{c.Coalition, string(c.Stage), cli.Number(c.Events), c.CreatedAt, member.Printable(c.Goal, 60)})
	}
	cli.Table(w, "no Coalitions", []string{"COALITION", "STAGE", "EVENTS", "CREATED", "GOAL"}, rows)
}

func showDirected(w io.Writer, c host.Shown) {
	cli.Facts(w, "Coalition", c.Coalition, "goal", member.Printable(c.Goal, 200), "stage", string(c.Stage))
	var members, tasks, knocks [][]string
	for _, m := range c.Members {
		members = append(members, []string{member.Printable(m.Participant, 40), member.Printable(strings.Join(m.Roles, ", "), 60), cli.Yes(m.Accepted, "accepted")})
	}
	cli.Table(w, "nobody has joined", []string{"MEMBER", "ROLES", "CHARTER"}, members)
	for _, m := range c.Members {
		if m.Quarantined {
			cli.Facts(w, "quarantined", member.Printable(m.Participant, 128))
		}
	}
	for _, t := range c.Tasks {
		tasks = append(tasks, []string{t.Task, string(t.Status), member.Printable(t.Assignee, 40), member.Printable(t.Description, 60)})
	}
	cli.Table(w, "no tasks", []string{"TASK", "STATUS", "ASSIGNEE", "WHAT"}, tasks)
	if c.Seats > 0 {
		cli.Facts(w, "seats left by the short code", cli.Number(c.Seats))
	}
	for _, k := range c.Knocks {
		knocks = append(knocks, []string{k.Knock, cli.Stamp(k.Since), member.Printable(k.Name, 80)})
	}
	if c.Listed || len(knocks) > 0 {
		cli.Table(w, "nobody knocks", []string{"KNOCK", "SINCE", "NAME"}, knocks)
	}
}
