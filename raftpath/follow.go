package raftpath

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/pbft/quorum"
)

// A voter that raft leaves behind follows the sync stream beside it, and an observer
// follows nothing else.
const (
	lookEvery   = 50 * time.Millisecond
	lackingMost = 2 * time.Second  // for how long a quorum may have certified more than raft has delivered
	followMore  = 10 * time.Second // how long a voter that was starved keeps the stream
)

func (p *Path) wakeFollower() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// follower is the state of the goroutine that follows the sync stream.
type follower struct {
	p       *Path
	led     time.Time // when raft last had a leader, or did not run
	starved time.Time // when a quorum, or the leader's log, was last far ahead
	turns   rotation

	// Voters whose attested entries, since the stream last brought any,
	disprovers accusers // did not fit on this node's provisional entries
	refuters   accusers // did not fit on its final ones
	failed     accusers // could not be applied to its final ones
}

// accusers are the voters whose entries have failed here in the same way.
type accusers []string

// add counts a peer if it votes. It reports whether the voters are now more than may be
// Byzantine, so that the fault is this node's.
func (a *accusers) add(peer string, voters []string) bool {
	if !slices.Contains(voters, peer) {
		return false
	}
	*a = slices.DeleteFunc(distinct(append(*a, peer)), func(id string) bool { return !slices.Contains(voters, id) })
	return len(*a) > quorum.F(len(voters))
}

// needed reports whether raft alone does not keep this node up to date.
func (f *follower) needed() bool {
	p, now := f.p, time.Now()
	x := p.running()
	if x == nil || x.leader() != "" {
		f.led = now
	}
	if x == nil || p.overtaken() {
		return true
	}
	if p.cfg.Prover != nil && p.cfg.Prover.Lacking() > lackingMost || p.pos.getFinal() < p.offers.awaited.Load() {
		f.starved = now
	}
	return x.pollShutOut() || now.Sub(f.led) > p.cfg.Timing.Heartbeat/2 || now.Sub(f.starved) < followMore || x.closed.Load() ||
		p.pos.get().seq < x.cursor.Load().seq
}

// follow keeps a stream to some member whenever that is needed, until the Path is closed.
func (p *Path) follow() {
	f := &follower{p: p, led: time.Now()}
	for pause := againFirst; p.ctx.Err() == nil && p.Fatal() == nil; {
		wait := lookEvery
		if before := p.pos.get().seq; f.needed() {
			if f.round(); p.pos.get().seq > before {
				pause = againFirst
			}
			wait, pause = pause, min(2*pause, 2*againMost)
		}
		again, stop := p.cfg.Ticker(wait)
		select {
		case <-again:
		case <-p.wake:
			pause = againFirst
		case <-p.ctx.Done():
		}
		stop()
	}
}

// round tries each peer, and ends as soon as the stream is no longer needed.
func (f *follower) round() {
	p := f.p
	ctx, cancel := context.WithCancel(p.ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	watching.Go(func() {
		defer cancel()
		f.whileNeeded(ctx)
	})
	p.tryEach(p.sources.order(p.others()), func(from source) (bool, error) {
		err := f.try(ctx, from)
		return ctx.Err() == nil && p.Fatal() == nil, err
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
	p := f.p
	before, allFinal := p.pos.getFinal(), p.allFinal()
	err := f.turns.fetch(ctx, p, from)
	if p.pos.getFinal() > before {
		f.disprovers, f.refuters, f.failed = nil, nil, nil
	}
	var failure unappliable
	if errors.As(err, &failure) {
		if failure.onFinal && f.failed.add(from.peer, p.latestVoters()) {
			p.Halt(err)
		}
	} else if errors.As(err, new(disproven)) && allFinal && p.allFinal() {
		f.refuted(from.peer)
	}
	if errors.As(err, new(disproven)) {
		f.disproved(from.peer, err)
	}
	p.log.Debug("sync stream ended", "from", from.peer, "err", err)
	return err
}

// disproved handles entries that do not lead to the head which came with them. Either the
// peer lies, or this node's provisional entries are not the attested ones: that is so once
// more voters than may be Byzantine have sent such entries.
func (f *follower) disproved(peer string, err error) {
	p, voters := f.p, f.p.latestVoters()
	if p.cfg.Prover == nil {
		p.Halt(err)
		return
	}
	p.log.Warn("a peer's entries do not lead to the signed log", "from", peer, "err", err)
	if !f.disprovers.add(peer, voters) || p.pos.get().seq == p.pos.getFinal() {
		return
	}
	f.disprovers = nil
	p.sources.forget() // the fault was this node's
	if p.life.TryLock() {
		defer p.life.Unlock()
		p.abandon()
		return
	}
	p.applying.Lock() // a group begins, and waits for these entries
	defer p.applying.Unlock()
	if p.running() == nil {
		if err := p.revoke(0); err != nil {
			p.Halt(err)
		}
	}
}

// CatchUp fetches state and entries from a peer (or, failing that, from another member)
// until this node is level with it. A Path does this by itself whenever it is behind.
func (p *Path) CatchUp(ctx context.Context, from string) (err error) {
	others := slices.DeleteFunc(p.others(), func(id string) bool { return id == from })
	p.tryEach(append([]string{from}, others...), func(from source) (bool, error) {
		failed := p.fetchSource(ctx, from, func(s Progress) bool { return s.Done })
		if err = errors.Join(err, failed); failed == nil {
			err = nil
		}
		return failed != nil && ctx.Err() == nil && p.Fatal() == nil, failed
	})
	return err
}

// others lists the peers this node may fetch from, in an order that differs from node to node.
// Voters come first, because any number of the other members may be faulty.
func (p *Path) others() []string {
	voters := p.latestVoters()
	peers := distinct(slices.Concat(p.cfg.Members(), voters))
	at, _ := slices.BinarySearch(peers, p.id)
	var first, rest []string
	for _, id := range slices.Concat(peers[at:], peers[:at]) {
		if slices.Contains(voters, id) {
			first = append(first, id)
		} else {
			rest = append(rest, id)
		}
	}
	return p.reachableFirst(append(first, rest...))
}

// reachableFirst leaves this node out of a list, and moves connected peers to its front.
func (p *Path) reachableFirst(peers []string) []string {
	connected := p.cfg.Host.Connected()
	var near, far []string
	for _, id := range peers {
		if slices.Contains(connected, id) {
			near = append(near, id)
		} else if id != p.id {
			far = append(far, id)
		}
	}
	return append(near, far...)
}
