package sleep

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestALimitEndsByEitherClock(t *testing.T) {
	late := errors.New("late")
	for name, tc := range map[string]struct {
		jump, ends time.Duration // of the wall clock; on the monotonic one
		ask        bool
	}{
		"awake":                   {0, time.Minute, false},
		"suspended":               {time.Hour, lookInterval, false},
		"asked as it wakes":       {time.Hour, 0, true},
		"with the clock put back": {-time.Hour, time.Minute, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var jump atomic.Int64
			began := time.Now()
			ctx, cancel := withLimit(t.Context(), time.Minute, late, func() time.Time {
				return time.Now().Add(time.Duration(jump.Load()))
			})
			defer cancel()
			if jump.Store(int64(tc.jump)); tc.ask && ctx.Err() == nil {
				t.Errorf("%s: the limit has not passed", name)
			}
			if <-ctx.Done(); context.Cause(ctx) != late || time.Since(began) != tc.ends {
				t.Errorf("%s: %v after %v", name, context.Cause(ctx), time.Since(began))
			}
		})
	}
}
