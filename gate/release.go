package gate

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// A call that waits for its own decision is released by a standing approval that is given meanwhile.

// sweepInterval is how often a waiting call lists the standing approvals if no event tells of a new one.
const sweepInterval = 10 * time.Second

// lookout is what a waiting call knows about standing approvals.
type lookout struct {
	next  time.Time // when to list them again
	tried []string  // those with which the cluster has not approved the call
}

// release replaces the decision that a call waits for with the use of a standing approval, if one
// covers it now and nobody has objected. It reports whether the wait has ended.
func (g *Gate) release(ctx context.Context, c *call, p *pending, l *lookout) (ended bool, _ error) {
	if p.step == stepCovered || !c.mayUseStanding() || time.Now().Before(l.next) {
		return false, nil
	}
	l.next = time.Now().Add(sweepInterval)
	use, err := g.useNewStanding(ctx, c, p, l)
	if err != nil && ctx.Err() == nil {
		g.cfg.Log.Warn("the standing approvals cannot be tried", p.Protocol, p.Subject, "error", err)
	}
	if use == nil || ctx.Err() != nil {
		return false, nil
	}
	if p.claim != nil {
		if err := p.claim(); err != nil {
			return true, err
		}
	}
	if err := g.withdrawReleased(ctx, p); err != nil {
		return true, err
	}
	c.released = p.Subject
	p.Decision, p.step = *use, stepCovered
	return true, nil
}

// useNewStanding writes to the log only if a standing approval that it has not tried covers the call.
func (g *Gate) useNewStanding(ctx context.Context, c *call, p *pending, l *lookout) (*Decision, error) {
	reading, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	covering, err := g.covering(reading, c)
	if err != nil || !slices.ContainsFunc(covering, func(id string) bool { return !slices.Contains(l.tried, id) }) {
		return nil, err
	}
	// This comes second, so that a call which has given a standing approval runs by its own decision.
	if ended, objections, err := p.protocol.advance(reading); err != nil || ended || len(objections) > 0 {
		return nil, err
	}
	use, err := g.use(ctx, c, "")
	if err == nil {
		l.tried = covering
	}
	return use, err
}

// covering names the standing approvals that together cover a call, as one node tells them.
func (g *Gate) covering(ctx context.Context, c *call) (subjects []string, _ error) {
	_, terms, err := g.termsOf(c)
	if err != nil {
		return nil, err
	}
	var scopes []toolcall.Scope
	for params := (takeover.StandingParams{Gate: g.cfg.Client.Me().ID}); ; {
		page, err := client.Query(ctx, g.cfg.Client, takeover.QueryStanding, params)
		if err != nil {
			return nil, err
		}
		for _, s := range page.Standing {
			coversPart := func(part toolcall.Scope) bool { return toolcall.Covered([]toolcall.Scope{part}, s.Scopes) }
			if g.applies(s, c, terms) && slices.ContainsFunc(c.parts, coversPart) {
				subjects, scopes = append(subjects, s.Subject), append(scopes, s.Scopes...)
			}
		}
		if params.After = page.Next; page.Next == "" {
			break
		}
	}
	if !toolcall.Covered(c.parts, scopes) {
		return nil, nil
	}
	return subjects, nil
}

// withdrawReleased takes a released call out of the inboxes. It refuses if somebody has objected before that.
func (g *Gate) withdrawReleased(ctx context.Context, p *pending) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), attemptTime)
	defer cancel()
	p.protocol.withdraw(ctx, "a standing approval covers the call")
	g.reportTo(p.Subject, takeover.Unknown)
	_, objections, err := p.protocol.advance(ctx)
	if err != nil {
		return machine.Refuse(CodeUndecided, "call again", "%s cannot be checked for objections: %v", p.Subject, err)
	}
	var against []string
	for _, o := range objections {
		if o.Kind != "silent" {
			against = append(against, o.String())
		}
	}
	if len(against) == 0 {
		return nil
	}
	return machine.Refuse(CodeNotApproved, (&Decision{Objections: objections}).advice(),
		"it was not approved (%s %s): %s", p.Protocol, p.Subject, strings.Join(against, "; "))
}
