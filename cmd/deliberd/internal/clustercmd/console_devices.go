package clustercmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) consoleDevices() *cobra.Command {
	var person string
	cmd := cli.Asks(a.App, registry.QueryKeys, "devices", "  deliberd console devices --as kim", func([]string) (registry.GetParams, error) {
		id, err := a.PersonOrMe(person)
		return registry.GetParams{ID: id}, err
	}, func(list registry.KeyList) {
		var rows [][]string
		for _, k := range list.Keys {
			expires := "never"
			if k.Expires != 0 {
				expires = cli.Stamp(k.Expires)
			}
			origin := cli.Yes(k.Role == registry.KeyDevice, k.Origin) // no other key here can meet a pin
			rows = append(rows, []string{
				k.KID, string(k.Role), cli.Line(k.Name, 60), strings.Join(k.Scope, ","), cli.Stamp(k.Since), expires, origin,
			})
		}
		cli.Table(a.Out, "no devices; `deliberd console` adds one", []string{"KEY", "ROLE", "NAME", "SCOPE", "ADDED", "EXPIRES", "ORIGIN"}, rows)
	})
	cmd.Flags().StringVar(&person, "person", "", "principal whose devices to list (default: the one named by --as)")
	return cmd
}

func (a *app) consoleRevoke() *cobra.Command {
	var person, reason string
	var invited invitedFlag
	cmd := cli.Does(a.App, registry.KindRevoke, "revoke KEY", "  deliberd console revoke --as kim -- NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs", func(given []string) (registry.Revoke, error) {
		id, err := a.PersonOrMe(person)
		return registry.Revoke{ID: id, KID: given[0], Reason: reason, Invited: string(invited)}, err
	}, func(r registry.Revoked) { cli.Facts(a.Out, "revoked", r.KID, "of", r.ID) }, checkSecondary)
	cmd.Short, cmd.Annotations = "Revoke a device, a delegation or a link, and all that came from it", nil
	cmd.Flags().StringVar(&person, "person", "", "principal that has the key (default: the one named by --as)")
	cmd.Flags().StringVar(&reason, "reason", "revoked on the command line", "reason recorded in the decision log")
	invited.declare(cmd)
	return a.withDependents(cmd, func(given []string) (registry.DependentsParams, error) {
		id, err := a.PersonOrMe(person)
		return registry.DependentsParams{ID: id, KID: given[0], Invited: string(invited)}, err
	})
}

// checkSecondary keeps a mistaken argument from revoking the primary key or the whole principal.
func checkSecondary(ctx context.Context, c *client.Client, b registry.Revoke) error {
	who, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: b.ID})
	if err != nil || schema.Key.Match(b.KID) && (who.JWK == nil || who.JWK.KID != b.KID) { // it may have ended, and left devices behind
		return err
	}
	return machine.Refuse(machine.CodeNotFound, "`deliberd console devices` lists the keys", "%s has no device, delegation or link with key %.64q", b.ID, b.KID)
}
