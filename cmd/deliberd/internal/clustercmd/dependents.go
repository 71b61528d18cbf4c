package clustercmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// unlisted names what ends with a key but is kept by single nodes, so that no query lists it.
const unlisted = "Open streams and polls, push notifications and hosted tokens end with their key, at every node."

// withDependents has a command that ends keys list what else it has affected, and gives it --dry-run.
func (a *app) withDependents(cmd *cobra.Command, params func(given []string) (registry.DependentsParams, error)) *cobra.Command {
	var dry, yes bool
	cmd.Flags().BoolVar(&dry, "dry-run", false,
		"list the agents, devices, links, passkeys, MCP clients, webhooks, standing approvals, waiting requests "+
			"and domain records that would be affected, and send nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "in a terminal, do not ask before leaving a domain's record unchangeable")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		var list registry.DependentList
		p, err := params(given)
		if err == nil {
			err = a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
				if p.Change == "" { // what a revocation reaches depends on who signs it
					p.Signer = c.Me().Key().KID()
				}
				list, err = client.Query(ctx, c, registry.QueryDependents, p)
				return err
			})
		}
		var pins pinReport
		if err == nil {
			pins = a.readPins(cmd, p, list.Dependents)
		}
		if dry {
			if err != nil {
				return err
			}
			return a.Show(affected{list, pins.losses, pins.unchecked}, func(w io.Writer) {
				printDependents(w, list.Dependents)
				printInvited(w, list.Dependents, p)
				pins.print(w)
			})
		}
		// A list that cannot be read must not delay a revocation.
		if err := a.actAfterReport(cmd, pins, yes, func() error { return run(cmd, given) }); err != nil {
			return err
		}
		if err != nil {
			fmt.Fprintf(a.Err, "warning: what came from the key could not be listed (%s); check `deliberd console devices --person ID` and `deliberd webhook list`\n", client.CodeOf(err))
		}
		for _, d := range list.Dependents {
			if !invitedAndKept(d, p) {
				fmt.Fprintln(a.Err, cli.Visible(outcome(d, p)))
			}
		}
		printInvited(a.Err, list.Dependents, p)
		return nil
	}
	return cmd
}

// affected is the JSON output of --dry-run.
type affected struct {
	registry.DependentList
	Records   []loss `json:"records,omitempty"`
	Unchecked string `json:"unchecked,omitempty"`
}

func printDependents(w io.Writer, all []registry.Dependent) {
	var rows [][]string
	for _, d := range all {
		effect := d.Effect + cli.Yes(d.UnknownOrigin, " (unknown origin)")
		rows = append(rows, []string{effect, d.Kind, d.Principal, d.ID, cli.Line(d.Name, 60), cli.Yes(d.Since != 0, cli.Stamp(d.Since))})
	}
	cli.Table(w, "no device, link, MCP client or webhook is affected", []string{"WOULD BE", "KIND", "OF", "ID", "NAME", "ADDED"}, rows)
	fmt.Fprintln(w, unlisted)
}

// describe names a dependent in a sentence.
func describe(d registry.Dependent) string {
	return fmt.Sprintf("%s %s%s of %s%s", d.Kind+cli.Yes(d.Kind == "standing", " approval"), d.ID,
		cli.Yes(d.Name != "", " ("+cli.Line(d.Name, 60)+")"), d.Principal, cli.Yes(d.UnknownOrigin, ", of unknown origin"))
}

// outcome says what has become of a dependent, and what to do about it.
func outcome(d registry.Dependent, p registry.DependentsParams) string {
	switch {
	case d.Effect == "revoked", d.Effect == "paused" && p.Change == "" && p.KID == "": // a revoked principal resumes nothing
		return fmt.Sprintf("note: %s %s", d.Effect, describe(d))
	case d.Effect == "withdrawn":
		return "note: withdrew the waiting " + describe(d)
	case d.Effect == "paused":
		return fmt.Sprintf("note: paused %s; if you know its receiver: deliberd webhook resume %s", describe(d), d.ID)
	case d.Kind == "webhook":
		return fmt.Sprintf("warning: kept %s; to remove it: deliberd webhook remove %s", describe(d), d.ID)
	case p.Change == "rotate":
		return fmt.Sprintf("warning: kept %s; if the old key has leaked: deliberd agent rotate --withdraw", describe(d))
	}
	return fmt.Sprintf("warning: kept %s; to revoke it: deliberd console revoke --person %s -- %s", describe(d), d.Principal, d.ID)
}

// rotation is the change that a command makes to a principal's key.
func rotation(id string, withdraw bool) registry.DependentsParams {
	if withdraw {
		return registry.DependentsParams{ID: id, Change: "withdraw"}
	}
	return registry.DependentsParams{ID: id, Change: "rotate"}
}

// dependentsOfChange lists what rekeying or retiring an operator would affect. It is empty
// for any other change.
func dependentsOfChange(ctx context.Context, c *client.Client, p membership.PreviewParams, options []client.ReadOption) []registry.Dependent {
	if p.Change != "" {
		pending, _ := client.Query(ctx, c, membership.QueryChanges, membership.None{}, options...)
		if i := slices.IndexFunc(pending.Changes, func(o membership.Change) bool { return o.Change == p.Change }); i >= 0 {
			var body membership.RetireOperator
			_ = json.Unmarshal(pending.Changes[i].Body, &body) // other changes have no successor
			p = membership.PreviewParams{What: pending.Changes[i].What, Subject: pending.Changes[i].Subject, Operator: body.Successor}
		}
	}
	params := registry.DependentsParams{ID: p.Subject, Change: "rekey"}
	switch {
	case p.What == "retire_operator" && p.Operator == "":
		params.Change = "revoke"
	case p.What != "retire_operator" && p.What != "rekey_operator":
		return nil
	}
	list, _ := client.Query(ctx, c, registry.QueryDependents, params, options...)
	return list.Dependents
}

// withdrawRounds bounds how often withdrawKeys looks for keys that were added meanwhile.
const withdrawRounds = 8

// withdrawKeys revokes an operator's replaced key, given by x if it is known, and all keys that
// came from any of its earlier keys. The first step alone reaches those of the last key.
func withdrawKeys(ctx context.Context, c *client.Client, replaced string) error {
	me := c.Me().ID
	var doomed []registry.Dependent
	if replaced != "" {
		doomed = append(doomed, registry.Dependent{Principal: me, ID: sign.Thumbprint(replaced)})
	}
	for range withdrawRounds {
		for _, d := range doomed {
			_, _, err := client.Do(ctx, c, registry.KindRevoke, registry.Revoke{ID: d.Principal, KID: d.ID, Reason: "withdrawn with a key of " + me})
			if err != nil && client.CodeOf(err) != machine.CodeRevoked {
				return err
			}
		}
		list, err := client.Query(ctx, c, registry.QueryDependents, rotation(me, true))
		doomed = slices.DeleteFunc(list.Dependents, func(d registry.Dependent) bool { return d.Kind == "webhook" })
		if err != nil || len(doomed) == 0 {
			return err
		}
	}
	return machine.Refuse(machine.CodeBusy, "replace that principal's key with `deliberd agent rotate ID`", "devices of %s keep adding others", doomed[0].Principal)
}
