package standard_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// guarded is an estate in which op owns acme.*, and only ada and amy together change the record of acme.deploy.
// It returns a record that would replace that one.
func guarded(t *testing.T) (estate, authority.Record) {
	e := newEstate(t)
	e.claim("acme.*", "op")
	e.set(authority.Record{Domain: "acme.deploy", Owners: []string{"op"}, Change: pinning(2, "ada", "amy")}, "op")
	return e, authority.Record{Domain: "acme.deploy", Owners: []string{"op"}, Policy: "open"}
}

func TestAMajorityOfTheOwnersSetsARecordFromTheInbox(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op", "b", "c")
	r := authority.Record{Domain: "acme.*", Owners: []string{"op", "b", "c"}, Policy: "one"}
	e.send(machine.CodeNotAuthorized, "z", r)
	e.send(machine.CodeNotAuthorized, "ada", r)
	e.send("", "op", r)
	e.send("", "op", r)
	e.same("asked", e.asked(), "b", "c")
	e.set(r, "c")
	e.same("asked once it applies", e.asked())
	e.send(machine.CodeAlreadyExists, "op", r)

	r.Policy = "two"
	expect(e.world, registry.CodeRecordChanged, "op", registry.KindSetDomain, registry.SetDomain{Record: r})
	e.send("", "op", r)
	request := e.request("b")
	if request.Current.Policy != "one" || request.Record.Policy != "two" || request.By != "op" {
		t.Fatalf("b is shown %+v", request)
	}
	out := expect(e.world, "", "b", registry.KindSetDomain, registry.SetDomain{Record: request.Record, Previous: request.Previous})
	sha256, _ := canon.HexHash(r)
	if want := (machine.AppliedRule{Domain: "acme.*", Version: 2, SHA256: sha256}); !out.Done || *e.shown("acme.x").Version != want {
		t.Errorf("%+v, want version %+v", out, want)
	}
}

func TestARuleWithMembersGuardsItsOwnChange(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op")
	r := authority.Record{Domain: "acme.deploy.*", Owners: []string{"op"}, Rule: pinning(2, "ada", "amy")}
	e.set(r, "op")
	e.set(authority.Record{Domain: "acme.deploy.eu", Owners: r.Owners}, "op", "ada", "amy")
	e.set(authority.Record{Domain: "acme.*", Owners: r.Owners}, "op")
	if got := e.shown("acme.deploy.us").Version.Domain; got != r.Domain {
		t.Errorf("a wider record has replaced a narrower one: %s applies", got)
	}
	r.Rule = nil
	e.set(r, "ada", "amy", "op")
}

func TestAnAdministratorGainsNothingByReplacingOrAddingKeys(t *testing.T) {
	e, next := guarded(t)
	withdraw := registry.WithdrawDomain{Change: e.send("", "op", next).SHA256}
	for _, id := range []string{"ada", "amy"} {
		e.link("op", id, "the administrator's browser for "+id)
		e.send(authority.CodeWrongKey, id, next)
		expect(e.world, authority.CodeWrongKey, id, registry.KindWithdrawDomain, withdraw)
		e.rekey("op", id, "the administrator's key for "+id)
		e.send(authority.CodeWrongKey, id, next)
	}
	e.hire("op", "puppet", "*")
	e.send(machine.CodeNotAuthorized, "puppet", next)
}

func TestKeysThatAnOperatorInstallsAfterTheProposalCountOnce(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op", "b")
	r := authority.Record{Domain: "acme.*", Owners: []string{"op", "b"}, Change: holding(2, "acme.admins")}
	e.set(r, "op", "b")
	r.Policy = "next"
	e.send("", "op", r)
	e.send("", "b", r)
	e.rekey("op", "ada", "late 1")
	e.rekey("op", "amy", "late 2")
	e.set(r, "ada", "amy", "ben")
}

func TestAnAgreementEndsWithItsKey(t *testing.T) {
	e, next := guarded(t)
	e.send("", "ada", next)
	e.rekey("ada", "ada", "ada's next key")
	e.same("asked", e.asked(), "ada", "amy")
	e.set(next, "amy", "ada")
}

func TestAnOwnersAgreementEndsWithItsKey(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op", "b")
	r := authority.Record{Domain: "acme.*", Owners: []string{"op", "b"}}
	e.send("", "op", r)
	e.rekey("op", "op", "op's next key")
	e.set(r, "b", "op")
}

func TestARuleThatAsksForEveryOwnersPeopleNeedsEveryOwnerToChange(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op", "b", "z")
	r := authority.Record{Domain: "acme.*", Owners: []string{"op", "b", "z"}, Rule: holding(3, "acme.deploy")}
	r.Rule.Operators = 3
	e.set(r, "op", "b")
	r.Rule = nil
	e.set(r, "op", "b", "z")
}

func TestAMembersDeviceAgreesAndADelegationDoesNot(t *testing.T) {
	e, next := guarded(t)
	held, err := registry.NewHeldKey(e.cluster, "amy", key("client"))
	if err != nil {
		t.Fatal(err)
	}
	expect(e.world, "", "amy", registry.KindDelegate, registry.Delegate{HeldKey: held, Name: "client", Scope: []string{"agora"}, LifeMS: 60_000})
	e.keys["amy"] = key("client")
	e.send(registry.CodeOutOfScope, "amy", next)
	e.keys["amy"] = key("amy")
	e.link("op", "op", "the operator's browser")
	e.send(registry.CodeOutOfScope, "op", next)
	e.link("ada", "ada", "ada's phone")
	e.set(next, "ada", "amy")
}

func TestANewOwnerMustAgreeAndCannotPropose(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op")
	r := authority.Record{Domain: "acme.joint", Owners: []string{"op", "b"}, Rule: holding(4, "acme.joint")}
	e.send(machine.CodeNotAuthorized, "b", r)
	e.set(r, "op", "b")
	e.same("in the record's domain", e.holders("acme.joint"), "ada", "amy", "author", "ben")
	e.same("elsewhere in the claim", e.holders("acme.deploy"), "ada", "amy", "author")
	r.Owners, r.Rule = []string{"op"}, nil
	e.set(r, "op", "b")
	e.same("after b has left", e.holders("acme.joint"), "ada", "amy", "author")
}

func TestOwnersOfTheHoldersDomainGetNoSeatsInANarrowerRecord(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op")
	r := authority.Record{Domain: "acme.deploy", Owners: []string{"b"}, Change: holding(1, "acme.security")}
	e.set(authority.Record{Domain: "acme.*", Owners: []string{"op", "b", "z"}}, "op", "b", "z")
	e.set(r, "op", "b")
	r.Policy = "next"
	e.send(machine.CodeNotAuthorized, "zoe", r)
	e.send(machine.CodeNotAuthorized, "op", r)
	e.set(r, "b", "ben")
}

func TestAChangeEndsWhenAnotherRecordGuardsItsPattern(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op", "b")
	owners := []string{"op", "b"}
	narrow := authority.Record{Domain: "acme.deploy.eu", Owners: owners}
	e.send("", "op", narrow)
	e.set(authority.Record{Domain: "acme.deploy.*", Owners: owners, Change: pinning(1, "ada")}, "op", "b")
	e.same("asked", e.asked())
	e.set(narrow, "b", "op", "ada")
}

func TestPendingChangesAreWithdrawnBoundedAndExpire(t *testing.T) {
	e, next := guarded(t)
	withdraw := registry.WithdrawDomain{Change: e.send("", "op", next).SHA256}
	e.send("", "ada", next)
	expect(e.world, machine.CodeNotAuthorized, "ben", registry.KindWithdrawDomain, withdraw)
	expect(e.world, "", "ada", registry.KindWithdrawDomain, withdraw)
	e.same("asked after ada has declined", e.asked(), "amy")
	e.same("agreed", e.send("", "amy", next).Agreed, "amy")
	expect(e.world, "", "op", registry.KindWithdrawDomain, withdraw)
	expect(e.world, machine.CodeNotFound, "op", registry.KindWithdrawDomain, withdraw)

	for i := range 16 {
		next.Policy = fmt.Sprint(i)
		e.send("", "ada", next)
	}
	next.Policy = "one more"
	e.send(registry.CodeTooManyDomains, "ada", next)
	e.after(7*24*time.Hour + time.Minute)
	e.same("asked after the expiry", e.asked())
	e.sendLater(7*24*time.Hour+time.Minute, "ada", registry.SetDomain{Record: next, Previous: 1})
}

func TestRecordsThatAreRefused(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op")
	e.rekey("amy", "amy", "amy's own next key")
	e.hire("op", "lost", "acme.x")
	e.rekey("op", "lost", "a replacement")
	pin := func(id, keyName string) *authority.Rule {
		return &authority.Rule{Groups: []authority.Group{{Need: 1, Members: map[string]string{id: key(keyName).KID()}}}}
	}
	twice := &authority.Rule{Groups: append(pinning(1, "ada").Groups, pinning(1, "ada").Groups...)}
	for name, c := range map[string]struct {
		rule *authority.Rule
		code string
	}{
		"too few members":           {pinning(3, "ada", "amy"), authority.CodeRuleUnmet},
		"too few operators":         {&authority.Rule{Groups: pinning(2, "ada", "amy").Groups, Operators: 2}, authority.CodeRuleUnmet},
		"one member in two groups":  {twice, authority.CodeRuleUnmet},
		"a key that is replaced":    {pinning(1, "lost"), authority.CodeRuleUnmet},
		"too few holders":           {holding(4, "acme.security"), authority.CodeRuleUnmet},
		"holders outside the claim": {holding(1, "security"), registry.CodeUnclaimed},
		"another's key":             {pin("ada", "ben"), registry.CodeBadPin},
		"a key that is no origin":   {pin("amy", "amy's own next key"), registry.CodeBadPin},
		"an unknown key":            {pin("ada", "nobody"), registry.CodeBadPin},
		"an unknown member":         {pin("nobody", "nobody"), machine.CodeNotFound},
		"no id":                     {pin("a b", "ada"), machine.CodeMalformed},
	} {
		for _, r := range []authority.Record{{Rule: c.rule}, {Change: c.rule}} {
			r.Domain, r.Owners = "acme.deploy", []string{"op"}
			if _, code := try(e.world, "op", registry.KindSetDomain, registry.SetDomain{Record: r}); code != c.code {
				t.Errorf("%s: %q, want %q", name, code, c.code)
			}
		}
	}
	for _, domain := range []string{"*", "other"} {
		expect(e.world, registry.CodeUnclaimed, "op", registry.KindSetDomain, registry.SetDomain{Record: authority.Record{Domain: domain, Owners: []string{"op"}}})
	}
	onlyOwner := &authority.Rule{Groups: pinning(2, "ada", "amy").Groups, Owner: authority.OwnerOnly}
	e.send(authority.CodeRuleUnmet, "op", authority.Record{Domain: "acme.x", Owners: []string{"op"}, Rule: onlyOwner})
	e.send(machine.CodeMalformed, "op", authority.Record{Domain: "acme.x", Owners: []string{"op"}, Change: onlyOwner})
	e.send(machine.CodeNotFound, "op", authority.Record{Domain: "acme.x", Owners: []string{"ada"}})
	if rows := look(e.world, registry.QueryDomains, registry.DomainsParams{}).Domains; len(rows) != 1 || rows[0].Version != nil {
		t.Errorf("refused records have left %+v", rows)
	}
}

func TestAnAgreementCountsOnlyIfItsSignerWasShownTheCurrentRecord(t *testing.T) {
	e := newEstate(t)
	e.claim("acme.*", "op", "b")
	agree := func(want, actor string, r authority.Record, previous uint64, current *authority.Record, owners ...string) {
		t.Helper()
		body, err := registry.NewSetDomain(r, previous, current, owners)
		if err != nil {
			t.Fatal(err)
		}
		expect(e.world, want, actor, registry.KindSetDomain, body)
	}
	first := authority.Record{Domain: "acme.*", Owners: []string{"op", "b"}, Policy: "deny"}
	agree("", "op", first, 0, nil, "b", "op")
	agree("", "b", first, 0, nil, "b", "op")
	for domain, previous := range map[string]uint64{"acme.*": 1, "acme.narrower": 0} {
		next, disguised := first, first
		next.Domain, next.Policy, disguised.Policy = domain, "allow", "allow # old"
		agree(registry.CodeRecordChanged, "b", next, previous, &disguised, "b", "op")
		agree(registry.CodeRecordChanged, "b", next, previous, nil, "b", "op")
		agree(registry.CodeRecordChanged, "b", next, previous, &first, "b")
		agree("", "b", next, previous, &first, "b", "op")
	}
}
