package llm

import (
	"context"
	"fmt"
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
	wait, again := httpout.Retry{Attempts: c.Attempts, Backoff: c.Backoff}.Next(ctx, attempt, httpout.RetryAfter(f.header, time.Now()))
	if !again {
		refusal.Message += fmt.Sprintf("; the next attempt would be in %s", wait.Round(time.Second))
		return refusal
	}
	if c.OnRetry != nil {
		c.OnRetry(refusal, wait)
	}
	return httpout.Sleep(ctx, wait)
}

// WorthRepeating reports whether a failed Chat may succeed if it is simply repeated, because
// the model's next reply will differ. Transient failures of the server have been retried already.
func WorthRepeating(err error) bool {
	r, refused := machine.IsRefusal(err)
	return refused && (r.Code == CodeBadReply || r.Code == CodeTruncated || r.Code == CodeTimeout)
}
