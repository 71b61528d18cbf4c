package main

import (
	"cmp"
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// personOrMe is the principal that --person names, by default the one that acts.
func (a *app) personOrMe(person string) (string, error) {
	me, err := a.me()
	if err != nil {
		return "", err
	}
	return cmp.Or(person, me.ID), nil
}

func (a *app) consoleDevices() *cobra.Command {
	var person string
	cmd := asks(a, registry.QueryKeys, "devices", "  deliberd console devices --as kim", func([]string) (registry.GetParams, error) {
		id, err := a.personOrMe(person)
		return registry.GetParams{ID: id}, err
	}, func(list registry.KeyList) {
		var rows [][]string
		for _, k := range list.Keys {
			expires := "never"
			if k.Expires != 0 {
				expires = stamp(k.Expires)
			}
			rows = append(rows, []string{k.KID, string(k.Role), line(k.Name, 60), strings.Join(k.Scope, ","), stamp(k.Since), expires})
		}
		table(a.out, "no devices; `deliberd console` adds one", []string{"KEY", "ROLE", "NAME", "SCOPE", "ADDED", "EXPIRES"}, rows)
	})
	cmd.Flags().StringVar(&person, "person", "", "principal whose devices to list (default: the one named by --as)")
	return cmd
}

func (a *app) consoleRevoke() *cobra.Command {
	var person, reason string
	cmd := does(a, registry.KindRevoke, "revoke KEY", "  deliberd console revoke --as kim -- NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs", func(given []string) (registry.Revoke, error) {
		id, err := a.personOrMe(person)
		return registry.Revoke{ID: id, KID: given[0], Reason: reason}, err
	}, func(r registry.Revoked) { facts(a.out, "revoked", r.KID, "of", r.ID) }, checkSecondary)
	cmd.Short, cmd.Annotations = "Revoke a device, a delegation or an unused link", nil
	cmd.Flags().StringVar(&person, "person", "", "principal that has the key (default: the one named by --as)")
	cmd.Flags().StringVar(&reason, "reason", "revoked on the command line", "reason recorded in the decision log")
	return cmd
}

// checkSecondary keeps a mistaken argument from revoking the primary key or the whole principal.
func checkSecondary(ctx context.Context, c *client.Client, b registry.Revoke) error {
	list, err := client.Query(ctx, c, registry.QueryKeys, registry.GetParams{ID: b.ID})
	if err != nil {
		return err
	}
	for _, k := range list.Keys {
		if k.KID == b.KID {
			return nil
		}
	}
	return machine.Refuse(machine.CodeNotFound, "`deliberd console devices` lists the keys", "%s has no device, delegation or link with key %.64q", b.ID, b.KID)
}
