package standard_test

import (
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/remedy"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func pushFor(server string) handover.Push {
	return handover.Push{Repository: "shop", Server: server, Updates: []handover.Update{{Ref: "main", Old: "a", New: "b"}}}
}

// pushing is a push of author's that ada has approved. dee is the server, and has no grant in the domain.
type pushing struct {
	ballots
	subject string
	body    takeover.RedeemBody
}

func newPushing(t *testing.T, action any, readers string) *pushing {
	return pushingUnder(t, pinning(1, "ada", "ben"), action, readers)
}

func pushingUnder(t *testing.T, rule *authority.Rule, action any, readers string) *pushing {
	p := &pushing{ballots: newRuledBallots(t, rule, readers)}
	hash, err := pushFor("").Hash()
	if err != nil {
		t.Fatal(err)
	}
	p.body = takeover.RedeemBody{SHA256: []string{hash}, Rule: ruledDomain}
	p.subject = p.open(action)
	p.vote("", "ada", p.subject, agora.Yes)
	return p
}

func (p *pushing) open(action any) string {
	return p.propose("", agora.ProposeBody{Action: canon.MustMarshal(action), Domain: ruledDomain, Approvals: 1})
}

func (p *pushing) redeem(want, by string) {
	p.Helper()
	expect(p.world, want, by, takeover.KindRedeem, p.body)
}

func (p *pushing) retract(want, by string) {
	p.Helper()
	expect(p.world, want, by, takeover.KindRetract, takeover.TicketName{Subject: p.subject})
}

func (p *pushing) dropAda() {
	p.set(authority.Record{Domain: ruledDomain, Owners: []string{"b", "op"}, Rule: pinning(1, "ben")}, "op", "b", "ben")
}

func TestAServerUsesAnApprovalOnlyWhileItHolds(t *testing.T) {
	const revoked, absent = takeover.CodeRevoked, machine.CodeNotFound
	call := callWith(pushFor("dee"))
	for name, c := range map[string]struct {
		want string
		then func(*pushing)
	}{
		"others try":             {"", func(p *pushing) { p.redeem(absent, "amy"); p.retract(absent, "amy") }},
		"a reader tries":         {"", func(p *pushing) { p.body.Subject = p.subject; p.redeem(approval.CodeOtherCall, "ben") }},
		"used":                   {takeover.CodeStarted, func(p *pushing) { p.redeem("", "dee"); p.retract(takeover.CodeStarted, "ada") }},
		"approver retracts":      {revoked, func(p *pushing) { p.retract("", "ada") }},
		"requester retracts":     {revoked, func(p *pushing) { p.retract("", "author") }},
		"approver revoked":       {revoked, func(p *pushing) { p.revoke("ada") }},
		"requester revoked":      {revoked, func(p *pushing) { p.revoke("author") }},
		"requester re-keyed":     {revoked, func(p *pushing) { p.rekey("op", "author", "new") }},
		"requester rotates":      {"", func(p *pushing) { p.rekey("author", "author", "new") }},
		"server's rule is other": {approval.CodeOtherRule, func(p *pushing) { p.body.Subject, p.body.Rule = p.subject, "other" }},
		"rule changed":           {approval.CodeOtherRule, (*pushing).dropAda},
		"asked under new rule":   {"", func(p *pushing) { p.dropAda(); p.vote("", "ben", p.open(call), agora.Yes) }},
		"restored":               {takeover.CodeVoided, func(p *pushing) { p.restore(fsm.Version) }},
		"not run": {revoked, func(p *pushing) {
			expect(p.world, "", "author", takeover.KindReport, takeover.ReportBody{Subject: p.subject, Result: takeover.NotRun})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPushing(t, call, authority.ReadByMembers)
			c.then(p)
			p.redeem(c.want, "dee")
		})
	}
}

func TestAnApprovalOutlastsAnEarlierOneOfTheSamePush(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.ahead = 23 * time.Hour
	p.vote("", "ada", p.open(pushFor("dee")), agora.Yes)
	p.ahead = 25 * time.Hour
	p.after(p.ahead)
	p.body.Subject = p.subject
	p.redeem(machine.CodeNotFound, "dee")
	p.body.Subject = ""
	p.redeem("", "dee")
}

func TestTakingBackAYesEndsAnApprovalOnlyIfItIsNeeded(t *testing.T) {
	for want, withdrawing := range map[string][]string{"": {"ada", "ada"}, takeover.CodeRevoked: {"ada", "amy"}} {
		t.Run(strings.Join(withdrawing, " and "), func(t *testing.T) {
			rule := pinning(1, "ada", "amy")
			rule.Groups = append(rule.Groups, pinning(1, "ben").Groups...)
			p := pushingUnder(t, rule, pushFor("dee"), "")
			p.vote("", "amy", p.subject, agora.Yes)
			p.vote("", "ben", p.subject, agora.Yes)
			for _, who := range withdrawing {
				p.retract("", who)
			}
			if used := expect(p.world, want, "dee", takeover.KindRedeem, p.body); want == "" {
				p.same("approvers", used.ApprovedBy, "amy", "ben")
			}
		})
	}
}

func TestANoReachesEveryApprovalOfThatPushInWhichOneHadAPart(t *testing.T) {
	for who, bens := range map[string]string{"ada": "", "author": takeover.CodeRevoked} {
		t.Run(who, func(t *testing.T) {
			p := newPushing(t, pushFor("dee"), "")
			rounds := []string{p.subject}
			for _, approver := range []string{"ada", "ada", "ben"} {
				rounds = append(rounds, p.open(pushFor("dee")))
				p.vote("", approver, rounds[len(rounds)-1], agora.Yes)
			}
			p.subject = rounds[1]
			p.retract("", who)
			for _, p.body.Subject = range rounds[:3] {
				p.redeem(takeover.CodeRevoked, "dee")
			}
			p.body.Subject = ""
			p.redeem(bens, "dee")

			p.vote("", "ben", p.open(pushFor("dee")), agora.Yes)
			p.redeem("", "dee")
		})
	}
}

func TestANoReachesAYesInARoundThatIsStillOpen(t *testing.T) {
	for _, withdrawing := range [][]string{{"ada"}, {"author", "ada"}} {
		t.Run(strings.Join(withdrawing, " and "), func(t *testing.T) {
			p := pushingUnder(t, pinning(2, "ada", "ben"), pushFor("dee"), "")
			second := p.open(pushFor("dee"))
			p.vote("", "ada", second, agora.Yes)
			p.vote("", "ben", p.subject, agora.Yes)
			for _, who := range withdrawing {
				p.retract("", who)
			}
			p.vote("", "ben", second, agora.Yes)
			p.redeem(takeover.CodeRevoked, "dee")

			third := p.open(pushFor("dee"))
			p.vote("", "ada", third, agora.Yes)
			p.vote("", "ben", third, agora.Yes)
			p.retract("", "ada") // names the first round, and her new yes is final
			p.redeem("", "dee")
		})
	}
}

func TestANoToAnEndedApprovalReachesItsDuplicate(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.vote("", "ben", p.open(pushFor("dee")), agora.Yes)
	p.retract("", "ada")
	p.retract("", "author")
	p.redeem(takeover.CodeRevoked, "dee")
}

func TestAWithdrawnApprovalDoesNotHideAnEarlierOne(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.vote("", "ada", p.open(pushFor("dee")), agora.Yes)
	p.subject = p.open(pushFor("dee"))
	p.vote("", "ben", p.subject, agora.Yes)
	p.retract("", "ben")
	p.redeem("", "dee")
	p.redeem(takeover.CodeRevoked, "dee")
}

func TestANoOutlastsTheUseOfAnotherApproval(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	open := p.open(pushFor("dee"))
	p.retract("", "ada")
	p.vote("", "ben", p.open(pushFor("dee")), agora.Yes)
	p.redeem("", "dee")
	p.vote("", "ada", open, agora.Yes)
	p.redeem(takeover.CodeRevoked, "dee")
}

func callWith(pushes ...handover.Push) object {
	return object{
		"type": "tool_call", "id": "1", "server": "laptop", "tool": "shell",
		"arguments": object{"change": object{"pushes": pushes}},
	}
}

func TestAnApprovalOutlastsALaterOneWithAShorterLife(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	brief := agora.ProposeBody{
		Action: canon.MustMarshal(callWith(pushFor("dee"))), Domain: ruledDomain, Approvals: 1, StartWithinMS: 1000,
	}
	p.vote("", "ben", p.propose("", brief), agora.Yes)
	p.ahead = time.Hour
	p.after(p.ahead)
	p.same("approvers", expect(p.world, "", "dee", takeover.KindRedeem, p.body).ApprovedBy, "ada")
}

func TestANoToOnePushMakesNoYesToAnotherFinal(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.retract("", "ada")
	other := pushFor("dee")
	other.Repository = "docs"
	p.vote("", "ben", p.open(callWith(pushFor("dee"), other)), agora.Yes)
	p.subject = p.open(other)
	p.vote("", "ada", p.subject, agora.Yes)
	p.retract("", "ada")
}

func TestAYesThatIsWithdrawnThroughOnesOwnRequestMakesTheNextFinal(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	own := agora.ProposeBody{Action: canon.MustMarshal(pushFor("dee")), Domain: ruledDomain, Approvals: 1}
	p.subject = expect(p.world, "", "ada", agora.KindPropose, own).RoundID
	p.vote("", "ben", p.subject, agora.Yes)
	p.retract("", "ada")
	p.redeem(takeover.CodeRevoked, "dee")
	p.vote("", "ada", p.open(pushFor("dee")), agora.Yes)
	p.retract("", "ada")
	p.redeem("", "dee")
}

func TestANoFindsEveryApprovalAfterCallsWithSeveralPushesHaveLapsed(t *testing.T) {
	push, other := pushFor("dee"), pushFor("dee")
	other.Repository = "docs"
	p := newPushing(t, callWith(other, push), "")
	p.body.Subject = p.open(push)
	p.vote("", "ada", p.body.Subject, agora.Yes)
	for _, call := range []object{callWith(push), callWith(other, push)} {
		brief := agora.ProposeBody{Action: canon.MustMarshal(call), Domain: ruledDomain, Approvals: 1, StartWithinMS: 60_000}
		p.vote("", "ada", p.propose("", brief), agora.Yes)
	}
	p.ahead = time.Hour
	p.after(p.ahead)
	p.retract("", "ada")
	p.redeem(takeover.CodeRevoked, "dee")
}

func TestALateYesUnderAnOldRuleHidesNoApproval(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	old := p.open(pushFor("dee"))
	p.dropAda()
	p.vote("", "ben", p.open(pushFor("dee")), agora.Yes)
	p.vote("", "ben", old, agora.Yes)
	p.redeem("", "dee")
}

func TestOneMemberCannotBlockAPushByTakingBackEachYes(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.retract("", "ada")
	for range 2 {
		p.subject = p.open(pushFor("dee"))
		p.vote("", "ada", p.subject, agora.Yes)
		p.retract(machine.CodeNotAuthorized, "ada")
	}
	p.redeem("", "dee")
}

func TestAnEmergencyDoesNotHideTheApprovalOfAPush(t *testing.T) {
	rule := pinning(2, "ada", "ben")
	rule.Emergency = pinning(1, "ben").Groups[0].Members
	p := pushingUnder(t, rule, pushFor("dee"), "")
	p.vote("", "ben", p.subject, agora.Yes)
	urgent := agora.VoteBody{RoundID: p.open(pushFor("dee")), Choice: agora.Yes, Reason: "down", Emergency: true}
	expect(p.world, "", "ben", agora.KindVote, urgent)
	p.redeem("", "dee")
	p.redeem(approval.CodeEmergency, "dee")
	p.body.Emergency = true
	p.redeem("", "dee")
}

func TestTakingBackAPushIsARemedyThatLogsOnce(t *testing.T) {
	if !remedy.Is(string(takeover.KindRetract)) {
		t.Error("a full disk refuses gate.retract")
	}
	p := newPushing(t, pushFor("dee"), "")
	for _, want := range []int{1, 0} {
		action := p.action("ada", string(takeover.KindRetract), takeover.TicketName{Subject: p.subject})
		logged := canon.MustMarshal(p.apply(p.prepare(p.entry(action))).Records)
		if got := strings.Count(string(logged), `"gate.retracted"`); got != want {
			t.Errorf("%d events, want %d", got, want)
		}
	}
}

func TestAServerRefusesARuleThatWasResetUntilItNamesTheNewVersion(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.claim("acme.*", "b")
	p.ahead = 7*24*time.Hour + time.Minute
	p.after(p.ahead)
	record := authority.Record{Domain: ruledDomain, Owners: []string{"b"}, Rule: pinning(1, "ben")}
	expect(p.world, "", "b", registry.KindSetDomain, registry.SetDomain{Record: record})
	p.hire("b", "bob", ruledDomain)
	ask := agora.ProposeBody{Action: canon.MustMarshal(pushFor("dee")), Domain: ruledDomain, Approvals: 1}
	p.vote("", "ben", expect(p.world, "", "bob", agora.KindPropose, ask).RoundID, agora.Yes)
	p.redeem(approval.CodeOtherRule, "dee")
	p.body.RuleVersion = 2
	p.redeem("", "dee")
}

func TestARoundThatNamesNoServerIsCheckedAndNotUsedUp(t *testing.T) {
	p := newPushing(t, pushFor(""), "")
	p.body.Subject = p.subject
	p.redeem("", "amy")
	p.redeem("", "dee")
	p.revoke("ada")
	p.redeem(takeover.CodeRevoked, "dee")
}

func TestWhoeverHasAskedForAPushCanCallItOff(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	round := p.open(pushFor("dee"))
	expect(p.world, "", "author", agora.KindVeto, agora.VetoBody{RoundID: round, Reason: "not needed"})
	p.ended(round, agora.Vetoed)
}

// approvedPush is an erasure case. It also shows that a ticket leaves nothing behind after its day.
func approvedPush(w *erasing) archive.Subject {
	if version, err := w.f.Version(w.tx); err == nil && version < feature.Changes {
		return archive.Subject{}
	}
	const id = "ada/push"
	first, second := pushFor("cyd"), pushFor("op")
	first.Repository = w.text()
	hash, err := first.Hash()
	w.must(err)
	call := object{
		"type": "tool_call", "id": "1", "server": "laptop", "tool": "shell",
		"arguments": object{"change": object{"pushes": []any{first, second}}},
	}
	w.do("op", "membership.claim", object{"pattern": "git", "owners": []string{"op"}})
	w.do("op", "registry.set_domain", object{"record": object{"domain": "git", "owners": []string{"op"}, "rule": pinning(1, "ben")}})
	w.act("ada", "agora.propose", object{"id": "push", "action": call, "domain": "git", "approvals": 1})
	w.act("ben", "agora.vote", object{"roundId": id, "choice": "yes", "reason": w.text()})
	w.act("cyd", "gate.redeem", object{"sha256": []string{hash}, "rule": "git"})
	w.act("ben", "gate.retract", object{"subject": id})
	w.wait(25 * time.Hour)
	return archive.Subject{Kind: "agora", ID: id}
}
