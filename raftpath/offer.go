package raftpath

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// An offer can restart this node's Raft, and a leader can make one for each entry that it leaves
// out. An honest leader needs one each time that the node falls behind its whole log.
const (
	restartEvery = 10 * time.Second
	restartBurst = 3
)

var errRestarts = errors.New("offers have restarted Raft too often")

// offers is what a follower records of its leaders' offers.
type offers struct {
	awaited  atomic.Uint64 // entry that the leader's log continues after, while this node fetches it
	restarts *rate.Limiter
}

func (o *offers) init() { o.restarts = rate.NewLimiter(rate.Every(restartEvery), restartBurst) }

// takeOffer answers once this node's log continues after the leader's anchor. The state
// up to there comes over the sync stream first, with its proof. Where Raft has those
// entries is the leader's word: if it lies, this node computes a log that no quorum signs.
func (p *Path) takeOffer(x *run, from string, m wire.Offer) []byte {
	if !x.t.Guard.Leader(from, m.Term) || m.Term < x.r.CurrentTerm() {
		return wire.RefusalReply(machine.Refuse(CodeNotReady, "",
			"the offer is of term %d, in which this node follows another", m.Term))
	}
	if reached, err := x.disk.Reaches(m.Anchor); reached && err == nil {
		return []byte{wire.ReplyOK}
	}
	if m.Index <= x.kept() || m.Seq <= x.cursor.Load().Seq {
		return wire.RefusalReply(machine.Refuse(CodeDiverged, "", "this node has applied entry %d at another place", m.Seq))
	}
	if err := p.followOffer(x, m.Anchor); err != nil {
		p.log.Info("this node is behind the leader's log and has not caught up yet", "leader", from, "err", err)
		return wire.RefusalReply(machine.Refuse(CodeNotReady, "", "the state could not be fetched"))
	}
	return []byte{wire.ReplyOK}
}

// followOffer waits until an anchor's entry is final, and has the log continue after it.
func (p *Path) followOffer(x *run, a wire.Anchor) error {
	ctx, cancel := context.WithTimeout(x.t.Ctx, p.cfg.Timing.CatchUp)
	defer cancel()
	p.offers.awaited.Store(a.Seq)
	defer p.offers.awaited.Store(0)
	p.fetcher.WakeFollower()
	if err := p.state.Wait(ctx, 0, a.Seq); err != nil {
		return err
	}
	if reached, err := x.disk.Reaches(a); reached || err != nil { // Raft has brought the entry meanwhile
		return err
	}
	if err := p.keeper.Allows(p.keeper.LastSigned()); err != nil { // Raft would stop in vain
		return err
	}
	if !p.offers.restarts.Allow() {
		return errRestarts
	}
	return p.reanchor(x, a)
}

// reanchor starts Raft again, with an empty log that continues after a unless the log is
// still needed. The node has the state up to a either way, so the offer has succeeded.
func (p *Path) reanchor(x *run, a wire.Anchor) error {
	p.life.Lock()
	defer p.life.Unlock()
	if p.running() != x {
		return wire.ErrStopped
	}
	p.hear(x.leader(), a.Seq)
	if err := p.stopRaft(); err != nil {
		return p.tasks.Fail(err)
	}
	p.keeper.SetReplayed(x.floor()) // no leader may replace what the last run has applied
	empty := func(d *raftlog.Disk) error {
		// The log may have grown until Raft stopped. If it has reached a, the leader may have
		// counted the entries after a toward a majority.
		if reached, err := d.Reaches(a); reached || err != nil {
			return err
		}
		return p.keeper.EmptyLog(d, a)
	}
	err := p.cfg.Store.Insist(p.ctx, func() error { return p.homes.WithDisk(empty) })
	if err == nil || errors.Is(err, raftlog.ErrSigned) {
		err = p.startRaft(false)
	}
	if p.homes.UnlessLost(err) != nil && p.ctx.Err() == nil {
		return p.tasks.Fail(err)
	}
	p.log.Info("caught up with the leader's log", "entry", a.Seq)
	return err
}
