package deliberatic_test

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

func (r *rig) withdraw(actor, round, argument string) deliberatic.Answer {
	r.t.Helper()
	return r.do(actor, "withdraw", obj{"round": round, "argument": argument})
}

// challenge brings evidence of this value against an argument.
func (r *rig) challenge(actor, round, target string, value float64) string {
	r.t.Helper()
	return r.do(actor, "challenge", obj{"round": round, "target": target, "evidence": evidence(value, 0)}).Argument
}

// strengths are the positions with σ, strongest first.
func (r *rig) strengths(round string) (out []deliberatic.Strength) {
	r.t.Helper()
	return r.explain(round).Ranking
}

func TestAWithdrawnPositionStaysOnRecordAndCountsNoMore(t *testing.T) {
	r := newRig(t)
	round := r.open(nil)
	first := r.position("ann", round, "yes", 0.9)
	r.Advance(1)
	r.challenge("cid", round, first, 0.5)
	r.do("dan", "confirm", obj{"round": round, "standing": obj{"winners": []string{first}, "expires_ms": int64(1) << 41}})
	if a := r.withdraw("ann", round, first); a.Argument != first || a.Weight != nil || a.Note != "" {
		t.Errorf("%+v", a)
	}
	if v := r.view(round); v.State.Positions != 0 || v.Arguments[0].Withdrawn != r.Now || string(v.Arguments[0].Answer) != `"yes"` {
		t.Fatalf("%+v", v)
	}
	if s := r.strengths(round); len(s) != 0 {
		t.Errorf("%+v", s)
	}
	second := r.position("ann", round, "no", 0.8)
	r.Advance(1)
	third := r.position("bob", round, "yes", 0.2) // the answer is free
	r.done(round, agents...)
	out := r.view(round).State.Outcome
	if out.Winner != second || out.Second != third {
		t.Fatalf("%+v", out)
	}
	if v := r.view(r.confirmed(round)).Verdict; v.Author != "ann" || v.Count.Accepts != 3 || len(v.Dissents) != 1 || v.Dissents[0].Position != third {
		t.Errorf("%+v", v)
	}
	account, actions := r.traced(r.export(round))
	kinds := []string{}
	for _, a := range actions {
		kinds = append(kinds, a.Kind)
	}
	if !slices.Contains(kinds, string(deliberatic.KindWithdraw)) || len(account.Arguments) != 4 || len(account.Graded.Arguments) != 3 {
		t.Errorf("%v, %d of %d arguments graded", kinds, len(account.Graded.Arguments), len(account.Arguments))
	}
	account.Arguments[0].Withdrawn = 0
	if _, _, err := deliberatic.Signed(r.Tx, account); err == nil {
		t.Error("a withdrawal can be kept quiet")
	}
}

// Otherwise an author would shed challenges, by himself or with a friend.
func TestWhatWasSaidOfAnAnswerStaysWithIt(t *testing.T) {
	for _, by := range []string{"ann", "dan", "bob"} {
		r := newRig(t)
		round := r.open(nil)
		first := r.position("ann", round, "yes", 0.9)
		r.Advance(1)
		r.challenge("bob", round, first, 0.5)
		r.withdraw("ann", round, first)
		again := r.position(by, round, "yes", 0.9)
		want := int64(900_000_000 - 400_000_000)
		if by == "bob" {
			want = 900_000_000 // nobody attacks his own position
		}
		if s := r.strengths(round); s[0].Position != again || s[0].SigmaNano != want {
			t.Errorf("by %s: %+v, want %d", by, s, want)
		}
		if by != "bob" {
			r.refused("already_argued", "bob", "challenge", obj{"round": round, "target": again})
		}
	}
}

func TestAWithdrawnChallengeFreesItsAuthorsVoice(t *testing.T) {
	r := newRig(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.9)
	r.Advance(1)
	no := r.position("dan", round, "no", 0.3)
	against := r.challenge("bob", round, yes, 1)
	r.do("bob", "relate", obj{"round": round, "from": against, "to": no, "relation": "support"})
	r.challenge("cid", round, against, 0.5)
	r.withdraw("bob", round, against)
	if s := r.strengths(round); s[0].SigmaNano != 900_000_000 || s[1].SigmaNano != 300_000_000 {
		t.Errorf("%+v", s)
	}
	r.do("bob", "support", obj{"round": round, "target": no, "evidence": evidence(0.5, 0)})
	r.challenge("bob", round, yes, 0.5)
	// bob's support leaves 1 − 0.5 of the challenge's weight: 0.9 − 0.8·0.25 against 0.3 + 0.6·0.5.
	if s := r.strengths(round); s[0].SigmaNano != 700_000_000 || s[1].SigmaNano != 600_000_000 {
		t.Errorf("%+v", s)
	}
}

// Else one could take an answer, gather those who are for it, and leave with it
// in the last moment.
func TestNobodyWithdrawsWhatOthersSupport(t *testing.T) {
	r := newRig(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.9)
	r.Advance(1)
	against := r.challenge("bob", round, yes, 0.5)
	for_ := r.do("cid", "support", obj{"round": round, "target": yes}).Argument
	r.do("cid", "relate", obj{"round": round, "from": for_, "to": against, "relation": "support"})
	r.refused("supported", "ann", "withdraw", obj{"round": round, "argument": yes})
	r.refused("supported", "bob", "withdraw", obj{"round": round, "argument": against})
	r.withdraw("cid", round, for_)
	r.withdraw("ann", round, yes)
	r.withdraw("bob", round, against)
}

func TestWithdrawingIsRefused(t *testing.T) {
	r := newRig(t)
	round := r.open(obj{"on_rejected": "human"})
	gone := r.position("ann", round, "yes", 0.9)
	r.Advance(1)
	stays := r.position("bob", round, "no", 0.9)
	r.refused("not_your_argument", "bob", "withdraw", obj{"round": round, "argument": gone})
	r.refused("not_a_participant", "eve", "withdraw", obj{"round": round, "argument": gone})
	r.withdraw("ann", round, gone)
	for verb, body := range map[string]obj{
		"withdraw":  {"argument": gone},
		"evidence":  {"argument": gone, "evidence": evidence(1, 0)},
		"challenge": {"target": gone},
		"relate":    {"from": gone, "to": stays, "relation": "attack"},
	} {
		body["round"] = round
		r.refused("withdrawn", "ann", verb, body)
	}
	r.refused("missing_argument", "cid", "confirm", obj{"round": round, "standing": obj{"winners": []string{gone}, "expires_ms": int64(1) << 41}})
	r.done(round, agents...)
	// Nobody leaves once there is something to vote on.
	r.refused("wrong_phase", "bob", "withdraw", obj{"round": round, "argument": stays})
	for _, a := range agents[:3] {
		r.confirm(a, round, stays, false)
	}
	r.refused("missing_argument", "op", "review", obj{"round": round, "winner": gone})
}

// The moderator is somebody who has taken no position, not who has none left.
func TestNobodyModeratesAfterWithdrawingHisPosition(t *testing.T) {
	r := newRig(t)
	round := r.open(nil)
	if m := r.view(round).Moderator; m != "ann" {
		t.Fatal(m)
	}
	r.withdraw("ann", round, r.position("ann", round, "yes", 0.9))
	if m := r.view(round).Moderator; m != "bob" {
		t.Errorf("%s moderates", m)
	}
}
