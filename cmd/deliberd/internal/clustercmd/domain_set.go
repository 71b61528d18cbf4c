package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domainfile"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/service/policycheck"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) domainSet() *cobra.Command {
	var consent consent
	var wait time.Duration
	cmd := cli.Calls(string(registry.KindSetDomain), "set FILE",
		"  deliberd domain set deploy.yaml --as acme\n  deliberd domain set deploy.yaml --yes --as ada",
		func(cmd *cobra.Command, given []string) error {
			file, err := domainfile.Read(a.Source(), given[0])
			if err != nil {
				return err
			}
			var plan recordPlan
			err = a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
				plan, err = planRecord(ctx, c, file)
				return err
			})
			if done, ok := errors.AsType[cli.InPlace[registry.SetDomainResult]](err); ok {
				return done.Show(a.App, a.printRecordSent)
			}
			if err != nil {
				return err
			}
			if agreed, err := a.obtain(cmd, consent, plan, plan.print); err != nil || !agreed {
				return err
			}
			if wait > 0 && plan.Claim != nil {
				if err := a.awaitClaim(cmd, plan.Claim.DomainClaim, wait); err != nil {
					return err
				}
				plan.Claim = nil
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				err := a.sendRecord(ctx, c, plan)
				if err != nil && cli.Describe(err).Code == registry.CodeRecordChanged { // others may have completed this very record
					v, _ := claimed(ctx, c, plan.Record.Domain) // without a view, the refusal stands
					if done := appliesAlready(v, plan.Record); done != nil {
						return done.Show(a.App, a.printRecordSent)
					}
				}
				return err
			})
		})
	cmd.Short = "Set a domain's record from a YAML file, and claim the domain if needed"
	cmd.Long = `Set a domain's record from a YAML file such as this one:

  domain: acme.deploy
  claim: acme.*
  owners: [acme, bolt]
  rule:
    groups:
      - {need: 2, members: [ada, ben, cyd]}
    operators: 2

The command shows what would change, and asks before it signs. If the domain is not
claimed, it proposes the claim first. The record applies once all who must agree have
run the same command, or have agreed in "deliberd inbox" or the console.

A member without a pin keeps the one in the current record, or gets the origin that
their keys have now; under "passkey: true", their passkey. Compare each new pin with
its member. "deliberd help domains" describes the file.`
	consent.flags(cmd)
	cmd.Flags().DurationVar(&wait, "wait", 0, "as an owner, wait this long for the claim's approval, and then send the record")
	return cmd
}

// recordPlan is what `domain set` would send, and the JSON output of its --dry-run.
type recordPlan struct {
	registry.SetDomain
	Claim    *claimPlan             `json:"claim,omitempty"` // nil if the domain is claimed
	Current  *registry.DomainRecord `json:"current,omitempty"`
	Owners   []string               `json:"owners,omitempty"` // now
	Warnings []string               `json:"warnings,omitempty"`
}

// planRecord completes a file from the cluster's state. It returns [cli.InPlace] if the record applies already.
func planRecord(ctx context.Context, c *client.Client, file domainfile.File) (p recordPlan, err error) {
	v, err := claimed(ctx, c, file.Record.Domain)
	if err != nil {
		return p, err
	}
	if v == nil {
		if p.Claim, err = planFirstClaim(ctx, c, file); err != nil {
			return p, err
		}
		v = &registry.DomainView{Claim: p.Claim.Pattern, Owners: p.Claim.Owners}
	} else if file.Claim != "" && file.Claim != v.Claim {
		return p, machine.Refuse(registry.CodeClaimOverlaps, "remove claim from the file",
			"%s already lies within the claim on %s", file.Record.Domain, v.Claim)
	}
	if p.Current, p.Owners = v.Record, v.Owners; len(file.Record.Owners) == 0 {
		file.Record.Owners = v.Owners
	}
	pins := pinner{ctx: ctx, client: c, current: v.Record.Pins(), stated: file.Record.Pins()}
	if p.Record, err = domainfile.Pinned(file.Record, pins.choose); err != nil {
		return p, err
	}
	if v.Version != nil && v.Version.Domain == p.Record.Domain {
		p.Previous = v.Version.Version
	}
	if done := appliesAlready(v, p.Record); done != nil {
		return p, *done
	}
	if p.SetDomain, err = registry.NewSetDomain(p.Record, p.Previous, p.Current, p.Owners); err != nil {
		return p, err
	}
	broken, err := p.preview(ctx, c)
	if err != nil {
		return p, err
	}
	members, err := checkMembers(ctx, c, p.Record)
	if err != nil {
		return p, err
	}
	held, err := heldKeyWarnings(ctx, c, p.Record)
	if err != nil {
		return p, err
	}
	domains, err := policycheck.Domains(p.Record, func(domain string) (registry.DomainView, error) {
		v, err := claimed(ctx, c, domain)
		return *cmp.Or(v, &registry.DomainView{}), err
	})
	p.Warnings = slices.Concat(pins.warnings(p.Record), members, held, broken, domains, pendingWarnings(*v, p.Record))
	return p, err
}

// appliesAlready returns nil unless a view, which may be nil, shows this very record in force.
func appliesAlready(v *registry.DomainView, r registry.DomainRecord) *cli.InPlace[registry.SetDomainResult] {
	if v == nil || v.Version == nil || v.Version.Domain != r.Domain {
		return nil
	}
	if v.Stale || !slices.Equal(v.Owners, r.Owners) || !domainfile.Same(v.Record, r) {
		return nil
	}
	result := registry.SetDomainResult{Done: true, Version: v.Version}
	result.Domain, result.SHA256 = v.Version.Domain, v.Version.SHA256
	return &cli.InPlace[registry.SetDomainResult]{Result: result, Reason: "this record applies already"}
}

// planFirstClaim refuses a claim within which the file's record could not be set, since a claim is permanent.
func planFirstClaim(ctx context.Context, c *client.Client, file domainfile.File) (*claimPlan, error) {
	claim := membership.DomainClaim{Pattern: cmp.Or(file.Claim, file.Record.Domain), Owners: file.Record.Owners}
	me, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: c.Me().ID})
	if err != nil {
		return nil, err
	}
	if me.Kind != machine.Operator {
		return nil, machine.Refuse(registry.CodeUnclaimed, "have "+me.Operator+" run this command first",
			"%s lies within no claim, and only an operator can propose one", file.Record.Domain)
	}
	if len(claim.Owners) == 0 {
		claim.Owners = []string{me.ID}
	}
	for _, domain := range file.Record.HoldersDomains() {
		if !authority.Encloses(claim.Pattern, domain) {
			return nil, machine.Refuse(registry.CodeUnclaimed, "add a claim that covers both to the file, such as claim: acme.*",
				"holders is %s, which lies outside the claim on %s", domain, claim.Pattern)
		}
	}
	plan, err := planClaim(ctx, c, claim)
	return &plan, err
}

func (p recordPlan) print(w io.Writer) {
	if p.Claim != nil {
		p.Claim.print(w)
	}
	fmt.Fprintf(w, "Set the record of %s, which needs %s:\n", p.Record.Domain, cli.Visible(domainfile.Guard(p.Current, p.Owners)))
	domainfile.PrintChange(w, p.Current, p.Owners, p.Record)
	for _, warning := range p.Warnings {
		fmt.Fprintf(w, "warning: %s\n", cli.Visible(warning))
	}
}

// sendRecord stops after a claim that waits for approvals.
func (a *app) sendRecord(ctx context.Context, c *client.Client, p recordPlan) error {
	if p.Claim != nil {
		if v, err := claimed(ctx, c, p.Record.Domain); err != nil {
			return err
		} else if v != nil { // a second claim would be a reset
			return machine.Refuse(registry.CodeRecordChanged, "run the command again", "%s has been claimed meanwhile", v.Claim)
		}
		proposal, answer, err := client.Do(ctx, c, membership.KindClaim, p.Claim.DomainClaim)
		if err != nil {
			return err
		}
		if !proposal.Done {
			return a.Show(answer, func(w io.Writer) {
				a.printClaimed(proposal)
				fmt.Fprintln(w, "the record is not sent yet: an owner runs this command once the claim is approved")
			})
		}
		if !a.JSON {
			a.printClaimed(proposal)
		}
	}
	result, answer, err := client.Do(ctx, c, registry.KindSetDomain, p.SetDomain)
	if err != nil {
		return err
	}
	return a.Show(answer, func(io.Writer) { a.printRecordSent(result) })
}

func (a *app) printRecordSent(r registry.SetDomainResult) {
	if r.Version != nil {
		fmt.Fprintf(a.Out, "the record of %s has version %d\n", r.Version.Domain, r.Version.Version)
		return
	}
	fmt.Fprintf(a.Out, "change %s of %s waits for agreement\n", shortChange(r.SHA256), r.Domain)
	cli.Facts(a.Out, "agreed", strings.Join(r.Agreed, ", "), "asked", strings.Join(r.Awaits, ", "),
		"declined", strings.Join(r.Declined, ", "), "expires", cli.Until(r.Expires))
	if r.Passkey {
		fmt.Fprintln(a.Out, "next: members agree in the console, with their passkeys; owners run `deliberd inbox`")
		return
	}
	fmt.Fprintln(a.Out, "next: they run `deliberd inbox`, or this command with the same file")
}
