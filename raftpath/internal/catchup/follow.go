package catchup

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

// WakeFollower ends the follower's pause. It does not block.
func (c *Client) WakeFollower() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Follower is the state of the goroutine that follows the sync stream.
type Follower struct {
	Client *Client
	needed func() bool
	turns  Rotation

	// Voters whose attested entries, since the stream last brought any,
	disprovers peerset.Accusers // did not fit on this node's provisional entries
	refuters   peerset.Accusers // did not fit on its final ones
	failed     peerset.Accusers // could not be applied to its final ones
}

// Follow keeps a stream to some member whenever that is needed, until the Path is closed.
func (c *Client) Follow(needed func() bool) {
	f := &Follower{Client: c, needed: needed}
	for pause := tasks.AgainFirst; c.Tasks.Ctx.Err() == nil && c.Tasks.Fatal() == nil; {
		wait := lookEvery
		if before := c.State.At().Seq; f.needed() {
			if f.round(); c.State.At().Seq > before {
				pause = tasks.AgainFirst
			}
			wait, pause = pause, min(2*pause, 2*tasks.AgainMost)
		}
		again, stop := c.Ticker(wait)
		select {
		case <-again:
		case <-c.wake:
			pause = tasks.AgainFirst
		case <-c.Tasks.Ctx.Done():
		}
		stop()
	}
}

// round tries each peer, and ends as soon as the stream is no longer needed.
func (f *Follower) round() {
	c := f.Client
	ctx, cancel := context.WithCancel(c.Tasks.Ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	watching.Go(func() {
		defer cancel()
		f.whileNeeded(ctx)
	})
	c.tryEach(c.Sources.Order(c.Others()), func(from Source) (bool, error) {
		err := f.Try(ctx, from)
		return ctx.Err() == nil && c.Tasks.Fatal() == nil, err
	})
}

func (f *Follower) whileNeeded(ctx context.Context) {
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	for ctx.Err() == nil && f.needed() {
		select {
		case <-look.C:
		case <-ctx.Done():
		}
	}
}

// Try follows one peer until its stream ends.
func (f *Follower) Try(ctx context.Context, from Source) error {
	c := f.Client
	before, allFinal := c.State.Final(), c.allFinal()
	err := f.turns.Fetch(ctx, c, from)
	if c.State.Final() > before {
		f.disprovers, f.refuters, f.failed = nil, nil, nil
	}
	var failure apply.Unappliable
	if errors.As(err, &failure) {
		if failure.OnFinal && f.failed.Add(from.Peer, c.Node.LatestVoters()) {
			c.Tasks.Halt(err)
		}
	} else if errors.As(err, new(apply.Disproven)) && allFinal && c.allFinal() {
		f.Refuted(from.Peer)
	}
	if errors.As(err, new(apply.Disproven)) {
		f.Disproved(from.Peer, err)
	}
	c.Log.Debug("sync stream ended", "from", from.Peer, "err", err)
	return err
}

// Disproved handles entries that do not lead to the head which came with them. Either the
// peer lies, or this node's provisional entries are not the attested ones: that is so once
// more voters than may be Byzantine have sent such entries.
func (f *Follower) Disproved(peer string, err error) {
	c, voters := f.Client, f.Client.Node.LatestVoters()
	if c.Prover == nil {
		c.Tasks.Halt(err)
		return
	}
	c.Log.Warn("a peer's entries do not lead to the signed log", "from", peer, "err", err)
	if !f.disprovers.Add(peer, voters) || c.State.At().Seq == c.State.Final() {
		return
	}
	f.disprovers = nil
	c.Sources.forget() // the fault was this node's
	c.Node.DropProvisional()
}

// allFinal reports whether this node has no provisional entries, and Raft delivers none.
func (c *Client) allFinal() bool {
	return !c.Node.RaftRuns() && c.State.At().Seq == c.State.Final()
}

// Refuted counts a peer whose attested entries do not continue this node's final state.
// Once more voters than may be Byzantine have sent such entries, that state is wrong.
func (f *Follower) Refuted(peer string) {
	if f.refuters.Add(peer, f.Client.Node.LatestVoters()) && f.Client.Prover != nil {
		f.Client.Tasks.Halt(machine.Refuse(wire.CodeContradicted,
			"the node needs the signed state of the others: see `deliberd help recovery`",
			"the attested entries of the voters %s do not continue the log that this node has stored",
			strings.Join(f.refuters, ", ")))
	}
}
