package toolcmd

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// domain is what governs a domain. Its Claim is empty outside every claim.
func (e *electorate) domain(name string) registry.DomainView {
	if name == "" {
		return registry.DomainView{}
	}
	return lookUp(e, registry.QueryDomain, registry.DomainParams{Domain: name})
}

// checkClaim warns of a domain in which any operator can add approvers. A classified call needs no
// claim, because only the people of the requester's operator resolve it.
func (e *electorate) checkClaim(r *policy.Rule, d registry.DomainView) {
	if r.Domain() == "" || d.Claim != "" || r.ACP != nil && r.ACP.Human && r.ACP.Classification > 0 {
		return
	}
	operators := e.active(registry.ListParams{Kind: machine.Operator})
	if len(operators) < 2 {
		return
	}
	owner := "OPERATOR"
	if who := e.principal(e.client.Me().ID); who.Active {
		owner = who.Operator
	}
	e.warn("nobody has claimed %s, so each of the %d operators can add approvers there; claim it with "+
		"`echo '{domain: %[1]s, owners: [%[3]s]}' > domain.yaml && deliberd domain set domain.yaml --as %[3]s`",
		r.Domain(), len(operators), owner)
}

// checkDemands compares what a policy's rule demands of a proof with the domain's record.
func (e *electorate) checkDemands(r *policy.Rule, d registry.DomainView) {
	ruled := d.Record != nil && d.Record.Rule != nil
	e.report(r.Agora.Ruled() && !ruled,
		"%s has no rule; give it one with `deliberd domain set`, or write the number of `approvals`", r.Domain())
	if r.Proof.Rule != "" {
		var expected approval.Expected
		expected.Rule, expected.RuleVersion, _ = approval.ParseRule(r.Proof.Rule) // the policy has been parsed
		future := &machine.Approval{Approved: true}
		if ruled {
			future.Rule = d.Version
		}
		if refusal, refused := machine.IsRefusal(expected.Check(future)); refused {
			e.report(true, "every proof would be refused with %s: %s", refusal.Code, refusal.Message)
		}
	}
	if r.Proof.Emergency && (!ruled || len(d.Record.Rule.Emergency) == 0) {
		e.warn("%s accepts an emergency, and no rule names anybody who may declare one", r.Name)
	}
}

// checkRuled finds why the rule of a domain would refuse a policy's decisions, or never approve them.
func (e *electorate) checkRuled(r *policy.Rule, d registry.DomainView) {
	rule, domain := d.Record.Rule, r.Domain()
	panel, err := authority.Convene(remoteWorld{e: e}, rule, e.gate)
	switch refusal, refused := machine.IsRefusal(err); {
	case refused && refusal.Code == authority.CodeNoOwner:
		e.report(true, "the rule of %s depends on the requester's owner, and %s has none; have its operator run "+
			"`deliberd agent own %[2]s PERSON`", d.Version.Domain, e.gate)
	case refused:
		e.report(true, "the rule of %s cannot be met: %s", d.Version.Domain, refusal.Message)
	case err != nil:
	case r.Agora != nil:
		e.report(uint64(len(panel.Seats)) < r.Agora.Approvals, "it needs %d approvals, and the rule of %s has only %s",
			r.Agora.Approvals, d.Version.Domain, strings.Join(panel.Members(), ", "))
	default:
		e.report(r.ACP == nil || !r.ACP.Human || panel.Needed() > 1 || rule.Passkey,
			"the rule of %s refuses this form with %s; write agora: {domain: %s}", d.Version.Domain, authority.CodeRuleRequired, domain)
	}
}

// checkGrant finds a gate that may not propose in the rule's domain.
func (e *electorate) checkGrant(r *policy.Rule, d registry.DomainView) {
	if e.gate == "" || r.Domain() == "" || r.Agora != nil && d.Claim == "" {
		return
	}
	who := e.principal(e.gate)
	if d.Claim != "" && !slices.Contains(d.Owners, who.Operator) {
		e.report(true, "the gate %s belongs to %s, and only the principals of %s count in %s",
			e.gate, who.Operator, strings.Join(d.Owners, ", "), r.Domain())
		return
	}
	covers := func(g machine.Grant) bool { return registry.Covers(g.Pattern, r.Domain()) }
	e.report(!slices.ContainsFunc(who.Grants, covers), "the gate %s holds no grant in %s", e.gate, r.Domain())
}

// remoteWorld is the part of [machine.World] with which a panel is convened, as a node tells it.
type remoteWorld struct {
	machine.World
	e *electorate
}

func (w remoteWorld) Principal(id string) (machine.Principal, bool, error) {
	if id == "" {
		return machine.Principal{}, false, nil
	}
	return w.e.registry().Principal(id)
}

func (w remoteWorld) Grant(id, domain string) (machine.Grant, bool, error) {
	return w.e.registry().Grant(id, domain)
}

// Passkeys implements [authority.Passkeys].
func (w remoteWorld) Passkeys(id string) (all []authority.Passkey, _ error) {
	for _, p := range lookUp(w.e, registry.QueryPasskeys, registry.GetParams{ID: id}).Passkeys {
		all = append(all, authority.Passkey{Passkey: p.Passkey})
	}
	return all, w.e.err
}

func (w remoteWorld) Holders(domain string) ([]string, error) {
	return w.e.active(registry.ListParams{Domain: domain}), w.e.err
}
