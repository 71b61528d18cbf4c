// A read must include what the cluster had before it, but a faulty leader must not be able to delay it for ever.

package core

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/deliberd/deliberd/store"
)

// catchUpPause is the least time between two catch-ups on behalf of whom this
// node does not know. He may have been registered a moment ago; strangers with
// invented names and tokens together cost the cluster a hundred a second.
const catchUpPause = 10 * time.Millisecond

// CatchUpTime bounds one catch-up.
const CatchUpTime = 5 * time.Second

// catchUps lets calls share what a node does to catch up with the cluster.
type catchUps struct {
	do func(context.Context) error // limits its own time

	mu   sync.Mutex
	next *catchUp // has not begun: who asks now may join it
	last time.Time
}

type catchUp struct {
	done chan struct{}
	err  error
}

// wait returns once the node has what the cluster had when wait was called.
func (c *catchUps) wait(ctx context.Context) error {
	if err := ctx.Err(); errors.Is(err, context.Canceled) { // the rest of a batch whose client has left
		return err
	}
	c.mu.Lock()
	one := c.next
	if one != nil {
		c.mu.Unlock()
		select {
		case <-one.done:
			return one.err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	one = &catchUp{done: make(chan struct{})}
	c.next = one
	pause := catchUpPause - time.Since(c.last)
	c.mu.Unlock()

	time.Sleep(pause)
	c.mu.Lock()
	c.next, c.last = nil, time.Now()
	c.mu.Unlock()
	// The others wait for it even if this caller is gone.
	one.err = c.do(context.WithoutCancel(ctx))
	close(one.done)
	return one.err
}

// CatchUp waits for a limited time until this node has applied what is committed now.
func (n *Core) CatchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, CatchUpTime)
	defer cancel()
	return n.withinPatience(ctx, n.awaitOrdered)
}

// catchUpFor waits until this node has what a read must include: what is attested, which the voters know,
// and what is only ordered, which the leader knows. For an attested read that must be attested or revoked too.
func (n *Core) catchUpFor(ctx context.Context, attested bool) error {
	if !attested { // its caller has chosen to rely on the leader
		return n.awaitOrdered(ctx)
	}
	return n.withinPatience(ctx, func(ctx context.Context) error {
		if err := n.awaitOrdered(ctx); err != nil {
			return err
		}
		return n.attestation.settle(ctx)
	})
}

// Settle waits until the final state has what this node has applied, unless the leader withholds that from the voters.
func (n *Core) Settle(ctx context.Context) error { return n.withinPatience(ctx, n.attestation.settle) }

// leaderWait is the longest that a read waits for the leader. Calls and catch-ups have fixed limits, which it must stay below.
const leaderWait = 4 * time.Second

var errVotersSuffice = errors.New("the voters have confirmed the attested state")

// withinPatience runs a read's wait for ordered entries, which a faulty leader could prolong for ever.
// After the voters' patience, or leaderWait if that is shorter, their word is enough.
func (n *Core) withinPatience(ctx context.Context, wait func(context.Context) error) error {
	if !n.toleratesFaults() {
		return wait(ctx)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	impatient := time.AfterFunc(min(n.cfg.patience(), leaderWait), func() {
		if n.finality.Fresh(ctx) == nil && !n.finality.Unsigned() {
			cancel(errVotersSuffice)
		}
	})
	defer impatient.Stop()
	if err := wait(ctx); !errors.Is(context.Cause(ctx), errVotersSuffice) {
		return err
	}
	return nil
}

// awaitOrdered asks the leader and the voters. A node whose disk is full may never catch up, and says so.
func (n *Core) awaitOrdered(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fresh := make(chan error, 1)
	go func() { fresh <- n.finality.Fresh(ctx) }()
	err := n.path.ReadIndex(ctx)
	if err == nil {
		err = <-fresh
	}
	if free := n.store.Free(); err != nil && store.RoomOf(free) == store.Full {
		return store.DiskFull(free)
	}
	return err
}

// toleratesFaults reports whether there are enough voters to replace a leader.
func (n *Core) toleratesFaults() bool {
	if n.finality == nil {
		return false
	}
	voters := n.finality.Voters()
	return voters != nil && voters.F() > 0
}

// CatchUpAttested returns once this node's final state has what the cluster had when it was called.
func (n *Core) CatchUpAttested(ctx context.Context) error {
	return n.withinPatience(ctx, func(ctx context.Context) error {
		if err := n.unknown.wait(ctx); err != nil {
			return err
		}
		return n.attestation.settle(ctx)
	})
}
