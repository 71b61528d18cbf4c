package decidecmd

import (
	"context"
	"fmt"
	"io"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/membership"
)

// changeRow is what a request to approve a change of the cluster says.
type changeRow struct {
	notes []string
	// claim is set for a claim whose preview is shown. Other changes also affect voters and keys,
	// which only `deliberd approve --dry-run` shows, so the inbox does not approve them.
	claim string
}

func readChange(ctx context.Context, c *client.Client, ask client.Ask) changeRow {
	effect, err := client.Query(ctx, c, membership.QueryPreview, membership.PreviewParams{Change: ask.Subject})
	if err != nil {
		return changeRow{notes: []string{"warning: " + domaincheck.NoPreview(err)}}
	}
	change, err := contextOf[membership.Change](ask)
	return changeRow{notes: effect.Notes, claim: cli.Yes(err == nil && change.What == "claim", ask.Subject)}
}

func (c changeRow) print(w io.Writer) {
	for _, note := range c.notes {
		fmt.Fprintf(w, "  %s\n", cli.Visible(note))
	}
}

func (c changeRow) choices() []choice {
	if c.claim == "" {
		return nil
	}
	return []choice{{"y", "approve", false, noReason, func(string) any { return membership.Approve{Change: c.claim} }}}
}
