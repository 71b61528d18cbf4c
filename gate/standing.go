package gate

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/service/insist"
	"github.com/deliberd/deliberd/machine"
)

// useStanding returns the decision if standing approvals cover the call. Otherwise it returns nil,
// and the call's approvers are offered one.
func (g *Gate) useStanding(ctx context.Context, c *call) (_ *Decision, err error) {
	if !c.mayUseStanding() {
		return nil, nil
	}
	var body takeover.UseBody
	if c.hasTakeover() {
		if body.Hold, err = g.holdKey(c); err != nil {
			return nil, err
		}
	}
	use, err := g.use(ctx, c, c.ID, body)
	if use == nil || !use.Approved { // the policy demands more, which a decision may give
		return nil, err
	}
	return use, nil
}

func (c *call) mayUseStanding() bool { return len(c.parts) > 0 && *c.rule.Standing }

func (c *call) hasTakeover() bool { return c.rule.Takeover != nil && *c.rule.Takeover }

func (c *call) match(terms approval.Terms) takeover.Match {
	return takeover.Match{Server: c.Server, Tool: c.Tool, Terms: terms.SHA256, Run: c.run, Parts: c.parts}
}

// termsOf is the proposal of a call under an id, and who would decide it.
func (g *Gate) termsOf(c *call, id string) (proposal, approval.Terms, error) {
	want, err := g.proposalOf(c, c.rule.Proposal, id)
	_, terms, _ := approval.Split(want.kind, want.body) // the cluster refuses what is no tool call
	return want, terms, err
}

// use completes and sends gate.use for the call under an id, and proves the use if there is one.
func (g *Gate) use(ctx context.Context, c *call, id string, b takeover.UseBody) (*Decision, error) {
	want, terms, err := g.termsOf(c, id)
	if err != nil {
		return nil, err
	}
	b.Call, b.Terms, b.Run = c.recordedAs(id), terms.SHA256, c.run
	b.Parts, b.Scopes, b.TimeoutMS = c.parts, c.like, c.rule.Timeout.Milliseconds()
	b.Project = c.held().Project
	answer, err := g.act(ctx, string(takeover.KindUse), b)
	if insist.MayPass(client.CodeOf(err)) || ctx.Err() != nil || err != nil && b.InsteadOf != "" {
		return nil, err
	}
	var result takeover.UseResult
	if err != nil || canon.Unmarshal(answer.Result, &result) != nil || len(result.Standing) == 0 {
		return nil, nil
	}
	var scopes []toolcall.Scope
	for _, s := range result.Standing {
		if s.Gate == g.cfg.Client.Me().ID && s.Terms == terms && s.AppliesTo(c.match(terms)) {
			scopes = append(scopes, s.Scopes...)
		}
	}
	if !toolcall.Covered(c.parts, scopes) {
		return nil, machine.Refuse(client.CodeUnproven, "revoke it with `deliberd standing revoke`", "the standing approval %s does not cover this call", result.Standing[0].Subject)
	}
	p := &pending{Decision: want.call, rule: c.rule, protocol: standingUse{want.call.CallHash}, since: result.Since, step: stepCovered}
	p.Protocol, p.Subject = protocolStanding, result.Standing[0].Subject
	if err := g.await(ctx, c, p, 0); err != nil {
		return nil, err
	}
	return &p.Decision, nil
}

// protocolStanding is [Decision.Protocol] for the use of a standing approval.
const protocolStanding = "standing"

// standingUse is the event that records the use for one call, by its hash.
type standingUse struct{ call string }

func (standingUse) advance(context.Context) (*ending, error) { return &ending{}, nil }
func (standingUse) requirement() string                      { return "it must cover this call" }
func (standingUse) withdraw(context.Context)                 {}

func (u standingUse) judge(event string, data json.RawMessage) (bool, string) {
	a := approval.Read(event, data)
	if event != approval.UsedEvent || a == nil || a.CallSHA256 != u.call {
		return false, ""
	}
	return a.Approved, "covered by a standing approval of " + strings.Join(a.By, ", ")
}
