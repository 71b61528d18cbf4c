package standard_test

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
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
	p := &pushing{ballots: newRuledBallots(t, pinning(1, "ada", "ben"), readers)}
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
	call := object{
		"type": "tool_call", "id": "1", "server": "laptop", "tool": "shell",
		"arguments": object{"change": object{"pushes": []any{pushFor("dee")}}},
	}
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
		"restored":               {takeover.CodeVoided, func(p *pushing) { p.restore(feature.Changes) }},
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
