// An owner can send a record only once its claim is approved. `domain set --wait` does both in one run.

package clustercmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

const claimPollInterval = 500 * time.Millisecond

// awaitClaim proposes or approves a claim, and waits until its pattern is claimed. If a claim with other owners
// wins, the cluster refuses the record, which is signed together with the owners that were shown.
func (a *app) awaitClaim(cmd *cobra.Command, claim membership.DomainClaim, limit time.Duration) error {
	c, err := a.DialToWrite()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), limit+a.Timeout)
	defer cancel()
	v, err := claimed(ctx, c, claim.Pattern)
	if v != nil || err != nil { // a second claim would be a reset
		return err
	}
	proposal, _, err := client.Do(ctx, c, membership.KindClaim, claim)
	if err != nil || proposal.Done {
		return err
	}
	if !a.JSONErrors() {
		fmt.Fprintf(a.Err, "waiting until other operators approve the claim on %s, with the same file\n", claim.Pattern)
	}
	for end := time.Now().Add(limit); time.Now().Before(end); {
		if err := sleep.For(ctx, claimPollInterval); err != nil {
			return err
		}
		if v, err := claimed(ctx, c, claim.Pattern); v != nil || err != nil {
			return err
		}
	}
	return machine.Refuse(registry.CodeUnclaimed, "see whose approval it lacks with `deliberd approve`, and run this command again",
		"the claim on %s was not approved within %s, so the record was not sent", claim.Pattern, limit)
}
