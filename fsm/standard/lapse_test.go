package standard_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// starts checks both the start of a request and what the cluster makes of it by itself.
func (r requester) starts(want, id string) {
	r.Helper()
	r.start(want, r.record(id), nil)
	if got := r.record(id); got.Lapsed != want || (got.Status == takeover.Withdrawn) != (want != "") {
		r.Fatalf("the record is %+v, want the reason %q", got, want)
	}
}

func (r requester) revokeKey(by, name string) {
	r.Helper()
	expect(r.world, "", by, registry.KindRevoke, registry.Revoke{ID: "ada", KID: key(name).KID(), Reason: "ended"})
}

func TestOnlyARevocationTakesBackAYes(t *testing.T) {
	const revoked = takeover.CodeRevoked
	signOut := func(r requester) { r.revokeKey("ada", "phone") }
	rotate := func(r requester) { r.keys["ada"] = key("ada"); r.rekey("ada", "ada", "next") }
	for name, c := range map[string]struct {
		signer, want string
		then         func(requester)
	}{
		"sign-out":                   {"phone", "", signOut},
		"own rotation":               {"ada", "", rotate},
		"own rotation ends a device": {"phone", "", rotate},
		"another device revoked":     {"laptop", "", func(r requester) { r.revokeKey("ada", "phone") }},
		"it revokes its issuer":      {"phone", "", func(r requester) { r.revokeKey("ada", "laptop"); signOut(r) }},
		"expiry":                     {"client", "", func(r requester) { r.after(2 * time.Minute) }},
		"person revoked":             {"ada", revoked, func(r requester) { r.revoke("ada") }},
		"device revoked":             {"phone", revoked, func(r requester) { r.revokeKey("op", "phone") }},
		"primary key revokes itself": {"ada", revoked, func(r requester) { r.revokeKey("ada", "ada") }},
		"replaced by the operator":   {"phone", revoked, func(r requester) { r.rekey("op", "ada", "new") }},
		"signed out, then revoked":   {"phone", revoked, func(r requester) { signOut(r); r.revokeKey("op", "phone") }},
		"signed out, issuer revoked": {"phone", revoked, func(r requester) { signOut(r); r.revokeKey("op", "laptop") }},
		"rotated, then replaced":     {"ada", revoked, func(r requester) { rotate(r); r.rekey("op", "ada", "new") }},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRequester(t)
			held, err := registry.NewHeldKey(r.cluster, "ada", key("client"))
			if err != nil {
				t.Fatal(err)
			}
			delegation := registry.Delegate{HeldKey: held, Name: "client", Scope: []string{"agora"}, LifeMS: 60_000}
			expect(r.world, "", "ada", registry.KindDelegate, delegation)
			r.link("ada", "ada", "laptop")
			r.link("ada", "ada", "phone")
			r.keys["ada"] = key(c.signer)
			r.approved("a")
			c.then(r)
			r.starts(c.want, "a")
		})
	}
}

func TestMisuseThatIsFoundLaterReachesADeviceThatHasSignedOut(t *testing.T) {
	for name, kid := range map[string]string{"person": "", "device": key("desk").KID()} {
		t.Run(name, func(t *testing.T) {
			r := newRequester(t)
			expect(r.world, "", "op", registry.KindRegister, keyless("lead"))
			r.signIn("op", "lead", "desk", true, false)
			r.signIn("lead", "ada", "phone", false, false)
			revocation := registry.Revoke{ID: "lead", KID: kid, Reason: "left", Invited: "keep"}
			expect(r.world, "", "op", registry.KindRevoke, revocation)
			r.approved("a")
			r.revokeKey("ada", "phone")
			revocation.Invited = "revoke"
			expect(r.world, "", "op", registry.KindRevoke, revocation)
			r.starts(takeover.CodeRevoked, "a")
			expect(r.world, machine.CodeRevoked, "op", registry.KindRevoke, revocation)
		})
	}
}

func TestAYesOutlastsItsInviterButNotTheReplacementOfTheOperatorsKey(t *testing.T) {
	r := newRequester(t)
	expect(r.world, "", "op", registry.KindRegister, keyless("lead"))
	r.signIn("op", "lead", "desk", true, false)
	r.signIn("lead", "ada", "phone", false, false)
	r.approved("kept")
	r.approved("lost")
	r.revokeKey("ada", "phone")
	expect(r.world, "", "op", registry.KindRevoke, leaving("lead"))
	r.starts("", "kept")
	changeOperator(r.ballots, membership.KindRekeyOperator, membership.RekeyOperator{ID: "op", Key: x("new")}, "b", "c", "z")
	r.starts(takeover.CodeRevoked, "lost")
}

func (r requester) askUnderRule(id string) string {
	body := requestFor(id, object{})
	body.Voters, body.Approvals, body.Domain, body.StartWithinMS = nil, 1, ruledDomain, 60_000
	return r.propose("", body)
}

func TestARuleSaysWhichYesWasNeeded(t *testing.T) {
	rule := pinning(1, "ada", "amy")
	rule.Groups = append(rule.Groups, pinning(1, "dee").Groups...)
	for who, want := range map[string]string{"ada": "", "dee": takeover.CodeRevoked} {
		t.Run(who, func(t *testing.T) {
			r := requester{newRuledBallots(t, rule, "")}
			round := r.askUnderRule("a")
			for _, voter := range []string{"ada", "amy", "dee"} {
				r.vote("", voter, round, agora.Yes)
			}
			r.revoke(who)
			r.starts(want, "a")
		})
	}
}

func TestAYesIsRevokedWithItsPasskey(t *testing.T) {
	r := requester{newPasskeyBallots(t, pinningPasskeys(1, "ada"))}
	r.approve("", "ada", "ada", r.askUnderRule("a"))
	r.revokePasskey("", "ada", "ada", "ada", "ada")
	r.starts(takeover.CodeRevoked, "a")
}

func TestAnEmergencyRestsOnItsMemberAndLapses(t *testing.T) {
	rule := pinning(2, "ada", "ben")
	rule.Emergency = pinning(1, "amy", "dee").Groups[0].Members
	r := requester{newRuledBallots(t, rule, authority.ReadByMembers)}
	for id, member := range map[string]string{"kept": "dee", "late": "dee", "revoked": "amy"} {
		vote := agora.VoteBody{RoundID: r.askUnderRule(id), Choice: agora.Yes, Reason: "fire", Emergency: true}
		expect(r.world, "", member, agora.KindVote, vote)
	}
	r.revoke("amy")
	r.starts("", "kept")
	r.starts(takeover.CodeRevoked, "revoked")
	r.after(2 * time.Minute)
	r.starts(takeover.CodeLapsed, "late")
}

func TestACoveredRequestLapsesAndIsRevoked(t *testing.T) {
	for name, c := range map[string]struct {
		want string
		then func(r requester, standing string)
	}{
		"own rotation": {"", func(r requester, _ string) { r.rekey("ada", "ada", "next") }},
		"late":         {takeover.CodeLapsed, func(r requester, _ string) { r.after(2 * time.Minute) }},
		"approver":     {takeover.CodeRevoked, func(r requester, _ string) { r.revoke("ada") }},
		"gate.revoke": {takeover.CodeRevoked, func(r requester, standing string) {
			expect(r.world, "", "ben", takeover.KindRevoke, takeover.StandingBody{Gate: "author", Subject: standing})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			r, body := newRequester(t), requestFor("a", object{})
			body.StartWithinMS = 60_000
			terms := object{"voters": body.Voters, "approvals": 2, "timeoutMs": 60_000, "startWithinMs": 60_000}
			standing := r.agoraGate(terms).give("ada", "ben")
			r.useFor("", body, "")
			c.then(r, standing)
			r.starts(c.want, "a")
		})
	}
}

func TestTheRetryOfAHeldCallAsksAgainAfterARevocation(t *testing.T) {
	e := newBallots(t)
	c := e.holdCall().answer(agora.Yes)
	first := c.hold.Subject
	e.rekey("op", "ada", "new")
	if c.consume(takeover.CodeRevoked).retry().hold.Subject == first {
		t.Fatal("the retry has taken over the revoked approval")
	}
	c.answer(agora.Yes)
	e.rekey("ada", "ada", "newer") // the earlier revocation does not make this one
	c.consume("")
}

func TestALapseDoesNotHideThatTheCallMayHaveRunInLostEntries(t *testing.T) {
	r := requester{newRuledBallots(t, pinning(1, "ada"), "")}
	r.vote("", "ada", r.askUnderRule("a"), agora.Yes)
	r.restore(fsm.Version)
	r.tick(3 * time.Minute)
	if got := r.record("a"); got.Status != takeover.Voided || got.Result != takeover.Unknown || got.Lapsed != "" {
		t.Errorf("the record is %+v", got)
	}
}

// lapsing is an ageing state in which ada makes calls.
type lapsing struct{ *ageing }

func newLapsing(t *testing.T) lapsing { return lapsing{newAgeing(t)} }

func (l lapsing) record(id string) (r takeover.Request) {
	text, err := l.f.Query(l.tx, "gate.request", "ada", canon.MustMarshal(object{"id": id}))
	l.must(err)
	l.must(json.Unmarshal(text, &r))
	return r
}

func (l lapsing) approved(id, by string, within time.Duration, arguments object) takeover.RequestBody {
	body := requestFor(id, arguments)
	body.Voters, body.Approvals, body.StartWithinMS = []string{by}, 1, within.Milliseconds()
	l.do(by, "agora.vote", object{"roundId": "ada/" + l.do("ada", "agora.propose", body), "choice": "yes"})
	return naming(l.record(id))
}

func leaving(id string) registry.Revoke { return registry.Revoke{ID: id, Reason: "has left"} }

// held opens a decision for a hold, and returns its id and the body that consumes it.
func (l lapsing) held(kind, field string, body object) (string, object) {
	id := l.actionID(l.n + 2)
	l.do("ada", "gate.hold", takeover.HoldBody{Key: takeover.ProposalHash(id, nil), Attempt: id, TimeoutMS: hour})
	body[field] = toolCall(id)
	return l.do("ada", kind, body), object{"call": id, "attempt": id, "approved": true}
}

func TestAnApprovalLapsesAtItsLimitAndCanBeAskedAgain(t *testing.T) {
	l := newLapsing(t)
	started, late := l.approved("started", "ben", time.Minute, object{}), l.approved("late", "ben", time.Minute, object{})
	terms := object{"voters": []string{"ben"}, "approvals": 1, "startWithinMs": 60_000}
	id, consume := l.held("agora.propose", "action", terms)
	l.do("ben", "agora.vote", object{"roundId": "ada/" + id, "choice": "yes"})
	l.wait(time.Minute - time.Millisecond)
	l.do("ada", "gate.start", started)
	l.wait(time.Millisecond)
	if last := l.leaves[len(l.leaves)-1]; !strings.Contains(string(last.Data), `"lapsed":"approval_lapsed"`) {
		t.Errorf("the last event is %s %s", last.Type, last.Data)
	}
	l.refused(takeover.CodeLapsed, "ada", "gate.start", late)
	l.refused(takeover.CodeLapsed, "ada", "gate.consume", consume)
	l.refused(takeover.CodeStarted, "ada", "gate.start", takeover.StartBody{RequestBody: started, RetryAfterMS: new(int64)})
	l.do("ada", "gate.finish", takeover.FinishBody{RequestBody: started, Result: takeover.Ran})
	l.do("ada", "gate.finish", takeover.FinishBody{RequestBody: late, Result: takeover.NotRun, Unstarted: true})
	l.wait(2 * time.Hour)
	if left := append(l.holding("mgate\x00p"), l.holding("mgate\x00l")...); len(left) > 0 {
		t.Errorf("permits are left: %q", left)
	}
	history := object{toolcall.EarlierField: []takeover.Asked{l.record("late").Asked}}
	l.do("ada", "gate.start", l.approved("late", "ben", time.Minute, history))
	terms["action"] = object{}
	l.refused(agora.CodeInvalidProposal, "ada", "agora.propose", terms)
}

func TestAStartDoesNotWaitForTheSweepAndNeedsNoRound(t *testing.T) {
	l := newLapsing(t)
	revoked, kept := l.approved("revoked", "ben", 0, object{}), l.approved("kept", "cyd", 0, object{})
	l.do("op", "membership.retain", archive.Policy{AfterMS: (30 * day).Milliseconds()})
	if l.wait(40 * day); l.status().Decisions != 2 {
		t.Fatalf("the rounds are not archived: %+v", l.status())
	}
	answers := l.apply(l.sign("op", "registry.revoke", leaving("ben")), l.sign("ada", "gate.start", revoked),
		l.sign("ada", "gate.withdraw", revoked)).Answers
	if r := answers[1].Refusal; r == nil || r.Code != takeover.CodeRevoked || l.record("revoked").Lapsed != r.Code {
		t.Errorf("the start gets %v, and the record is %+v", r, l.record("revoked"))
	}
	l.do("ada", "gate.start", kept)
}

func TestSettingTheClockBackDoesNotExtendALimit(t *testing.T) {
	l := newLapsing(t)
	l.step(day)
	early, late := l.approved("early", "ben", time.Minute, object{}), l.approved("late", "ben", time.Minute, object{})
	if !l.correct(8 * time.Hour) {
		t.Fatal("time has not gone back")
	}
	l.do("ada", "gate.start", early)
	l.wait(time.Minute)
	l.refused(takeover.CodeLapsed, "ada", "gate.start", late)
}

func TestADecisionOfVersion4IsNotCheckedAgain(t *testing.T) {
	l := lapsing{newAgeingAt(t, feature.Lapsing-1)}
	old, limited := l.approved("old", "ben", 0, object{}), requestFor("limited", object{})
	limited.StartWithinMS = 1000
	l.refused(machine.CodeMalformed, "ada", "agora.propose", limited)
	l.setVersion(fsm.Version)
	l.do("op", "registry.revoke", leaving("ben"))
	l.do("ada", "gate.start", old)
}

func TestACPAndDeliberaticCountWhatIsLeftInTheirOwnWay(t *testing.T) {
	l := newLapsing(t)
	endorsed := func(terms object) object {
		terms["type"], terms["domain"] = "proposal", "ops"
		id, consume := l.held("acp.submit", "payload", terms)
		l.do("ben", "acp.respond", object{"proposal_id": id, "response_type": "endorse", "confidence": 0.1})
		l.do("cyd", "acp.respond", object{"proposal_id": id, "response_type": "endorse", "confidence": 1})
		return consume
	}
	resolved := func(by string) object {
		terms := object{"type": "proposal", "domain": "ops", "quorum": 1, "escalate_policy": "p"}
		id, consume := l.held("acp.submit", "payload", terms)
		l.do(by, "acp.resolve", object{"proposal_id": id, "outcome": "approved"})
		return consume
	}
	confirmed := func(by ...string) object { // the third rejects
		id, consume := l.held("deliberatic.open", "task", object{"title": "pay", "domain": "ops", "participants": by})
		evidence := []object{{"type": "performance", "value": 0.9, "confidence": 0.1}}
		winner := l.do(by[0], "deliberatic.position", object{"round": id, "answer": "allow", "evidence": evidence})
		for _, who := range by {
			l.do(who, "deliberatic.done", object{"round": id})
		}
		for _, who := range []string{by[2], by[0], by[1]} {
			l.do(who, "deliberatic.confirm", object{"round": id, "winner": winner, "accept": who != by[2]})
		}
		return consume
	}
	dee, err := registry.NewRegister(l.cluster, "op", "dee", machine.Human, "", key("dee"))
	l.must(err)
	l.do("op", "registry.register", dee)
	one := registry.NewDecimal("1")
	l.do("op", "registry.grant", registry.Grant{Principal: "dee", Pattern: "*", Authority: one, Trust: one})
	weighted := object{"quorum_policy": object{"type": "weighted", "threshold": 0.5}}
	kept := []object{endorsed(weighted), resolved("cyd"), confirmed("cyd", "dee", "ben")}
	lost := []object{endorsed(object{"quorum": 2}), resolved("ben"), confirmed("ben", "cyd", "dee")}
	l.do("op", "registry.ungrant", registry.Ungrant{Principal: "ben", Pattern: "*"})
	for _, consume := range kept {
		l.do("ada", "gate.consume", consume)
	}
	for _, consume := range lost {
		l.refused(takeover.CodeRevoked, "ada", "gate.consume", consume)
	}
}
