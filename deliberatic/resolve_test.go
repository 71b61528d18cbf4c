package deliberatic_test

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
)

// mayResolve checks that the moderator ann is asked to resolve exactly if it succeeds.
func (r *rig) mayResolve(round string, want bool) {
	r.t.Helper()
	if asked := slices.Contains(r.asked("ann"), "resolve resolve"); asked != want {
		r.t.Errorf("the moderator is asked %v", r.asked("ann"))
	}
	if want {
		r.do("ann", "resolve", obj{"round": round})
	} else {
		r.refused(deliberatic.CodeTooEarly, "ann", "resolve", obj{"round": round})
	}
}

func TestUnderOneVoteTheModeratorWaitsForThoseWhoCouldOverturnTheLead(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		play    func(r *rig, round string)
		options []int
		shutOut []string // nil: too early
	}{
		"two against one, and two to come": {play: func(r *rig, round string) {
			r.hold(round, 5, 1, "bob", "ann")
			r.position("cid", round, 4, 1)
		}},
		"two against none, and two to come": {play: func(r *rig, round string) {
			r.hold(round, 5, 1, "bob", "ann")
			r.done(round, "cid")
		}},
		"a confirmation in advance is no vote": {play: func(r *rig, round string) {
			r.hold(round, 5, 1, "bob", "ann")
			r.done(round, "cid")
			r.do("dan", "confirm", obj{"round": round, "standing": obj{"answers": []int{4}, "expires_ms": 1 << 41}})
		}},
		"a challenge without evidence is no vote": {play: func(r *rig, round string) {
			five := r.hold(round, 5, 1, "bob", "ann")
			r.position("cid", round, 4, 1)
			r.do("dan", "challenge", obj{"round": round, "target": five})
			r.done(round, "eve")
		}},
		"neither is an answer to a withdrawn bait": {play: func(r *rig, round string) {
			five := r.position("bob", round, 5, 1)
			r.position("cid", round, 4, 1)
			bait := r.challenge("ann", round, five, 0)
			r.challenge("dan", round, bait, 1)
			r.challenge("eve", round, bait, 1)
			r.withdraw("ann", round, bait)
			r.support("ann", round, five, 1)
		}},
		"one of those two declines": {shutOut: []string{"eve"}, play: func(r *rig, round string) {
			r.hold(round, 5, 1, "bob", "ann")
			r.done(round, "cid")
			r.decline(round, "dan")
		}},
		"three against none": {shutOut: []string{"dan", "eve"}, play: func(r *rig, round string) { r.hold(round, 5, 0.5, "bob", "cid", "ann") }},
		"the moderator waives its own vote": {shutOut: []string{"eve"}, play: func(r *rig, round string) {
			r.hold(round, 5, 0.5, "bob", "cid")
			r.done(round, "dan")
		}},
		"a tie, and nobody to come": {shutOut: []string{}, play: func(r *rig, round string) {
			r.hold(round, 5, 1, "bob", "cid")
			r.hold(round, 4, 1, "dan", "eve")
		}},
		"a new answer could win": {play: sinkTheRival},
		"no answer is left":      {play: sinkTheRival, options: []int{4, 5}, shutOut: []string{"eve"}},
	} {
		t.Run(name, func(t *testing.T) {
			r, opening := newRigOfFive(t), obj{"influence": "one-vote"}
			if c.options != nil {
				opening["options"] = c.options
			}
			round := r.open(opening)
			c.play(r, round)
			if r.mayResolve(round, c.shutOut != nil); c.shutOut == nil {
				return
			}
			r.verified(round)
			if got := r.view(round).Verdict.ShutOut; !slices.Equal(got, c.shutOut) {
				t.Errorf("%v are shut out, want %v", got, c.shutOut)
			}
		})
	}
}

// sinkTheRival leaves the leader with half a vote, and its rival with minus one vote.
func sinkTheRival(r *rig, round string) {
	r.position("bob", round, 5, 0)
	rival := r.position("cid", round, 4, 1)
	r.challenge("dan", round, rival, 1)
	r.challenge("ann", round, rival, 1)
}

func TestElsewhereTheVerdictRecordsWhoWasShutOut(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		opened  uint64
		more    obj
		shutOut []string
	}{
		{feature.Latest, nil, []string{"dan", "eve"}},
		{feature.Latest, obj{"method": "track-record"}, []string{"dan", "eve"}},
		{3, nil, []string{"dan", "eve"}},
		{2, nil, nil},
	} {
		r := newRigOfFive(t)
		r.Version = c.opened
		round := r.open(c.more)
		r.Version = feature.Latest
		r.hold(round, 5, 1, "bob", "ann")
		r.position("cid", round, 4, 1)
		r.mayResolve(round, true)
		account := r.verified(round)
		if got := r.view(round).Verdict.ShutOut; !slices.Equal(got, c.shutOut) || account.Verdict.ShutOut != nil || account.Round.Rules != 2 {
			t.Errorf("%+v: %v are shut out, and the chain has %v under rules %d", c, got, account.Verdict.ShutOut, account.Round.Rules)
		}
	}
}

func TestTheModeratorWaitsForAnAnswerThatTheConstitutionPrefers(t *testing.T) {
	t.Parallel()
	for delta, may := range map[string]bool{"0.15": false, "0.05": true} {
		r := newRigOfFive(t)
		r.ratify("op", "name: P\nversion: 1\ninfluence: one-vote\nfacts:\n  cheap: bool\nsoft_preferences:\n  - id: SP1\n    rule: prefer(cheap)\n    delta: "+delta+"\n")
		round := r.open(nil)
		a := r.must("bob", round, "A", 0.3, obj{"cheap": false})
		r.support("cid", round, a, 0.3)
		r.challenge("ann", round, a, 0.2) // leaves 0.69, against the 0.6 of eve
		r.done(round, "dan")
		r.mayResolve(round, may)
	}
}

func TestLateEvidenceCannotTakeBackTheLeadThatShutSomebodyOut(t *testing.T) {
	t.Parallel()
	for _, shutOut := range []bool{true, false} {
		r := newRigOfFive(t)
		round := r.open(obj{"influence": "one-vote", "tau": 5})
		a, b := r.hold(round, "A", 0.5, "bob", "cid"), r.position("dan", round, "B", 1)
		onB, onA := r.challenge("ann", round, b, 1), r.do("ann", "challenge", obj{"round": round, "target": a}).Argument
		if !shutOut {
			r.done(round, "eve")
		}
		r.do("ann", "resolve", obj{"round": round})
		r.do("ann", "evidence", obj{"round": round, "argument": onB, "evidence": slices.Repeat(evidence(0, 0), 63)})
		reversal := obj{"round": round, "argument": onA, "evidence": evidence(1, 0)}
		if shutOut {
			r.refused(deliberatic.CodeWrongPhase, "ann", "evidence", reversal)
		} else {
			r.do("ann", "evidence", reversal)
		}
		if kept := r.view(round).State.Outcome.Winner == a; kept != shutOut {
			t.Errorf("eve is shut out: %v; A still leads: %v", shutOut, kept)
		}
	}
}
