package standard_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func TestAClaimNeedsAQuorumAndEveryOwner(t *testing.T) {
	e := newEstate(t)
	p := expect(e.world, "", "op", membership.KindClaim, membership.DomainClaim{Pattern: "acme.*", Owners: []string{"op", "z"}})
	e.approved(p.Change, "b", "c", "z")
	e.same("owners", e.shown("acme.deploy").Owners, "op", "z")

	p = expect(e.world, "", "op", membership.KindClaim, membership.DomainClaim{Pattern: "bolt", Owners: []string{"z"}})
	expect(e.world, "", "z", membership.KindCancel, membership.Cancel{Change: p.Change})
	if e.pending() != 0 {
		t.Error("an operator cannot refuse to become an owner")
	}
}

func TestWithinAClaimOnlyTheOwnersGrantsCount(t *testing.T) {
	e := newEstate(t)
	e.hire("z", "judge", "evaluation.acme.*")
	e.hire("z", "elsewhere", "bolt.*")
	p := expect(e.world, "", "op", membership.KindClaim, membership.DomainClaim{Pattern: "acme.*", Owners: []string{"op"}})
	notes := look(e.world, membership.QueryPreview, membership.PreviewParams{Change: p.Change}).Notes
	e.same("preview", notes, "only the principals of op will count in acme.*",
		"these grants by b stop counting there: ben (*)",
		"these grants by z stop counting there: zoe (*), judge (evaluation.acme.*)")
	e.same("while the claim waits", e.holders("acme.deploy"), "ada", "amy", "author", "ben", "zoe")
	e.approved(p.Change, "b", "c")
	e.entitle("z", "zoe", "acme.deploy")
	for _, domain := range []string{"acme", "acme.deploy", "acme.deploy.eu", "evaluation.acme.deploy"} {
		e.same(domain, e.holders(domain), "ada", "amy", "author")
	}
	for _, domain := range []string{"acme2", "x.acme", "evaluation.x"} {
		e.same(domain, e.holders(domain), "ada", "amy", "author", "ben", "zoe")
	}
}

func TestClaimsThatAreRefused(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op")
	e.claim("bolt.eu", "b")
	for _, c := range []struct{ pattern, owner, code string }{
		{"*", "op", machine.CodeMalformed},
		{"evaluation.*", "op", machine.CodeMalformed},
		{"evaluation.bolt.eu", "op", machine.CodeMalformed},
		{"acme", "op", registry.CodeClaimOverlaps},
		{"acme.deploy.*", "op", registry.CodeClaimOverlaps},
		{"bolt.*", "b", registry.CodeClaimOverlaps},
		{"bolt.eu.*", "b", registry.CodeClaimOverlaps},
		{"acme.*", "op", machine.CodeAlreadyExists},
		{"free", "ada", machine.CodeNotFound},
		{"bolt.europe", "b", ""},
		{"bolt.eu.west", "b", ""},
	} {
		expect(e.world, c.code, "op", membership.KindClaim, membership.DomainClaim{Pattern: c.pattern, Owners: []string{c.owner}})
	}
	e.claim("bolt.eu.west.*", "z")
	if e.pending() != 1 {
		t.Errorf("%d claims wait, want only that on bolt.europe", e.pending())
	}
	e.setVersion(3)
	expect(e.world, machine.CodeUnknownKind, "op", membership.KindClaim, membership.DomainClaim{Pattern: "old", Owners: []string{"op"}})
}

func TestARetiredOwnersSuccessorCountsOnce(t *testing.T) {
	e := newEstate(t)
	e.claim("joint.*", "b", "z")
	e.claim("zed.*", "z")
	next := authority.Record{Domain: "joint.*", Owners: []string{"b"}}
	e.send("", "b", next)
	e.dropVoter()
	p := expect(e.world, "", "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z", Successor: "b"})
	notes := look(e.world, membership.QueryPreview, membership.PreviewParams{Change: p.Change}).Notes
	if !slices.Contains(notes, "b takes the place of z as an owner of joint.*, zed.*") {
		t.Errorf("the preview says %q", notes)
	}
	e.approved(p.Change, "b")
	e.same("owners", e.shown("joint.x").Owners, "b")
	e.same("holders", e.holders("zed.x"), "ben", "zoe")
	e.set(next, "b")
}

func TestADomainWithoutOwnersStaysClosed(t *testing.T) {
	e := newEstate(t)
	e.claim("zed.*", "z")
	e.dropVoter()
	e.approved(expect(e.world, "", "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z"}).Change, "b")
	e.same("holders", e.holders("zed.x"))
	e.send(authority.CodeRuleUnmet, "op", authority.Record{Domain: "zed.*", Owners: []string{"op"}})
	e.claim("zed.*", "b")
	if reset := e.shown("zed.x").Reset; reset == nil {
		t.Error("it cannot be claimed again")
	}
}

func TestAResetWaitsSevenDaysAndShowsInTheVersion(t *testing.T) {
	const day = 24 * time.Hour
	e := newEstate(t)
	e.claim("acme.*", "op")
	record := authority.Record{Domain: "acme.deploy", Owners: []string{"op"}, Rule: pinning(2, "ada", "amy")}
	e.set(record, "op")
	reset := membership.DomainClaim{Pattern: "acme.*", Owners: []string{"b"}}
	notes := look(e.world, membership.QueryPreview, membership.PreviewParams{Claim: &reset}).Notes
	if text := strings.Join(notes, "\n"); !strings.Contains(text, "acme.deploy loses its record") || strings.Contains(text, "zoe") {
		t.Errorf("the preview says %s", text)
	}
	e.claim("acme.*", "b")
	e.same("told", e.asked(), "ada", "amy", "b", "op")
	if by := e.shown("acme.x").Reset.By; !slices.Contains(by, "op") || !slices.Contains(by, "b") {
		t.Errorf("the reset was asked for by %v", by)
	}
	expect(e.world, machine.CodeNotAuthorized, "op", registry.KindWithdrawDomain, registry.WithdrawDomain{Reset: "acme.*"})
	expect(e.world, "", "b", registry.KindWithdrawDomain, registry.WithdrawDomain{Reset: "acme.*"})
	e.same("told after it is called off", e.asked())

	e.claim("acme.*", "b")
	e.after(7*day - time.Hour)
	if v := e.shown("acme.deploy"); v.Record == nil || v.Reset == nil {
		t.Fatalf("before the seventh day ends: %+v", v)
	}
	e.after(7*day + time.Minute)
	if v := e.shown("acme.deploy"); v.Record != nil || v.Reset != nil || !slices.Equal(v.Owners, []string{"b"}) {
		t.Fatalf("after the reset: %+v", v)
	}
	e.same("told after the reset", e.asked())

	record.Owners, record.Rule = []string{"b"}, pinning(1, "ben")
	e.sendLater(7*day+time.Minute, "b", registry.SetDomain{Record: record})
	if v := e.shown("acme.deploy").Version; v == nil || v.Version != 2 || v.Reset != 2 {
		t.Errorf("the first version after the reset is %+v", v)
	}
}

func TestSharedDomainsAreListedUntilTheyAreClaimed(t *testing.T) {
	e := estate{newFour(t, 0)}
	shared := func() (rows []string) {
		for _, d := range look(e.world, registry.QueryShared, struct{}{}).Domains {
			rows = append(rows, d.Pattern+": "+strings.Join(d.Operators, " "))
		}
		return rows
	}
	e.hire("op", "ada", "acme.deploy")
	e.same("with one operator's grants", shared())
	e.hire("b", "ben", "acme.*")
	e.hire("z", "zoe", "acme.deploy")
	e.same("shared", shared(), "acme.*: b op", "acme.deploy: b op z")

	e.claim("acme.*", "op", "b")
	e.same("once claimed", shared())
}

// op claims a domain in which z's agent has three open decisions, and its record makes ada responsible.
func TestAClaimDoesNotHandOpenDecisionsToItsOwners(t *testing.T) {
	e := newEstate(t)
	if code := e.tryRegister("z", "bot"); code != "" {
		t.Fatal(code)
	}
	e.entitle("z", "bot", "*")
	do := func(actor, kind string, body object) (object, string) {
		return try(e.world, actor, machine.ActionOf[object, object](kind), body)
	}
	must := func(actor, kind string, body object) object {
		t.Helper()
		return expect(e.world, "", actor, machine.ActionOf[object, object](kind), body)
	}
	call := object{"type": "tool_call", "id": "1", "server": "shell", "tool": "run", "arguments": object{}}
	sealed := must("bot", "acp.submit", object{"type": "proposal", "domain": "x", "payload": call, "quorum": 1,
		"classification": 1, "escalate_policy": "p"})
	plain := must("bot", "acp.submit", object{"type": "proposal", "domain": "x", "payload": object{}, "quorum": 1})
	round := must("bot", "agora.propose", object{"action": object{}, "domain": "x", "approvals": 2})

	e.claim("x", "op")
	settings := &authority.Settings{Responsible: []string{"ada"}, Clearances: map[string]uint64{"ada": 1}}
	e.set(authority.Record{Domain: "x", Owners: []string{"op"}, ACP: settings}, "op")
	for _, c := range []struct {
		actor, kind string
		body        object
	}{
		{"ada", "acp.resolve", object{"proposal_id": sealed["proposal_id"], "outcome": "approved"}},
		{"op", "acp.escalate", object{"proposal_id": plain["proposal_id"], "note": "mine now"}},
		{"op", "agora.evaluate", object{"roundId": round["roundId"]}},
	} {
		if _, code := do(c.actor, c.kind, c.body); code != machine.CodeNotAuthorized && code != "no_clearance" && code != "not_responsible" {
			t.Errorf("%s by %s: %q", c.kind, c.actor, code)
		}
	}
	must("z", "acp.escalate", object{"proposal_id": plain["proposal_id"], "note": "still ours"})
}
