package sleep

import (
	"context"
	"time"
)

// lookInterval is how often a limit looks at the wall clock.
const lookInterval = 250 * time.Millisecond

// WithLimit is [context.WithTimeoutCause] for a machine that may be suspended, which Go's timers do
// not count. The context ends once d has passed on the monotonic or on the wall clock. Its Err looks
// at both clocks, so it is right even at the moment of waking.
func WithLimit(ctx context.Context, d time.Duration, cause error) (context.Context, context.CancelFunc) {
	return withLimit(ctx, d, cause, func() time.Time { return time.Now().Round(0) })
}

func withLimit(ctx context.Context, d time.Duration, cause error, wall func() time.Time) (context.Context, context.CancelFunc) {
	ctx, stop := context.WithTimeoutCause(ctx, d, cause)
	ctx, cancel := context.WithCancelCause(ctx)
	began, end := time.Now(), wall().Add(d)
	l := limit{Context: ctx, look: func() {
		if time.Since(began) >= d || !wall().Before(end) {
			cancel(cause)
		}
	}}
	go func() {
		for For(l, lookInterval) == nil { // For asks Err
		}
	}()
	return l, func() { cancel(nil); stop() }
}

type limit struct {
	context.Context
	look func()
}

func (l limit) Err() error {
	l.look()
	return l.Context.Err()
}
