package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) agentList() *cobra.Command {
	var p registry.ListParams
	cmd := asks(a, registry.QueryList, "list", "  deliberd agent list --domain risk.credit --as ada",
		func([]string) (registry.ListParams, error) { return p, nil },
		func(list registry.List) {
			var rows [][]string
			for _, p := range list.Principals {
				rows = append(rows, []string{p.ID, string(p.Kind), p.Operator, p.Name, keyOf(p)})
			}
			table(a.out, "nobody", []string{"ID", "KIND", "OPERATOR", "NAME", "KEY"}, rows)
			more(a.out, list.Next)
		})
	f := cmd.Flags()
	f.StringVar((*string)(&p.Kind), "kind", "", "filter by kind: agent, human or operator")
	f.StringVar(&p.Operator, "operator", "", "list only principals managed by this operator")
	f.StringVar(&p.Domain, "domain", "", "list only principals with a grant in this domain")
	pageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

func pageFlags(cmd *cobra.Command, after *string, limit *int) {
	cmd.Flags().StringVar(after, "after", "", "continue after this cursor, printed at the end of the previous page")
	cmd.Flags().IntVar(limit, "limit", 0, "maximum number of results (default: the server's page size)")
}

func searchFlags(cmd *cobra.Command, newest *bool, text *string) {
	cmd.Flags().BoolVar(newest, "newest", false, "list the newest first")
	cmd.Flags().StringVar(text, "text", "", "filter by words, all of which must occur, in any case")
}

// more says how to get the next page.
func more(w io.Writer, next string) {
	if next != "" {
		fmt.Fprintf(w, "more: --after %s\n", next)
	}
}

func keyOf(v registry.View) string {
	switch {
	case v.Revoked != nil:
		return "revoked"
	case v.JWK != nil:
		return v.JWK.KID
	}
	return ""
}

func (a *app) agentShow() *cobra.Command {
	return asks(a, registry.QueryGet, "show ID", "  deliberd agent show ada --as ada",
		func(given []string) (registry.GetParams, error) { return registry.GetParams{ID: given[0]}, nil },
		func(v registry.View) {
			quota, used := "", ""
			if v.Account != nil {
				quota, used = quotaText(v.Account.Quota), usedText(*v.Account, time.Now())
			}
			facts(a.out, "id", v.ID, "kind", string(v.Kind), "name", v.Name, "operator", v.Operator, "key", keyOf(v), "since", stamp(v.Since), "quota", quota, "used", used)
			if v.Account != nil && v.Account.Wanted != nil {
				a.printWanted([]registry.Wanted{*v.Account.Wanted})
			}
			var rows [][]string
			for _, g := range v.Grants {
				rows = append(rows, []string{g.Pattern, g.Authority, g.Trust})
			}
			table(a.out, "no grants", []string{"DOMAIN", "AUTHORITY", "TRUST"}, rows)
		})
}

func (a *app) agentGrants() *cobra.Command {
	var p registry.GrantsParams
	cmd := asks(a, registry.QueryGrants, "grants [ID]", "  deliberd agent grants --domain risk.credit --as ada",
		func(given []string) (registry.GrantsParams, error) {
			if len(given) == 1 {
				p.Principal = given[0]
			}
			return p, nil
		},
		func(list registry.GrantList) {
			var rows [][]string
			for _, g := range list.Grants {
				rows = append(rows, []string{g.Principal, g.Pattern, g.Authority, g.Trust})
			}
			table(a.out, "no grants", []string{"ID", "DOMAIN", "AUTHORITY", "TRUST"}, rows)
			more(a.out, list.Next)
		})
	cmd.Flags().StringVar(&p.Domain, "domain", "", "list only the grants that apply in this domain")
	pageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

func (a *app) agentInbox() *cobra.Command {
	var wait time.Duration
	var follow bool
	cmd := &cobra.Command{
		Use:         "inbox",
		Annotations: map[string]string{methodNote: "agent.inbox"},
		Short:       "List the requests that await your response, or wait for one",
		Long: `List the requests that await your response, with their deadlines: positions,
confirmations, votes, ACP responses, reviews and requests to join a Coalition.

With --wait, the command blocks until the inbox is not empty. With --follow, it
keeps running and prints the inbox whenever it changes.`,
		Example: "  deliberd agent inbox --as ada --wait 1m\n  deliberd agent inbox --as ada --follow --json",
		Args:    args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 || wait > time.Minute {
				return usage("--wait is %s; use 0 to 1m, or --follow", wait)
			}
			c, err := a.dial(false)
			if err != nil {
				return err
			}
			options := stale(cmd)
			if follow {
				return a.followInbox(cmd.Context(), c, options)
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), a.timeout+wait)
			defer cancel()
			asks, version, err := c.Inbox(ctx, wait, "", options...)
			if err != nil {
				return orStale(err, options)
			}
			return a.showInbox(asks, version)
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait up to this long for a request, at most 1m")
	cmd.Flags().BoolVar(&follow, "follow", false, "print the inbox on every change, until interrupted")
	return staleFlag(cmd)
}

func (a *app) followInbox(ctx context.Context, c *client.Client, options []client.ReadOption) error {
	version := ""
	for {
		asks, now, err := c.Inbox(ctx, time.Minute, version, options...)
		switch {
		case ctx.Err() != nil:
			return nil // interrupted, as wanted
		case err != nil:
			return orStale(err, options)
		case now == version:
			continue
		}
		version = now
		if err := a.showInbox(asks, version); err != nil {
			return err
		}
	}
}

func (a *app) showInbox(asks []client.Ask, version string) error {
	return a.show(map[string]any{"asks": asks, "version": version}, func(w io.Writer) {
		var rows [][]string
		commands := commandsOf((&app{}).root())
		for _, ask := range asks {
			title := line(ask.Title, 60)
			if ask.Call != nil {
				title = ask.Call.Summary
			}
			rows = append(rows, []string{ask.Ask, ask.Subject, until(ask.Deadline), cmp.Or(commands[ask.Kind], "deliberd call "+ask.Kind), title})
		}
		table(w, "nothing is asked", []string{"ASK", "SUBJECT", "DEADLINE", "ANSWER WITH", "TITLE"}, rows)
	})
}
