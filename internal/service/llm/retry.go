package llm

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// pause waits before the next attempt, or returns the error with which the call ends.
func (c *Client) pause(ctx context.Context, f *failure, attempt int) error {
	refusal := c.refusal(f)
	if !f.transient || attempt >= c.Attempts {
		return refusal
	}
	wait, again := httpout.Retry{Attempts: c.Attempts, Backoff: c.Backoff}.Next(ctx, attempt, c.waitAfter(f, attempt))
	if !again {
		refusal.Message += fmt.Sprintf("; the next attempt would be in %s", wait.Round(time.Second))
		return refusal
	}
	if c.OnRetry != nil {
		c.OnRetry(refusal, wait)
	}
	return httpout.Sleep(ctx, wait)
}

// waitAfter is the wait that a failure calls for; 0 or less for the usual backoff.
func (c *Client) waitAfter(f *failure, attempt int) time.Duration {
	asked := httpout.RetryAfter(f.header, time.Now())
	switch {
	case asked > 0 || f.header.Get("Retry-After") != "":
		return asked
	case f.wait > 0 || f.code != CodeRateLimited:
		return f.wait
	}
	// Most rate limits are per minute. By default these waits are 4, 8, 16 and 32 s, which outlast one.
	wait := 8 * c.Backoff << min(attempt-1, 3)
	return wait + rand.N(max(1, wait/8))
}

// WorthRepeating reports whether a failed Chat may succeed if it is simply repeated, because
// the model's next reply will differ. Transient failures of the server have been retried already.
func WorthRepeating(err error) bool {
	r, refused := machine.IsRefusal(err)
	return refused && (r.Code == CodeBadReply || r.Code == CodeTruncated || r.Code == CodeTimeout)
}
