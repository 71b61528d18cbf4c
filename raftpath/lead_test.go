package raftpath

import (
	"fmt"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
)

// Each entry does a share of what has fallen due. The next must not wait as one
// does after a tick that changed nothing, and writes go on in between.
func TestTheLeaderWorksOffWhatIsDueWithoutPauses(t *testing.T) {
	c := newCluster(t, 1, quick)
	x := c.leader()
	const shares, some = 200, 10
	x.submit(fmt.Sprintf("due %d in %d", time.Now().UnixMilli(), shares))
	x.submit("a write")
	if at, _ := x.path.Applied(); at > shares {
		t.Errorf("a write waited for all that was due, until entry %d", at)
	}
	began := time.Now()
	first, _ := x.path.Applied()
	quickest := time.Hour // of some shares in a row: the machine may be busy during others
	eventually(t, "everything due to be done", func() (done bool) {
		if at, _ := x.path.Applied(); at >= first+some {
			quickest = min(quickest, time.Since(began))
			began, first = time.Now(), at
		}
		err := x.store.View(func(tx machine.Tx) error {
			at, err := tx.Get([]byte("m/due"))
			done = at == nil
			return err
		})
		return done && err == nil
	})
	if quickest > some*propose.TickAgain/2 {
		t.Errorf("%d shares took %v", some, quickest)
	}
}
