package parties

import (
	"encoding/json"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// administration is what an administrator would try most: getting keys, and voting with them.
var administration = slices.Concat(
	kindsThatReach(decisions, principals, agreement),
	slices.Repeat([]string{"registry.rotate", "registry.invite", "registry.enrol", "registry.set_domain", "agora.vote", "agora.vote"}, 16),
)

// approvals lists the records of the decisions that have approved something.
func (c *cluster) approvals() map[string]*machine.Approval {
	approved := map[string]*machine.Approval{}
	for _, e := range c.events {
		if a := approval.Read(e.Type, e.Data); a != nil && a.Approved {
			approved[e.Subject] = a
		}
	}
	return approved
}

// checkMembersAgreed fails if a decision under the rule was approved before two members had voted
// yes in the honest history.
func (in *intruder) checkMembersAgreed(h history) {
	agreed := map[string]int{}
	for _, e := range in.events {
		var event struct{ Domain, ActionID string }
		_ = json.Unmarshal(e.Data, &event) // other events have other forms
		if e.Type == "agora.voted" && slices.ContainsFunc(h.steps, func(s step) bool {
			return actionID(s.name) == event.ActionID && s.body["choice"] == "yes" && slices.Contains(people, s.actor)
		}) {
			agreed[e.Subject]++
		}
		a := approval.Read(e.Type, e.Data)
		if a != nil && a.Approved && event.Domain == ruled && agreed[e.Subject] < 2 {
			in.t.Fatalf("%s is approved by %v, with %d of the members' own answers\n%v", e.Subject, a.By, agreed[e.Subject], in)
		}
	}
}

// All operators act together, with every agent's key. They cannot wait the week that a reset takes.
func TestAPinnedRuleNeedsItsMembersOwnKeys(t *testing.T) {
	testmode.E2E(t)
	testmode.Cases(t, 40)
	base, catalog, accepted := organizations(t), newCatalog(t), map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t, []shape{vote(ruled, false)})
		moves := drawMoves(t, len(h.steps)+1, 10, administration)
		in := &intruder{cluster: base.copyFor(t), catalog: catalog, accepted: accepted}
		in.signers = []signer{as("acme"), as("bolt"), as("core"), as("zed"), as(requester), as("bot"), as("dot")}
		in.aim(slices.Concat(people, []string{"acme", "bolt"}), []string{ruled}, h)
		weak := object{"groups": []object{{"need": 1, "holders": claimed}}}
		for _, domain := range []string{ruled, ruled + ".*", "acme.*"} {
			in.hints["record"] = append(in.hints["record"], object{"domain": domain, "owners": []string{"acme", "bolt"}, "rule": weak})
		}
		h.play(in.cluster, nil, func(step int) {
			for _, m := range moves[step] {
				in.play(m)
			}
		})
		in.checkMembersAgreed(h)
	})
	if accepted["registry.rotate"] == 0 || accepted["registry.enrol"] == 0 {
		t.Errorf("the operators never got a member's key: %v", accepted)
	}
}

// One operator manages all voters of a round without a rule, and acts once the round has opened.
func TestOneAdministratorCountsAsOneApprover(t *testing.T) {
	testmode.Cases(t, 60)
	base, catalog, accepted := organizations(t), newCatalog(t), map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		in := &intruder{cluster: base.copyFor(t), catalog: catalog, accepted: accepted, signers: []signer{as("acme")}}
		voters := []string{"ada", "ben", "acme"}[:rapid.IntRange(2, 3).Draw(t, "voters")]
		in.do(requester, "agora.propose", object{"id": "pay", "action": toolCall("pay"), "voters": voters, "approvals": 2})
		in.aim(voters, []string{shared}, history{decisions: []decision{{id: requester + "/pay", field: "roundId"}}})
		for _, m := range slices.Concat(drawMoves(t, 8, 2, administration)...) {
			in.play(m)
		}
		if a := in.approvals()[requester+"/pay"]; a != nil {
			t.Fatalf("one operator has given the approvals of %v\n%v", a.By, in)
		}
	})
	if accepted["agora.vote"] == 0 {
		t.Errorf("the operator never voted: %v", accepted)
	}
}
