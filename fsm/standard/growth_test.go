package standard_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// metered counts reads, and the keys that ranges visit.
type metered struct {
	machine.Tx
	reads *int
}

func (m metered) Get(k []byte) ([]byte, error) { *m.reads++; return m.Tx.Get(k) }

func (m metered) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	return m.Tx.Range(from, to, func(k, v []byte) (bool, error) { *m.reads++; return f(k, v) })
}

// newCrowd has three more agents.
func newCrowd(t *testing.T) *world {
	w := newWorld(t)
	w.register("ada", "ben", "cy")
	w.unbound("ada", "ben", "cy")
	return w
}

// decideMany adds n decisions of each kind, none of which waits for ada. It returns the Deliberatic rounds.
func (w *world) decideMany(n int) (rounds []string) {
	each := func(ids []string, actor, kind string, body func(id string) object) (made []string) {
		var actions [][]byte
		for _, id := range ids {
			actions = append(actions, w.action(actor, kind, body(id)))
		}
		for _, a := range w.apply(w.prepare(w.entry(actions...))).Answers {
			made = append(made, a.ActionID)
		}
		return made
	}
	open := func(kind string, body object) []string {
		return each(make([]string, n), "author", kind, func(string) object { return body })
	}
	each(open("agora.propose", object{"action": object{"do": "deploy"}, "voters": []string{"ada"}, "quorum": agora.Count(1), "autoEvaluate": true}),
		"ada", "agora.vote", func(id string) object { return object{"roundId": "author/" + id, "choice": "no"} })
	each(open("acp.submit", object{"type": "proposal", "domain": "ops", "quorum": 1, "payload": object{"do": "deploy"}}),
		"ada", "acp.respond", func(id string) object {
			return object{"proposal_id": id, "response_type": "endorse", "confidence": 0.9}
		})
	open("bounce.start", object{"document": "Deploy.\n", "agents": []string{"ben", "cy"}, "passes": 2})
	rounds = open("deliberatic.open", object{"title": "Deploy?", "domain": "ops", "participants": []string{"ada", "ben", "cy"}})
	for _, who := range []string{"ada", "ben", "cy"} {
		each(rounds, who, "deliberatic.decline", func(id string) object { return object{"round": id, "reason": "away"} })
	}
	return rounds
}

// costs are the reads of everything that a user or a node asks for often.
func (w *world) costs() map[string]int {
	costs := map[string]int{}
	measure := func(name string, do func(machine.Tx) error) {
		reads := 0
		if err := w.store.View(func(tx machine.Tx) error { return do(metered{tx, &reads}) }); err != nil {
			w.Fatalf("%s: %v", name, err)
		}
		costs[name] = reads
	}
	ask := func(name, params string) {
		measure(name+params, func(tx machine.Tx) error {
			_, err := w.f.Query(tx, name, "author", json.RawMessage(params))
			return err
		})
	}
	for _, list := range []string{"acp.list", "agora.list", "bounce.list", "deliberatic.list"} {
		for _, params := range []string{`{"limit":5}`, `{"limit":5,"newest":true}`, `{"limit":5,"newest":true,"text":"deploy"}`} {
			ask(list, params)
		}
	}
	for _, q := range [][2]string{
		{"acp.list", `{"status":"pending"}`}, {"agora.list", `{"status":"pending","newest":true}`}, {"deliberatic.list", `{"phase":"collecting"}`},
		{"agora.dissents", `{"limit":5}`}, {"deliberatic.dissents", `{"limit":5}`}, {"deliberatic.search", `{"agent":"ada","limit":5}`},
		{"deliberatic.reputation", `{"agent":"ada"}`}, {"registry.list", `{}`},
	} {
		ask(q[0], q[1])
	}
	measure("the inbox", func(tx machine.Tx) error { _, err := w.f.Asks(tx, "ada"); return err })
	measure("the next deadline", func(tx machine.Tx) error { _, _, err := w.f.Next(tx); return err })
	measure("a proof", func(tx machine.Tx) error { _, err := fsm.Inclusion(tx, 3, 100); return err })
	measure("a party's rounds", func(tx machine.Tx) error {
		own, _, err := w.f.View(tx, "agora")
		if err == nil {
			_, err = agora.LatestRoundsOf(own, "ben", 5)
		}
		return err
	})
	return costs
}

func TestNoCommonReadGrowsWithTheEndedDecisions(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	w := newCrowd(t)
	w.decideMany(40)
	few := w.costs()
	const more = 250
	w.decideMany(more)
	for name, reads := range w.costs() {
		if reads > few[name]+more*4/5 { // paging backward bisects, and so grows a little
			t.Errorf("%s takes %d reads, and %d after %d more decisions", name, few[name], reads, more)
		}
	}
}

func TestListsGoBackwardAndFindText(t *testing.T) {
	t.Parallel()
	w := newCrowd(t)
	ended := w.decideMany(3)
	pending := w.apply(w.prepare(w.entry(w.action("author", "deliberatic.open", map[string]any{"title": "Roll back?", "participants": []string{"ada", "ben", "cy"}})))).Answers[0].ActionID
	query := func(name, params string, into any) {
		err := w.store.View(func(tx machine.Tx) error {
			text, err := w.f.Query(tx, name, "author", json.RawMessage(params))
			if err == nil {
				err = json.Unmarshal(text, into)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for params, want := range map[string][]string{
		`{"newest":true,"limit":2}`: {pending, ended[2]}, `{"newest":true,"after":"` + ended[1] + `"}`: ended[:1], `{"text":"ROLL"}`: {pending},
		`{"phase":"collecting"}`: {pending}, `{"phase":"fast"}`: nil, `{"phase":"no_verdict"}`: ended, `{"domain":"ops"}`: ended,
	} {
		var page deliberatic.List
		query("deliberatic.list", params, &page)
		if !slices.EqualFunc(page.Rounds, want, func(l deliberatic.Listed, id string) bool { return l.Round == id }) {
			t.Errorf("%s: got %+v, want %q", params, page.Rounds, want)
		}
	}
	for text, want := range map[string]int{"deploy cy": 3, "rollback": 0} {
		var page bounce.Page
		query("bounce.list", fmt.Sprintf(`{"newest":true,"text":%q}`, text), &page)
		if len(page.Runs) != want || want > 0 && page.Runs[0].Run < page.Runs[1].Run {
			t.Errorf("%q: got %+v, want %d runs, the newest first", text, page.Runs, want)
		}
	}
}
