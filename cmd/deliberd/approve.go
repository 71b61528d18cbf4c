package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// votersRule is who may change the voters, for the help of what does.
const votersRule = `
Each approval is weighted by the number of voters that the operator owns. A change
takes effect at a quorum: 2 of 2 or 3 voters, 3 of 4, 4 of 5 or 6, 5 of 7.
An operator that owns a quorum can add and remove voters alone, including another
operator's last voter.`

func (a *app) approveCommand() *cobra.Command {
	var unsigned bool
	cmd := does(a, membership.KindApprove, "approve [CHANGE]", "  deliberd approve --as ops-b\n  deliberd approve 01JD0000000000000000000000 --as ops-b",
		func(given []string) (membership.Approve, error) {
			return membership.Approve{Change: given[0], Unsigned: unsigned}, nil
		},
		func(d membership.ApprovedData) {
			if d.Done {
				fmt.Fprintf(a.out, "approved %s: the change is made\n", d.Change)
				return
			}
			fmt.Fprintf(a.out, "approved %s\n", d.Change)
			a.printWaiting(d.Change, d.Standing)
		})
	cmd.Short = "Approve a membership change or upgrade, or list pending approvals"
	cmd.Long = `Approve a membership change or an upgrade that another operator requested.

Without CHANGE, list the pending changes, operator quotas and constitutions, the
approvals each still needs, and which operators would gain or lose control of
the voter set.
` + votersRule
	unsignedFlag(cmd, &unsigned)
	approve := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		w, err := a.waiting(cmd)
		if err != nil {
			return err
		}
		if len(given) == 0 {
			return a.show(w, func(io.Writer) { a.printAll(w) })
		}
		for _, c := range w.Changes {
			if c.Change.Change == given[0] {
				for _, shift := range c.Shifts {
					fmt.Fprintf(a.err, "note: %s\n", shift)
				}
			}
		}
		return approve(cmd, given)
	}
	cmd.Annotations[methodNote] += " " + string(membership.QueryChanges) + " " + string(registry.QueryWanted)
	return staleFlag(cmd)
}

// weighed is a change that waits, and how it would shift the power over the voters.
type weighed struct {
	membership.Change
	Shifts []string `json:"shifts,omitempty"`
}

// waits is all that waits for operators.
type waits struct {
	Changes []weighed         `json:"changes"`
	Quotas  []registry.Wanted `json:"quotas"`
	// Constitutions are versions that operators ask for.
	Constitutions []deliberatic.Ratified `json:"constitutions"`
}

func (a *app) waiting(cmd *cobra.Command) (waits, error) {
	out := waits{Changes: []weighed{}}
	var changes membership.ChangesAnswer
	var members membership.MembersAnswer
	quotas := registry.WantedList{Quotas: []registry.Wanted{}}
	law := deliberatic.ConstitutionView{Waiting: []deliberatic.Ratified{}}
	options := stale(cmd)
	err := a.call(cmd, func(ctx context.Context, c *client.Client) error {
		for _, q := range []struct {
			name string
			into any
		}{{string(membership.QueryMembers), &members}, {string(registry.QueryWanted), &quotas}, {string(membership.QueryChanges), &changes}, {string(deliberatic.QueryConstitution), &law}} {
			if err := c.Query(ctx, q.name, struct{}{}, q.into, options...); err != nil {
				return orStale(err, options)
			}
		}
		return nil
	})
	for _, c := range changes.Changes {
		out.Changes = append(out.Changes, weighed{c, shifts(members.Members, c)})
	}
	out.Quotas, out.Constitutions = quotas.Quotas, law.Waiting
	return out, err
}

func (a *app) printAll(w waits) {
	var rows [][]string
	for _, c := range w.Changes {
		rows = append(rows, []string{c.Change.Change, c.What, c.Subject, strings.Join(c.Approvals, ", "), strings.Join(c.Awaits, ", "), strings.Join(c.Waiting, ", "), until(c.ExpiresMS)})
	}
	if len(rows)+len(w.Quotas)+len(w.Constitutions) == 0 || len(rows) > 0 {
		table(a.out, "nothing waits for approval", []string{"CHANGE", "WHAT", "SUBJECT", "APPROVED BY", "WAITS FOR APPROVAL BY", "AND A NEW BUILD ON", "EXPIRES"}, rows)
	}
	for _, c := range w.Changes {
		for _, shift := range c.Shifts {
			fmt.Fprintf(a.out, "%s: %s\n", c.Change.Change, shift)
		}
	}
	a.printWanted(w.Quotas)
	for _, r := range w.Constitutions {
		fmt.Fprintf(a.out, "constitution: %s\n  to read it: deliberd constitution show --version %d --as OPERATOR\n  to approve it: deliberd constitution ratify FILE --as OPERATOR\n", ratifiedText(r), r.Version)
	}
}

// shifts says which operators gain or lose power over the voters by a change:
// to change them alone, or to keep others from it.
func shifts(members []membership.Node, c membership.Change) (out []string) {
	before, after := map[string]int{}, map[string]int{}
	n, m := 0, 0
	for _, v := range members {
		if v.Role != membership.RoleVoter {
			continue
		}
		n++
		before[v.Operator]++
		if c.What != "remove" || c.Subject != v.Node {
			m++
			after[v.Operator]++
		}
	}
	switch c.What {
	case "invite":
		m++
		after[c.Operator]++
	case "remove":
	default:
		return nil
	}
	everybody := maps.Clone(before)
	maps.Copy(everybody, after)
	for _, op := range slices.Sorted(maps.Keys(everybody)) {
		alone := func(of map[string]int, all int) bool { return of[op] >= membership.Quorum(all) }
		needed := func(of map[string]int, all int) bool { return all-of[op] < membership.Quorum(all) }
		switch {
		case !alone(before, n) && alone(after, m):
			out = append(out, fmt.Sprintf("%s will answer for %d of %d voters and can then change the voters alone", op, after[op], m))
		case !needed(before, n) && needed(after, m):
			out = append(out, fmt.Sprintf("%s will answer for %d of %d voters, and nobody can then change the voters without it", op, after[op], m))
		case needed(before, n) && !needed(after, m):
			out = append(out, fmt.Sprintf("%s will answer for %d of %d voters, and others can then change the voters without it", op, after[op], m))
		}
	}
	return out
}

// printWaiting says what a change that is not made yet waits for.
func (a *app) printWaiting(change string, s membership.Standing) {
	facts(a.out, "approved for", fmt.Sprintf("%d voters, %d are needed", s.Weight, s.Needed), "waits for approval by", strings.Join(s.Awaits, ", "), "and for a new build on", strings.Join(s.Waiting, ", "))
	if len(s.Awaits) > 0 {
		fmt.Fprintf(a.out, "next, one of them: deliberd approve %s --as OPERATOR\n", change)
	} else {
		fmt.Fprintln(a.out, "next: install the new build there; the change is then made by itself")
	}
}
