package decidecmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// runLife ends a standing approval for one run, whose own end the cluster does not learn.
const runLife = 12 * time.Hour

func (a *app) standingCommand() *cobra.Command {
	list := cli.Calls(string(takeover.QueryStanding), "list", "  deliberd standing list", func(cmd *cobra.Command, _ []string) error {
		return a.withStanding(cmd, func(_ context.Context, _ *client.Client, all []takeover.Standing) error {
			var rows [][]string
			for _, s := range all {
				rows = append(rows, []string{s.Subject, s.Gate, strings.Join(s.By, ", "), cli.Until(s.Expires) + cli.Yes(s.Run != "", ", one run") + cli.Yes(s.Rule != nil, ", or with "+ruleName(s.Rule)),
					cli.Number(s.Uses), s.Server + " " + strings.Join(scopeLines(s), "; ")})
			}
			return a.Show(all, func(w io.Writer) {
				cli.Table(w, "no standing approval concerns you", []string{"DECISION", "FOR", "APPROVED BY", "ENDS", "USES", "SCOPE"}, rows)
			})
		})
	})
	revoke := cli.Calls(string(takeover.KindRevoke), "revoke DECISION", "  deliberd standing revoke 01JD0000000000000000000000", func(cmd *cobra.Command, given []string) error {
		return a.withStanding(cmd, func(ctx context.Context, c *client.Client, all []takeover.Standing) error {
			at := slices.IndexFunc(all, func(s takeover.Standing) bool { return s.Subject == given[0] })
			if at < 0 {
				return machine.Refuse(machine.CodeNotFound, "list yours with gate.standing", "no standing approval %.300q concerns %s", given[0], c.Me().ID)
			}
			s, answer, err := client.Do(ctx, c, takeover.KindRevoke, takeover.StandingBody{Gate: all[at].Gate, Subject: given[0]})
			if err != nil {
				return err
			}
			return a.Show(answer, func(w io.Writer) { cli.Facts(w, "revoked", strings.Join(scopeLines(s), "; ")) })
		})
	})
	return cli.Group("standing", `List and revoke the standing approvals that "allow calls like this" has given`, list.Example+"\n"+revoke.Example, list, revoke)
}

// withStanding reads all pages of the standing approvals that concern the caller.
func (a *app) withStanding(cmd *cobra.Command, f func(context.Context, *client.Client, []takeover.Standing) error) error {
	return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		all := []takeover.Standing{}
		for params := (takeover.StandingParams{}); ; {
			page, err := client.Query(ctx, c, takeover.QueryStanding, params)
			if err != nil {
				return err
			}
			if all, params.After = append(all, page.Standing...), page.Next; page.Next == "" {
				return f(ctx, c, all)
			}
		}
	})
}

func scopeLines(s takeover.Standing) (lines []string) {
	for _, scope := range s.Scopes {
		lines = append(lines, scope.Describe(s.Tool))
	}
	return lines
}

// offerOf returns nil if a request offers no standing approval, or the cluster has none.
func offerOf(ctx context.Context, c *client.Client, ask client.Ask) *takeover.Standing {
	if ask.Call == nil {
		return nil
	}
	found, err := client.Query(ctx, c, takeover.QueryStanding, takeover.StandingParams{Gate: ask.Call.By, Subject: ask.Subject})
	if err != nil || len(found.Standing) == 0 {
		return nil
	}
	return &found.Standing[0]
}

// accept shows an offer's scope and asks how long to allow it. It reports whether the person has.
func (d *dialogue) accept(ctx context.Context, offer takeover.Standing) (bool, error) {
	fmt.Fprintf(d.Out, "If every approver of this call chooses it, %s can make these calls on %s unasked:\n", offer.Gate, toolcall.Name(offer.Server))
	for _, line := range scopeLines(offer) {
		fmt.Fprintf(d.Out, "  %s\n", line)
	}
	fmt.Fprintln(d.Out, "Nothing else is compared, such as a command's context or the content of a file.")
	text, err := d.prompt(ctx, "For how long? "+cli.Yes(offer.Run != "", "[r] this run, at most 12h  ")+"[a time such as 30m or 8h]  [Enter] back: ")
	body := takeover.AllowBody{StandingBody: takeover.StandingBody{Gate: offer.Gate, Subject: offer.Subject}, Scopes: offer.Scopes}
	lasts, _ := time.ParseDuration(text) // anything else leads back
	if text == "r" && offer.Run != "" {
		lasts, body.Run = runLife, offer.Run
	}
	if body.ForMS = lasts.Milliseconds(); err != nil || lasts <= 0 {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	_, _, err = client.Do(ctx, d.client, takeover.KindAllow, body)
	return err == nil, err
}

// unlessSent removes an accepted offer if the yes has failed, so that a later, plain yes allows only its call.
func (d *dialogue) unlessSent(ctx context.Context, offer takeover.Standing, failed error) error {
	if failed == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), d.Timeout)
	defer cancel()
	if _, _, err := client.Do(ctx, d.client, takeover.KindRevoke, takeover.StandingBody{Gate: offer.Gate, Subject: offer.Subject}); err != nil {
		fmt.Fprintln(d.Out, "Your choice to allow calls like this may be recorded. If you approve this call, check `deliberd standing list`.")
	}
	return failed
}
