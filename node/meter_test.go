package node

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
		err := m.admit([]fsm.Account{{ID: "ada", Quota: machine.Quota{Actions: 1, Bytes: 1000}}}, 1, step.at)
		if (err == nil) != step.taken {
			t.Errorf("action %d: %v", i+1, err)
		}
	}
}
