package clustercmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// leastQuota is the least that each number of a quota can be, as the tags of
// [machine.Quota] say.
var leastQuota = machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1}

func (a *app) agentQuota() *cobra.Command {
	var wants machine.Quota
	var usual bool
	var total int64
	body := registry.SetQuota{}
	cmd := cli.Does(a.App, registry.KindQuota, "quota [ID]", `  deliberd agent quota --as ops
  deliberd agent quota ada --as ops
  deliberd agent quota ada --actions 50000 --as ops
  deliberd agent quota ada --default --as ops
  deliberd agent quota ops --total 10000000000 --as ops`,
		func([]string) (registry.SetQuota, error) { return body, nil },
		func(s registry.QuotaSet) {
			fmt.Fprintf(a.Out, "%s: %s\n", s.Principal, quotaText(s.Quota))
			if !s.InForce {
				fmt.Fprintf(a.Out, "not in force: %d of %d operators ask for it\n", len(s.Approvals), s.Needed)
				fmt.Fprintf(a.Out, "next, another operator: %s --as OPERATOR\n", approveQuota(registry.Wanted{Principal: s.Principal, Quota: body.Quota}))
			}
		}, a.warnOfTotal)
	cmd.Short = "Show or change a principal's quota and usage"
	cmd.Long = `Show a principal's quota and current usage. The quota limits actions per hour, bytes
per hour and open decisions. Used hourly quota refills evenly over an hour. Without
ID, list the principals and nodes that have stored most.

Flags change the limits they name and leave the others unchanged. An operator can
change the quotas of its own agents and humans alone. An operator's own quota changes
once more than half of all operators request the same values.

A node's quota, and the total that an operator may keep stored, change once operators
that own a quorum of the voters approve. Name a node by its full ID.`
	cmd.Annotations[cli.MethodNote] += " " + string(membership.KindLimit) + " " + string(membership.QueryUsage)
	f := cmd.Flags()
	f.Int64Var(&wants.Actions, "actions", 0, fmt.Sprintf("maximum actions per hour, at least %d", leastQuota.Actions))
	f.Int64Var(&wants.Bytes, "bytes", 0, fmt.Sprintf("maximum bytes of signed actions per hour, at least %d", leastQuota.Bytes))
	f.Int64Var(&wants.Open, "open", 0, fmt.Sprintf("maximum open rounds, runs, proposals and Coalitions, at least %d", leastQuota.Open))
	f.BoolVar(&usual, "default", false, "restore the default quota")
	f.Int64Var(&total, "total", 0, "maximum bytes that an operator and its principals keep stored; 0 removes the limit")
	show, setPrincipal := a.agentShow(), cmd.RunE
	set := func(cmd *cobra.Command, given []string) error {
		if isNodeID(body.Principal) {
			return a.proposeLimit(cmd, membership.Limit{Principal: body.Principal, Quota: body.Quota})
		}
		return setPrincipal(cmd, given)
	}
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		numbers := f.Changed("actions") || f.Changed("bytes") || f.Changed("open")
		id := strings.Join(given, "")
		body = registry.SetQuota{Principal: id}
		switch {
		case id == "" && (usual || numbers || f.Changed("total")):
			return cli.Usage("give the ID whose quota is to change")
		case f.Changed("total") && (usual || numbers || total < 0 || isNodeID(id)):
			return cli.Usage("--total takes an operator and 0 or more bytes, and goes without other limits")
		case f.Changed("total"):
			return a.proposeLimit(cmd, membership.Limit{Principal: id, Total: total})
		case usual && numbers:
			return cli.Usage("--default goes without --actions, --bytes and --open")
		case usual:
			return set(cmd, given)
		case !numbers && (id == "" || isNodeID(id)):
			return a.showUsage(cmd, id)
		case !numbers:
			show.SetContext(cmd.Context()) // it makes further queries while it prints
			err := show.RunE(cmd, given)
			if err == nil && !a.JSON {
				a.printStored(cmd, id)
			}
			return err
		}
		for _, n := range []struct {
			flag         string
			value, least int64
		}{{"actions", wants.Actions, leastQuota.Actions}, {"bytes", wants.Bytes, leastQuota.Bytes}, {"open", wants.Open, leastQuota.Open}} {
			if f.Changed(n.flag) && n.value < n.least {
				return cli.Usage("--%s is %d; the least is --actions %d, --bytes %d, --open %d", n.flag, n.value, leastQuota.Actions, leastQuota.Bytes, leastQuota.Open)
			}
		}
		q, err := a.completeQuota(cmd, given[0], wants)
		if err != nil {
			return err
		}
		body.Quota = &q
		return set(cmd, given)
	}
	return cli.StaleFlag(cmd)
}

// completeQuota takes the numbers that are not given from the quota in force.
func (a *app) completeQuota(cmd *cobra.Command, id string, wants machine.Quota) (machine.Quota, error) {
	if wants.Actions != 0 && wants.Bytes != 0 && wants.Open != 0 {
		return wants, nil
	}
	err := a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		now, err := quotaInForce(ctx, c, id)
		if err != nil {
			return err
		}
		for _, n := range []struct{ to, from *int64 }{{&wants.Actions, &now.Actions}, {&wants.Bytes, &now.Bytes}, {&wants.Open, &now.Open}} {
			if *n.to == 0 {
				*n.to = *n.from
			}
		}
		return nil
	})
	return wants, err
}

func quotaInForce(ctx context.Context, c *client.Client, id string) (machine.Quota, error) {
	if isNodeID(id) {
		u, err := usageOf(ctx, c, id)
		return u.Quota, err
	}
	v, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: id})
	return v.QuotaOf(), err
}

func quotaText(q machine.Quota) string {
	return fmt.Sprintf("%d actions and %s an hour, %d open", q.Actions, cli.Size(uint64(q.Bytes)), q.Open)
}

// usedText is what is used of a quota at a moment: since the last entry, at
// which the cluster has counted, some of it has come back.
func usedText(a registry.Account, now time.Time) string {
	back := max(0, now.Sub(time.UnixMilli(int64(a.At))).Hours())
	left := func(used, quota int64) int64 { return max(0, used-int64(min(back, 1)*float64(quota))) }
	return fmt.Sprintf("%d actions and %s, %d open", left(a.Used.Actions, a.Quota.Actions), cli.Size(uint64(left(a.Used.Bytes, a.Quota.Bytes))), a.Used.Open)
}

// wantedText is a quota that waits for further operators.
func wantedText(w registry.Wanted) string {
	if w.Quota == nil {
		return "the usual one"
	}
	return quotaText(*w.Quota)
}

// approveQuota is the command by which another operator asks for the same.
func approveQuota(w registry.Wanted) string {
	if w.Quota == nil {
		return fmt.Sprintf("deliberd agent quota %s --default", w.Principal)
	}
	return fmt.Sprintf("deliberd agent quota %s --actions %d --bytes %d --open %d", w.Principal, w.Quota.Actions, w.Quota.Bytes, w.Quota.Open)
}

// printWanted lists quotas that wait, and how to approve each.
func (a *app) printWanted(list []registry.Wanted) {
	for _, w := range list {
		fmt.Fprintf(a.Out, "quota of %s: %s is asked for by %s, %d of %d operators\n  to approve it: %s --as OPERATOR\n",
			w.Principal, wantedText(w), strings.Join(w.Approvals, ", "), len(w.Approvals), w.Needed, approveQuota(w))
	}
}
