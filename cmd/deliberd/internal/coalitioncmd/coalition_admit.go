package coalitioncmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition/member"
)

func (a *app) coalitionAdmit() *cobra.Command {
	var seats int
	var listed bool
	var how member.Admittance
	cmd := &cobra.Command{
		Use:   "admit COALITION",
		Short: "Admit participants by short code, or allow join requests",
		Long: `Admit participants who have no personal invitation.

--seats creates a short code that admits that many participants and invalidates
the previous code. --listed shows the Coalition's goal to unauthenticated clients
and lets them ask to join ("knock"). List these requests with "deliberd coalition
list COALITION" and answer them with "deliberd coalition respond".

Settings without a flag stay unchanged.`,
		Example: `  deliberd coalition admit fair --seats 20
  deliberd coalition admit fair --seats 0 --listed=false`,
		Args: cli.Args("COALITION"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if cmd.Flags().Changed("seats") {
				how.Seats = &seats
			}
			if cmd.Flags().Changed("listed") {
				how.Listed = &listed
			}
			if how.Seats == nil && how.Listed == nil && how.Roles == nil {
				return cli.Usage("say what changes: --seats, --listed or --role")
			}
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				way, err := o.Admit(ctx, given[0], how)
				if err != nil {
					return err
				}
				return a.Show(way, func(w io.Writer) {
					cli.Facts(w, "Coalition", given[0], "code", way.Code)
					if way.Code != "" {
						fmt.Fprintf(w, "everybody joins with --code %s at a node of the cluster, or with:\n  deliberd coalition join %q\n", way.Code, way.Link)
					}
				})
			})
		},
	}
	cmd.Flags().IntVar(&seats, "seats", 0, "create a short code that admits this many participants; 0 only invalidates the current code")
	cmd.Flags().BoolVar(&listed, "listed", false, "show the goal to unauthenticated clients and accept their join requests")
	cmd.Flags().StringSliceVar(&how.Roles, "role", nil, "roles that participants admitted from now on may take (initially: any)")
	return cli.AdminFlag(cmd)
}

func (a *app) coalitionRespond() *cobra.Command {
	return cli.AdminFlag(&cobra.Command{
		Use:   "respond COALITION KNOCK yes|no",
		Short: "Accept or decline a join request",
		Long: `Accept or decline a join request (knock). "deliberd coalition list COALITION" shows
the pending requests. Accepting one admits one participant, once.`,
		Example: "  deliberd coalition respond fair Zoe yes",
		Args:    cli.Args("COALITION", "KNOCK", "yes|no"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if given[2] != "yes" && given[2] != "no" {
				return cli.Usage("the answer is %q, not yes or no", given[2])
			}
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				if err := o.Respond(ctx, given[0], given[1], given[2] == "yes"); err != nil {
					return err
				}
				return a.Show(map[string]string{"knock": given[1], "answer": given[2]}, func(w io.Writer) { cli.Facts(w, "knock", given[1], "answer", given[2]) })
			})
		},
	})
}

func (a *app) coalitionKnock() *cobra.Command {
	var name, after string
	cmd := &cobra.Command{
		Use:   "knock [COALITION]",
		Short: "Ask to join a Coalition, or list those that accept join requests",
		Long: `Ask the creator of a Coalition to admit you. Run the same command again to see the
answer; if the request was accepted, it prints the invitation.

Without COALITION, list the cluster's Coalitions that accept join requests.`,
		Example: "  deliberd coalition knock --node https://node.example:7700\n  deliberd coalition knock 01JD0000000000000000000000 --name \"Ada Lovelace\"",
		Args:    cli.Maybe("COALITION"),
		RunE: func(cmd *cobra.Command, given []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
			defer cancel()
			cfg := member.Config{Nodes: a.Cfg.Node}
			var err error
			if cfg.HTTP, err = a.HTTP(); err != nil {
				return err
			}
			if len(given) == 0 {
				all, err := member.List(ctx, cfg, after)
				if err != nil {
					return err
				}
				return a.Show(all, func(w io.Writer) { showOpen(w, all) })
			}
			if name == "" {
				return cli.Usage("say who you are, for the opener: --name")
			}
			if cfg.Dir, err = cmd.Flags().GetString("in"); err != nil {
				return err
			}
			said, err := member.Knock(ctx, cfg, given[0], name)
			if err != nil {
				return err
			}
			return a.Show(said, func(w io.Writer) { showAnswer(w, said) })
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "your name, shown to the Coalition's creator (required with COALITION)")
	cmd.Flags().StringVar(&after, "after", "", "continue the list after this Coalition ID")
	return cmd
}

func showOpen(w io.Writer, all member.Listed) {
	var rows [][]string
	for _, l := range all.Coalitions {
		rows = append(rows, []string{member.Printable(l.CoalitionID, 40), member.Printable(l.Goal, 100)})
	}
	cli.Table(w, "no Coalition accepts requests to join", []string{"COALITION", "GOAL"}, rows)
	if all.Next != "" {
		fmt.Fprintln(w, "more: --after", member.Printable(all.Next, 40))
	}
}

func showAnswer(w io.Writer, said member.Answer) {
	cli.Facts(w, "answer", said.Answer)
	switch said.Answer {
	case "waiting":
		fmt.Fprintln(w, "next: the same command again, once the opener has answered")
	case "yes":
		fmt.Fprintf(w, "next: deliberd coalition join %q\n", said.Link)
	}
}
