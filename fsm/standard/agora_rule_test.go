package standard_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func TestAnOpenerCanOnlyTightenARule(t *testing.T) {
	e := newRuledBallots(t, pinning(2, "ada", "amy", "ben"), "")
	e.propose(authority.CodeRuleRequired, agora.ProposeBody{Domain: ruledDomain, Quorum: agora.Rational(1, 1)})
	e.propose(agora.CodeInvalidProposal, agora.ProposeBody{Domain: ruledDomain, Approvals: 4})
	for _, stranger := range []string{"zoe", "dee"} { // one has a foreign grant, the other none
		for _, domain := range []string{ruledDomain, "acme.other"} {
			body := agora.ProposeBody{Action: json.RawMessage("{}"), Domain: domain, Approvals: 1}
			expect(e.world, machine.CodeNoGrant, stranger, agora.KindPropose, body)
		}
	}

	loose, tight := e.proposeUnderRule(), e.propose("", agora.ProposeBody{Domain: ruledDomain, Approvals: 3})
	named := e.propose("", agora.ProposeBody{Voters: []string{"ada", "ben"}, Approvals: 2})
	for _, id := range []string{loose, tight, named} {
		e.vote("", "ada", id, agora.Yes)
		e.ended(id, "")
		e.vote("", "ben", id, agora.Yes)
	}
	if v := e.ended(loose, agora.Approved); *v.Approval.Rule != *e.shown(ruledDomain).Version || v.Electorate != agora.RuleMembers {
		t.Errorf("%+v, %+v", v.Origin, v.Approval)
	}
	if missing := e.ended(tight, "").Panel.Missing; missing != 1 {
		t.Errorf("%d approvals are missing", missing)
	}
	if v := e.ended(named, agora.Approved); v.Approval.Rule != nil || v.Rule != nil {
		t.Errorf("a round with named voters passes for one under the rule: %+v", v.Approval)
	}
}

func TestAnotherKeyNeitherVotesNorVetoesForAPinnedMember(t *testing.T) {
	e := newRuledBallots(t, pinning(2, "ada", "dee"), "") // dee has no grant there
	e.link("op", "ada", "the administrator's device")
	id := e.propose("", agora.ProposeBody{Domain: ruledDomain, Approvals: 1, Vetoers: []string{"ada"}})
	forged := e.keys["ada"]
	e.vote(authority.CodeWrongKey, "ada", id, agora.Yes)
	e.keys["ada"] = key("ada")
	e.vote("", "ada", id, agora.Yes)
	e.keys["ada"] = forged
	e.vote(authority.CodeWrongKey, "ada", id, agora.No)
	expect(e.world, authority.CodeWrongKey, "ada", agora.KindVeto, agora.VetoBody{RoundID: id, Reason: "stop"})
	e.vote(agora.CodeNotAVoter, "amy", id, agora.Yes)
	e.link("dee", "dee", "dee's phone")
	e.vote("", "dee", id, agora.Yes)
	e.same("the approvers", e.ended(id, agora.Approved).Approval.By, "ada", "dee")
}

func TestARoundEndsOnceItsRuleIsMetOrCannotBe(t *testing.T) {
	rule := pinning(2, "ada", "amy", "ben")
	rule.Operators, rule.Reason = 2, true
	e := newRuledBallots(t, rule, "")
	for votes, want := range map[string]agora.Outcome{
		"ada:yes amy:yes":         "",
		"ada:no amy:yes":          "",
		"ada:yes amy:yes ben:yes": agora.Approved,
		"ben:no":                  agora.Rejected, // two of three remain, but only one operator
		"ada:no amy:abstain":      agora.Rejected,
	} {
		id := e.proposeUnderRule()
		expect(e.world, authority.CodeNeedReason, "ben", agora.KindVote, agora.VoteBody{RoundID: id, Choice: agora.Yes, Reason: " \u200b"})
		for vote := range strings.FieldsSeq(votes) {
			voter, choice, _ := strings.Cut(vote, ":")
			e.vote("", voter, id, agora.Choice(choice))
		}
		if p := e.ended(id, want).Panel; want == "" && (p.Missing != 1 || p.OperatorsMissing != 1) {
			t.Errorf("%s: %+v", votes, p)
		}
	}
	id := e.proposeUnderRule()
	expect(e.world, "", "b", registry.KindRevoke, registry.Revoke{ID: "ben", Reason: "left"})
	expect(e.world, "", "author", agora.KindEvaluate, agora.EvaluateBody{RoundID: id})
	e.ended(id, agora.Rejected)
	e.propose(authority.CodeRuleUnmet, agora.ProposeBody{Domain: ruledDomain, Approvals: 1})
}

func TestUnderAVetoRuleOneMembersNoEndsTheRound(t *testing.T) {
	rule := pinning(1, "ada", "amy", "ben")
	rule.Veto = true
	e := newRuledBallots(t, rule, "")
	id := e.proposeUnderRule()
	e.vote(agora.CodeNotAVoter, "dee", id, agora.No)
	e.vote("", "amy", id, agora.Abstain)
	e.link("b", "ben", "not ben")
	e.vote(authority.CodeWrongKey, "ben", id, agora.No)
	if !e.ended(id, "").Panel.Veto {
		t.Error("the panel does not show the veto")
	}
	e.keys["ben"] = key("ben")
	e.vote("", "ada", id, agora.No)
	if v := e.ended(id, agora.Rejected); v.Votes["ada"].Reason != "checked" || e.isAsked("ben", "agora.vote") {
		t.Errorf("ben is still asked, or the votes are %+v", v.Votes)
	}
	e.vote(agora.CodeResolved, "ben", id, agora.Yes)
	e.send(machine.CodeMalformed, "op", authority.Record{Domain: ruledDomain, Owners: []string{"b", "op"}, Change: rule})
}

func TestAMemberWhoseKeyHasEndedIsAskedAgain(t *testing.T) {
	e := newRuledBallots(t, pinning(2, "dee", "ben"), "")
	id := e.proposeUnderRule()
	e.vote("", "dee", id, agora.Yes)
	e.rekey("dee", "dee", "dee 2")
	e.vote("", "ben", id, agora.Yes)
	if e.ended(id, ""); !e.isAsked("dee", "agora.vote") {
		t.Fatal("dee is not asked")
	}
	e.vote("", "dee", id, agora.Yes)
	e.ended(id, agora.Approved)
}

func TestLaterGrantsAndRulesDoNotChangeWhoDecidesARound(t *testing.T) {
	e := newRuledBallots(t, holding(2, "acme.security"), "")
	id := e.propose("", agora.ProposeBody{Domain: ruledDomain, Approvals: 1, TimeoutMS: 60_000})
	e.entitle("op", "dee", "acme.*")
	e.set(authority.Record{Domain: ruledDomain, Owners: []string{"b", "op"}, Rule: pinning(1, "dee")}, "op", "b")
	e.vote(agora.CodeNotAVoter, "dee", id, agora.Yes)
	expect(e.world, "", "op", registry.KindUngrant, registry.Ungrant{Principal: "amy", Pattern: "*"})
	e.vote(agora.CodeNotAVoter, "amy", id, agora.Yes)
	e.vote("", "ada", id, agora.Yes)
	e.after(2 * time.Minute)
	if v := e.ended(id, agora.TimedOut); v.Approval.Rule.Version != 1 {
		t.Errorf("%+v", v.Approval.Rule)
	}
}

func TestAnEmergencyApprovesNothingAndWaitsForAnotherMember(t *testing.T) {
	rule := pinning(2, "ada", "amy", "ben")
	rule.Emergency = map[string]string{"dee": key("dee").KID()}
	e := newRuledBallots(t, rule, "")
	id := e.proposeUnderRule()
	declare := func(want, who string, choice agora.Choice, reason string) {
		t.Helper()
		expect(e.world, want, who, agora.KindVote, agora.VoteBody{RoundID: id, Choice: choice, Reason: reason, Emergency: true})
	}
	acknowledge := func(want, who string) {
		t.Helper()
		expect(e.world, want, who, agora.KindAcknowledge, agora.AcknowledgeBody{RoundID: id})
	}
	acknowledge(machine.CodeNotFound, "ada")
	e.vote(agora.CodeNotAVoter, "dee", id, agora.Yes)
	declare(machine.CodeNotAuthorized, "ada", agora.Yes, "outage")
	declare(agora.CodeInvalidChoice, "dee", agora.No, "outage")
	declare(authority.CodeNeedReason, "dee", agora.Yes, "")
	e.link("op", "dee", "not dee")
	declare(authority.CodeWrongKey, "dee", agora.Yes, "outage")
	e.keys["dee"] = key("dee")
	declare("", "dee", agora.Yes, "outage")

	v := e.ended(id, agora.Emergency)
	if v.Approval.Emergency.ID != "dee" || v.Resolution.Emergency.Reason != "outage" || !v.Unacknowledged {
		t.Errorf("%+v, %+v", v, v.Approval)
	}
	e.same("who is told", e.asked(), "ada", "amy", "ben")
	acknowledge(machine.CodeNotAuthorized, "dee")
	acknowledge(machine.CodeNotAuthorized, "author")
	acknowledge(machine.CodeNotFound, "op")
	e.link("op", "amy", "not amy")
	acknowledge(authority.CodeWrongKey, "amy")
	acknowledge("", "ben")
	e.same("who is still told", e.asked())
	if v := e.round(id); v.Unacknowledged || v.AcknowledgedBy != "ben" {
		t.Errorf("%+v", v)
	}
}

func TestAnEmergencysOwnOrganizationCannotHideItFromOthers(t *testing.T) {
	rule := pinning(2, "ada", "ben")
	rule.Groups = append(rule.Groups, authority.Group{Need: 1, Holders: "acme.security"})
	rule.Emergency = map[string]string{"dee": key("dee").KID()}
	e := newRuledBallots(t, rule, "")
	id := e.proposeUnderRule()
	expect(e.world, "", "dee", agora.KindVote, agora.VoteBody{RoundID: id, Choice: agora.Yes, Reason: "outage", Emergency: true})
	e.link("op", "amy", "made after the emergency")
	for _, step := range []struct {
		who     string
		waiting []string
	}{{"amy", []string{"ada", "ben"}}, {"ada", []string{"ben"}}, {"ben", nil}} {
		done := expect(e.world, "", step.who, agora.KindAcknowledge, agora.AcknowledgeBody{RoundID: id})
		for _, member := range []string{"ada", "amy", "ben"} {
			want := slices.Contains(step.waiting, member)
			if e.isAsked(member, "agora.acknowledge") != want || slices.Contains(done.Waiting, member) != want {
				t.Errorf("after %s, %s must be told: %t; %+v", step.who, member, want, done)
			}
		}
		if v := e.round(id); v.Unacknowledged != (step.waiting != nil) || v.AcknowledgedBy != step.who {
			t.Errorf("after %s: %+v", step.who, v)
		}
	}
}

func TestAnEmergencyMeetsNoRequirementAndIsNotForItsDeclarersAgent(t *testing.T) {
	rule := holding(2, "acme.security")
	rule.Emergency = map[string]string{"ada": key("ada").KID()}
	e := newRuledBallots(t, rule, "")
	e.register("adas-agent")
	expect(e.world, "", "op", registry.KindOwn, registry.Own{ID: "adas-agent", Owner: "ada"})
	id := e.proposeUnderRule()
	requiring := object{"type": "proposal", "domain": "ops", "quorum": 1, "payload": object{}, "requires": []object{{"protocol": "agora", "id": id}}}
	proposal := e.apply(e.prepare(e.entry(e.action("author", "acp.submit", requiring)))).Answers[0].ActionID
	expect(e.world, "", "ada", agora.KindVote, agora.VoteBody{RoundID: id, Choice: agora.Yes, Reason: "outage", Emergency: true})
	if text := e.read("author", "acp.get", object{"proposal_id": proposal}); !strings.Contains(text, `"`+string(acp.Failed)+`"`) {
		t.Error(text)
	}
	e.same("who is told", e.asked(), "amy", "ben")
}

func TestAnEmergencyOutlastsArchivingAndErasure(t *testing.T) {
	w := newErasing(t)
	eve, err := registry.NewRegister(w.cluster, "op", "eve", machine.Human, "", key("eve"))
	w.must(err)
	w.do("op", "registry.register", eve)
	subject := w.declareEmergency()
	told := func() int {
		asks, err := w.f.Asks(w.tx, "ben")
		w.must(err)
		return len(asks)
	}
	w.do("op", "membership.retain", archive.Policy{AfterMS: 1000})
	if w.wait(time.Minute); w.status().Decisions != 1 || told() != 1 {
		t.Fatalf("%+v, and %d rows", w.status(), told())
	}
	for reader, want := range map[string]bool{"ben": true, "eve": false} {
		_, err := w.f.Query(w.whole(), "agora.get", reader, canon.MustMarshal(object{"roundId": subject.ID}))
		may, _ := w.f.MayRead(w.whole(), reader, fsm.Record{Type: "agora.resolved", Subject: subject.ID, Restricted: true})
		if (err == nil) != want || may != want {
			t.Errorf("%s reads the archived round: %v, and its events: %t", reader, err, may)
		}
	}
	w.do("op", "membership.erase", subject)
	if w.wait(10 * time.Second); len(w.keysWith("SECRET")) > 0 || told() != 1 {
		t.Fatalf("texts in %q, and %d rows", w.keysWith("SECRET"), told())
	}
	if w.do("ben", "agora.acknowledge", object{"roundId": subject.ID}); told() != 0 {
		t.Error("it stays")
	}
}

func TestOnlyTheReadersOfARestrictedRoundLearnAnythingOfIt(t *testing.T) {
	e := newRuledBallots(t, pinning(2, "ada", "ben"), authority.ReadByMembers)
	expect(e.world, "", "op", registry.KindOwn, registry.Own{ID: "author", Owner: "dee"})
	e.propose(agora.CodeInvalidProposal, agora.ProposeBody{Domain: ruledDomain, Approvals: 1, Vetoers: []string{"zoe"}})
	id := e.propose("", agora.ProposeBody{ID: "r", Domain: ruledDomain, Approvals: 1, Vetoers: []string{"author"}})
	e.vote("", "ada", id, agora.No)
	reads := []struct {
		query  string
		params object
	}{
		{"agora.get", object{"roundId": id}}, {"agora.get", object{"roundId": "r"}},
		{"agora.list", object{}}, {"agora.list", object{"newest": true, "text": "nightjar"}},
		{"agora.list", object{"outcome": "rejected"}}, {"agora.list", object{"status": "resolved"}},
		{"agora.dissents", object{}}, {"agora.dissents", object{"agentId": "ada"}}, {"agora.dissents", object{"roundId": id}},
		{"agora.dissents", object{"roundId": "r"}},
	}
	readers := []string{"author", "dee", "ada", "ben", "op", "b"}
	for _, reader := range append(readers, "amy", "zoe", "z") {
		may := slices.Contains(readers, reader)
		for _, r := range reads {
			if text := e.read(reader, r.query, r.params); strings.Contains(text, "rejected") != may {
				t.Errorf("%s reads %s %v: %s", reader, r.query, r.params, text)
			}
		}
		if events := e.eventsFor(reader, id); (len(events) == 4) != may || !may && len(events) > 0 {
			t.Errorf("%s reads %d events", reader, len(events))
		}
	}
	e.vote(machine.CodeNotAuthorized, "zoe", id, agora.Yes) // round_already_resolved would tell the outcome
}

func TestUnderOwnerOnlyAColleagueWithoutASeatReadsNothing(t *testing.T) {
	rule := pinning(1, "ada", "amy")
	rule.Owner, rule.Emergency = authority.OwnerOnly, map[string]string{"dee": key("dee").KID()}
	e := newRuledBallots(t, rule, authority.ReadByMembers)
	expect(e.world, "", "op", registry.KindOwn, registry.Own{ID: "author", Owner: "ada"})
	id := e.proposeUnderRule()
	e.vote("", "ada", id, agora.No)
	for reader, may := range map[string]bool{"author": true, "ada": true, "dee": true, "op": true, "amy": false} {
		text := e.read(reader, "agora.get", object{"roundId": id})
		if strings.Contains(text, "rejected") != may || len(e.eventsFor(reader, id)) > 0 != may {
			t.Errorf("%s reads %s", reader, text)
		}
	}
	urgent := agora.VoteBody{RoundID: e.proposeUnderRule(), Choice: agora.Yes, Reason: "outage", Emergency: true}
	expect(e.world, "", "dee", agora.KindVote, urgent)
	for member, may := range map[string]bool{"ada": true, "amy": false} {
		text := string(canon.MustMarshal(e.inbox(member)))
		if !strings.Contains(text, "Emergency") || strings.Contains(text, "nightjar") != may || strings.Contains(text, "outage") != may {
			t.Errorf("the inbox of %s is %s", member, text)
		}
	}
	expect(e.world, "", "amy", agora.KindAcknowledge, agora.AcknowledgeBody{RoundID: urgent.RoundID})
	if e.isAsked("amy", "agora.acknowledge") || !e.isAsked("ada", "agora.acknowledge") {
		t.Error("a member who cannot read the emergency must acknowledge it only for themselves")
	}
}
