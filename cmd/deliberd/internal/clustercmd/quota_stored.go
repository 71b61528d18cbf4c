// These parts of "agent quota" show stored bytes, and propose the limits that need a quorum.

package clustercmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func isNodeID(id string) bool {
	_, err := sign.ParsePeerID(id)
	return err == nil
}

// showUsage shows one node, or without an id those who have stored most.
func (a *app) showUsage(cmd *cobra.Command, node string) error {
	var list membership.UsageList
	return a.Ask(cmd, string(membership.QueryUsage), membership.UsageParams{Principal: node}, &list, func() {
		if node != "" && len(list.Accounts) > 0 {
			cli.Facts(a.Out, "quota", quotaText(list.Accounts[0].Quota))
		}
		a.printUsage(list.Accounts...)
	})
}

// printStored adds what a principal has stored, if anything.
func (a *app) printStored(cmd *cobra.Command, id string) {
	_ = a.Call(cmd, func(ctx context.Context, c *client.Client) error { // the command's result stands without it
		u, err := usageOf(ctx, c, id, cli.Stale(cmd)...)
		if u.Stored > 0 || u.Total > 0 {
			a.printUsage(u)
		}
		return err
	})
}

func usageOf(ctx context.Context, c *client.Client, id string, options ...client.ReadOption) (membership.Usage, error) {
	list, err := client.Query(ctx, c, membership.QueryUsage, membership.UsageParams{Principal: id}, options...)
	if len(list.Accounts) == 0 {
		return membership.Usage{}, err
	}
	return list.Accounts[0], err
}

func (a *app) printUsage(accounts ...membership.Usage) {
	var rows [][]string
	for _, u := range accounts {
		recent := cli.Size(uint64(u.Recent)) + " of " + cli.Size(uint64(u.Rate))
		rows = append(rows, []string{u.Principal, string(u.Kind), u.Operator, cli.Size(uint64(u.Stored)), totalText(u.Total), recent})
	}
	cli.Table(a.Out, "nothing is counted yet", []string{"ID", "KIND", "OPERATOR", "STORED", "TOTAL", "HOURLY"}, rows)
}

func totalText(total int64) string {
	if total == 0 {
		return "unlimited"
	}
	return cli.Size(uint64(total))
}

// proposeLimit proposes or approves an operator's total or a node's quota.
func (a *app) proposeLimit(cmd *cobra.Command, limit membership.Limit) error {
	body := func([]string) (membership.Limit, error) { return limit, nil }
	propose := cli.Does(a.App, membership.KindLimit, cmd.Use, "", body,
		func(p membership.Proposal) { a.printRetentionChange(p, p.Subject+": "+limitText(limit)) })
	return a.withPreview(propose, stepOf(membership.KindLimit, body), func([]string) membership.PreviewParams {
		return membership.PreviewParams{Subject: limit.Principal}
	}).RunE(cmd, nil)
}

func limitText(limit membership.Limit) string {
	if isNodeID(limit.Principal) {
		return quotaText(machine.Principal{Kind: machine.Node, Quota: limit.Quota}.QuotaOf())
	}
	return "its total is " + totalText(limit.Total)
}

// warnOfTotal says that the default quota does not remove a total.
func (a *app) warnOfTotal(ctx context.Context, c *client.Client, b registry.SetQuota) error {
	if b.Quota != nil {
		return nil
	}
	u, _ := usageOf(ctx, c, b.Principal, client.Stale()) // a failure only omits the warning
	if u.Total > 0 {
		a.Warn(fmt.Sprintf("the total of %s stays in force; to remove it: deliberd agent quota %s --total 0", totalText(u.Total), b.Principal))
	}
	return nil
}
