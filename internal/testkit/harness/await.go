package harness

// A condition returns an error while it does not hold, so that a wait that times out can say what was missing.

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// Await checks a condition at an interval until it holds, or returns its last error when ctx ends.
func Await(ctx context.Context, interval time.Duration, condition func() error) error {
	err := condition()
	for err != nil && sleep.For(ctx, interval) == nil {
		err = condition()
	}
	return err
}
