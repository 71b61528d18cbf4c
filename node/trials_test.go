package node

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/fsm"
)

func TestRefusedTrialsTakeABoundedShareOfTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ration trials
		var spent time.Duration
		refused := errors.New("refused")
		try := func(action byte, principal string) error {
			return ration.run([32]byte{action}, []fsm.Account{{ID: principal}, {ID: "op"}}, func() error {
				spent += 50 * time.Millisecond
				time.Sleep(50 * time.Millisecond)
				return refused
			})
		}
		flood := func(share time.Duration, action func(i int) byte) {
			spent = 0
			began := time.Now()
			for i := range 10_000 {
				_ = try(action(i), "rogue")
				time.Sleep(10 * time.Millisecond)
			}
			if most := (time.Since(began)+trialBurst)/share + 50*time.Millisecond; spent > most || spent < most/2 {
				t.Errorf("trials took %v, want nearly %v", spent, most)
			}
		}
		flood(actionShare, func(int) byte { return 0 })
		if err := try(1, "rogue"); err != refused {
			t.Errorf("another action of the same sender: %v", err)
		}
		flood(principalShare, func(i int) byte { return byte(i % 200) })
		if err := try(255, "ada"); err != refused {
			t.Errorf("another sender of the same operator: %v", err)
		}
	})
}
