package raftpath

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
)

// A run of Raft has one proposer, which serves only while this node leads.

// watchLeadership serves while this node leads.
func (x *run) watchLeadership() {
	var cancel context.CancelFunc
	var done chan struct{}
	begin := func() {
		ctx, stop := context.WithCancel(x.tasks.Ctx)
		cancel, done = stop, make(chan struct{})
		go func() {
			defer close(done)
			x.lead.Serve(ctx)
		}()
	}
	end := func() {
		if cancel != nil {
			cancel()
			<-done
			cancel = nil
		}
	}
	defer end()
	for {
		select {
		case leading := <-x.r.LeaderCh():
			if end(); leading {
				begin()
			}
		case r := <-x.rests:
			end()
			close(r.begun)
			if !<-r.resume {
				continue
			}
			if _, ok := x.leads(); ok {
				begin()
			}
		case <-x.quit:
			return
		}
	}
}

// settled reports whether this node leads in term, has committed an entry of
// it and applied all up to there.
func (x *run) settled() (term uint64, ok bool) {
	term, ok = x.leads()
	if !ok {
		return term, false
	}
	commit := x.r.CommitIndex()
	at, err := x.termAt(commit)
	if err != nil || at != term {
		return term, false
	}
	level, err := x.hasDelivered(commit)
	return term, err == nil && level && x.state.At().Seq >= x.cursor.Load().Seq
}

func (x *run) hurried() bool { return x.cfg.Hurried != nil && x.cfg.Hurried() }

// connectProposer connects a proposer to this run.
func (x *run) connectProposer() *propose.Proposer {
	cfg := x.cfg
	return propose.New(propose.Config{
		Raft:      raftView{x},
		State:     x.state,
		Voters:    len(x.group.Voters),
		Log:       x.log,
		Check:     x.check,
		Ticker:    cfg.Ticker,
		RawStamps: cfg.RawStamps,
		Room:      x.roomToLead,
		Cramped:   x.cramped,
		Reserve:   x.reserve,
		Hurried:   x.hurried,
		PieceCost: x.gauges.PieceCost,
		Tamper:    x.tamper,
		Clock:     cfg.Clock,
		Careful:   func() bool { return x.owner.Resettable() && x.overdrawn(debtor{id: x.id}) },
		Encode: func(stamp machine.Stamp, actions [][]byte) []byte {
			return cfg.Encode(0, cfg.Epoch(), stamp, actions)
		},
	})
}

// raftView is a run as its proposer sees it.
type raftView struct{ x *run }

func (v raftView) Leader() string          { return v.x.leader() }
func (v raftView) Closed() bool            { return v.x.closed.Load() }
func (v raftView) Settled() (uint64, bool) { return v.x.settled() }
func (v raftView) Release()                { v.x.release() }

func (v raftView) RoundTrip(followers int) time.Duration { return v.x.t.Trips.ToReach(followers) }

func (v raftView) Apply(entry []byte) raft.ApplyFuture {
	return failAfter(v.x.ended, v.x.r.Apply(entry, v.x.cfg.Timing.Heartbeat))
}
