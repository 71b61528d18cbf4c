package deliberatic_test

import (
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

func (r *rig) decline(round string, actors ...string) (a deliberatic.Answer) {
	r.t.Helper()
	for _, id := range actors {
		a = r.do(id, "decline", obj{"round": round, "reason": id + " is offline"})
	}
	return a
}

// ended checks that a round has ended for this reason, and that its evidence bears that out.
func (r *rig) ended(round, reason string) *deliberatic.Account {
	r.t.Helper()
	account, _ := r.traced(r.export(round))
	if v := account.Verdict; v.Reason != reason || (v.Status == deliberatic.PhaseVerdict) != (reason == "") {
		r.t.Fatalf("%s because of %q, want %q", v.Status, v.Reason, reason)
	}
	return account
}

func TestNoPhaseWaitsForWhoHasDeclined(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.9)
	r.support("bob", round, yes, 0.9)
	r.decline(round, "cid", "dan")
	r.asks("cid")
	r.refused(deliberatic.CodeAlreadyDeclined, "cid", "decline", obj{"round": round, "reason": "still"})
	if v := r.view(round); !reflect.DeepEqual(v.Waiting, []string{"ann", "bob", "eve"}) || v.Moderator != "bob" {
		t.Errorf("it waits for %v, and %s moderates", v.Waiting, v.Moderator)
	}
	r.done(round, "ann", "bob", "cid")
	r.phase(round, deliberatic.PhaseCollecting)
	r.decline(round, "eve")
	r.phase(round, deliberatic.PhaseFast)
	r.confirm("ann", round, yes, true)
	r.confirm("bob", round, yes, true) // two of five are no majority
	r.phase(round, deliberatic.PhasePrepare)
	r.done(round, "ann", "bob")
	r.certify(round)
	want := &deliberatic.Turnout{Participants: 5, TookPart: 2, Confirmed: 2, Silent: []string{},
		Declined: []deliberatic.Declined{{Agent: "cid", Reason: "cid is offline"}, {Agent: "dan", Reason: "dan is offline"}, {Agent: "eve", Reason: "eve is offline"}}}
	if got := r.ended(round, "").Verdict.Turnout; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestARoundThatAllDeclineEndsAtOnce(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	r.decline(round, five...)
	r.ended(round, deliberatic.ReasonNoPositions)

	round = r.open(nil)
	r.position("ann", round, "yes", 0.9)
	if a := r.decline(round, five...); a.Phase != deliberatic.PhaseFrozen {
		t.Errorf("a round with a position is in phase %s", a.Phase)
	}
}

func TestADeclineEndsTheWaitInEveryPhase(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round, yes, no := r.close(obj{"participants": agents, "rule": "supermajority"})
	r.confirm("bob", round, yes, true)
	r.confirm("cid", round, yes, true)
	r.decline(round, "cid")
	r.do("bob", "evidence", obj{"round": round, "argument": no, "evidence": evidence(0.7, 0)}) // their votes are stale
	r.done(round, "ann", "dan")
	r.phase(round, deliberatic.PhaseRevote)
	if waiting := r.view(round).Waiting; !reflect.DeepEqual(waiting, []string{"bob"}) {
		t.Errorf("it waits for %v", waiting)
	}
	r.decline(round, "bob")
	r.phase(round, deliberatic.PhaseFrozen)
	r.confirm("bob", round, yes, true) // it may still act
	r.certify(round)
	r.phase(round, deliberatic.PhaseCertified)
	r.decline(round, "dan")
	if c := r.ended(round, deliberatic.ReasonNoSupermajority).Verdict.Count; c.Declined != 2 || c.Accepts != 1 {
		t.Errorf("%+v", c)
	}
}

func TestAVerdictNamesWhoKeptSilent(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.9)
	r.withdraw("dan", round, r.position("dan", round, "no", 0.1))
	r.Advance(1000)
	r.confirm("bob", round, yes, false)
	r.Advance(1000)
	r.Advance(1000)
	r.certify(round)
	want := &deliberatic.Turnout{Participants: 5, TookPart: 1, Declined: []deliberatic.Declined{}, Silent: []string{"cid", "dan", "eve"}}
	if got := r.ended(round, "").Verdict.Turnout; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestARoundCanRequireATurnout(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.refused(deliberatic.CodeQuorumTooSmall, "ann", "open", obj{"title": "Lend?", "domain": "risk", "min_turnout": 6})
	for i, phase := range []deliberatic.Phase{deliberatic.PhaseFast, deliberatic.PhaseNoVerdict} {
		least := 2 + i
		round := r.open(obj{"min_turnout": least})
		yes := r.position("ann", round, "yes", 0.9)
		r.challenge("ann", round, r.position("cid", round, "no", 0.1), 0.1)
		r.done(round, "dan", "eve")
		if least == 3 { // the moderator cannot cut the round short to make it fail
			r.asks("bob", "position position")
			r.refused(deliberatic.CodeTooEarly, "bob", "resolve", obj{"round": round})
		}
		r.Advance(1000)
		if r.phase(round, phase); least == 3 {
			r.ended(round, deliberatic.ReasonLowTurnout)
			continue
		}
		for _, id := range agents[:3] {
			r.confirm(id, round, yes, true)
		}
	}
	round := r.open(obj{"min_turnout": 2, "on_rejected": "human"})
	yes := r.position("ann", round, "yes", 0.9)
	r.done(round, five...)
	r.do("op", "review", obj{"round": round, "winner": yes})
	r.ended(round, "")
}

func TestARoundCanRequireConfirmationsOnEitherPath(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round, yes, _ := r.clear(obj{"participants": agents, "min_confirmations": 4})
	for _, id := range agents {
		r.phase(round, deliberatic.PhaseFast)
		r.confirm(id, round, yes, true)
	}
	r.ended(round, "")

	round, yes, _ = r.clear(obj{"participants": agents, "min_confirmations": 4})
	for _, id := range agents {
		r.confirm(id, round, yes, id != "dan")
	}
	r.done(round, agents...)
	r.certify(round)
	r.ended(round, deliberatic.ReasonFewConfirmations)

	for _, reason := range []string{deliberatic.ReasonFewConfirmations, ""} {
		round, yes, _ = r.close(obj{"participants": agents, "min_confirmations": 2})
		r.done(round, agents...)
		r.asks("ann", "confirm confirm")
		r.confirm("ann", round, yes, true)
		r.certify(round)
		r.phase(round, deliberatic.PhaseCertified)
		if reason == "" {
			r.confirm("bob", round, yes, true)
		}
		r.Advance(1000)
		r.ended(round, reason)
	}
}

func TestEvidenceThatMisstatesTheTurnoutIsRefused(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.9)
	r.decline(round, "eve")
	r.done(round, agents...)
	for _, id := range agents[:3] {
		r.confirm(id, round, yes, true)
	}
	for name, forge := range map[string]func(*deliberatic.Account){
		"more took part":    func(a *deliberatic.Account) { a.Verdict.Turnout.TookPart++ },
		"more confirmed":    func(a *deliberatic.Account) { a.Verdict.Turnout.Confirmed++ },
		"nobody was silent": func(a *deliberatic.Account) { a.Verdict.Turnout.Silent = []string{} },
		"no turnout":        func(a *deliberatic.Account) { a.Verdict.Turnout = nil },
		"another reason":    func(a *deliberatic.Account) { a.Verdict.Turnout.Declined[0].Reason = "agrees" },
		"a missed turnout":  func(a *deliberatic.Account) { a.Round.MinTurnout = 2 },
		"a missed minimum":  func(a *deliberatic.Account) { a.Round.MinConfirmations = 4 },
	} {
		account, actions := r.traced(r.export(round))
		forge(account)
		err := account.Reason()
		if name == "another reason" {
			err = account.Trace(func(string, string) (a sign.Action, _ error) { a, actions = actions[0], actions[1:]; return a, nil })
		}
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != deliberatic.CodeNotSigned {
			t.Errorf("%s: %v", name, err)
		}
	}
}
