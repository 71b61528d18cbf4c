package standard_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/registry"
)

func TestEveryMethodSaysWhatItIsForAndWhatItTakesAndAnswers(t *testing.T) {
	for _, m := range standard.Machines() {
		described := func(name, summary string, schemas ...json.RawMessage) {
			if verb, ok := strings.CutPrefix(name, m.Name()+"."); !ok || verb == "" {
				t.Errorf("%s belongs to machine %s", name, m.Name())
			}
			if summary == "" || strings.Contains(summary, "\n") {
				t.Errorf("%s has the summary %q", name, summary)
			}
			for _, s := range schemas {
				machinetest.Sample(t, s)
			}
		}
		for _, k := range m.Kinds() {
			described(k.Name, k.Summary, k.Schema, k.Result)
			if len(k.By) == 0 || k.Since < 1 || k.Since > fsm.Version {
				t.Errorf("%s is for %q, from version %d on", k.Name, k.By, k.Since)
			}
		}
		for _, q := range m.Queries() {
			described(q.Name, q.Summary, q.Schema, q.Result)
		}
	}
}

// The samples are of the right shape and otherwise nonsense: whoever may send a
// kind gets an answer, the same one however a node has prepared the entry.
func TestASampleOfEveryKindIsAnsweredAlikeByAllNodes(t *testing.T) {
	w := newWorld(t)
	node := key("node").Public().PeerID()
	w.keys["hal"], w.keys[node] = key("hal"), key("node")
	hal, err := registry.NewRegister(w.cluster, "op", "hal", machine.Human, "", w.keys["hal"])
	if err != nil {
		t.Fatal(err)
	}
	w.mustApply(w.entry(w.action("op", "registry.register", hal)))
	other, err := standard.New(nil, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	copied := standard.NewMemory()
	err = w.store.View(func(tx machine.Tx) error {
		return tx.Range(nil, nil, func(k, v []byte) (bool, error) { return true, copied.Put(k, v) })
	})
	if err != nil {
		t.Fatal(err)
	}
	senders := map[machine.PrincipalKind]string{machine.Agent: "author", machine.Human: "hal", machine.Operator: "op", machine.Node: node}
	for _, m := range standard.Machines() {
		for _, k := range m.Kinds() {
			for _, by := range k.By {
				entry := w.entry(w.action(senders[by], k.Name, machinetest.Sample(t, k.Schema)))
				ahead := w.prepare(entry)
				var first fsm.Outcome
				err := w.store.Update(func(tx machine.Tx) (err error) { first, err = w.f.Apply(tx, ahead); return err })
				second, err2 := other.Apply(copied, fsm.Decode(entry))
				if err != nil || err2 != nil {
					t.Fatalf("%s by %s: %v, %v", k.Name, by, err, err2)
				}
				if one, two := canon.MustMarshal(first), canon.MustMarshal(second); string(one) != string(two) {
					t.Fatalf("%s by %s\nprepared %s\nplain    %s", k.Name, by, one, two)
				}
				if r := first.Answers[0].Refusal; r != nil && r.Fix == "" {
					t.Errorf("%s by %s is refused without advice: %v", k.Name, by, r)
				}
			}
		}
	}
}

func FuzzBodies(f *testing.F) { machinetest.FuzzBodies(f, standard.Machines()...) }
