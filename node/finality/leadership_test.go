package finality

import (
	"fmt"
	"testing"
	"time"
)

// A final store without its checkpoint is what a migration leaves, and also a power cut.
func TestAStoreAheadOfItsCheckpointTakesPartInAResetOnlyUnderAFixedLeader(t *testing.T) {
	for _, fixed := range []bool{false, true} {
		t.Run(fmt.Sprint("fixed ", fixed), func(t *testing.T) {
			settled(t, func(q *quartet, wait func()) {
				q.write()
				q.must(q.Close())
				q.path.Finalize(q.now().Size)
				q.path.fixed = fixed
				q.drive()
				q.greet(0, 0)
				time.Sleep(2 * idleTick)
				q.greet(0, uint64(q.self+1)) // another voter coordinates that generation
				if wait(); (q.said().Report != nil) != fixed {
					q.t.Errorf("its report: %+v", q.said().Report)
				}
			})
		})
	}
}
