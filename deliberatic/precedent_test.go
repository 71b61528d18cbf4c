package deliberatic_test

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
)

// amendmentAsk is the context of somebody's only request.
func (r *rig) amendmentAsk(who, what string) any {
	r.t.Helper()
	asks, err := r.Machine.Asks(r.Tx, r.Ctx(), who)
	if err != nil || len(asks) != 1 || asks[0].Ask != what {
		r.t.Fatalf("%s is asked %+v, %v", who, asks, err)
	}
	return asks[0].Context
}

// rustyCrane is a round in which dan states the right answer and eve supports it, and both lose.
func (r *rig) rustyCrane() string {
	r.Grant("eve", "risk", "1", "1")
	round, facts := r.open(obj{"title": "Keep the rusty crane?"}), obj{"resource_cost": 0.5}
	winner := r.must("ann", round, "yes", 1, facts)
	no := r.do("dan", "position", obj{"round": round, "answer": "no", "text": "It is rusty.", "facts": facts}).Argument
	r.do("dan", "challenge", obj{"round": round, "target": winner, "text": "Nobody has looked."})
	r.do("eve", "support", obj{"round": round, "target": no, "text": strings.Repeat("é", 1001)})
	r.done(round, five...)
	for _, id := range agents[:3] {
		r.confirm(id, round, winner, true)
	}
	r.do("op2", "outcome", obj{"round": round, "answer": "no"})
	return round
}

func TestAnAmendmentShowsAndRecordsItsPrecedents(t *testing.T) {
	r := newReformed(t)
	r.vindicate("dan", 1)
	round := r.rustyCrane()
	asked := r.amendmentAsk("dan", "amend").(*deliberatic.AmendmentContext)
	if asked.Current != rules(1, "resource_cost < 1") || asked.Version != 2 || len(asked.Precedents) != 3 {
		t.Fatalf("%+v", asked)
	}
	if s := asked.Precedents[0].Summary; s.Verdict != `"yes"` || s.Answer != "" || s.Argued != "" {
		t.Errorf("a mere rejection: %+v", s)
	}
	precedent := func(who, argued string) deliberatic.Precedent {
		return deliberatic.Precedent{Round: round, Dissenter: who, Summary: &deliberatic.PrecedentSummary{
			Title: "Keep the rusty crane?", Verdict: `"yes"`, Answer: `"no"`, Argued: argued, VindicatedBy: "op2",
		}}
	}
	want := []deliberatic.Precedent{
		asked.Precedents[0], precedent("dan", "It is rusty.\nNobody has looked."), precedent("eve", strings.Repeat("é", 1000)),
	}
	check := func(where string, got []deliberatic.Precedent) {
		t.Helper()
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %s", where, canon.MustMarshal(got))
		}
	}
	check("amend", asked.Precedents)
	b := r.ballot("dan", deliberatic.KindAmend, obj{"text": rules(2, "resource_cost < 0.9")})
	check("vote", r.amendmentAsk("op", "vote").(*deliberatic.AmendmentContext).Precedents)
	for _, op := range []string{"op", "op2"} {
		r.ballot(op, deliberatic.KindVote, obj{"version": 2, "hash": hashOf(b, "dan")})
	}
	check("version 2", r.constitution(2).Shown.Precedents)
	if v := r.constitution(0); v.Precedents != nil || v.History[0].Precedents != nil || v.Shown.Vindicated != 3 {
		t.Errorf("%+v", v)
	}
	for i := range want {
		want[i].Summary = nil
	}
	check("event", r.Events[len(r.Events)-1].Data.(deliberatic.Ratified).Precedents)
}

func TestAPrecedentKeepsNoTextOfARoundThatLeavesTheState(t *testing.T) {
	r := newReformed(t)
	recorded := r.rustyCrane()
	r.ratify("op", rules(2, "resource_cost < 0.9"))
	r.ratify("op2", rules(2, "resource_cost < 0.9"))
	pending := r.rustyCrane()
	for _, round := range []string{recorded, pending} {
		ended, err := archive.HooksOf(deliberatic.Name).Ended(r.Tx, round)
		if err != nil {
			t.Fatal(err)
		}
		for _, k := range ended.Keys {
			delete(r.Tx, k)
		}
	}
	for k, value := range r.Tx {
		if bytes.Contains(value, []byte("rusty")) {
			t.Errorf("%q holds %s", k, value)
		}
	}
	v := r.constitution(0)
	for round, got := range map[string][]deliberatic.Precedent{recorded: v.Shown.Precedents, pending: v.Precedents} {
		if !slices.Equal(got, []deliberatic.Precedent{{Round: round, Dissenter: "dan"}, {Round: round, Dissenter: "eve"}}) {
			t.Errorf("%+v", got)
		}
	}
}

func TestDissentsFromBeforeTheUpgradeCountWithoutBeingNamed(t *testing.T) {
	r := newReformed(t)
	r.Version = feature.Precedents - 1
	r.vindicate("dan", 3)
	if _, released := r.amendmentAsk("dan", "amend").(*deliberatic.Ballot); !released || r.Tx["P"] != nil {
		t.Fatal("version 4 has changed")
	}
	r.Version = feature.Latest
	if c := r.amendmentAsk("dan", "amend").(*deliberatic.AmendmentContext); c.Current == "" || c.Vindicated != 3 || c.Precedents != nil {
		t.Fatalf("%+v", c)
	}
	r.vindicate("bob", 1)
	r.ratify("op", rules(2, "resource_cost < 0.9"))
	if got := r.ratify("op2", rules(2, "resource_cost < 0.9")); got.Vindicated != 4 || len(got.Precedents) != 1 {
		t.Errorf("%+v", got)
	}
}

func TestNewPrecedentsDisplaceOldOnesExceptDuringAVote(t *testing.T) {
	r := newReformed(t)
	r.Sound = true
	r.vindicate("dan", 20)
	r.vindicate("bob", 1)
	during := r.constitution(0).Precedents
	if len(during) != 20 || during[19].Dissenter != "dan" {
		t.Fatalf("%+v", during)
	}
	r.Advance(hour)
	r.vindicate("cid", 1)
	v := r.constitution(0)
	if v.Vindicated != 22 || len(v.Precedents) != 20 || v.Precedents[0].Round != during[1].Round || v.Precedents[19].Dissenter != "cid" {
		t.Errorf("%+v", v)
	}
}
