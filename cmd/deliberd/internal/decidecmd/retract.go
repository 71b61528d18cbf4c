package decidecmd

// A round ends with its last yes, but the approval of a push waits for the git server. Until that has used it, every
// command that says no withdraws it.

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// orRetract continues after a no has been refused. It returns that refusal unless the round has approved a push.
func (a *app) orRetract(cmd *cobra.Command, round string, refusal error) error {
	if refusal == nil {
		return nil
	}
	if code := cli.Describe(refusal).Code; code != agora.CodeResolved && code != CodeAlreadyEnded {
		return refusal
	}
	return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		ticket, answer, err := client.Do(ctx, c, takeover.KindRetract, takeover.TicketName{Subject: round})
		if code := client.CodeOf(err); code == machine.CodeNotFound || code == registry.CodeOutOfScope {
			return refusal
		} else if err != nil {
			return err
		}
		return a.Show(answer, func(w io.Writer) {
			if ticket.State == "open" {
				fmt.Fprintf(w, "the git server still accepts %s: %s\n", cli.Visible(round), cli.Visible(ticket.Why))
				return
			}
			fmt.Fprintf(w, "took back the approval %s: the git server no longer accepts it\n", cli.Visible(round))
			fmt.Fprintln(w, "this undoes no push that has been made, for example with another approval")
		})
	})
}

// adviseRetraction corrects the refusal of a no that may not retract, if it is not yet too late for that.
func (a *app) adviseRetraction(ctx context.Context, c *client.Client, round string, refusal error) error {
	if cli.Describe(refusal).Code != CodeAlreadyEnded {
		return refusal
	}
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	ticket, err := client.Query(ctx, c, takeover.QueryTicket, takeover.TicketName{Subject: round})
	if err != nil || ticket.State != "open" || ticket.Why != "" {
		return refusal
	}
	return machine.Refuse(CodeAlreadyEnded, "to withdraw it, repeat this with --yes, and without --call or --dry-run",
		"nothing was sent: %s is approved, and the git server still accepts its push", round)
}
