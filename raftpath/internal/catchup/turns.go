package catchup

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
)

// A source can send the true log late, or claim to have no more. So its turn ends once this node
// has lacked a certified head for turnTime while it followed that source.
//
// If more than f voters have failed to bring the node level, it is far behind or its link is slow.
// Turns then double, and no longer end during the download of a state. Faulty sources cannot cause
// that alone.
const turnTime = time.Second

// Rotation limits the sources of the goroutine that follows the sync stream.
type Rotation struct {
	Length peerset.Allowance
}

// Fetch follows one source until its stream or its turn ends.
func (t *Rotation) Fetch(ctx context.Context, c *Client, from Source) error {
	prover := c.Prover
	if prover == nil {
		return c.FetchSource(ctx, from, func(Progress) bool { return false })
	}
	current := &sourceTurn{client: c}
	current.doublings.Store(int32(t.Length.Doublings))
	limited, end := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		defer end()
		current.last(limited)
	})
	level := false // with the source, by its own word
	err := c.FetchSource(limited, from, func(s Progress) bool {
		if level = s.Done; level && prover.Lacking() < turnTime {
			t.Length = peerset.Allowance{}
			current.doublings.Store(0)
		}
		return false
	})
	end()
	watching.Wait()
	voters := c.Node.LatestVoters()
	if ctx.Err() == nil && !level && prover.Lacking() >= turnTime && slices.Contains(voters, from.Peer) {
		t.Length.F = quorum.F(len(voters))
		t.Length.ReachedBy(from.Peer)
	}
	return err
}

// sourceTurn is the turn of one source.
type sourceTurn struct {
	client    *Client
	doublings atomic.Int32
}

// last returns when the turn is over, or ctx ends.
func (t *sourceTurn) last(ctx context.Context) {
	for began := time.Now(); ; {
		doublings := t.doublings.Load()
		if doublings > 0 && t.client.Sources.downloads.Load() > 0 {
			began = time.Now()
		}
		left := turnTime<<doublings - min(time.Since(began), t.client.Prover.Lacking())
		if left <= 0 {
			return
		}
		select {
		case <-time.After(min(left, turnTime)):
		case <-ctx.Done():
			return
		}
	}
}
