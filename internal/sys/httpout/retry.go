package httpout

import (
	"cmp"
	"context"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"
)

// Retry says how often and when to repeat a request. The zero value works.
type Retry struct {
	Attempts int           // in all; default 4
	Backoff  time.Duration // the first wait, which then doubles; default 500 ms
	MaxWait  time.Duration // a server that asks for a longer wait is not called again; default 1 minute
}

// Next is how long to wait after so many failed attempts, of which the last asked for retryAfter.
// again is false if the attempts are used up, or the wait is too long for MaxWait or ctx.
func (r Retry) Next(ctx context.Context, failures int, retryAfter time.Duration) (wait time.Duration, again bool) {
	limit := cmp.Or(r.MaxWait, time.Minute)
	if wait = retryAfter; wait <= 0 {
		wait = min(Backoff(cmp.Or(r.Backoff, 500*time.Millisecond), failures, 10), limit)
	}
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline))
	}
	return wait, failures < cmp.Or(r.Attempts, 4) && wait <= limit
}

// Backoff is the wait after so many failures in a row: first, doubled each time but at most so many
// times. Jitter of ±50% keeps clients that failed together from returning together.
func Backoff(first time.Duration, failures, doublings int) time.Duration {
	wait := max(1, first<<max(0, min(failures-1, doublings)))
	return wait/2 + rand.N(wait)
}

// RetryAfter is how long a response asks the client to wait, in seconds or as a date; zero or less if it does not.
func RetryAfter(header http.Header, now time.Time) time.Duration {
	in := func(name string, unit time.Duration) time.Duration {
		if n, _ := strconv.ParseFloat(header.Get(name), 64); n > 0 {
			return time.Duration(min(n, 1e9) * float64(unit))
		}
		return 0
	}
	if wait := in("Retry-After-Ms", time.Millisecond); wait > 0 {
		return wait
	}
	until, err := http.ParseTime(header.Get("Retry-After"))
	if err != nil {
		return in("Retry-After", time.Second)
	}
	if serverNow, err := http.ParseTime(header.Get("Date")); err == nil { // the clocks may differ
		now = serverNow
	}
	return until.Sub(now)
}

// Sleep waits, and returns the cause if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
