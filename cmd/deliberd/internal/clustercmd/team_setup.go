package clustercmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domainfile"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

const defaultTeam = "team.agents"

// teamSetup is what is still missing of a new team. Its methods do nothing for nil.
type teamSetup struct {
	Pattern string                  `json:"pattern"`
	Claim   *claimPlan              `json:"claim,omitempty"` // nil if an earlier run has made it
	Records []registry.DomainRecord `json:"records"`         // the last has the policy, and completes the team
}

// planTeam plans a team whose policy is in the record of domain. The team gets a claim of its own,
// because its members' grants count everywhere within that.
func planTeam(ctx context.Context, c *client.Client, domain string, policy func(agents, push string) string) (*teamSetup, error) {
	prefix := domain[:max(0, strings.LastIndexByte(domain, '.'))]
	pattern, push, me := prefix+".*", prefix+".push", c.Me().ID
	if !schema.Domain.Match(domain) || prefix == "" || domain == push {
		return nil, cli.Usage("--team is %q; a new team takes a domain such as %s", domain, defaultTeam)
	}
	setup := &teamSetup{Pattern: pattern}
	for _, r := range []registry.DomainRecord{
		{Domain: push, Rule: &authority.Rule{Owner: authority.OwnerNever, Veto: true}},
		{Domain: domain, Rule: &authority.Rule{Owner: authority.OwnerOnly, Standing: true}, Policy: policy(domain, push)},
	} {
		r.Owners, r.Readers, r.Rule.Groups = []string{me}, authority.ReadByMembers, []authority.Group{{Need: 1, Holders: r.Domain}}
		v, err := claimed(ctx, c, r.Domain)
		switch {
		case err != nil:
			return nil, err
		case v == nil && setup.Claim == nil:
			if setup.Claim, err = planFirstClaim(ctx, c, domainfile.File{Claim: pattern, Record: r}); err != nil {
				return nil, err
			}
		case v == nil:
		case v.Claim != pattern || !slices.Equal(v.Owners, r.Owners):
			return nil, domainTaken("%s lies within the claim on %s, which belongs to %s", r.Domain, v.Claim, strings.Join(v.Owners, ", "))
		case v.Record != nil && v.Record.Domain == push: // an earlier run has set it
			continue
		case v.Record != nil:
			return nil, domainTaken("the record of %s applies to %s, and has no policy for a team", v.Record.Domain, r.Domain)
		}
		setup.Records = append(setup.Records, r)
	}
	return setup, nil
}

func domainTaken(format string, args ...any) error {
	return machine.Refuse(machine.CodeAlreadyExists, "give the new team a domain of its own, such as --team acme-dev.agents", format, args...)
}

func (t *teamSetup) team() invitation.Team {
	if t == nil {
		return invitation.Team{}
	}
	return invitation.Team{Policy: t.Records[len(t.Records)-1].Domain, Claim: t.Pattern}
}

func (t *teamSetup) print(w io.Writer) {
	if t.Claim != nil {
		t.Claim.print(w)
	}
	fmt.Fprintln(w, "Set up the team's records:")
	for _, r := range t.Records {
		what := "a change of a shared branch or a tag waits for a colleague; the agent's owner does not count"
		if r.Policy != "" {
			what = "has the starting policy risky; other risky calls wait for the agent's owner"
		}
		fmt.Fprintf(w, "  %s: %s\n", r.Domain, what)
	}
	fmt.Fprintln(w, "Once the lead has signed in, either they or you can change these alone.")
}

// sendClaim fails while the claim waits for other operators.
func (t *teamSetup) sendClaim(ctx context.Context, c *client.Client) error {
	if t == nil || t.Claim == nil {
		return nil
	}
	if v, err := claimed(ctx, c, t.Pattern); err != nil {
		return err
	} else if v != nil { // a second claim would be a reset
		return machine.Refuse(registry.CodeRecordChanged, "run the command again", "%s has been claimed meanwhile", v.Claim)
	}
	proposal, _, err := client.Do(ctx, c, membership.KindClaim, t.Claim.DomainClaim)
	if err == nil && !proposal.Done || client.CodeOf(err) == membership.CodeAlreadyApproved {
		return machine.Refuse(invitation.CodeNoTeam, "have them run `deliberd approve`, and then run this command again",
			"the claim on %s waits for the other operators", t.Pattern)
	}
	return err
}

func (t *teamSetup) sendRecords(ctx context.Context, c *client.Client) error {
	if t == nil {
		return nil
	}
	for _, r := range t.Records {
		body, err := registry.NewSetDomain(r, 0, nil, r.Owners)
		if err != nil {
			return err
		}
		if err := setAlone(ctx, c, body); err != nil {
			return err
		}
	}
	return nil
}

// setAlone sends a record that needs nobody else's agreement.
func setAlone(ctx context.Context, c *client.Client, body registry.SetDomain) error {
	result, _, err := client.Do(ctx, c, registry.KindSetDomain, body)
	if err == nil && !result.Done {
		return machine.Refuse(registry.CodeRecordChanged, "have them agree in their inbox, and run the command again",
			"the record of %s waits for %s", body.Record.Domain, strings.Join(result.Awaits, ", "))
	}
	return err
}
