package raftpath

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

// rotation limits the sources of the goroutine that follows the sync stream.
type rotation struct {
	length peerset.Allowance
}

// fetch follows one source until its stream or its turn ends.
func (t *rotation) fetch(ctx context.Context, c *syncClient, from source) error {
	prover := c.Prover
	if prover == nil {
		return c.fetchSource(ctx, from, func(fetchProgress) bool { return false })
	}
	current := &sourceTurn{client: c}
	current.doublings.Store(int32(t.length.Doublings))
	limited, end := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		defer end()
		current.last(limited)
	})
	level := false // with the source, by its own word
	err := c.fetchSource(limited, from, func(s fetchProgress) bool {
		if level = s.Done; level && prover.Lacking() < turnTime {
			t.length = peerset.Allowance{}
			current.doublings.Store(0)
		}
		return false
	})
	end()
	watching.Wait()
	voters := c.Node.LatestVoters()
	if ctx.Err() == nil && !level && prover.Lacking() >= turnTime && slices.Contains(voters, from.peer) {
		t.length.F = quorum.F(len(voters))
		t.length.ReachedBy(from.peer)
	}
	return err
}

// sourceTurn is the turn of one source.
type sourceTurn struct {
	client    *syncClient
	doublings atomic.Int32
}

// last returns when the turn is over, or ctx ends.
func (t *sourceTurn) last(ctx context.Context) {
	for began := time.Now(); ; {
		doublings := t.doublings.Load()
		if doublings > 0 && t.client.sources.downloads.Load() > 0 {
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
