package node

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/store"
)

// catchUpPause is the least time between two catch-ups on behalf of whom this
// node does not know. He may have been registered a moment ago; strangers with
// invented names and tokens together cost the cluster a hundred a second.
const catchUpPause = 10 * time.Millisecond

// catchUpTime bounds one catch-up.
const catchUpTime = 5 * time.Second

// catchUps lets calls share what a node does to catch up with the cluster.
type catchUps struct {
	do func(context.Context) error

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
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), catchUpTime)
	defer cancel()
	one.err = c.do(limited)
	close(one.done)
	return one.err
}

// catchUp waits until this node has applied what is committed now. One whose
// disk is full may never come to that, and says so.
func (n *Node) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fresh := make(chan error, 1)
	go func() { fresh <- n.finality.Fresh(ctx) }() // the leader's word is not enough: it may starve this node
	err := n.path.ReadIndex(ctx)
	if err == nil {
		err = <-fresh
	}
	if free := n.store.Free(); err != nil && store.RoomOf(free) == store.Full {
		return store.DiskFull(free)
	}
	return err
}
