// The meter must not block a sender that is within its quota.

package core

import (
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

func TestWhatWasChargedUnderAWrongClockBlocksNobody(t *testing.T) {
	const now, day = 1_000_000_000, 86_400_000
	var m meter
	for i, step := range []struct {
		at    machine.Stamp
		taken bool
	}{{now + day, true}, {now + day - 1000, false}, {now, true}, {now, false}} {
		err := m.admit([32]byte{byte(i)}, []fsm.Account{{ID: "ada", Quota: machine.Quota{Actions: 1, Bytes: 1000}}}, 1, step.at)
		if (err == nil) != step.taken {
			t.Errorf("action %d: %v", i+1, err)
		}
	}
}

func TestCopiesOfOneActionAreCountedOnce(t *testing.T) {
	var m meter
	admit := func(action byte) error {
		return m.admit([32]byte{action}, []fsm.Account{{ID: "ada", Quota: machine.Quota{Actions: 2, Bytes: 1000}}}, 1, 1_000_000_000)
	}
	for i, action := range []byte{1, 1, 1, 2, 1, 2} {
		if err := admit(action); err != nil {
			t.Fatalf("copy %d: %v", i, err)
		}
	}
	for range 2 {
		if admit(3) == nil {
			t.Fatal("a third action fits a quota of two")
		}
	}
}
