package panel

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/registry"
)

// Only a position has facts, so the round cannot hold its supporters to the constitution. The panel does that, with
// what the cluster knows about each model.

// studyLaw reads what the constitution's rules need from the cluster, and warns of a review that the asker cannot give.
func (p *Panel) studyLaw(ctx context.Context, me *client.Client, q Question) error {
	law := p.terms.law
	if law == nil {
		return nil
	}
	asker, err := client.Query(ctx, me, registry.QueryGet, registry.GetParams{ID: p.terms.asker})
	if err != nil {
		return err
	}
	reviews := slices.ContainsFunc(law.Named, func(f constitution.Fact) bool { return f.Name == "human_review" })
	if reviews && asker.Kind == machine.Operator {
		p.tell("The constitution may require a review, which %s cannot give in its own round; "+
			"to be the reviewer, ask as one of your agents", asker.ID)
	}
	if len(law.FactsFrom(constitution.FromCluster)) == 0 {
		return nil
	}
	domain, err := p.ratedDomain(ctx, me, asker, q)
	if err == nil && domain != "" {
		p.terms.specialists, err = specialistsIn(ctx, me, domain, p.agents())
	}
	return err
}

// ratedDomain is the round's domain, or else the task's if it is unclaimed and the asker may use it.
func (p *Panel) ratedDomain(ctx context.Context, me *client.Client, asker registry.View, q Question) (string, error) {
	if p.rules.Domain != "" {
		return p.rules.Domain, nil
	}
	var task map[string]any
	_ = json.Unmarshal(q.Task, &task) // there may be none
	domain, _ := task["domain"].(string)
	if !schema.Domain.Match(domain) || asker.Kind != machine.Operator && !covers(asker.Grants, domain) {
		return "", nil
	}
	d, err := client.Query(ctx, me, registry.QueryDomain, registry.DomainParams{Domain: domain})
	if err != nil && client.CodeOf(err) != machine.CodeNotFound || d.Claim != "" {
		return "", err
	}
	return domain, nil
}

// specialistsIn is empty if a model holds no grant in the domain, which then does not count.
func specialistsIn(ctx context.Context, me *client.Client, domain string, models []string) (map[string]string, error) {
	specialists := map[string]string{}
	for _, id := range models {
		held, err := client.Query(ctx, me, registry.QueryGrants, registry.GrantsParams{Principal: id, Domain: domain})
		if err != nil || len(held.Grants) == 0 {
			return nil, err
		}
		if pattern := held.Grants[0].Pattern; pattern != "*" {
			specialists[id] = strings.TrimSuffix(pattern, ".*")
		}
	}
	return specialists, nil
}

// assess is what the constitution says of a model's position with these facts.
func (p *Panel) assess(q Question, a *Account, s Statement) constitution.Report {
	if p.terms.law == nil {
		return constitution.Report{}
	}
	specialty := p.terms.specialists[a.Agent]
	known := map[string]any{"specialist_agent": specialty != "", "specialist.domain": specialty}
	if p.rules.Domain != "" {
		known["task.domain"] = p.rules.Domain
	}
	subject := constitution.Subject{Position: s.Facts, Task: q.Task, Cluster: known, Participants: len(p.members)}
	report, _ := p.terms.law.Check(subject) // the round would reject what is malformed
	return *cmp.Or(report, &constitution.Report{})
}

// namesStatedFact reports whether a boundary depends on a fact that the models state.
func (q Question) namesStatedFact(v constitution.Violation) bool {
	return slices.ContainsFunc(q.facts, func(stated constitution.Fact) bool {
		return slices.ContainsFunc(v.Facts, func(named constitution.Seen) bool { return named.Name == stated.Name })
	})
}
