package decidecmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/membership"
)

const approveHelp = `Show a request that waits for you, such as a tool call, and approve it, whichever protocol
holds it. ID is printed by exec, the gate and the SDKs, and "deliberd inbox" lists it as
SUBJECT. Your approval signs the call that is shown, so it counts for no other.

The command asks before it signs. To answer a request from a script, or without the
question, add --yes. Afterwards the command says whether the request is approved, or what
it still waits for. "deliberd reject" says no.

Without a configured cluster, it uses the local node of "gate init" and "hook install".

`

const rejectHelp = `Show a request that waits for you, such as a tool call, and reject it, whichever protocol
holds it. Your reason is recorded, except in the confirmation of a Deliberatic round, and
the requester gets it with a refusal.

In ACP, a no counts towards the quorum, and the heavier side then wins.

A vote continues after your no if the others can still approve. A no replaces your earlier
vote while the round is open. If you may veto the request, and have voted or cannot vote,
this command vetoes it; after your no, it does so only when you confirm that in a terminal.

If the request is an approved push that its git server has not used, this withdraws your approval at once.
If you then approve the same push again under the same rule, that yes is final.

It takes the same IDs as "deliberd approve", and likewise asks first, unless you add --yes.

An operator can also reject a pending change of the cluster, without a question or a reason.
The change ends once the other operators cannot approve it.`

// ApproveCommands returns approve and reject. changes is the operators' approve command: it is extended
// to requests, and keeps whatever names a change of the cluster. anyID completes an ID among both.
func ApproveCommands(shared *cli.App, changes *cobra.Command, anyID cli.IDKind) []*cobra.Command {
	a := &app{shared}
	return cli.InGroup(cli.GroupDecide, a.OrLocal(a.approveCommand(changes, anyID)), a.OrLocal(a.rejectCommand(anyID)))
}

func (a *app) approveCommand(cmd *cobra.Command, anyID cli.IDKind) *cobra.Command {
	r := &reply{app: a, approves: true}
	cmd.Use, cmd.Short = "approve [ID]", "Show a waiting call and approve it, or approve an operator's change"
	cmd.Long = approveHelp + cmd.Long
	cmd.Example = "  deliberd approve ada/01JD0000000000000000000000 --as kim\n" + cmd.Example
	r.flags(cmd)
	dryRun := cmd.Flags().Lookup("dry-run")
	dryRun.Usage = "send nothing, and show the request, or what the change would do to f, operators, devices and webhooks"
	approveChange := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if len(given) == 0 {
			if hasRequestFlags(cmd) { // a script's variable may be empty
				return &cli.UsageError{Message: "--yes, --call and --reason need an ID", Fix: "take one from `deliberd inbox`"}
			}
			if err := approveChange(cmd, given); err != nil {
				return err
			}
			a.noteWaitingCalls(cmd)
			return nil
		}
		r.dryRun = dryRun.Value.String() == "true"
		return r.toEither(cmd, given, anyID, approveChange)
	}
	return cmd
}

// toEither answers the request that the argument names, or leaves a change of the cluster to another command.
func (p *reply) toEither(cmd *cobra.Command, given []string, anyID cli.IDKind, toChange func(*cobra.Command, []string) error) (err error) {
	p.app.Answering = !p.dryRun
	defer func() { err = p.app.OrStale(cmd, err) }()
	named, err := targetOf(cli.IDLookup{App: p.app.App, Cmd: cmd, Given: given}, anyID)
	switch {
	case err != nil:
		return err
	case !named.isChange, named.unknown && !p.approves:
		return p.run(cmd, named.id)
	case named.confusable != nil:
		if err := p.confirmChange(cmd.Context(), given[0], *named.confusable); err != nil {
			return err
		}
	}
	return toChange(cmd, []string{named.id})
}

func (p *reply) rejectChange(cmd *cobra.Command, given []string) error {
	if p.dryRun {
		return cli.Usage("`deliberd approve %s --dry-run` shows a change of the cluster", given[0])
	}
	return p.app.Call(cmd, func(ctx context.Context, c *client.Client) error {
		no, answer, err := client.Do(ctx, c, membership.KindReject, membership.Reject{Change: given[0]})
		if err != nil {
			return err
		}
		return p.app.Show(answer, func(w io.Writer) {
			state := "the other operators can still approve it"
			if no.Ended {
				state = "the change has ended"
			}
			fmt.Fprintf(w, "rejected %s %s: %s\n", cli.Visible(no.What), cli.Visible(no.Subject), state)
		})
	})
}

func (a *app) rejectCommand(anyID cli.IDKind) *cobra.Command {
	r := &reply{app: a}
	cmd := &cobra.Command{
		Use:     "reject ID",
		Short:   "Show a waiting call and reject it, or reject an operator's change",
		Long:    rejectHelp,
		Example: `  deliberd reject ada/01JD0000000000000000000000 --reason "not on a Friday" --as kim`,
		Args:    cli.Args("ID"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return r.toEither(cmd, given, anyID, r.rejectChange)
		},
		Annotations: map[string]string{cli.MethodNote: string(membership.KindReject)},
	}
	r.flags(cmd)
	cmd.Flags().BoolVar(&r.dryRun, "dry-run", false, "show the request, and send nothing")
	return cmd
}

// noteWaitingCalls keeps a list of the operators' changes from suggesting that nothing else waits.
func (a *app) noteWaitingCalls(cmd *cobra.Command) {
	if a.JSON {
		return
	}
	var asks []client.Ask
	_ = a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) { // the list is complete without the note
		asks, _, err = c.Inbox(ctx, 0, "", client.Stale())
		return err
	})
	calls := map[string]bool{}
	for _, ask := range asks {
		if ask.Call != nil {
			calls[ask.Subject] = true
		}
	}
	if len(calls) > 0 {
		fmt.Fprintf(a.Err, "note: this list has only operators' changes; `deliberd inbox` has %s for you\n",
			cli.Counted(len(calls), "tool call"))
	}
}
