package clustercmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// stepFunc makes the action that a command line would send.
type stepFunc func(given []string) (membership.PreviewStep, error)

func stepOf[B, R any](kind machine.ActionOf[B, R], body func(given []string) (B, error)) stepFunc {
	return func(given []string) (membership.PreviewStep, error) {
		b, err := body(given)
		if err != nil {
			return membership.PreviewStep{}, err
		}
		text, err := json.Marshal(b)
		return membership.PreviewStep{Kind: string(kind), Body: text}, err
	}
}

// withPreview has a command that proposes or approves a change say first what the change does,
// and gives it --dry-run. An empty outline means that there is nothing to show.
func (a *app) withPreview(cmd *cobra.Command, step stepFunc, outline func(given []string) membership.PreviewParams) *cobra.Command {
	var dry bool
	cmd.Flags().BoolVar(&dry, "dry-run", false, "show what the change would do to the operators' power, domain rules, devices and webhooks, and send nothing")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		p := outline(given)
		if p == (membership.PreviewParams{}) {
			if dry {
				return &cli.UsageError{Message: "--dry-run has nothing to show: no change of the voters or the operators is named", Fix: "leave it out"}
			}
			return run(cmd, given)
		}
		options := []client.ReadOption{client.Stale()} // without a leader, the command itself says what to do
		if dry || p.Change != "" {
			options = cli.Stale(cmd)
		}
		action, unsendable := step(given)
		if unsendable != nil && !dry {
			return unsendable
		}
		var e preview
		var named string
		err := a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
			err = unsendable
			if err == nil {
				e.Effect, err = queryAction(ctx, c, p, action, options)
			}
			if err != nil {
				e, err = previewInstead(ctx, c, p, err, dry, options)
			}
			if err == nil {
				e.Dependents = dependentsOfChange(ctx, c, p, options)
			}
			if err == nil && dry && p.Change != "" {
				named, err = nameChange(ctx, c, p.Change, options)
			}
			return err
		})
		if e.Warning != "" {
			a.Warn(cli.Visible(e.Warning))
		}
		switch code := client.CodeOf(err); {
		case dry && err != nil, p.Change != "" && (code == api.CodeNoLeader || code == api.CodeTimeout):
			return err
		case dry:
			return a.Show(e, func(w io.Writer) {
				fmt.Fprint(w, named)
				printEffect(w, e.Effect)
				printTrial(w, e.Effect)
				if len(e.Dependents) > 0 {
					printDependents(w, e.Dependents)
				}
			})
		}
		for _, d := range e.Dependents {
			fmt.Fprintf(a.Err, "note: %s by this change: %s\n", d.Effect, cli.Visible(describe(d)))
		}
		for _, note := range e.Notes {
			fmt.Fprintf(a.Err, "note: %s\n", cli.Visible(note))
		}
		if err := run(cmd, given); err != nil {
			return err // it says more than the preview's error
		}
		code := client.CodeOf(err)
		repeated := p.Change == "" && (code == machine.CodeAlreadyExists || code == membership.CodeVersionInForce)
		if err != nil && !repeated && !a.Unchanged {
			fmt.Fprintf(a.Err, "warning: %s\n", cli.Visible(domaincheck.NoPreview(err)))
		}
		return nil
	}
	return cmd
}

// queryAction previews the caller's action. The outline only names the change for the notes.
func queryAction(ctx context.Context, c *client.Client, outline membership.PreviewParams, step membership.PreviewStep,
	options []client.ReadOption) (membership.Effect, error) {
	outline.Action = &membership.PreviewAction{Kind: step.Kind, Body: step.Body}
	if me := c.Me(); me != nil {
		outline.Action.Signer = me.Key().KID()
	}
	return client.Query(ctx, c, membership.QueryPreview, outline, options...)
}

// previewInstead shows for --dry-run the outline of an action whose preview has failed, such as one whose key is not
// known yet. Otherwise it returns the failure.
func previewInstead(ctx context.Context, c *client.Client, outline membership.PreviewParams, failure error, dry bool,
	options []client.ReadOption) (preview, error) {
	code := client.CodeOf(failure)
	replaces := outline.What == "invite" && outline.Subject != "" // no outline describes that
	if !dry || replaces || code == api.CodeNoLeader || code == api.CodeTimeout {
		return preview{}, failure
	}
	e, err := queryOutline(ctx, c, outline, options)
	if err != nil {
		return preview{}, failure
	}
	warning := "this shows only an outline of the change, as an operator could make it; the command as given fails: "
	return preview{Effect: e, Warning: warning + failure.Error()}, nil
}

// nameChange returns a line that says what a pending change is, which neither its ID nor its effect does.
func nameChange(ctx context.Context, c *client.Client, id string, options []client.ReadOption) (string, error) {
	pending, err := client.Query(ctx, c, membership.QueryChanges, membership.None{}, options...)
	for _, change := range pending.Changes {
		if change.Change == id {
			return fmt.Sprintf("%s is a change of the cluster: %s\n", id, cli.Cell(change.Title())), nil
		}
	}
	return "", err
}

// queryOutline names the actor as the owner or the inviter of a voter.
func queryOutline(ctx context.Context, c *client.Client, p membership.PreviewParams, options []client.ReadOption) (membership.Effect, error) {
	if p.What == "invite" {
		if p.Operator = cmp.Or(p.Operator, c.Me().ID); p.Operator != c.Me().ID {
			p.Inviter = c.Me().ID
		}
	}
	return client.Query(ctx, c, membership.QueryPreview, p, options...)
}

// preview is the JSON output of --dry-run.
type preview struct {
	membership.Effect
	Dependents []registry.Dependent `json:"dependents,omitempty"`
	Warning    string               `json:"warning,omitempty"` // why this is only an outline
}

// printEffect prints the balance of power before and after a change.
func printEffect(w io.Writer, e membership.Effect) {
	cli.Facts(w, "proposal", proposalText(e.Body), "voters", fromTo(cli.Number(e.Before.N), cli.Number(e.After.N)), "quorum", fromTo(cli.Number(e.Before.Quorum), cli.Number(e.After.Quorum)),
		"f", fromTo(cli.Number(e.Before.F), cli.Number(e.After.F)))
	var ids []string
	for _, p := range slices.Concat(e.Before.Powers, e.After.Powers) {
		ids = append(ids, p.Operator)
	}
	slices.Sort(ids)
	var rows [][]string
	for _, id := range slices.Compact(ids) {
		before, was := e.Before.Of(id)
		after, is := e.After.Of(id)
		rows = append(rows, []string{id, fromTo(shareText(before), shareText(after)),
			cmp.Or(cli.Yes(was, powerText(before)), "not an operator"), cmp.Or(cli.Yes(is, powerText(after)), "not an operator")})
	}
	cli.Table(w, "no operators", []string{"OPERATOR", "VOTERS", "POWER NOW", "POWER AFTERWARDS"}, rows)
	for _, note := range e.Notes {
		fmt.Fprintln(w, cli.Visible(note))
	}
}

// printTrial lists all that a preview has logged, so that what no note explains is shown too.
func printTrial(w io.Writer, e membership.Effect) {
	var rows [][]string
	for _, event := range e.Events {
		rows = append(rows, []string{event.Type, event.Subject})
	}
	if len(rows) > 0 {
		cli.Facts(w, "if approved by", strings.Join(e.Assumed, ", "))
		cli.Table(w, "", []string{"WOULD LOG", "ABOUT"}, slices.CompactFunc(rows, slices.Equal))
	}
	if e.Waits {
		fmt.Fprintln(w, "even with all approvals the change would still wait, for a voter's build or a member who can sign")
	}
}

// proposalText is a proposal's body. A total and the age for retention are put into words.
func proposalText(body json.RawMessage) string {
	var limit membership.Limit
	if json.Unmarshal(body, &limit) == nil && limit.Total > 0 {
		return limit.Principal + " may keep " + totalText(limit.Total) + " stored"
	}
	var policy struct {
		AfterMS *int64 `json:"after_ms"`
	}
	if json.Unmarshal(body, &policy) != nil || policy.AfterMS == nil {
		return string(body)
	}
	return "retention " + retentionText(*policy.AfterMS)
}

func fromTo(before, after string) string {
	if before == after {
		return before
	}
	return before + " → " + after
}

// shareText is the number of an operator's voters, with those that another may run and those that it may run for others.
func shareText(p membership.Power) string {
	return cli.Number(p.Voters) + cli.Yes(p.Unconfirmed > 0, fmt.Sprintf(" (%d unconfirmed)", p.Unconfirmed)) +
		cli.Yes(p.Invited > 0, fmt.Sprintf(", may run %d more", p.Invited))
}

// powerText says what an operator's approval is worth.
func powerText(p membership.Power) string {
	switch {
	case p.Alone:
		return "decides alone"
	case p.Veto:
		return "can block"
	case p.Voters == 0 && !p.Tolerated:
		return "no vote, must be honest"
	case p.Voters == 0:
		return "no vote"
	case !p.Tolerated:
		return "votes, must be honest"
	}
	return "votes"
}
