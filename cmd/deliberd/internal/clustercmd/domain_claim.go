package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) domainClaim() *cobra.Command {
	var owners []string
	var reset bool
	var consent consent
	cmd := cli.Calls(string(membership.KindClaim), "claim PATTERN", "  deliberd domain claim 'acme.*' --as acme\n"+
		"  deliberd domain claim 'acme.*' --owners acme,bolt --reset --as acme",
		func(cmd *cobra.Command, given []string) error {
			claim := membership.DomainClaim{Pattern: given[0], Owners: slices.Compact(slices.Sorted(slices.Values(owners)))}
			var plan claimPlan
			var awaiting *registry.DomainReset
			err := a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
				v, err := claimed(ctx, c, claim.Pattern)
				if err != nil {
					return err
				}
				if len(claim.Owners) == 0 && reset && v != nil {
					claim.Owners = v.Owners
				}
				if len(claim.Owners) == 0 {
					claim.Owners = []string{c.Me().ID}
				}
				if reset && awaitsAgreement(v, claim, c.Me().ID) {
					awaiting = v.Reset
					return nil
				}
				if err := checkReclaim(v, claim, reset); err != nil {
					return err
				}
				plan, err = planClaim(ctx, c, claim)
				return err
			})
			if done, ok := errors.AsType[cli.InPlace[membership.Proposal]](err); ok {
				return done.Show(a.App, a.printClaimed)
			}
			if err != nil {
				return err
			}
			if awaiting != nil {
				return a.agreeToReset(cmd, consent, *awaiting)
			}
			if agreed, err := a.obtain(cmd, consent, plan, plan.print); err != nil || !agreed {
				return err
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				proposal, answer, err := client.Do(ctx, c, membership.KindClaim, claim)
				if err != nil {
					return err
				}
				return a.Show(answer, func(w io.Writer) {
					if reset && proposal.Done {
						printReset(ctx, w, c, claim.Pattern)
						return
					}
					a.printClaimed(proposal)
				})
			})
		})
	cmd.Long = `Claim a domain, or a domain and everything below it, without setting a record. From then
on only the owners' grants count there. Every owner must approve, and so must a quorum.
A claim is permanent and cannot be widened, so claim acme.* rather than acme.deploy.

--reset claims a claimed pattern again, for when too few are left to change a record.
Its members are told, and 7 days later all records within the claim are removed.
That happens at once when every owner and pinned member has run the same command.
` + votersRule
	cmd.Flags().StringSliceVar(&owners, "owners", nil, "the operators that will own it (default: you, or with --reset the present owners)")
	cmd.Flags().BoolVar(&reset, "reset", false, "remove the records of an existing claim after 7 days, and replace its owners")
	consent.flags(cmd)
	return cmd
}

// claimed is what applies to a domain or a pattern; nil outside every claim.
func claimed(ctx context.Context, c *client.Client, pattern string) (*registry.DomainView, error) {
	v, err := client.Query(ctx, c, registry.QueryDomain, registry.DomainParams{Domain: pattern})
	if client.CodeOf(err) == machine.CodeNotFound {
		return nil, nil
	}
	return &v, err
}

// checkReclaim keeps a repeated command from resetting a claim, or from restarting a reset.
func checkReclaim(v *registry.DomainView, claim membership.DomainClaim, reset bool) error {
	done := membership.Proposal{What: "claim", Subject: claim.Pattern, Done: true}
	switch again := v != nil && v.Claim == claim.Pattern; {
	case reset && !again:
		return machine.Refuse(machine.CodeNotFound, "name a claim as registry.domains lists it", "there is no claim on %s to reset", claim.Pattern)
	case reset && v.Reset != nil && slices.Equal(v.Reset.Owners, claim.Owners):
		return cli.InPlace[membership.Proposal]{Result: done, Reason: domainResetText(*v.Reset)}
	case reset || !again:
		return nil
	case slices.Equal(v.Owners, claim.Owners):
		return cli.InPlace[membership.Proposal]{Result: done, Reason: "these operators own it already"}
	}
	return machine.Refuse(machine.CodeAlreadyExists, "change its owners with registry.set_domain; if too few are left to agree, add --reset",
		"%s is claimed, and its owners are [%s]", claim.Pattern, strings.Join(v.Owners, ", "))
}

// claimPlan is a claim that has not been sent, with what it would change.
type claimPlan struct {
	membership.DomainClaim
	Notes []string `json:"notes"`
}

func planClaim(ctx context.Context, c *client.Client, claim membership.DomainClaim) (claimPlan, error) {
	effect, err := client.Query(ctx, c, membership.QueryPreview, membership.PreviewParams{Claim: &claim})
	return claimPlan{claim, effect.Notes}, err
}

func (p claimPlan) print(w io.Writer) {
	fmt.Fprintf(w, "Claim %s, which is permanent and cannot be widened:\n", p.Pattern)
	for _, note := range p.Notes {
		fmt.Fprintf(w, "  %s\n", cli.Visible(note))
	}
}

func (a *app) printClaimed(p membership.Proposal) {
	if p.Done {
		fmt.Fprintf(a.Out, "claimed %s\n", p.Subject)
		return
	}
	fmt.Fprintf(a.Out, "the claim on %s waits for approval\n", p.Subject)
	a.printWaiting(p.Change, p.Standing)
}

// consent is how a command learns whether to send what it has shown.
type consent struct{ given, dryRun bool }

func (c *consent) flags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&c.given, "yes", false, "send it without asking; required outside a terminal")
	cmd.Flags().BoolVar(&c.dryRun, "dry-run", false, "show what would change, and send nothing")
}

// obtain shows a plan before anything is signed, and reports whether to carry it out.
func (a *app) obtain(cmd *cobra.Command, c consent, plan any, show func(io.Writer)) (bool, error) {
	switch {
	case c.dryRun:
		return false, a.Show(plan, show)
	case c.given:
		if !a.JSONErrors() {
			show(a.Err)
		}
		return true, nil
	case !cli.IsTerminal(a.In):
		return false, &cli.UsageError{Message: "this change needs your agreement, and there is no terminal to ask in",
			Fix: "review it with --dry-run, then add --yes"}
	}
	show(a.Err)
	err := a.askToSign(cmd)
	return err == nil, err
}

// askToSign asks in the terminal, and fails unless the answer is yes.
func (a *app) askToSign(cmd *cobra.Command) error {
	line, err := a.Prompt(cmd.Context(), "Sign this? [y/N] ")
	if yes, _ := input.Bool(line); yes || err != nil {
		return err
	}
	fmt.Fprintln(a.Err, "nothing was sent")
	return cli.Exit(1)
}
