package standard_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// modelledRound is a request as the guide describes it. The model marks the rounds at the time of a withdrawal,
// whereas the state machine compares entries at the time of use.
type modelledRound struct {
	subject, requester, approver string
	push                         handover.Push
	calledOff                    bool
	noes, retractors             []string
}

func (r *modelledRound) holds() bool { return !r.calledOff && !slices.Contains(r.noes, r.approver) }

type withdrawalModel struct {
	*pushing
	rounds []*modelledRound
	spent  map[string]bool // by principal and update
}

func updatesOf(p handover.Push) (names []string) {
	for _, u := range p.Updates {
		names = append(names, fmt.Sprint(p.Repository, u))
	}
	return names
}

func anyOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func (m *withdrawalModel) ask(random *rand.Rand) {
	main := handover.Update{Ref: "main", Old: "a", New: anyOf(random, "b", "b", "c")}
	topic := handover.Update{Ref: "topic", Old: "a", New: "b"}
	r := &modelledRound{requester: anyOf(random, "author", "author", "amy"), push: handover.Push{
		Repository: anyOf(random, "shop", "shop", "shop", "docs"), Server: anyOf(random, "dee", ""),
		Updates: anyOf(random, [][]handover.Update{{main}, {topic}, {topic, main}}...),
	}}
	ask := agora.ProposeBody{Action: canon.MustMarshal(r.push), Domain: ruledDomain, Approvals: 1}
	r.subject = expect(m.world, "", r.requester, agora.KindPropose, ask).RoundID
	m.rounds = append(m.rounds, r)
}

func (m *withdrawalModel) withdraw(named *modelledRound, who string) {
	m.subject = named.subject
	fresh := slices.DeleteFunc(updatesOf(named.push), func(u string) bool { return m.spent[who+u] })
	if who == named.approver && len(fresh) == 0 && named.holds() {
		m.retract(machine.CodeNotAuthorized, who)
		return
	}
	m.retract("", who)
	if slices.Contains(named.retractors, who) {
		return
	}
	named.retractors = append(named.retractors, who)
	for _, u := range updatesOf(named.push) {
		for _, r := range m.rounds {
			if !slices.Contains(updatesOf(r.push), u) {
				continue
			}
			r.calledOff = r.calledOff || r.requester == who
			if !m.spent[who+u] {
				r.noes = append(r.noes, who)
			}
		}
		m.spent[who+u] = true
	}
}

func TestWithdrawalsInAnyOrderEndTheApprovalsThatTheGuideSays(t *testing.T) {
	for seed := range uint64(25) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			m := &withdrawalModel{spent: map[string]bool{}}
			m.pushing = &pushing{ballots: newRuledBallots(t, pinning(1, "ada", "ben", "amy"), "")}
			for step := range 40 {
				if step%3 == 0 {
					m.ask(random)
				} else if r := anyOf(random, m.rounds...); r.approver != "" {
					m.withdraw(r, anyOf(random, r.requester, r.approver, r.approver))
				} else if who := anyOf(random, "ada", "ada", "ben", "amy"); who != r.requester {
					r.approver = who
					m.vote("", who, r.subject, agora.Yes)
				}
			}
			for _, r := range m.rounds {
				if r.approver == "" {
					r.approver = "ada"
					m.vote("", r.approver, r.subject, agora.Yes)
				}
				hash, err := r.push.Hash()
				if err != nil {
					t.Fatal(err)
				}
				m.body = takeover.RedeemBody{SHA256: []string{hash}, Rule: ruledDomain, Subject: r.subject}
				m.redeem(map[bool]string{false: takeover.CodeRevoked}[r.holds()], "dee")
			}
		})
	}
}

func TestAWithdrawalOutlastsTheApprovalThatItNames(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	open := p.open(pushFor("dee"))
	p.retract("", "author")
	p.ahead = 25 * time.Hour
	p.after(p.ahead)
	p.vote("", "ben", open, agora.Yes)
	p.redeem(takeover.CodeRevoked, "dee")
}

func TestAnOwnersWithdrawalReachesTheRequestsOfItsAgent(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	expect(p.world, "", "op", registry.KindOwn, registry.Own{ID: "author", Owner: "ada"})
	ask := agora.ProposeBody{Action: canon.MustMarshal(pushFor("dee")), Domain: ruledDomain, Approvals: 1}
	p.vote("", "ben", p.open(pushFor("dee")), agora.Yes)
	p.subject = expect(p.world, "", "ada", agora.KindPropose, ask).RoundID
	p.vote("", "ben", p.subject, agora.Yes)
	p.retract("", "ada")
	p.redeem(takeover.CodeRevoked, "dee")
}

func TestAnOwnerCanWithdrawAnApprovalInWhichItHadNoPart(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	expect(p.world, "", "op", registry.KindOwn, registry.Own{ID: "author", Owner: "ada"})
	p.subject = p.open(pushFor("dee"))
	p.vote("", "ben", p.subject, agora.Yes)
	p.retract("", "ada")
	p.body.Subject = p.subject
	p.redeem(takeover.CodeRevoked, "dee")
}

func TestAnEndedApprovalNamesWhoeverHasWithdrawnItFirst(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.retract("", "ada")
	view := expect(p.world, "", "author", takeover.KindRetract, takeover.TicketName{Subject: p.subject})
	if !strings.HasPrefix(view.Why, "ada has withdrawn") {
		t.Errorf("the approval is %+v", view)
	}
}

func pushCall(id string) agora.ProposeBody {
	call := callWith(pushFor("dee"))
	call["id"] = id
	return agora.ProposeBody{Action: canon.MustMarshal(call), Domain: ruledDomain, Approvals: 1}
}

func TestAWithdrawnPushDoesNotStartOnTheLaptop(t *testing.T) {
	for _, who := range []string{"ada", "author"} {
		t.Run(who, func(t *testing.T) {
			p := newPushing(t, pushFor("dee"), "")
			c := &heldCall{ballots: p.ballots, key: strings.Repeat("a", 64), body: pushCall}
			p.subject = c.retry().answer(agora.Yes).hold.Subject
			p.retract("", who)
			if c.consume(takeover.CodeRevoked).retry(); c.hold.Subject == p.subject {
				t.Fatal("a retry does not ask again")
			}
			c.answer(agora.Yes).consume("")
			p.redeem("", "dee")
		})
	}
}

func TestAWithdrawalEndsTheRequestsWithAnIDForThatPush(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	r := requester{p.ballots}
	for _, id := range []string{"approved", "open"} {
		ask := pushCall(ulid.Make().String())
		ask.Request, ask.TimeoutMS = &machine.RequestName{ID: id, Key: strings.Repeat("a", 64)}, 60_000
		p.propose("", ask)
	}
	p.vote("", "ada", r.record("approved").Subject, agora.Yes)
	p.tick(0)
	p.retract("", "ada")
	p.tick(0)
	r.is("approved", takeover.Withdrawn, "")

	p.vote("", "ada", r.record("open").Subject, agora.Yes)
	r.is("open", takeover.Withdrawn, "")
}

func TestAWithdrawalReachesARoundThatWasOpenedInTheSameEntry(t *testing.T) {
	for _, who := range []string{"ada", "author"} {
		t.Run(who, func(t *testing.T) {
			p := newPushing(t, pushFor("dee"), "")
			ask := object{"id": "again", "action": pushFor("dee"), "domain": ruledDomain, "approvals": 1}
			p.apply(p.prepare(p.entry(
				p.action("author", "agora.propose", ask), p.action(who, "gate.retract", object{"subject": p.subject}),
			)))
			p.vote("", "ada", "author/again", agora.Yes)
			p.redeem(takeover.CodeRevoked, "dee")
		})
	}
}

func TestAWithdrawalUnderAnotherRuleMakesNoYesFinal(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.set(authority.Record{Domain: "acme.test", Owners: []string{"b", "op"}, Rule: pinning(1, "ada")}, "op", "b")
	p.subject = p.propose("", agora.ProposeBody{Action: canon.MustMarshal(pushFor("dee")), Domain: "acme.test", Approvals: 1})
	p.vote("", "ada", p.subject, agora.Yes)
	p.retract("", "ada")

	p.subject = p.open(pushFor("dee"))
	p.vote("", "ada", p.subject, agora.Yes)
	p.retract("", "ada")
}

func TestAYesIsNotCalledFinalInAnApprovalThatHasEnded(t *testing.T) {
	for name, end := range map[string]func(p *pushing){
		"its duplicate is withdrawn": func(p *pushing) { p.retract("", "author") },
		"its requester is revoked":   func(p *pushing) { p.revoke("author") },
		"the rule has changed":       (*pushing).dropAda,
	} {
		t.Run(name, func(t *testing.T) {
			p := newPushing(t, pushFor("dee"), "")
			p.retract("", "ada")
			final := takeover.TicketName{Subject: p.open(pushFor("dee"))}
			p.vote("", "ada", final.Subject, agora.Yes)
			expect(p.world, machine.CodeNotAuthorized, "ada", takeover.KindRetract, final)

			p.subject = p.open(pushFor("dee"))
			p.vote("", "ben", p.subject, agora.Yes)
			end(p)
			if view := expect(p.world, "", "ada", takeover.KindRetract, final); view.State != "ended" {
				t.Errorf("the approval is %+v", view)
			}
		})
	}
}

// A first withdrawal from an update reaches every request that has it, so each update is worth one stop, and no more.
func TestAnApproverStopsAPushAtMostOnceForEachOfItsUpdates(t *testing.T) {
	whole := pushFor("dee")
	for _, ref := range []string{"next", "topic"} {
		whole.Updates = append(whole.Updates, handover.Update{Ref: ref, Old: "a", New: "b"})
	}
	hash, err := whole.Hash()
	if err != nil {
		t.Fatal(err)
	}
	p := &pushing{ballots: newRuledBallots(t, pinning(2, "ada", "ben", "amy"), "")}
	p.body = takeover.RedeemBody{SHA256: []string{hash}, Rule: ruledDomain}
	approve := func(updates ...handover.Update) {
		p.subject = p.open(handover.Push{Repository: whole.Repository, Server: whole.Server, Updates: updates})
		p.vote("", "ada", p.subject, agora.Yes)
		p.vote("", "ben", p.subject, agora.Yes)
	}
	for _, update := range whole.Updates {
		approve(whole.Updates...)
		approve(update)
		p.retract("", "ada")
		p.redeem(takeover.CodeRevoked, "dee")
	}

	approve(whole.Updates...)
	p.retract(machine.CodeNotAuthorized, "ada")
	for _, update := range whole.Updates {
		approve(update, handover.Update{Ref: "other-" + update.Ref, Old: "a", New: "b"})
		p.retract("", "ada")
	}
	p.redeem("", "dee")
}

func TestARequesterWhoHasWithdrawnBeforeIsToldOfNoFinalYes(t *testing.T) {
	p := newPushing(t, pushFor("dee"), "")
	p.retract("", "author")
	again := p.open(pushFor("dee"))
	p.vote("", "ada", again, agora.Yes)
	if view := p.read("author", string(takeover.QueryTicket), object{"subject": again}); view != `{"state":"open"}` {
		t.Errorf("the approval is %s", view)
	}
}
