package fsm_test

import (
	"maps"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

func TestWhatApplyRemembersChangesNoResult(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		dueAtOnce := func(s *machine.Step, e machine.Event) error {
			if e.Type != "a.cleared" {
				return nil
			}
			return write(s, "clear", uint64(s.Now))
		}
		r := newRig(t, newCounter("a", nil), newCounter("b", dueAtOnce))
		entry := func() []byte {
			var actions [][]byte
			for range rapid.IntRange(0, 2).Draw(t, "actions") {
				age, clear := rapid.SampledFrom([]machine.Stamp{0, 900}).Draw(t, "age"), rapid.SampledFrom([]machine.Stamp{0, r.now + 100, r.now + 700}).Draw(t, "clear")
				actions = append(actions, r.sign(keyOf("ann"), cluster, r.id(r.now-age), "ann", "a.add", add{N: 1, ClearAt: clear}))
			}
			return r.entry(actions...)
		}
		for range 8 {
			r.now += rapid.SampledFrom([]machine.Stamp{1, 200, 600}).Draw(t, "pause")
			if rapid.IntRange(0, 5).Draw(t, "revoked") == 0 { // the last Apply was of another history
				if _, err := r.f.Apply(maps.Clone(r.tx), fsm.Decode(entry())); err != nil {
					t.Fatal(err)
				}
				if _, err := r.machine().Apply(r.tx, fsm.Decode(entry())); err != nil {
					t.Fatal(err)
				}
			}
			next := entry()
			want, err := r.machine().Apply(maps.Clone(r.tx), fsm.Decode(next))
			if got := r.raw(next); err != nil || got.Head != want.Head {
				t.Fatalf("%+v, and a fresh state machine has %+v (%v)", got.Head, want.Head, err)
			}
		}
	})
}
