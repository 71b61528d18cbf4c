package clustercmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/registry"
)

// pinReport is what the end of some keys does to the records that pin their principals.
type pinReport struct {
	losses []domaincheck.Loss
	unread error // why that is not known
}

func (a *app) readPins(cmd *cobra.Command, p registry.DependentsParams, dependents []registry.Dependent) (r pinReport) {
	r.unread = a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
		r.losses, err = domaincheck.Losses(ctx, c, p, dependents)
		return err
	})
	return r
}

func (r pinReport) print(w io.Writer) {
	if r.unread != nil {
		fmt.Fprintf(w, "warning: the records that pin the key could not be listed (%s); check `deliberd doctor`\n", client.CodeOf(r.unread))
	}
	for _, l := range r.losses {
		domain := cli.Cell(l.Domain)
		if len(l.Dead) == 0 {
			fmt.Fprintf(w, "note: the pins in the record of %s stay valid\n", domain)
			continue
		}
		fmt.Fprintf(w, "warning: the record of %s pins %s, who cannot approve there afterwards%s\n",
			domain, cli.Cell(strings.Join(l.Dead, ", ")), cli.Yes(l.Unmet, "; too few are left to meet its rule"))
		if l.Frozen {
			fmt.Fprintf(w, "WARNING: AFTERWARDS THE RECORD OF %s CANNOT BE CHANGED. Change it first, with `deliberd domain set`.\n"+
				"  Otherwise only a reset helps, which takes 7 days and removes every record within %s.\n", domain, cli.Cell(l.Claim))
		}
	}
}

// warnOfPins prints the report, and then acts. It asks only in a terminal, and only if a record would
// become unchangeable, so that no script is kept from revoking a key.
func (a *app) warnOfPins(cmd *cobra.Command, r pinReport, yes bool, act func() error) error {
	freezes := slices.ContainsFunc(r.losses, func(l domaincheck.Loss) bool { return l.Frozen })
	asks := freezes && !yes && a.Attended()
	if !asks && a.JSONErrors() { // a refusal must be all that standard error has
		err := act()
		if err == nil {
			r.print(a.Err)
		}
		return err
	}
	r.print(a.Err)
	if asks {
		if err := a.askToSign(cmd); err != nil {
			return err
		}
	}
	return act()
}
