package idle

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// timerBeats yields once in each period until ctx ends, on Go's timers.
func timerBeats(ctx context.Context, period time.Duration) func(yield func() bool) {
	return func(yield func() bool) {
		for sleep.For(ctx, period) == nil && yield() {
		}
	}
}
