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
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domainfile"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) domainCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "domain",
		Short: "Claim a domain, and set who must approve decisions in it",
		Long: `Claim a domain for some operators, and set its record: who must approve a decision
there, who must agree to a change, and the policy of its hooks and gates.

In a claimed domain only the owners' principals count. Any operator can take part in
a domain that is not claimed. See "deliberd help domains".`,
		Example: "  deliberd domain set deploy.yaml --as acme\n  deliberd domain show acme.deploy --as ada",
	}
	cmd.AddCommand(a.domainSet(), a.domainClaim(), a.domainShow(), a.domainList(), a.domainWithdraw())
	return cmd
}

func (a *app) domainShow() *cobra.Command {
	var asYAML bool
	var name string
	var cmd *cobra.Command
	cmd = cli.Asks(a.App, registry.QueryDomain, "show NAME",
		"  deliberd domain show acme.deploy --as ada\n  deliberd domain show acme.deploy --yaml --as ada > deploy.yaml",
		func(given []string) (registry.DomainParams, error) {
			if asYAML && a.JSON {
				return registry.DomainParams{}, cli.Usage("--yaml cannot be combined with --json or --field")
			}
			name = given[0]
			return registry.DomainParams{Domain: name}, nil
		},
		func(v registry.DomainView) {
			if asYAML {
				_, _ = a.Export().Write(fileOf(name, v).YAML()) // as with Fprintf, a closed output is not reported
				return
			}
			printDomain(a.Out, name, v)
			a.printDefect(cmd, v)
		})
	cmd.Flags().BoolVar(&asYAML, "yaml", false, `print only the record, as a file for "domain set"`)
	return cmd
}

// fileOf is the record that applies to a domain, with its present owners. Without one it is an empty record.
func fileOf(name string, v registry.DomainView) domainfile.File {
	f := domainfile.File{Record: registry.DomainRecord{Domain: name}}
	if v.Record != nil {
		f.Record = *v.Record
	}
	f.Record.Owners, f.Claim = v.Owners, cli.Yes(v.Claim != f.Record.Domain, v.Claim)
	return f
}

func printDomain(w io.Writer, name string, v registry.DomainView) {
	record, rule, reset := "none", "", ""
	if v.Record != nil && v.Version != nil {
		record = fmt.Sprintf("%s, version %d", v.Version.Domain, v.Version.Version) +
			cli.Yes(v.Version.Reset > 0, fmt.Sprintf("; reset before version %d", v.Version.Reset)) +
			cli.Yes(v.Stale, "; set it again, because an owner was replaced without its approval")
		if v.Record.Rule != nil {
			rule = domainfile.Needs(v.Record.Rule)
		}
	}
	if v.Reset != nil {
		reset = domainResetText(*v.Reset)
	}
	cli.Facts(w, "claim", v.Claim, "owners", strings.Join(v.Owners, ", "), "record", record,
		"a decision needs", rule, "a change needs", domainfile.Guard(v.Record, v.Owners), "reset", reset)
	if v.Record != nil {
		fmt.Fprintf(w, "\n%s", fileOf(name, v).YAML())
	}
	var rows [][]string
	for _, c := range v.Pending {
		rows = append(rows, []string{shortChange(c.SHA256), c.Domain, c.By,
			strings.Join(c.Agreed, ", "), strings.Join(c.Awaits, ", "), cli.Until(c.Expires)})
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		cli.Table(w, "", []string{"CHANGE", "DOMAIN", "PROPOSED BY", "AGREED", "ASKED", "EXPIRES"}, rows)
	}
	for _, c := range v.Pending {
		if len(c.Declined) > 0 {
			fmt.Fprintf(w, "%s: declined by %s\n", shortChange(c.SHA256), cli.Cell(strings.Join(c.Declined, ", ")))
		}
	}
}

func domainResetText(r registry.DomainReset) string {
	return domaincheck.Reset(r, cli.Stamp(r.At)) + cli.Yes(len(r.Awaits) > 0, "; it happens sooner "+domaincheck.ResetShortcut(r))
}

// printDefect says what keeps a record from working, and what repairs it.
func (a *app) printDefect(cmd *cobra.Command, v registry.DomainView) {
	pattern := fileOf(v.Claim, v).Record.Domain
	var d registry.DomainDefect
	err := a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		all, err := domaincheck.Defects(ctx, c, pattern, cli.Stale(cmd)...)
		d = authority.DefectOf(all, pattern)
		return err
	})
	if err != nil {
		a.Warn(domaincheck.Unchecked(err))
	}
	if d.Unchecked {
		a.Warn(d.Omission())
	}
	if !d.Found() {
		return
	}
	repair := cli.Yes(len(d.Dead) > 0 || d.Unmet != "", "change the rule's members, or pin their new keys, with `deliberd domain set`")
	if d.Frozen {
		repair = "too few are left to change the record; " + d.Remedy()
	}
	passkeys := slices.ContainsFunc(v.Record.Pins(), func(pin registry.DomainPin) bool { return pin.Passkey && slices.Contains(d.Dead, pin.ID) })
	why := "no key of theirs has the pinned origin" + cli.Yes(passkeys, ", or their pinned passkey is revoked")
	fmt.Fprintln(a.Out)
	cli.Facts(a.Out, "dead pins", cli.Yes(len(d.Dead) > 0, strings.Join(d.Dead, ", ")+": "+why),
		"the rule is unmet", d.Unmet, "unmet for requests of", authority.Some(d.Requesters), "repair", repair)
}

func shortChange(sha256 string) string { return sha256[:min(12, len(sha256))] }

func (a *app) domainList() *cobra.Command {
	return cli.StaleFlag(cli.Calls(string(registry.QueryDomains), "list", "  deliberd domain list --as ada", func(cmd *cobra.Command, _ []string) error {
		var all registry.DomainList
		err := a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
			all.Domains, err = domaincheck.List(ctx, c, cli.Stale(cmd)...)
			return a.OrStale(cmd, err)
		})
		if err != nil {
			return err
		}
		return a.Show(all, func(w io.Writer) { printDomains(w, all.Domains) })
	}))
}

func printDomains(w io.Writer, domains []registry.DomainRow) {
	var rows [][]string
	for _, d := range domains {
		version := ""
		if d.Version != nil {
			version = cli.Number(d.Version.Version)
		}
		rows = append(rows, []string{d.Domain, d.Claim, strings.Join(d.Owners, ", "), version,
			cli.Yes(d.Rule, "yes"), cli.Yes(d.Policy, "yes"), cli.Until(d.ResetAt)})
	}
	cli.Table(w, "no domain is claimed", []string{"DOMAIN", "CLAIM", "OWNERS", "VERSION", "RULE", "POLICY", "RESET"}, rows)
}

func (a *app) domainWithdraw() *cobra.Command {
	var reset bool
	cmd := cli.Calls(string(registry.KindWithdrawDomain), "withdraw NAME [CHANGE]",
		"  deliberd domain withdraw acme.deploy --as acme\n  deliberd domain withdraw acme.deploy --reset --as bolt",
		func(cmd *cobra.Command, given []string) error {
			if reset && len(given) > 1 {
				return cli.Usage("--reset takes no CHANGE")
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				v, err := client.Query(ctx, c, registry.QueryDomain, registry.DomainParams{Domain: given[0]})
				if err != nil {
					return err
				}
				body, done := registry.WithdrawDomain{Reset: v.Claim}, "called off: the reset of "+v.Claim
				if !reset {
					change, err := pendingChange(v, given[0], strings.Join(given[1:], ""))
					if err != nil {
						return err
					}
					body, done = registry.WithdrawDomain{Change: change.SHA256}, "declined: change "+shortChange(change.SHA256)
					if change.By == c.Me().ID {
						done = "withdrawn: change " + shortChange(change.SHA256)
					}
				}
				_, answer, err := client.Do(ctx, c, registry.KindWithdrawDomain, body)
				if err != nil {
					return err
				}
				return a.Show(answer, func(w io.Writer) { fmt.Fprintln(w, cli.Visible(done)) })
			})
		})
	cmd.Long = `End a change of a record that you have proposed. If somebody else proposed it, withdraw
your agreement and remove it from your inbox. CHANGE is needed if several are pending:
"domain show" lists them.

To withdraw a claim that waits for approvals, use "approve withdraw".`
	cmd.Flags().BoolVar(&reset, "reset", false, "call off the pending reset of the claim; for an owner that the new claim names")
	return cmd
}

// pendingChange finds the one change of a pattern's record whose hash begins with start.
func pendingChange(v registry.DomainView, pattern, start string) (registry.DomainChange, error) {
	found := slices.DeleteFunc(v.Pending, func(c registry.DomainChange) bool {
		return c.Domain != pattern || !strings.HasPrefix(c.SHA256, strings.ToLower(start))
	})
	switch len(found) {
	case 0:
		return registry.DomainChange{}, machine.Refuse(machine.CodeNotFound, "registry.domain lists the pending changes",
			"no such change of %s is pending", pattern)
	case 1:
		return found[0], nil
	}
	return registry.DomainChange{}, &cli.UsageError{Message: fmt.Sprintf("%d changes of %s are pending", len(found), pattern),
		Fix: "add the CHANGE that `deliberd domain show` lists"}
}
