package deliberatic_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

func (r *rig) search(p obj) (page deliberatic.FoundPage) {
	r.t.Helper()
	if err := r.Query(deliberatic.QuerySearch, "zoe", p, &page); err != nil {
		r.t.Fatal(err)
	}
	return page
}

// found are the rounds that a search finds, page by page of one, by their numbers.
func (r *rig) found(rounds []string, p obj) string {
	r.t.Helper()
	out, after := []int{}, ""
	for {
		if p = but(p, obj{"limit": 1}); after != "" {
			p["after"] = after
		}
		page := r.search(p)
		for _, f := range page.Rounds {
			out = append(out, slices.Index(rounds, f.Round))
		}
		if after = page.Next; after == "" {
			return fmt.Sprint(out)
		}
	}
}

func TestEndedRoundsAreFoundByAllThatIsAsked(t *testing.T) {
	r := newGoverned(t, "")
	play := func(more obj, broken obj, yes ...string) string {
		more["task"] = task
		round := r.open(more)
		if broken != nil {
			if _, err := r.state("bob", round, "no", 0.9, but(harmless, broken)); err == nil {
				t.Fatal("it keeps the constitution")
			}
		}
		winner := r.must("ann", round, "yes", 0.9, harmless)
		r.done(round, agents...)
		for _, accept := range []bool{false, true} {
			for _, id := range agents[:4] {
				if slices.Contains(yes, id) == accept && r.view(round).Verdict == nil {
					r.confirm(id, round, winner, accept)
				}
			}
		}
		r.Advance(1000)
		return round
	}
	silent := r.open(obj{"task": task, "domain": nil, "participants": agents[:3], "windows": obj{"collect_ms": 1_000_000}}) // the first that opens, the last that ends
	rounds := []string{
		play(obj{}, nil, "ann", "bob", "cid"),
		play(obj{"domain": nil, "participants": agents}, obj{"pii_access": true}, "ann", "bob", "cid"),
		play(obj{}, obj{"token_budget": 950, "pii_access": true}, "ann", "cid", "dan"),
		play(obj{}, nil),
	}
	r.done(silent, agents[:3]...)
	rounds = append(rounds, silent)
	r.open(obj{"task": task}) // goes on
	r.do("op", "outcome", obj{"round": rounds[0], "answer": "no", "unstated": true})
	r.do("op", "outcome", obj{"round": rounds[2], "vindicated": []string{"bob"}})
	times := map[string]deliberatic.Stamp{}
	for _, f := range r.search(obj{}).Rounds {
		times[f.Round] = f.Decided
	}
	for _, c := range []struct {
		ask  obj
		want string
	}{
		{obj{}, "[0 1 2 3 4]"},
		{obj{"agent": "bob"}, "[0 1 2 3 4]"},
		{obj{"agent": "dan"}, "[0 1 2 3]"},
		{obj{"agent": "nobody"}, "[]"},
		{obj{"domain": "risk"}, "[0 2 3]"},
		{obj{"domain": "ris"}, "[]"},
		{obj{"rule": "consent"}, "[1 2]"},
		{obj{"rule": "budget"}, "[2]"},
		{obj{"rule": "region"}, "[]"},
		{obj{"rule": "consent", "domain": "risk"}, "[2]"},
		{obj{"vindicated": true}, "[0 2]"},
		{obj{"vindicated": true, "agent": "bob"}, "[2]"},
		{obj{"vindicated": true, "agent": "dan"}, "[0]"},
		{obj{"vindicated": true, "agent": "ann"}, "[]"},
		{obj{"vindicated": true, "rule": "consent", "domain": "risk", "agent": "bob"}, "[2]"},
		{obj{"from_ms": times[rounds[1]]}, "[1 2 3 4]"},
		{obj{"from_ms": times[rounds[1]] + 1, "to_ms": times[rounds[3]]}, "[2]"},
		{obj{"to_ms": times[rounds[3]] + 1, "domain": "risk"}, "[0 2 3]"},
	} {
		if got := r.found(rounds, c.ask); got != c.want {
			t.Errorf("%v finds %s, not %s", c.ask, got, c.want)
		}
	}
	page := r.search(obj{"rule": "budget"})
	if f := page.Rounds[0]; page.Next != "" || !slices.Equal(f.Broken, []string{"budget", "consent"}) || !slices.Equal(f.Vindicated, []string{"bob"}) || !slices.Equal(f.Dissents, []string{"bob"}) || f.Phase != deliberatic.PhaseVerdict {
		t.Errorf("%+v", f)
	}
	for _, after := range []string{someRound, r.open(obj{"task": task})} {
		err := r.Query(deliberatic.QuerySearch, "zoe", obj{"after": after}, &page)
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != machine.CodeNotFound {
			t.Errorf("after %s: %v", after, err)
		}
	}
}

// A search whose terms are seldom true together ends all the same, and goes on where it ended.
func TestASearchLooksAtABoundedNumberOfRounds(t *testing.T) {
	r := newRig(t)
	round, _ := r.fast()
	for i := range 10_001 { // rounds in which ann took part, and nothing else is known
		r.Tx[fmt.Sprintf("eaann\x00\x00\x00\x00\x00\x00\x00\x00\x00%026d", i)] = []byte{1}
	}
	ask := func(after string) deliberatic.FoundPage { // the bench would try each of the many reads with a failing store
		params := obj{"agent": "ann", "domain": "risk"}
		if after != "" {
			params["after"] = after
		}
		for _, q := range r.Machine.Queries() {
			if q.Name == string(deliberatic.QuerySearch) {
				page, err := q.Run(r.Tx, r.Ctx(), "zoe", canon.MustMarshal(params))
				if err != nil {
					t.Fatal(err)
				}
				return page.(deliberatic.FoundPage)
			}
		}
		panic("no search")
	}
	page := ask("")
	if len(page.Rounds) != 0 || page.Next != fmt.Sprintf("%026d", 9_999) {
		t.Fatalf("%+v", page)
	}
	r.Tx["v"+page.Next] = []byte(`{"decided_ms":0}`)
	if page = ask(page.Next); len(page.Rounds) != 1 || page.Rounds[0].Round != round || page.Next != "" {
		t.Fatalf("%+v", page)
	}
}

func TestTheCallersTraceIsReadFromTheTask(t *testing.T) {
	const header = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	for text, want := range map[string]string{
		"":                                       "00000000000000000000000000000000 0000000000000000",
		`{}`:                                     "00000000000000000000000000000000 0000000000000000",
		`{"traceparent":"` + header + `"}`:       "4bf92f3577b34da6a3ce929d0e0e4736 00f067aa0ba902b7",
		`{"traceparent":"ff` + header[2:] + `"}`: "",
		`{"traceparent":"` + header + `-00"}`:    "",
		`{"traceparent":null}`:                   "",
		`{"traceparent":"00-00000000000000000000000000000000-00f067aa0ba902b7-01"}`: "",
		`{"traceparent":"00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01"}`: "",
		`{"traceparent":"00-4BF92F3577B34DA6A3CE929D0E0E4736-00F067AA0BA902B7-01"}`: "",
	} {
		trace, span, err := deliberatic.TraceParent(json.RawMessage(text))
		if want == "" {
			newRig(t).refused(machine.CodeMalformed, "ann", "open", obj{"title": "x", "domain": "risk", "task": json.RawMessage(text)})
		}
		if got := hex.EncodeToString(trace[:]) + " " + hex.EncodeToString(span[:]); want != "" && got != want || (err != nil) != (want == "") {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}

func TestWhoOpenedOrReviewedARoundFindsIt(t *testing.T) {
	r := newRig(t)
	round, winner, _ := r.clear(obj{"on_rejected": "human"})
	for _, id := range agents[1:] {
		r.confirm(id, round, winner, false)
	}
	r.do("op", "review", obj{"round": round})
	r.Advance(1)
	body := obj{"title": "x", "participants": agents[:3]}
	silent := r.do("zoe", "open", body).Round
	r.done(silent, agents[:3]...)
	for who, want := range map[string]string{"op": "[0]", "zoe": "[1]", "ann": "[0 1]", "hal": "[]"} {
		if got := r.found([]string{round, silent}, obj{"agent": who}); got != want {
			t.Errorf("%s finds %s", who, got)
		}
	}
}
