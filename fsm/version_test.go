package fsm_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestAKindIsThereFromItsVersionOn(t *testing.T) {
	r := newRigAt(t, 1)
	raise := r.action("ann", "b.set", set{"version", 2}) // b keeps the members, and so the version
	greet := func() []byte { return r.action("ann", "a.greet", none{}) }
	r.wantCodes(r.apply(greet(), raise, greet()), machine.CodeUnknownKind, "", machine.CodeUnknownKind) // the entry that brings a version ends under the old one
	r.wantSums(0)
	r.wantCodes(r.apply(greet()), "")
	r.wantSums(2)
}

// Before its version a machine is as good as absent, even where it has
// something to do from the start.
func TestAMachineDoesNothingBeforeItsVersion(t *testing.T) {
	r := newRigAt(t, 1, newCounter("a", nil), newCounter("b", nil), newCounter("c", answering("a.added", "c.heard"), machine.Since(2)))
	r.tx = machinetest.Mem{}
	err := r.f.Init(r.tx, cluster, r.now, map[string]func(machine.Tx) error{"c": func(tx machine.Tx) error {
		_, err := total(tx, 7)
		return errors.Join(err, write(tx, "clear", uint64(r.now)))
	}})
	if err != nil {
		t.Fatal(err)
	}
	inForce := func(want bool) {
		t.Helper()
		_, due, err1 := r.f.Next(r.tx)
		asks, err2 := r.f.Asks(r.tx, "ann")
		if asked := slices.ContainsFunc(asks, func(a machine.Ask) bool { return a.Subject == "c" }); due != want || asked != want || err1 != nil || err2 != nil {
			t.Fatalf("due %v, asked %v, %v, %v", due, asked, err1, err2)
		}
	}
	inForce(false)
	out := r.apply(r.action("ann", "c.add", add{N: 1}), r.add(1), r.action("ann", "b.set", set{"version", 2}), r.add(1))
	r.wantCodes(out, machine.CodeUnknownKind, "", "", "")
	r.wantRecords(out, "a.added", "a.added")
	r.wantSums(2, 0, 7)
	inForce(true)
	r.wantRecords(r.apply(r.add(1)), "c.cleared", "a.added", "c.heard")
	r.wantSums(3, 0, 100)
}

// rotated declares its latest kind first.
type rotated struct{ counter }

func (r rotated) Kinds() []machine.Kind {
	kinds := r.counter.Kinds()
	at := slices.IndexFunc(kinds, func(k machine.Kind) bool { return k.Since == 2 })
	return append(slices.Clone(kinds[at:]), kinds[:at]...)
}

func TestAMachineIsThereFromItsFirstKindOn(t *testing.T) {
	r := newRigAt(t, 1, newCounter("a", nil), rotated{newCounter("b", answering("a.added", "b.heard"))})
	r.wantRecords(r.apply(r.add(1)), "a.added", "b.heard")
}

func TestABuildStopsAtAVersionThatItDoesNotSpeak(t *testing.T) {
	r := newRig(t)
	r.wantCodes(r.apply(r.action("ann", "b.set", set{"version", fsm.Version + 1})), "")
	_, apply := r.f.Apply(r.tx, fsm.Decode(r.entry()))
	_, query := r.f.Query(r.tx, "a.sum", "ann", nil)
	_, _, next := r.f.Next(r.tx)
	for _, err := range []error{apply, query, next} {
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != fsm.CodeVersion || refusal.Data["version"] != uint64(fsm.Version+1) {
			t.Errorf("%v", err)
		}
	}
	c := r.config()
	c.Speaks = fsm.Version - 1
	if f, err := fsm.New(c); err != nil || f.Speaks() != fsm.Version-1 || r.f.Speaks() != fsm.Version {
		t.Errorf("this build speaks up to %d, and a limited one up to %d, %v", r.f.Speaks(), f.Speaks(), err)
	}
}
