package deliberatic_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
)

func TestARoundHoldsWhatItsOpeningSays(t *testing.T) {
	all := obj{
		"title": "Lend?", "question": "To whom?", "task": obj{"stakes": "high"}, "options": []any{"yes", "no"}, "rule": "supermajority", "minimum": 2, "tau": 0.25,
		"gamma_plus": 0.1, "gamma_minus": 0.2, "method": "rectified", "weight_method": "discounted-gm", "empty_weight": 0.3, "on_rejected": "human",
		"reviewers": []string{"zoe", "hal"}, "windows": obj{"collect_ms": 1, "confirm_ms": 2, "evidence_ms": 3, "review_ms": 4},
	}
	r := newRig(t)
	for _, c := range []struct {
		body obj
		want deliberatic.Round
	}{
		{all, deliberatic.Round{
			Title: "Lend?", Question: "To whom?", Task: json.RawMessage(`{"stakes":"high"}`), Options: []json.RawMessage{json.RawMessage(`"yes"`), json.RawMessage(`"no"`)},
			Rule: "supermajority", Minimum: 2, TauNano: 250_000_000, GammaPlus: 0.1, GammaMinus: 0.2, Method: "rectified", WeightMethod: "discounted-gm", EmptyWeight: 0.3,
			OnRejected: "human", Reviewers: []string{"hal", "zoe"}, Windows: deliberatic.Windows{Collect: 1, Confirm: 2, Evidence: 3, Review: 4},
		}},
		{obj{"title": "x"}, deliberatic.Round{
			Title: "x", Rule: "majority", Minimum: 3, TauNano: 150_000_000, GammaPlus: 0.6, GammaMinus: 0.8, Method: "fixed-point", WeightMethod: "literal",
			OnRejected: "no_verdict", Windows: deliberatic.Windows{Collect: 30_000, Confirm: 30_000, Evidence: 30_000, Review: 24 * 3600_000},
		}},
		{obj{"title": "x", "tau_nano": 0, "windows": obj{"evidence_ms": 7}}, deliberatic.Round{
			Title: "x", Rule: "majority", Minimum: 3, GammaPlus: 0.6, GammaMinus: 0.8, Method: "fixed-point", WeightMethod: "literal",
			OnRejected: "no_verdict", Windows: deliberatic.Windows{Collect: 30_000, Confirm: 30_000, Evidence: 7, Review: 24 * 3600_000},
		}},
	} {
		c.body["domain"] = "risk"
		c.want.Rules, c.want.Influence = feature.SharedWeight, deliberatic.PerAuthor
		id := r.do("ann", "open", c.body).Round
		got := *r.view(id).Round
		r.Now = r.view(id).State.Deadline
		r.Tick()
		if account, _ := r.traced(r.export(id)); !reflect.DeepEqual(account.Round, got) { // the evidence chain tells all of it
			t.Errorf("chain %+v\nround %+v", account.Round, got)
		}
		if len(got.Participants) != 4 || got.Opener != "ann" || got.Domain != "risk" || got.OpenedAt == 0 {
			t.Errorf("round %+v", got)
		}
		got.ID, got.Opener, got.Domain, got.Participants, got.OpenedAt = "", "", "", nil, 0
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("got  %+v\nwant %+v", got, c.want)
		}
	}
}

func TestEveryPhaseLastsItsOwnWindow(t *testing.T) {
	windows := obj{"windows": obj{"collect_ms": 1000, "confirm_ms": 2000, "evidence_ms": 3000, "review_ms": 4000}}
	r := newRig(t)
	lasts := func(round string, phase deliberatic.Phase, ms int64) {
		t.Helper()
		if st := r.view(round).State; st.Phase != phase || int64(st.Deadline-r.Now) != ms {
			t.Fatalf("%s lasts %d ms, want %s for %d", st.Phase, st.Deadline-r.Now, phase, ms)
		}
	}
	round := r.open(windows)
	lasts(round, "collecting", 1000)
	winner := r.position("ann", round, "yes", 0.9)
	r.Advance(1000)
	lasts(round, "fast", 2000)
	r.confirm("bob", round, winner, false)
	r.Advance(2000)
	lasts(round, "prepare", 3000)
	r.do("ann", "evidence", obj{"round": round, "argument": winner, "evidence": evidence(0.9, 0)})
	r.Advance(3000)
	lasts(round, "revote", 2000)

	windows["rule"] = "supermajority"
	round, _, _ = r.clear(windows)
	r.done(round, agents...)
	r.certify(round)
	lasts(round, "certified", 2000)

	delete(windows, "rule")
	windows["on_rejected"] = "human"
	round, winner, _ = r.clear(windows)
	for _, id := range []string{"bob", "cid", "dan"} {
		r.confirm(id, round, winner, false)
	}
	lasts(round, "review", 4000)
}
