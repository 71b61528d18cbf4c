package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestForEndsWithTheTimeOrTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := For(ctx, time.Second); err != nil || time.Since(began) != time.Second {
			t.Errorf("a sleep of a second: %v after %v", err, time.Since(began))
		}
		if err := For(ctx, time.Hour); err != context.DeadlineExceeded || time.Since(began) != time.Minute {
			t.Errorf("a sleep beyond the deadline: %v after %v", err, time.Since(began))
		}
	})
}
