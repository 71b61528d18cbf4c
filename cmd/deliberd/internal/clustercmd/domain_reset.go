package clustercmd

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// Those whom a pending reset awaits agree to it by repeating `domain claim --reset`.

func awaitsAgreement(v *registry.DomainView, claim membership.DomainClaim, me string) bool {
	if v == nil || v.Reset == nil {
		return false
	}
	return v.Reset.Claim == claim.Pattern && slices.Equal(v.Reset.Owners, claim.Owners) && slices.Contains(v.Reset.Awaits, me)
}

func (a *app) agreeToReset(cmd *cobra.Command, consent consent, r registry.DomainReset) error {
	agreed, err := a.obtain(cmd, consent, r.Agreement(), func(w io.Writer) {
		fmt.Fprintf(w, "Agree to a reset without notice:\n  %s\n", cli.Visible(domainResetText(r)))
	})
	if err != nil || !agreed {
		return err
	}
	return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		_, answer, err := client.Do(ctx, c, registry.KindAgreeReset, r.Agreement())
		if err != nil {
			return err
		}
		return a.Show(answer, func(w io.Writer) { printReset(ctx, w, c, r.Claim) })
	})
}

// printReset says how far an approved reset has come.
func printReset(ctx context.Context, w io.Writer, c *client.Client, claim string) {
	v, err := client.Query(ctx, c, registry.QueryDomain, registry.DomainParams{Domain: claim})
	if err == nil && v.Reset == nil {
		fmt.Fprintf(w, "%s is reset; next, set its records with `deliberd domain set`\n", claim)
		return
	}
	fmt.Fprintf(w, "the reset of %s is announced; `deliberd domain show` says when it happens\n", claim)
	if err == nil {
		cli.Facts(w, "at once", domaincheck.ResetShortcut(*v.Reset))
	}
}
