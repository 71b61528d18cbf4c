package bubble

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// stoppedAfter is for how many real seconds virtual time may stand still.
var stoppedAfter = 60

// watchdog ends the process when virtual time has stopped: a goroutine spins, or waits for a
// [sync.Mutex] whose holder waits for time to pass.
type watchdog struct {
	ticks atomic.Uint64
	ended chan struct{}
}

// watch must be called outside the bubble.
func watch() *watchdog {
	w := &watchdog{ended: make(chan struct{})}
	go func() {
		for last, still := uint64(0), 0; still < stoppedAfter; still++ {
			select {
			case <-time.After(time.Second):
			case <-w.ended:
				return
			}
			if now := w.ticks.Load(); now != last {
				last, still = now, 0
			}
		}
		fmt.Fprintf(os.Stderr, "virtual time has stood still for %d s. A lock that is held across a wait must be a waitlock.Mutex.\n\n%s\n",
			stoppedAfter, stacks())
		os.Exit(1)
	}()
	return w
}

func (w *watchdog) stop() { close(w.ended) }

// tick shows the watchdog that time passes, until stop is called. Call it inside the bubble.
func (w *watchdog) tick() (stop func()) {
	stopped := make(chan struct{})
	go func() {
		for {
			select {
			case <-time.After(100 * time.Millisecond):
				w.ticks.Add(1)
			case <-stopped:
				return
			}
		}
	}()
	return func() { close(stopped) }
}

// stacks are those of all goroutines, beginning with the ones that keep time from passing.
func stacks() string {
	text := make([]byte, 16<<20)
	var culprits, others []string
	for stack := range strings.SplitSeq(string(text[:runtime.Stack(text, true)]), "\n\n") {
		state, _, _ := strings.Cut(stack, "\n")
		if strings.Contains(state, "synctest bubble") && !strings.Contains(state, "(durable)") {
			culprits = append(culprits, stack)
		} else {
			others = append(others, stack)
		}
	}
	return strings.Join(slices.Concat(culprits, others), "\n\n")
}
