package gate

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
)

// A call that waits for its own decision is released by a standing approval that is given meanwhile.
// The state machine decides that in one action. What a node says only tells when to send it.

// sweepInterval is how often a waiting call asks for standing approvals if no event tells of a new one.
const sweepInterval = 10 * time.Second

// lookout is when a waiting call asks for standing approvals.
type lookout struct {
	next    time.Time
	refused bool // the cluster keeps its decision
}

// mayBeReleased is false if the policy demands more than the cluster checks: a use that fell short of
// that would have ended the decision that can meet it.
func (c *call) mayBeReleased() bool {
	return c.mayUseStanding() && c.rule.Deliberatic == nil && c.rule.Proof.Rule == "" && c.rule.Proof.Operators == 0
}

// release replaces the decision that a call waits for with the use of a standing approval, if the
// cluster lets it. It reports whether the wait has ended.
func (g *Gate) release(ctx context.Context, c *call, p *pending, l *lookout) (ended bool, _ error) {
	if p.step == stepCovered || !c.mayBeReleased() || l.refused || time.Now().Before(l.next) {
		return false, nil
	}
	l.next = time.Now().Add(sweepInterval)
	if !g.seemsCovered(ctx, c) {
		return false, nil
	}
	body := takeover.UseBody{InsteadOf: p.Subject}
	if c.hasTakeover() {
		body.Attempt = c.ID
	}
	use, err := g.use(ctx, c, p.CallID, body)
	switch code := client.CodeOf(err); {
	case code == approval.CodeNotReleasable:
		l.refused = true
	case code == CodeTakenOver:
		return true, errTakenOver
	case err != nil:
		g.cfg.Log.Warn("the standing approvals cannot be tried", p.Protocol, p.Subject, "error", err)
	case use != nil:
		p.Decision, p.step = *use, stepCovered
		return true, nil
	}
	return false, nil
}

// seemsCovered spares the log the actions that would release nothing.
func (g *Gate) seemsCovered(ctx context.Context, c *call) bool {
	_, terms, err := g.termsOf(c, c.ID)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	list, err := client.Query(ctx, g.cfg.Client, takeover.QueryStanding, takeover.StandingParams{Releasing: new(c.match(terms))})
	return err == nil && len(list.Standing) > 0
}
