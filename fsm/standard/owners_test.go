package standard_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// sealedCall submits a classified tool call for a human, with SECRET in its arguments.
func (e ballots) sealedCall(by, domain string) string {
	e.Helper()
	call := json.RawMessage(`{"type":"tool_call","id":"1","server":"files","tool":"remove","arguments":{"p":"SECRET"}}`)
	return expect(e.world, "", by, acp.KindSubmit, acp.SubmitBody{Type: acp.ProposalType, Domain: domain, Payload: call,
		Quorum: 1, EscalatePolicy: "approval", Classification: 1}).ProposalID
}

func (e ballots) seesCall(reader, id string) bool {
	e.Helper()
	return strings.Contains(e.read(reader, "acp.get", object{"proposal_id": id}), "SECRET")
}

func TestNewOwnersNeitherReadNorResolveEarlierCalls(t *testing.T) {
	for name, c := range map[string]struct{ before, after func(ballots) }{
		"by a claim": {func(ballots) {}, func(e ballots) { e.claim("tools.*", "op") }},
		"by a record": {
			func(e ballots) { e.claim("tools.*", "z") },
			func(e ballots) { e.set(authority.Record{Domain: "tools.*", Owners: []string{"op", "z"}}, "z", "op") },
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := newBallots(t)
			e.hire("z", "zed", "*")
			c.before(e)
			ended, open := e.sealedCall("zed", "tools.x"), e.sealedCall("zed", "tools.x")
			expect(e.world, "", "zoe", acp.KindResolve, acp.ResolveBody{ProposalID: ended, Outcome: acp.Approved})
			c.after(e)
			for _, id := range []string{ended, open} {
				if ada, zed := e.seesCall("ada", id), e.seesCall("zed", id); ada || !zed {
					t.Errorf("ada reads %s: %v; its author: %v", id, ada, zed)
				}
			}
			if _, code := try(e.world, "ada", acp.KindResolve, acp.ResolveBody{ProposalID: open, Outcome: acp.Approved}); code == "" {
				t.Error("ada has resolved the open call")
			}
			if !e.seesCall("ada", e.sealedCall("author", "tools.x")) {
				t.Error("ada cannot read a later call")
			}
		})
	}
}

func TestAResetDoesNotOpenEarlierCallsToTheNewOwners(t *testing.T) {
	e := newBallots(t)
	e.hire("z", "zed", "*")
	e.claim("tools.*", "z")
	id := e.sealedCall("zed", "tools.x")
	e.claim("tools.*", "op")
	e.after(8 * 24 * time.Hour)
	e.same("owners", e.shown("tools.x").Owners, "op")
	if ada, zed := e.seesCall("ada", id), e.seesCall("zed", id); ada || !zed {
		t.Errorf("ada reads it: %v; its author: %v", ada, zed)
	}
}

// jointRecord has op and z own ruledDomain, under a rule that needs a holder of each.
func jointRecord(t *testing.T, change *authority.Rule) (ballots, authority.Record) {
	e := newBallots(t)
	e.claim("acme.*", "op", "z")
	r := authority.Record{Domain: ruledDomain, Owners: []string{"op", "z"}, Rule: holding(2, ruledDomain), Change: change}
	r.Rule.Operators = 2
	e.set(r, "op", "z")
	return e, r
}

// changeOperator has operators send the same change of the cluster in turn, until it is made.
func changeOperator[B any](e ballots, kind machine.ActionOf[B, membership.Proposal], body B, by ...string) {
	e.Helper()
	for _, id := range by {
		if expect(e.world, "", id, kind, body).Done {
			return
		}
	}
	e.Fatalf("%s is not made", kind)
}

// passesAt reports whether a verifier that requires this version of ruledDomain accepts the round.
func (e ballots) passesAt(version uint64, round string, voters ...string) bool {
	e.Helper()
	for _, id := range voters {
		e.vote("", id, round, agora.Yes)
	}
	return approval.Expected{Rule: ruledDomain, RuleVersion: version}.Check(e.ended(round, agora.Approved).Approval) == nil
}

func TestARecordThatFollowsAnImposedRetirementCountsAsAReset(t *testing.T) {
	for name, c := range map[string]struct {
		by     []string
		passes bool
	}{
		"imposed": {[]string{"op", "b", "c"}, false},
		"willing": {[]string{"z", "op", "b", "c"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			e, r := jointRecord(t, nil)
			e.dropVoter()
			changeOperator(e, membership.KindRetireOperator, membership.RetireOperator{ID: "z"}, c.by...)
			r.Owners, r.Rule = []string{"op"}, holding(1, ruledDomain)
			e.set(r, "op")
			if got := e.passesAt(1, e.proposeUnderRule(), "ada"); got != c.passes {
				t.Errorf("a verifier of version 1 accepts: %v", got)
			}
			r.Policy = "later"
			e.set(r, "op")
			if !e.passesAt(2, e.proposeUnderRule(), "ada") {
				t.Error("a verifier of version 2 refuses")
			}
		})
	}
}

func TestAWillingRetirementLeavesTheOtherOwnersAbleToChangeTheRecord(t *testing.T) {
	change := holding(2, "acme.admins")
	change.Operators = 2
	e, r := jointRecord(t, change)
	e.dropVoter()
	changeOperator(e, membership.KindRetireOperator, membership.RetireOperator{ID: "z"}, "z", "op", "b", "c")
	r.Owners, r.Rule, r.Change = []string{"op"}, nil, nil
	if v := e.set(r, "op", "ada", "amy").Version; v.Reset != 0 {
		t.Errorf("the next version is %+v", v)
	}
}

func TestHoldersOfAReplacedOwnerDoNotApproveUnseen(t *testing.T) {
	for name, replace := range map[string]func(ballots) (heir string){
		"re-keyed": func(e ballots) string {
			changeOperator(e, membership.KindRekeyOperator, membership.RekeyOperator{ID: "z", Key: x("usurper")}, "op", "b", "c")
			e.keys["z"] = key("usurper")
			return "z"
		},
		"succeeded": func(e ballots) string {
			e.dropVoter()
			changeOperator(e, membership.KindRetireOperator, membership.RetireOperator{ID: "z", Successor: "b"}, "op", "b", "c")
			return "b"
		},
	} {
		t.Run(name, func(t *testing.T) {
			e, r := jointRecord(t, nil)
			earlier, lasting := e.proposeUnderRule(), e.proposeUnderRule()
			heir := replace(e)
			e.rekey(heir, "zoe", "the heir's key for zoe")
			if e.passesAt(1, earlier, "ada", "zoe") || e.passesAt(1, e.proposeUnderRule(), "ada", "zoe") {
				t.Error("a verifier of version 1 accepts")
			}
			if !e.shown(ruledDomain).Stale {
				t.Error("the record is not shown as stale")
			}
			r.Owners = []string{"op", heir}
			e.set(r, "op", heir)
			e.send(machine.CodeAlreadyExists, "op", r)
			if e.passesAt(1, lasting, "ada", "zoe") || e.passesAt(1, e.proposeUnderRule(), "ada", "zoe") {
				t.Error("once the record is set again, a verifier of version 1 accepts")
			}
			if !e.passesAt(2, e.proposeUnderRule(), "ada", "zoe") {
				t.Error("a verifier of version 2 refuses")
			}
		})
	}
}

func TestReplacingAnOwnerLeavesNoMarkWherePinsDecide(t *testing.T) {
	e := newBallots(t)
	e.claim("acme.*", "op", "z")
	r := authority.Record{Domain: ruledDomain, Owners: []string{"op", "z"},
		Rule: pinning(2, "ada", "zoe"), Change: pinning(2, "ada", "zoe")}
	e.set(r, "op", "z")
	changeOperator(e, membership.KindRekeyOperator, membership.RekeyOperator{ID: "z", Key: x("found")}, "op", "b", "c")
	if !e.passesAt(1, e.proposeUnderRule(), "ada", "zoe") {
		t.Error("a verifier of version 1 refuses")
	}
	r.Policy = "next"
	if v := e.set(r, "ada", "zoe").Version; v.Reset != 0 {
		t.Errorf("the next version is %+v", v)
	}
}

func TestOneOwnersHoldersCannotChangeAJointRecord(t *testing.T) {
	e := newBallots(t)
	e.claim("acme.*", "op", "b")
	e.set(authority.Record{Domain: ruledDomain, Owners: []string{"b", "op"},
		Rule: pinning(2, "ada", "ben"), Change: holding(2, "acme.admins")}, "op", "b")
	e.hire("b", "p1", "acme.admins")
	e.hire("b", "p2", "acme.admins")
	e.set(authority.Record{Domain: ruledDomain, Owners: []string{"b"}, Rule: pinning(1, "p1")}, "p1", "p2", "b", "op")
}

func TestTheOwnersOfTheHoldersDomainTakeNoSeatsFromARule(t *testing.T) {
	e := newBallots(t)
	e.claim("acme.*", "op")
	owners := []string{"b", "op"}
	e.set(authority.Record{Domain: "acme.*", Owners: owners, Change: pinning(1, "ada")}, "op", "b")
	e.set(authority.Record{Domain: ruledDomain, Owners: owners, Rule: holding(1, "acme.security"),
		Change: pinning(2, "amy", "ben")}, "ada")
	earlier := e.proposeUnderRule()
	e.set(authority.Record{Domain: "acme.security", Owners: []string{"op"}}, "ada")
	for _, id := range []string{earlier, e.proposeUnderRule()} {
		e.vote("", "ben", id, agora.Yes)
		e.ended(id, agora.Approved)
	}
}

func TestMembersCannotUseUpTheRoomForPendingChanges(t *testing.T) {
	e := newEstate(t)
	members := []string{"ada", "amy", "m1", "m2", "m3"}
	for _, id := range members[2:] {
		e.hire("op", id, "other")
	}
	e.claim("acme.*", "op")
	r := authority.Record{Domain: ruledDomain, Owners: []string{"op"}, Change: pinning(2, members...)}
	e.set(r, "op")
	for _, id := range members[:4] {
		for i := range 16 {
			r.Policy = fmt.Sprint(id, i)
			e.send("", id, r)
		}
	}
	r.Policy = "a member's"
	e.send(registry.CodeTooManyDomains, "m3", r)
	r.Policy = "the operator's"
	e.send("", "op", r)
	expect(e.world, "", "op", registry.KindRevoke, registry.Revoke{ID: "ada", Reason: "left"})
	r.Policy = "a member's"
	e.send("", "m3", r)
	if n := len(e.shown(ruledDomain).Pending); n != 3*16+2 {
		t.Errorf("%d changes are pending", n)
	}
}

func TestAnOperatorCannotEndItsPinnedMembersChange(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op")
	r := authority.Record{Domain: ruledDomain, Owners: []string{"op"}, Change: pinning(3, "ada", "amy", "ben", "zoe")}
	e.set(r, "op")
	r.Policy = "next"
	withdraw := registry.WithdrawDomain{Change: e.send("", "zoe", r).SHA256}
	e.send("", "ada", r)
	e.link("z", "zoe", "the administrator's browser")
	expect(e.world, authority.CodeWrongKey, "zoe", registry.KindWithdrawDomain, withdraw)
	expect(e.world, machine.CodeNotAuthorized, "z", registry.KindWithdrawDomain, withdraw)
	e.set(r, "ben")
}
