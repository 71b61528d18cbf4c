// Repeated refusals must take only a bounded share of the processor.

package core

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

func TestRefusedTrialsTakeABoundedShareOfTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ration trials
		var spent time.Duration
		refused := errors.New("refused")
		try := func(action byte, principal string) error {
			return ration.run([32]byte{action}, []fsm.Account{{ID: principal}, {ID: "op"}}, func(begun func()) error {
				begun()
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

// slowTrial waits for apply, runs, and ends with a result.
func slowTrial(waits, takes time.Duration, result error) func(func()) error {
	return func(begun func()) error {
		time.Sleep(waits)
		begun()
		time.Sleep(takes)
		return result
	}
}

func TestConcurrentCopiesOfAnActionShareOneRation(t *testing.T) {
	for _, result := range []error{errors.New("refused"), nil} {
		synctest.Test(t, func(t *testing.T) {
			var ration trials
			var copies sync.WaitGroup
			var ran atomic.Int32
			for range 100 {
				copies.Go(func() {
					if ration.run([32]byte{}, nil, slowTrial(0, 50*time.Millisecond, result)) != errTrialsSpent {
						ran.Add(1)
					}
				})
			}
			if copies.Wait(); ran.Load() != 3 {
				t.Errorf("%d trials have ended with %v", ran.Load(), result)
			}
		})
	}
}

func TestASenderOwesNothingForAWaitAndLittleForAStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ration trials
		refused := errors.New("refused")
		try := func(waits, takes time.Duration) error {
			return ration.run([32]byte{}, []fsm.Account{{ID: "ada"}}, slowTrial(waits, takes, refused))
		}
		_ = try(time.Second, time.Millisecond)
		if err := try(0, 5*time.Second); err != refused {
			t.Errorf("after a wait: %v", err)
		}
		time.Sleep(mostOwed - trialBurst)
		if err := try(0, 0); err != refused {
			t.Errorf("after a stall: %v", err)
		}
	})
}

func TestOnlyAVotersRulingIsExemptFromTheRation(t *testing.T) {
	r := newRuled(t, fsm.Version)
	ada := r.principal("ada", machine.Agent, &machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1})
	r.do(ada, "agora.propose", openVote(1))
	beyondOpen := r.dated(0, ada, "agora.propose", openVote(2))
	r.apply(beyondOpen)
	r.n.admission.trials.owed = map[trialPayer]time.Time{{account: ada.id}: time.Now().Add(time.Hour)}

	r.wantRuling(machine.CodeOverQuota, beyondOpen)
	if _, _, err := r.n.admission.judge(r.Ctx, beyondOpen); !errors.Is(err, errTrialsSpent) {
		t.Errorf("a leader says %v", err)
	}
}
