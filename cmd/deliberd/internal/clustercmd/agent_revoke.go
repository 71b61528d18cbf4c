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
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/registry"
)

const revokeExample = `  deliberd agent revoke ada --reason "has left" --as ops             # the principal, permanently
  deliberd agent revoke ada --kid KID --reason "key leaked" --as ops # one key; replace it with deliberd agent rotate
  deliberd agent revoke ada --kid KID --reason lost --as ops         # one passkey, as deliberd agent show lists it`

func (a *app) agentRevoke() *cobra.Command {
	var kid, reason string
	var invited invitedFlag
	var passkey bool
	notePasskey := func(ctx context.Context, c *client.Client, b registry.Revoke) error {
		passkey = isPasskey(ctx, c, b)
		return nil
	}
	cmd := cli.Does(a.App, registry.KindRevoke, "revoke ID", revokeExample,
		func(given []string) (registry.Revoke, error) {
			if reason == "" {
				return registry.Revoke{}, cli.Usage("agent revoke needs --reason")
			}
			return registry.Revoke{ID: given[0], KID: kid, Reason: reason, Invited: string(invited)}, nil
		},
		func(r registry.Revoked) {
			if r.KID == "" {
				fmt.Fprintf(a.Out, "revoked %s permanently\n", r.ID)
				return
			}
			if passkey {
				fmt.Fprintf(a.Out, "revoked %s's passkey %s\n", r.ID, r.KID)
				fmt.Fprintf(a.Out, "next, %s adds another on the console's Devices page; rules that pin this one must be changed\n", r.ID)
				return
			}
			fmt.Fprintf(a.Out, "revoked %s's key %s\n", r.ID, r.KID)
			fmt.Fprintf(a.Out, "next, the operator, if it was the key in use: deliberd agent rotate %s --request FILE\n", r.ID)
		}, notePasskey)
	cmd.Long = `Revoke a principal permanently, or with --kid one of its keys or passkeys.

A person's agents, devices, unused links, passkeys and webhooks end with them. So do the
standing approvals that they have given, and those that their agents hold. --dry-run
lists all of these.

If the person has invited others from the console, or registered their keys, those keep
them. If the person or their browser may have misused that, add --invited revoke, also
later. With --kid that is the default, and --invited keep is for a browser that is only lost.

A passkey ends alone, and its yes stops counting in open rounds. Its operator revokes it
here; its own person does so in the console.`
	cmd.Flags().StringVar(&kid, "kid", "", "revoke only the key or passkey with this RFC 7638 thumbprint (default: the principal, permanently)")
	cmd.Flags().StringVar(&reason, "reason", "", "reason for the revocation (required)")
	invited.declare(cmd)
	return a.withDependents(cmd, func(given []string) (registry.DependentsParams, error) {
		return registry.DependentsParams{ID: given[0], KID: kid, Invited: string(invited)}, nil
	})
}

// isPasskey reports whether a revocation names a live passkey. A failure to find out must not delay it.
func isPasskey(ctx context.Context, c *client.Client, b registry.Revoke) bool {
	if b.KID == "" {
		return false
	}
	list, _ := client.Query(ctx, c, registry.QueryPasskeys, registry.GetParams{ID: b.ID})
	return slices.ContainsFunc(list.Passkeys, func(p registry.Passkey) bool { return p.KID == b.KID })
}

// invitedFlag is --invited.
type invitedFlag string

func (f *invitedFlag) declare(cmd *cobra.Command) {
	cmd.Flags().StringVar((*string)(f), "invited", "", "what becomes of the keys that it has registered for others, and the devices from its links: "+
		"keep or revoke (default: keep for a person, revoke for one key)")
	flags.Keywords(cmd.Flags(), "invited", "keep", "revoke")
}

// invitedAndKept reports whether a dependent is another principal's, and outlasts an orderly revocation.
func invitedAndKept(d registry.Dependent, p registry.DependentsParams) bool {
	orderly := p.Invited == "keep" || p.Invited == "" && p.KID == ""
	return orderly && p.Change == "" && d.Effect == "kept" && d.Principal != p.ID
}

// printInvited names in one line those who keep their devices, since they may be a whole team.
func printInvited(w io.Writer, all []registry.Dependent, p registry.DependentsParams) {
	var ids []string
	for _, d := range all {
		if invitedAndKept(d, p) && (d.Kind == string(registry.KeyDevice) || d.Kind == "key") {
			ids = append(ids, d.Principal)
		}
	}
	if ids = slices.Compact(slices.Sorted(slices.Values(ids))); ids != nil {
		fmt.Fprintln(w, cli.Visible(fmt.Sprintf("note: %s keep the devices and keys that came from %s; "+
			"if somebody else may hold one, run the command with --invited revoke", strings.Join(ids, ", "), p.ID)))
	}
}
