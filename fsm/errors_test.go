package fsm_test

import (
	"errors"
	"maps"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

var errDisk = errors.New("disk")

// A store that fails, or a reader who is gone, ends what goes on at once: no
// operation's error is taken for an answer.
func TestAnErrorOfTheStoreIsNeverAnAnswer(t *testing.T) {
	r := newRig(t)
	before := r.now
	r.apply(r.add(1), r.action("ann", "b.add", add{N: 5, ClearAt: r.now + 1}))
	for range 3 {
		r.apply()
	}
	r.now += 2000 // the next entry prunes, runs what is due and dumps the state
	secret := fsm.Record{Type: "a.added", Restricted: true, Subject: "ann"}
	entry := r.entry(r.action("ann", "a.add", add{N: 17, ClearAt: r.now + 1}), r.add(2), r.action("ann", "a.fail", fail{N: 1}), r.action("eve", "a.add", add{N: 1}))
	known := r.prepare(entry)
	fill := map[string]func(machine.Tx) error{"a": func(tx machine.Tx) error { return write(tx, "sum", 1) }}
	waiting, err := sign.Read(r.add(3))
	if err != nil {
		t.Fatal(err)
	}
	ignore := func(_ any, err error) error { return err }
	for what, do := range map[string]func(machine.Tx) error{
		"init":        func(tx machine.Tx) error { return r.machine().Init(tx, cluster, before, fill) },
		"admit":       func(tx machine.Tx) error { return ignore(r.f.Admit(tx, waiting, fsm.Admission{Early: r.now})) },
		"apply":       func(tx machine.Tx) error { return ignore(r.machine().Apply(tx, fsm.Decode(entry))) },
		"prepare":     func(tx machine.Tx) error { return r.f.FindKeys(tx, known) },
		"query":       func(tx machine.Tx) error { return ignore(r.f.Query(tx, "a.sum", "ann", nil)) },
		"asks":        func(tx machine.Tx) error { return ignore(r.f.Asks(tx, "ann")) },
		"may read":    func(tx machine.Tx) error { return ignore(r.f.MayRead(tx, "ann", secret)) },
		"next":        func(tx machine.Tx) error { _, _, err := r.f.Next(tx); return err },
		"inclusion":   func(tx machine.Tx) error { return ignore(fsm.Inclusion(tx, 1, 5)) },
		"consistency": func(tx machine.Tx) error { return ignore(fsm.Consistency(tx, 3, 5)) },
		"leaf":        func(tx machine.Tx) error { return ignore(fsm.LeafHash(tx, 1)) },
		"checkpoint":  func(tx machine.Tx) error { _, _, err := fsm.CheckpointAt(tx, 1); return err },
		"records": func(tx machine.Tx) error {
			return fsm.Records(tx, 0, func(fsm.Record) (bool, error) { return true, nil })
		},
	} {
		state := r.tx
		if what == "init" {
			state = machinetest.Mem{}
		}
		for n := 1; ; n++ {
			tx := &machinetest.Failing{Tx: maps.Clone(state), Fails: n}
			err := do(tx)
			if err == nil && tx.Calls < n {
				break
			}
			if _, refused := machine.IsRefusal(err); !errors.Is(err, machinetest.ErrStore) || refused {
				t.Errorf("%s whose operation %d fails: %v", what, n, err)
				break
			}
		}
	}
}

// What cannot be read stops the node. It is not the sender's fault.
func TestADamagedStateIsAnErrorAndNoRefusal(t *testing.T) {
	for what, prefix := range map[string]string{"head": "h", "answer": "i", "record": "e"} {
		r := newRig(t)
		action := r.add(1)
		r.apply(action)
		for k := range r.tx {
			if k[:1] == prefix {
				r.tx[k] = []byte("{")
			}
		}
		_, err := r.f.Apply(r.tx, r.prepare(r.entry(action)))
		if what == "record" {
			err = fsm.Records(r.tx, 0, func(fsm.Record) (bool, error) { return true, nil })
		}
		if _, refused := machine.IsRefusal(err); err == nil || refused {
			t.Errorf("a damaged %s: %v", what, err)
		}
	}
}

func TestAMachineThatErrsStopsTheStateMachine(t *testing.T) {
	for what, hear := range map[string]func(*machine.Step, machine.Event) error{
		"an error":                      func(*machine.Step, machine.Event) error { return errDisk },
		"an event that nothing encodes": func(s *machine.Step, e machine.Event) error { s.Emit("b.odd", "", make(chan int)); return nil },
	} {
		r := newRig(t, newCounter("a", nil), newCounter("b", hear))
		tick := newRig(t, newCounter("a", nil), newCounter("b", hear))
		if own, _, err := tick.f.View(tick.tx, "a"); err != nil || write(own, "clear", 1) != nil {
			t.Fatal(err)
		}
		_, action := r.f.Apply(r.tx, fsm.Decode(r.entry(r.add(1))))
		_, due := tick.f.Apply(tick.tx, fsm.Decode(tick.entry()))
		for _, err := range []error{action, due} {
			if _, refused := machine.IsRefusal(err); err == nil || refused {
				t.Errorf("%s: %v", what, err)
			}
		}
	}
	r := newRig(t, late{newCounter("a", nil)}, newCounter("b", nil))
	if _, err := r.f.Apply(r.tx, fsm.Decode(r.entry())); !errors.Is(err, errDisk) {
		t.Error(err)
	}
}

// late is always due, and errs then.
type late struct{ counter }

func (late) Next(machine.Tx) (machine.Stamp, bool, error)         { return 1, true, nil }
func (late) Due(machine.Tx, machine.Ctx) ([]machine.Event, error) { return nil, errDisk }
