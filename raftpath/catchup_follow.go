package raftpath

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// One goroutine follows the attested log while that is needed, and decides whose fault a mismatch is.

// lookEvery is how often a follower asks whether it is needed.
const lookEvery = 50 * time.Millisecond

// wakeFollower ends the follower's pause. It does not block.
func (c *syncClient) wakeFollower() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// follower is the state of the goroutine that follows the sync stream.
type follower struct {
	client *syncClient
	needed func() bool
	turns  rotation

	// Voters whose attested entries, since the stream last brought any,
	disprovers peerset.Accusers // did not fit on this node's provisional entries
	refuters   peerset.Accusers // did not fit on its final ones
	failed     peerset.Accusers // could not be applied to its final ones
}

// follow keeps a stream to some member whenever that is needed, until the Path is closed.
func (c *syncClient) follow(needed func() bool) {
	f := &follower{client: c, needed: needed}
	for pause := tasks.AgainFirst; c.tasks.Ctx.Err() == nil && c.tasks.Fatal() == nil; {
		wait := lookEvery
		if before := c.state.At().Seq; f.needed() {
			if f.round(); c.state.At().Seq > before {
				pause = tasks.AgainFirst
			}
			wait, pause = pause, min(2*pause, 2*tasks.AgainMost)
		}
		again, stop := c.Ticker(wait)
		select {
		case <-again:
		case <-c.wake:
			pause = tasks.AgainFirst
		case <-c.tasks.Ctx.Done():
		}
		stop()
	}
}

// round tries each peer, and ends as soon as the stream is no longer needed.
func (f *follower) round() {
	c := f.client
	ctx, cancel := context.WithCancel(c.tasks.Ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	watching.Go(func() {
		defer cancel()
		f.whileNeeded(ctx)
	})
	c.tryEach(c.sources.order(c.others()), func(from source) (bool, error) {
		err := f.try(ctx, from)
		return ctx.Err() == nil && c.tasks.Fatal() == nil, err
	})
}

func (f *follower) whileNeeded(ctx context.Context) {
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	for ctx.Err() == nil && f.needed() {
		select {
		case <-look.C:
		case <-ctx.Done():
		}
	}
}

// try follows one peer until its stream ends.
func (f *follower) try(ctx context.Context, from source) error {
	c := f.client
	before, allFinal := c.state.Final(), c.allFinal()
	err := f.turns.fetch(ctx, c, from)
	if c.state.Final() > before {
		f.disprovers, f.refuters, f.failed = nil, nil, nil
	}
	var failure apply.Unappliable
	if errors.As(err, &failure) {
		if failure.OnFinal && f.failed.Add(from.peer, c.Node.LatestVoters()) {
			c.tasks.Halt(err)
		}
	} else if errors.As(err, new(apply.Disproven)) && allFinal && c.allFinal() {
		f.refuted(from.peer)
	}
	if errors.As(err, new(apply.Disproven)) {
		f.disproved(from.peer, err)
	}
	c.log.Debug("sync stream ended", "from", from.peer, "err", err)
	return err
}

// disproved handles entries that do not lead to the head which came with them. Either the
// peer lies, or this node's provisional entries are not the attested ones: that is so once
// more voters than may be Byzantine have sent such entries.
func (f *follower) disproved(peer string, err error) {
	c, voters := f.client, f.client.Node.LatestVoters()
	if c.Prover == nil {
		c.tasks.Halt(err)
		return
	}
	c.log.Warn("a peer's entries do not lead to the signed log", "from", peer, "err", err)
	if !f.disprovers.Add(peer, voters) || c.state.At().Seq == c.state.Final() {
		return
	}
	f.disprovers = nil
	c.sources.forget() // the fault was this node's
	c.Node.DropProvisional()
}

// allFinal reports whether this node has no provisional entries, and Raft delivers none.
func (c *syncClient) allFinal() bool {
	return !c.Node.RaftRuns() && c.state.At().Seq == c.state.Final()
}

// refuted counts a peer whose attested entries do not continue this node's final state.
// Once more voters than may be Byzantine have sent such entries, that state is wrong.
func (f *follower) refuted(peer string) {
	if f.refuters.Add(peer, f.client.Node.LatestVoters()) && f.client.Prover != nil {
		f.client.tasks.Halt(machine.Refuse(wire.CodeContradicted,
			"the node needs the signed state of the others: see `deliberd help recovery`",
			"the attested entries of the voters %s do not continue the log that this node has stored",
			strings.Join(f.refuters, ", ")))
	}
}
