package clustercmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func (a *app) retentionCommand() *cobra.Command {
	return cli.Group("retention", "Archive old decisions, and erase names and texts",
		"  deliberd retention set 90d --as ops\n  deliberd retention erase principal pat --as ops\n  deliberd retention status --as ops",
		a.retentionSet(), a.retentionErase(), a.retentionStatus(), a.retentionCompact())
}

func (a *app) retentionSet() *cobra.Command {
	var policy archive.Policy
	cmd := cli.Does(a.App, membership.KindRetain, "set AGE|off", "  deliberd retention set 90d --as ops\n  deliberd retention set off --as ops",
		func(given []string) (archive.Policy, error) {
			if strings.EqualFold(given[0], "off") {
				return policy, nil
			}
			age, err := input.Duration(given[0])
			if err != nil || age < time.Second {
				return policy, cli.Usage("AGE is %q; give a duration of at least one second, such as 90d, or off", given[0])
			}
			policy.AfterMS = age.Milliseconds()
			return policy, nil
		},
		func(p membership.Proposal) {
			a.printRetentionChange(p, "retention is now "+retentionText(policy.AfterMS))
		})
	cmd.Long = `Set the age at which ended decisions leave the state and move to archive files in each
node's data directory. Archived decisions no longer appear in lists. They can be read
by id and proven at any node that has the file, and offline with "deliberd archive".

Operators that own a quorum of the voters must approve.`
	return cmd
}

func (a *app) retentionErase() *cobra.Command {
	erases := func(kind machine.ActionOf[membership.Erase, membership.Proposal]) *cobra.Command {
		return cli.Does(a.App, kind, "erase KIND ID", "  deliberd retention erase principal pat --as ops\n  deliberd retention erase agora ada/pay-rise --as ops",
			func(given []string) (archive.Subject, error) {
				kind, err := subjectKind(given[0], archive.Principal, archive.Activity)
				return archive.Subject{Kind: kind, ID: given[1]}, err
			},
			func(p membership.Proposal) {
				a.printRetentionChange(p, "the erasure of "+cli.Visible(p.Subject)+" has begun\nnext: deliberd retention status shows when it is complete")
			})
	}
	cmd := erases(membership.KindErase)
	known, leftBehind := cmd.RunE, cmd.Flags().Bool("left-behind", false, "erase a decision that only archive files from before a restore hold")
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if *leftBehind {
			return erases(membership.KindEraseLeftBehind).RunE(cmd, given)
		}
		err := known(cmd, given)
		if client.CodeOf(err) == machine.CodeNotFound && given[0] != archive.Principal {
			return cli.Advise(err, "%s; if a restore has left it behind in an archive file, add --left-behind", a.DescribeTyped(err).Fix)
		}
		return err
	}
	cmd.Long = `Erase text from every node's state, log, snapshots and archive files. This cannot be undone.

KIND principal erases an agent's or a human's display name, the names of its devices and
clients, the reason for its revocation, and the calls that it and its agents have reported.
KIND activity erases those of one day, AGENT@YYYY-MM-DD. KIND acp, agora, deliberatic or bounce
erases all records and events of an ended decision. KIND coalition erases an ended Coalition or
room, and leaves a stub for each message. Ids and hashes stay, so all other proofs hold.
Exports and backups that were made earlier are not changed.

Operators that own a quorum of the voters must approve.`
	return cmd
}

// subjectKind reads the protocol of a decision, or one of the other words.
func subjectKind(text string, others ...string) (string, error) {
	kind, err := input.Keyword(text, append(others, "acp", "agora", "deliberatic", "bounce", "coalition", "round")...)
	if err != nil {
		return "", cli.Usage("KIND is %q, %s", text, err)
	} else if kind == "round" { // as the command for Deliberatic is named
		kind = "deliberatic"
	}
	return kind, nil
}

func (a *app) printRetentionChange(p membership.Proposal, done string) {
	if p.Done {
		fmt.Fprintln(a.Out, done)
		return
	}
	fmt.Fprintf(a.Out, "proposed as change %s\n", p.Change)
	a.printWaiting(p.Change, p.Standing)
}

func retentionText(afterMS int64) string {
	age, day := time.Duration(afterMS)*time.Millisecond, 24*time.Hour
	switch {
	case age == 0:
		return "off"
	case age%day == 0:
		return fmt.Sprintf("%dd", age/day)
	}
	return age.String()
}

func (a *app) retentionStatus() *cobra.Command {
	cmd := cli.Asks(a.App, retention.QueryStatus, "status", "  deliberd retention status --as ops",
		func([]string) (retention.StatusParams, error) { return retention.StatusParams{}, nil },
		func(s retention.Status) {
			cli.Facts(a.Out, "retention", retentionText(s.AfterMS), "archived", cli.Counted(s.Decisions, "decision")+" in "+cli.Counted(s.Segments, "file"))
			var rows [][]string
			for _, e := range s.Erasures {
				state := "complete"
				if !e.Complete {
					state = "waits for " + strings.Join(e.Waiting, ", ")
				}
				rows = append(rows, []string{cli.Number(e.Number), e.Kind, e.ID, cli.Stamp(e.Approved), state})
			}
			cli.Table(a.Out, "nothing is erased", []string{"ERASURE", "KIND", "ID", "APPROVED", "STATE"}, rows)
		})
	cmd.PostRunE = func(cmd *cobra.Command, _ []string) error { return a.Call(cmd, a.printArchiveProblems) }
	return cmd
}

// printArchiveProblems adds what only the node knows: which of its files are unwritten or missing.
func (a *app) printArchiveProblems(ctx context.Context, c *client.Client) error {
	w := a.Out
	if a.JSON {
		w = a.Err
	}
	st, err := c.Status(ctx)
	if err != nil {
		fmt.Fprintf(a.Err, "warning: the node did not say whether it has its archive files: %v\n", err)
	}
	for _, p := range st.Problems {
		if strings.HasPrefix(p.Code, "archive_") {
			fmt.Fprintf(w, "problem at this node (%s): %s\n  fix: %s\n", p.Code, cli.Visible(p.Message), cli.Visible(p.Fix))
		}
	}
	return nil
}
