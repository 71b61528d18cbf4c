package coalitioncmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

func (a *app) coalitionCommand() *cobra.Command {
	c := cli.Group("coalition", "Coalition: personal agents plan together, and their owners decide",
		`  deliberd coalition create "Find two hours next week" --deciders p1,p2 --for 48h
  deliberd coalition join "LINK"
  deliberd coalition need "two hours" "book a room by Friday"
  deliberd coalition offer room --minutes 10
  deliberd coalition decide plan`,
		a.coalitionCreate(), a.coalitionInvite(), a.coalitionEnroll(), a.coalitionNeed(), a.coalitionOriginate(), a.coalitionPlan(), a.coalitionList(), a.coalitionAdmit(), a.coalitionRespond(),
		a.coalitionQuarantine(),
		a.coalitionKnock(), a.coalitionJoin(), a.coalitionAccept(), a.coalitionWatch(), a.coalitionShow(), a.coalitionSkills(), a.coalitionSay(), a.coalitionOffer(), a.coalitionDecide(),
		a.coalitionCommit(), a.coalitionApprove(), a.coalitionDone(), a.coalitionLeave(), a.coalitionExport(), a.coalitionVerify(), a.coalitionConform())
	c.Long = `Coalition Protocol: personal agents plan together, and each agent's owner decides.

A node's operator creates and manages Coalitions (create, invite, admit, respond,
need, originate, plan, quarantine, list) and distributes the invitations.
Participants use the other commands, which keep their state in a membership
directory (--in) and work with any host that implements the protocol.

In place of an ID, give words of a Coalition's goal, of a task or of a question.`
	c.PersistentFlags().String("in", "coalition", "membership directory, which holds your keys, token and receipts")
	return c
}

func (a *app) coalitionCreate() *cobra.Command {
	var deciders, rules, roles, trusted []string
	var life time.Duration
	var bound string
	cmd := &cobra.Command{
		Use:   "create GOAL",
		Short: "Create a Coalition on your node and print an invitation for each decider",
		Long: `Create a Coalition on your node and print an invitation link for each decider.

Send each link only to its participant: anyone who has the link can join. The
operators of all nodes in the cluster can read everything that the host can read.`,
		Example: `  deliberd coalition create "Find two hours next week" --deciders p1,p2,p3 --for 48h --rule "no weekends"`,
		Args:    cli.Args("GOAL"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if len(deciders) == 0 {
				return cli.Usage("a Coalition needs --deciders, the participants who decide plans")
			}
			c := coalition.Charter{Goal: given[0], Rules: append([]string{}, rules...), Deciders: deciders, CountTrusted: trusted, Deadline: time.Now().Add(life).UTC().Format(time.RFC3339)}
			for _, r := range roles {
				id, required := strings.CutSuffix(r, "!")
				c.Roles = append(c.Roles, coalition.CharterRole{ID: id, Required: required})
			}
			if bound != "" {
				withPack(&c, bound, cmd.Flags().Changed("roles"))
			}
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				made, err := o.Create(ctx, c)
				if err != nil {
					return err
				}
				if bound != "" {
					return a.showBound(ctx, o, made)
				}
				return a.showInvited(made)
			})
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&deciders, "deciders", nil, "participants who decide on plans; each gets an invitation (required)")
	f.DurationVar(&life, "for", 24*time.Hour, "time until the Coalition's deadline")
	f.StringArrayVar(&rules, "rule", nil, "a rule of the charter (repeatable)")
	f.StringSliceVar(&roles, "roles", []string{"member"}, "roles that members can hold; a role written as ROLE! must be filled before planning starts")
	f.StringSliceVar(&trusted, "count-trusted", nil, "participants allowed to learn the size of a private set intersection without its elements")
	f.StringVar(&bound, "pack", "", "installed Discipline Pack to bind, as NAME (your operator's default version) or NAME@VERSION; its roles replace the default of --roles")
	return cli.AdminFlag(cmd)
}

func (a *app) showInvited(made member.Invited) error {
	return a.Show(made, func(w io.Writer) {
		cli.Facts(w, "Coalition", made.CoalitionID)
		for _, i := range made.Invitations {
			fmt.Fprintf(w, "%s joins with:\n  deliberd coalition join %q\n", i.Participant, i.Link)
		}
	})
}

func (a *app) coalitionInvite() *cobra.Command {
	return cli.AdminFlag(&cobra.Command{
		Use:     "invite COALITION PARTICIPANT",
		Short:   "Invite another participant to a Coalition that your node created",
		Example: "  deliberd coalition invite dinner p4",
		Args:    cli.Args("COALITION", "PARTICIPANT"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				made, err := o.Invite(ctx, given[0], given[1])
				if err != nil {
					return err
				}
				return a.showInvited(made)
			})
		},
	})
}

func (a *app) coalitionOriginate() *cobra.Command {
	var to, sources []string
	cmd := &cobra.Command{
		Use:   "originate COALITION TYPE PAYLOAD",
		Short: "Send a host message: charter, need, query, propose, tension or dissolve",
		Long: `Send a message as the Coalition's host. TYPE is charter, need, query, propose,
tension or dissolve. PAYLOAD is a JSON object or @FILE; the host fills in omitted
IDs, revisions and created_at.

By default all members see the message. --to restricts it to the named
participants. A query must reach exactly one member.`,
		Example: `  deliberd coalition originate 01JD0000000000000000000000 need '{"description":"cook for five","requirements":[],"window":{"start":"2027-01-08T17:00:00Z","end":"2027-01-08T20:00:00Z"}}'`,
		Args:    cli.Args("COALITION", "TYPE", "PAYLOAD"),
		RunE: func(cmd *cobra.Command, given []string) error {
			payload, err := a.JSONValue("PAYLOAD", given[2], false)
			if err != nil {
				return err
			}
			scope := &coalition.Scope{Audience: coalition.Everybody}
			if len(to) > 0 {
				scope = &coalition.Scope{Audience: coalition.Participants, Participants: to}
			} else if len(sources) > 0 {
				scope = nil
			}
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				m, err := o.Originate(ctx, given[0], coalition.Type("coalition."+strings.ToLower(given[1])), payload, scope, sources...)
				if err != nil {
					return explainPayload(err, strings.ToLower(given[1]), payload)
				}
				return a.Show(json.RawMessage(m.Text()), func(w io.Writer) {
					cli.Facts(w, "event", m.EventID, "entry", cli.Number(m.Seq))
					if need, ok := m.Body().(coalition.Need); ok {
						cli.Facts(w, "task", need.NeedID)
					}
				})
			})
		},
	}
	cmd.Flags().StringSliceVar(&to, "to", nil, "show the message only to these participants")
	cmd.Flags().StringSliceVar(&sources, "source", nil, "ID of an event that the message derives from; only members who can see that event see the message")
	return cli.AdminFlag(cmd)
}
