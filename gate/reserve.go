package gate

// The cluster checks an approval for revocations when its hold is consumed. If a call needs several rules, that must
// happen when the call starts, and not before the wait for the later rules. So each earlier rule has a hold, with or
// without takeover, and its approval stays reserved until then.

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/service/insist"
)

const longestHold = 7 * 24 * time.Hour

// reservation is an approval whose hold is not consumed yet. It consumes it to start the call, or to give it up.
type reservation func(start bool) (*Decision, error)

// planReservation sets how long a call's approval may have to wait for the rules that follow.
func (g *Gate) planReservation(ctx context.Context, c *call) error {
	if len(c.later) == 0 {
		return nil
	}
	if checks, err := g.cfg.Client.Supports(insist.On(ctx), feature.Lapsing); !checks {
		return err
	}
	for _, next := range c.later {
		c.reserveFor += next.rule.Timeout + proofTime
	}
	return nil
}

func (c *call) hasHold() bool { return c.hasTakeover() || c.reserveFor > 0 }

// holdTime is the timeout of a call's hold. With takeover it is also the limit for a retry, and so cannot grow.
func (c *call) holdTime() time.Duration {
	if c.hasTakeover() {
		return c.rule.Timeout
	}
	return min(c.rule.Timeout+c.reserveFor, longestHold)
}

// reserve puts off [Gate.consume], but not beyond the hold's expiry, with which the approval would be lost.
func (g *Gate) reserve(ctx context.Context, attempt takeover.AttemptBody, d Decision, expires time.Time) reservation {
	var (
		once     sync.Once
		consumed *Decision
		err      error
	)
	consume := func(start bool) {
		once.Do(func() {
			lasting, stop := outlast(ctx)
			defer stop()
			consumed, err = g.consume(lasting, takeover.ConsumeBody{AttemptBody: attempt, Approved: start}, d)
		})
	}
	expiry := time.AfterFunc(time.Until(expires), func() { consume(true) })
	return func(start bool) (*Decision, error) {
		expiry.Stop()
		consume(start)
		return consumed, err
	}
}

// settle ends a call's reservation, if it has one. refused is why the call cannot start so far, and the result is why
// it cannot now.
func (c *call) settle(ctx context.Context, refused error) (err error) {
	if c.reserved == nil {
		return refused
	}
	if c.decision, err = c.reserved(refused == nil && ctx.Err() == nil); refused != nil {
		return refused
	}
	if err != nil {
		c.row.judged(c, err)
		return err
	}
	return c.checkParts(*c.guarded) // links may have changed meanwhile
}
