package clustercmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// votersRule is who may change the voters, for the help of what does.
const votersRule = `
Each approval is weighted by the number of voters that the operator owns. A change
takes effect at a quorum: 2 of 2 or 3 voters, 3 of 4, 4 of 5 or 6, 5 of 7.
An operator that owns a quorum can make any change alone, including removing another
operator's last voter or replacing its key.`

// ApproveCommand is approve as far as it concerns changes of the cluster. The program extends it to requests.
func ApproveCommand(shared *cli.App) *cobra.Command {
	a := &app{shared}
	body := func(given []string) (membership.Approve, error) {
		return membership.Approve{Change: given[0], Unsigned: a.Unsigned}, nil
	}
	cmd := cli.Does(a.App, membership.KindApprove, "approve [ID]", "  deliberd approve --as ops-b\n  deliberd approve 01JD0000000000000000000000 --as ops-b",
		body,
		func(d membership.ApprovedData) {
			if d.Done {
				fmt.Fprintf(a.Out, "approved %s: the change is made\n", d.Change)
				return
			}
			fmt.Fprintf(a.Out, "approved %s\n", d.Change)
			a.printWaiting(d.Change, d.Standing)
		}, a.noteOnApproval)
	cmd.Long = `If ID is a change that another operator proposed, such as a change of the voters or the
operators, or an upgrade, approve it. A change takes no --yes, and a terminal asks only if
the ID also fits a request. Your approval may complete the change, so review it with
--dry-run first. "deliberd reject" says no.

Without ID, list the pending changes, operator quotas and constitutions, the
approvals each still needs, and what each change would do to f and to the
operators' power.
` + votersRule
	unsignedFlag(cmd, &a.Unsigned)
	approve := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if len(given) > 0 {
			return approve(cmd, given)
		}
		w, err := a.waiting(cmd)
		if err != nil {
			return err
		}
		return a.Show(w, func(io.Writer) { a.printAll(w) })
	}
	cmd.Annotations[cli.MethodNote] += " " + string(membership.QueryChanges) + " " + string(membership.QueryPreview) + " " + string(registry.QueryWanted)
	withdraw := cli.Does(a.App, membership.KindCancel, "withdraw CHANGE", "  deliberd approve withdraw 01JD0000000000000000000000 --as ops",
		func(given []string) (membership.Cancel, error) { return membership.Cancel{Change: given[0]}, nil },
		func(w membership.ExpiredData) {
			fmt.Fprintf(a.Out, "withdrawn: %s %s%s\n", w.What, w.Subject, cli.Yes(w.Remains, "; it still waits, because others have proposed it too"))
		})
	withdraw.Long = `Withdraw a change that you proposed, or that needs your consent. For an invitation use
"invite withdraw", and for an upgrade "upgrade withdraw". To withdraw your approval
of any change, use "deliberd reject".`
	cmd.AddCommand(withdraw)
	return a.withPreview(cli.StaleFlag(cmd), stepOf(membership.KindApprove, body), func(given []string) membership.PreviewParams {
		return membership.PreviewParams{Change: strings.Join(given, "")}
	})
}

// weighed is a change that waits, and how it would shift the power over the cluster.
type weighed struct {
	membership.Change
	Shifts []string           `json:"shifts,omitempty"`
	Effect *membership.Effect `json:"effect,omitempty"`
	// Warning says why there is no effect.
	Warning string `json:"warning,omitempty"`
}

// waits is all that waits for operators.
type waits struct {
	Changes []weighed         `json:"changes"`
	Quotas  []registry.Wanted `json:"quotas"`
	// Constitutions are versions that operators ask for.
	Constitutions []deliberatic.Ratified `json:"constitutions"`
}

func (a *app) waiting(cmd *cobra.Command) (waits, error) {
	out := waits{Changes: []weighed{}}
	var changes membership.ChangesAnswer
	quotas := registry.WantedList{Quotas: []registry.Wanted{}}
	law := deliberatic.ConstitutionView{Waiting: []deliberatic.Ratified{}}
	options := cli.Stale(cmd)
	err := a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		for _, q := range []struct {
			name string
			into any
		}{{string(registry.QueryWanted), &quotas}, {string(membership.QueryChanges), &changes}, {string(deliberatic.QueryConstitution), &law}} {
			if err := c.Query(ctx, q.name, struct{}{}, q.into, options...); err != nil {
				return a.OrStale(cmd, err)
			}
		}
		for _, change := range changes.Changes {
			w := weighed{Change: change}
			e, err := client.Query(ctx, c, membership.QueryPreview, membership.PreviewParams{Change: change.Change}, client.Stale())
			if err == nil {
				w.Shifts, w.Effect = e.Notes, &e
			} else {
				w.Warning = domaincheck.NoPreview(err)
			}
			out.Changes = append(out.Changes, w)
		}
		return nil
	})
	out.Quotas, out.Constitutions = quotas.Quotas, law.Waiting
	return out, err
}

func (a *app) printAll(w waits) {
	var rows [][]string
	for _, c := range w.Changes {
		rows = append(rows, []string{c.Change.Change, c.What, c.Subject, strings.Join(c.Approvals, ", "), strings.Join(c.Awaits, ", "), strings.Join(c.Waiting, ", "), cli.Until(c.ExpiresMS)})
	}
	if len(rows)+len(w.Quotas)+len(w.Constitutions) == 0 || len(rows) > 0 {
		cli.Table(a.Out, "nothing waits for approval", []string{"CHANGE", "WHAT", "SUBJECT", "APPROVED BY", "WAITS FOR APPROVAL BY", "AND A NEW BUILD ON", "EXPIRES"}, rows)
	}
	for _, c := range w.Changes {
		if c.Rejections != nil {
			fmt.Fprintf(a.Out, "\n%s: rejected by %s\n", c.Change.Change, cli.Cell(strings.Join(c.Rejections, ", ")))
		}
		if len(c.Awaits)+len(c.Waiting) == 0 {
			fmt.Fprintf(a.Out, "\n%s: lacks nothing any more; approve it again to make it\n", c.Change.Change)
		}
		if c.Warning != "" {
			a.Warn(cli.Visible(c.Title() + " (" + c.Change.Change + "): " + c.Warning))
		}
		if c.Effect != nil && (c.What != "upgrade" || len(c.Shifts) > 0) {
			fmt.Fprintf(a.Out, "\n%s: %s\n", c.Change.Change, cli.Visible(c.Title()))
			printEffect(a.Out, *c.Effect)
		}
	}
	a.printWanted(w.Quotas)
	for _, r := range w.Constitutions {
		fmt.Fprintf(a.Out, "constitution: %s\n  to read it: deliberd constitution show --version %d --as OPERATOR\n  to approve it: deliberd constitution ratify FILE --as OPERATOR\n", cli.RatifiedText(r), r.Version)
	}
}

// printWaiting says what a change that is not made yet waits for.
func (a *app) printWaiting(change string, s membership.Standing) {
	cli.Facts(a.Out, "approved for", fmt.Sprintf("%s, of %d needed", cli.Counted(s.Weight, "voter"), s.Needed), "waits for approval by", strings.Join(s.Awaits, ", "), "and for a new build on", strings.Join(s.Waiting, ", "))
	if s.Former {
		fmt.Fprintln(a.Out, "that counts the votes at the time of the proposal; to count only today's, reject the change and propose it again")
	}
	if len(s.Required) > 0 {
		fmt.Fprintf(a.Out, "next, every owner must approve, so %s: deliberd approve %s%s --as OPERATOR\n",
			cli.Cell(strings.Join(s.Required, " and ")), change, a.unsignedToo())
	} else if len(s.Awaits) > 0 {
		fmt.Fprintf(a.Out, "next, one of them: deliberd approve %s%s --as OPERATOR\n", change, a.unsignedToo())
	} else {
		fmt.Fprintln(a.Out, "next: install the new build there; the change is then made by itself")
	}
}
