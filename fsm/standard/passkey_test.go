package standard_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func (e estate) draft(actor, kind string) authenticator.Draft {
	return authenticator.Draft{Cluster: e.cluster, ID: ulid.Make().String(), Kind: kind, Actor: actor}
}

// submit sends a draft with a body. want is the refusal's code, or "".
func (e estate) submit(want string, d authenticator.Draft, body any) {
	e.Helper()
	var answer fsm.Answer
	err := e.store.Update(func(tx machine.Tx) error {
		action, err := e.keys[d.Actor].Sign(d.Cluster, d.ID, d.Kind, d.Actor, body)
		if err != nil {
			return err
		}
		entry, err := fsm.DecodeEntry(e.entry(canon.MustMarshal(action)))
		if err != nil {
			return err
		}
		if entry.Epoch, err = e.f.Epoch(tx); err != nil {
			return err
		}
		out, err := e.f.Apply(tx, fsm.Decode(entry.Encode()))
		if err == nil {
			answer = out.Answers[0]
		}
		return err
	})
	if r := answer.Refusal; err != nil || (r == nil) != (want == "") || r != nil && r.Code != want {
		e.Fatalf("%s by %s: %v, %v; want %q", d.Kind, d.Actor, err, r, want)
	}
}

// named is the authenticator with a name, or nil without one.
func named(name string) *authenticator.Authenticator {
	if name == "" {
		return nil
	}
	return authenticator.New(name)
}

// touch sends an action with the assertion of the passkey with, or with none.
func (e estate) touch(want, actor, with, kind string, body any) {
	e.Helper()
	d := e.draft(actor, kind)
	e.submit(want, d, named(with).Confirm(d, body))
}

func (e estate) addPasskey(want, actor, name, with string) {
	e.Helper()
	d := e.draft(actor, "registry.passkey")
	e.submit(want, d, named(with).Confirm(d, named(name).Registration(d, name)))
}

func (e estate) revokePasskey(want, actor, with, id, name string) {
	e.Helper()
	e.touch(want, actor, with, "registry.revoke", registry.Revoke{ID: id, KID: named(name).KID, Reason: "lost"})
}

func (e estate) passkeys(id string) (names []string) {
	for _, p := range look(e.world, registry.QueryPasskeys, registry.GetParams{ID: id}).Passkeys {
		names = append(names, p.Name)
	}
	return names
}

// pinningPasskeys is a rule that needs some of these people, each with the passkey of their own name.
func pinningPasskeys(need uint64, ids ...string) *authority.Rule {
	rule := pinning(need, ids...)
	for _, id := range ids {
		rule.Groups[0].Members[id] = named(id).KID
	}
	rule.Passkey = true
	return rule
}

func ruledBy(rule *authority.Rule) authority.Record {
	return authority.Record{Domain: ruledDomain, Owners: []string{"b", "op"}, Rule: rule}
}

// newPasskeyBallots is [newRuledBallots] in which ada, amy and ben have passkeys.
func newPasskeyBallots(t *testing.T, rule *authority.Rule) ballots {
	return newBallots(t).withPasskeys(rule)
}

func (e ballots) withPasskeys(rule *authority.Rule) ballots {
	e.hire("op", "dee", "other")
	for _, id := range []string{"ada", "amy", "ben"} {
		e.addPasskey("", id, id, "")
	}
	e.claim("acme.*", "op", "b")
	e.set(ruledBy(rule), "op", "b")
	return e
}

func (e ballots) yes(round string) agora.VoteBody {
	call, _ := canon.HexHash(e.round(round).State.Proposal.Action) // the cluster has encoded it
	return agora.VoteBody{RoundID: round, Choice: agora.Yes, Reason: "checked", CallSHA256: call}
}

func (e ballots) approve(want, voter, with, round string) {
	e.Helper()
	e.touch(want, voter, with, "agora.vote", e.yes(round))
}

// verified lists whom a verifier counts in an ended round, with the lines that the registry gives for ids.
func (e ballots) verified(round string, emergency bool, ids ...string) []string {
	e.Helper()
	var lines string
	for _, id := range ids {
		lines += look(e.world, registry.QueryPasskeys, registry.GetParams{ID: id}).Passkeys[0].Line
		lines += map[bool]string{true: " emergency\n", false: "\n"}[emergency]
	}
	keys, err := approval.ParseKeys([]byte(lines))
	if err != nil {
		e.Fatal(err)
	}
	end := approval.End{Clusters: []string{e.cluster}, Type: "agora.resolved", Subject: round, Approval: e.round(round).Approval}
	counted, err := end.Check(approval.Expected{
		SHA256: e.yes(round).CallSHA256, Approvals: uint64(len(ids)), Keys: keys, Passkeys: true, Emergency: emergency,
	})
	used, unverified := end.Passkeys()
	if err != nil || unverified != nil {
		e.Fatal(err, unverified)
	}
	e.same("those who have used a passkey", used, counted...)
	return counted
}

func TestAStolenDeviceCannotReplaceAPasskey(t *testing.T) {
	e := newEstate(t)
	e.link("ada", "ada", "laptop")
	e.addPasskey("", "ada", "first", "")
	e.addPasskey("", "amy", "amy", "")
	e.addPasskey(passkey.CodeRequired, "ada", "thief", "")
	e.addPasskey(passkey.CodeBad, "ada", "thief", "thief")
	e.addPasskey(passkey.CodeBad, "ada", "thief", "amy")
	e.revokePasskey(passkey.CodeRequired, "ada", "", "ada", "first")
	e.revokePasskey(machine.CodeNotAuthorized, "amy", "amy", "ada", "first")
	e.revokePasskey(machine.CodeNotAuthorized, "b", "", "ada", "first")

	e.addPasskey("", "ada", "second", "first")
	e.rekey("op", "ada", "ada 2") // which ends the laptop
	e.same("her passkeys", e.passkeys("ada"), "first", "second")
	e.revokePasskey("", "ada", "second", "ada", "first")
	e.revokePasskey("", "op", "", "ada", "second")
	e.revokePasskey(machine.CodeRevoked, "op", "", "ada", "second")
	e.same("her passkeys", e.passkeys("ada"))
}

func TestAPasskeyIsHeldByOnePersonAndAddedOnce(t *testing.T) {
	e := newEstate(t)
	e.addPasskey(machine.CodeNotAuthorized, "author", "an agent's", "")
	d := e.draft("amy", "registry.passkey")
	e.submit(passkey.CodeBad, d, named("shared").Registration(e.draft("ada", d.Kind), "copied"))
	local := named("by address")
	local.RPID, local.Origins = "127.0.0.1", []string{"http://127.0.0.1:7700"}
	d = e.draft("amy", d.Kind)
	e.submit(registry.CodeBadKey, d, local.Registration(d, "by address"))

	e.addPasskey("", "ada", "shared", "")
	e.addPasskey(registry.CodeKeyInUse, "amy", "shared", "")
	e.revokePasskey("", "op", "", "ada", "shared")
	e.addPasskey(registry.CodeKeyInUse, "ada", "shared", "")

	e.addPasskey("", "ada", "0", "")
	for i := 1; i < 8; i++ {
		e.addPasskey("", "ada", fmt.Sprint(i), "0")
	}
	e.addPasskey(registry.CodeTooManyKeys, "ada", "8", "0")
}

func TestAYesNeedsThePinnedPasskey(t *testing.T) {
	e := newPasskeyBallots(t, pinningPasskeys(2, "ada", "amy", "ben"))
	e.addPasskey("", "ada", "unpinned", "ada")
	id, other := e.proposeUnderRule(), e.proposeUnderRule()
	if p := e.round(id).Panel; !p.Passkey || p.Passkeys["ada"] != named("ada").KID {
		t.Errorf("the panel is %+v", p)
	}
	e.approve(passkey.CodeRequired, "ada", "", id)
	e.approve(authority.CodeWrongKey, "ada", "unpinned", id)
	e.approve(passkey.CodeBad, "ada", "amy", id)
	e.touch(machine.CodeMalformed, "ada", "ada", "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.Yes})
	short := e.yes(id)
	short.RoundID = strings.TrimPrefix(id, "author/")
	e.touch(machine.CodeMalformed, "ada", "ada", "agora.vote", short)

	d := e.draft("ada", "agora.vote")
	given := named("ada").Confirm(d, e.yes(id))
	e.submit("", d, given)
	e.touch("", "ada", "ada", "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.Abstain})
	e.submit(passkey.CodeBad, e.draft("ada", d.Kind), given) // a replay
	given["roundId"] = other
	e.submit(passkey.CodeBad, e.draft("ada", d.Kind), given)

	// One operator has installed both devices after the opening, as single sign-on does.
	e.link("op", "ada", "ada today")
	e.link("op", "amy", "amy today")
	e.approve("", "ada", "ada", id)
	e.ended(id, "")
	e.approve("", "amy", "amy", id)
	e.ended(id, agora.Approved)
	e.same("the verified", e.verified(id, false, "ada", "amy"), "ada", "amy")
}

func TestARevokedPasskeysYesStopsCounting(t *testing.T) {
	e := newPasskeyBallots(t, pinningPasskeys(2, "ada", "amy", "ben"))
	id := e.proposeUnderRule()
	e.approve("", "ada", "ada", id)
	e.revokePasskey("", "op", "", "ada", "ada")
	e.approve("", "amy", "amy", id)
	e.ended(id, "")
	e.approve(passkey.CodeBad, "ada", "ada", id)
	e.approve("", "ben", "ben", id)
	e.same("the approvers", e.ended(id, agora.Approved).Approval.By, "amy", "ben")

	e.revokePasskey("", "op", "", "amy", "amy")
	e.propose(authority.CodeRuleUnmet, agora.ProposeBody{Domain: ruledDomain, Approvals: 1})
	e.same("the approvers", e.ended(id, agora.Approved).Approval.By, "amy", "ben")
}

func TestAHoldersPasskeyMustBeOlderThanTheRound(t *testing.T) {
	rule := holding(2, "acme.security")
	rule.Passkey = true
	e := newPasskeyBallots(t, rule)
	e.entitle("op", "dee", "acme.security")
	id := e.proposeUnderRule()
	e.same("the seats", e.round(id).Panel.Groups[0].Members, "ada", "amy", "ben")

	e.addPasskey("", "dee", "dee", "")
	e.approve(agora.CodeNotAVoter, "dee", "dee", id)
	e.revokePasskey("", "op", "", "ada", "ada")
	e.addPasskey("", "ada", "the operator's", "")
	e.approve(approval.CodeLateKey, "ada", "the operator's", id)
	e.approve("", "amy", "amy", id)
	e.approve("", "ben", "ben", id)
	e.ended(id, agora.Approved)
}

func TestNothingElseTakesAPasskeysPlace(t *testing.T) {
	e := newPasskeyBallots(t, pinningPasskeys(1, "ada", "ben"))
	e.touch(authority.CodeRuleRequired, "author", "", "acp.submit", object{
		"type": "proposal", "domain": ruledDomain, "payload": toolCall("1"), "quorum": 1, "escalate_policy": "person",
	})
	e.propose(authority.CodeRuleRequired, agora.ProposeBody{Domain: ruledDomain, Quorum: agora.Count(1), AllowDelegation: true})
	standing := pinningPasskeys(1, "ada", "ben")
	standing.Standing = true
	e.send(machine.CodeMalformed, "op", ruledBy(standing))

	id := e.proposeUnderRule()
	held, err := registry.NewHeldKey(e.cluster, "ada", key("hosted"))
	if err != nil {
		t.Fatal(err)
	}
	expect(e.world, "", "ada", registry.KindDelegate, registry.Delegate{HeldKey: held, Name: "MCP", Scope: []string{"agora"}, LifeMS: 60_000})
	e.keys["ada"] = key("hosted")
	e.approve(authority.CodeWrongKey, "ada", "ada", id)
	e.vote(authority.CodeWrongKey, "ada", id, agora.No)
	e.revokePasskey(passkey.CodeRequired, "ada", "", "ada", "ada")
	e.addPasskey(registry.CodeOutOfScope, "ada", "hosted", "ada")
}

func TestAnEmergencyAndItsAcknowledgementNeedPasskeys(t *testing.T) {
	rule := pinningPasskeys(2, "ada", "amy")
	rule.Emergency = map[string]string{"ben": named("ben").KID}
	e := newPasskeyBallots(t, rule)
	id := e.proposeUnderRule()
	declared := e.yes(id)
	declared.Emergency = true
	e.touch(passkey.CodeRequired, "ben", "", "agora.vote", declared)
	e.touch("", "ben", "ben", "agora.vote", declared)
	e.ended(id, agora.Emergency)
	e.same("the verified", e.verified(id, true, "ben"), "ben")

	e.touch(passkey.CodeRequired, "ada", "", "agora.acknowledge", agora.AcknowledgeBody{RoundID: id})
	e.touch("", "ada", "ada", "agora.acknowledge", agora.AcknowledgeBody{RoundID: id})
	if e.isAsked("amy", "agora.acknowledge") {
		t.Error("the emergency is still in amy's inbox")
	}
}

func TestAChangeInheritsTheRulesPasskeys(t *testing.T) {
	e := newBallots(t)
	e.claim("acme.*", "op", "b")
	wide := authority.Record{Domain: "acme.*", Owners: []string{"b", "op"}, Rule: pinningPasskeys(2, "ada", "amy", "ben")}
	e.send(registry.CodeBadPin, "op", wide)
	for _, id := range []string{"ada", "amy", "ben"} {
		e.addPasskey("", id, id, "")
	}
	origins := pinning(1, "ada")
	origins.Passkey = true
	e.send(registry.CodeBadPin, "op", ruledBy(origins))
	e.set(wide, "op", "b")

	narrower := registry.SetDomain{Record: ruledBy(holding(1, "acme.ops"))}
	e.touch("", "op", "", "registry.set_domain", narrower)
	e.touch("", "b", "", "registry.set_domain", narrower)
	if r := e.request("ada"); !r.Passkey || r.Passkeys["ada"] != named("ada").KID {
		t.Errorf("ada is asked %+v", r)
	}
	e.touch(passkey.CodeRequired, "ada", "", "registry.set_domain", narrower)
	e.touch("", "ada", "ada", "registry.set_domain", narrower)
	e.revokePasskey("", "op", "", "ada", "ada")
	e.touch("", "amy", "amy", "registry.set_domain", narrower)
	e.same("the record", []string{e.shown(ruledDomain).Record.Domain}, "acme.*")
	e.touch("", "ben", "ben", "registry.set_domain", narrower)
	e.same("the record", []string{e.shown(ruledDomain).Record.Domain}, ruledDomain)
}

func TestAPasskeyCountsWithoutARuleAndAfterARestore(t *testing.T) {
	e := newRestorable(t, fsm.Version)
	e.addPasskey("", "ada", "ada", "")
	before := e.cluster
	e.restore(fsm.Version)
	id := e.propose("", agora.ProposeBody{Voters: []string{"ada"}, Approvals: 1})
	d := e.draft("ada", "agora.vote")
	old := d
	old.Cluster = before
	e.submit(passkey.CodeBad, d, named("ada").Confirm(old, e.yes(id)))
	e.approve("", "ada", "ada", id)
	e.same("the verified", e.verified(id, false, "ada"), "ada")
}

func TestPasskeysNeedVersion4AndTheirNamesCanBeErased(t *testing.T) {
	a := newAgeing(t)
	add := func(name, with string) *machine.Refusal {
		d := authenticator.Draft{Cluster: a.cluster, ID: a.actionID(a.n + 1), Kind: "registry.passkey", Actor: "ben"}
		body := named(with).Confirm(d, named(name).Registration(d, "NAME-ben's "+name))
		return a.apply(a.sign(d.Actor, d.Kind, body)).Answers[0].Refusal
	}
	a.setVersion(3)
	if r := add("phone", ""); r == nil || r.Code != machine.CodeUnknownKind {
		t.Errorf("at version 3: %v", r)
	}
	a.setVersion(fsm.Version)
	if first, second := add("phone", ""), add("token", "phone"); first != nil || second != nil {
		t.Fatal(first, second)
	}
	a.do("op", "registry.revoke", registry.Revoke{ID: "ben", KID: named("phone").KID, Reason: "NAME-ben has lost it"})
	a.do("op", "membership.erase", archive.Subject{Kind: "principal", ID: "ben"})
	a.wait(10 * time.Second)
	if left := a.holding("NAME-ben"); len(left) > 0 {
		t.Errorf("ben's name is in %v", left)
	}
	if r := add("another", "token"); r != nil {
		t.Errorf("the passkey has ended with its name: %v", r)
	}
}
