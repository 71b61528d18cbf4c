package raftpath

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/reserve"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/watch"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A run is Raft in one group, with the rules for what may reach it. It never replaces an entry that
// this node has applied. It cannot start or stop itself: only the Path does that, under its life lock.

// runParts is what a run uses of its Path.
type runParts struct {
	id        string
	cfg       *Config
	log       *slog.Logger
	owner     runOwner
	tasks     *tasks.Runner
	state     *apply.State
	keeper    *raftlog.Keeper
	gauges    *watch.Gauges
	stamps    *watch.Timestamps
	debts     *debts
	reserve   *reserve.Reserve
	inspector Inspector

	// These are for the run's proposer.
	check   propose.Check
	cramped func() bool
	tamper  *atomic.Pointer[func() *wire.Result]
}

// runOwner is the Path as a run sees it.
type runOwner interface {
	Running() *run
	Dismiss(*run)
	Resettable() bool
	StandingOf(id string) (wire.Standing, error)
	HeardCommit(index, applied uint64)
	Lags(applied uint64) bool

	// These are for groups that change without attestation: see standalone.go.
	Closing(entry []byte) (next wire.PlainGroup, ok bool)
	EnterPlain(next wire.PlainGroup)
}

// run is one run of raft in a group, between a start and a stop.
type run struct {
	runParts

	starved      atomic.Bool // the last entries were refused for want of disk space
	snapshotting atomic.Bool // the snapshot that a purge has asked for is not finished

	group Group
	began time.Time
	r     *raft.Raft    // set before ready is closed
	ready chan struct{} // raft's goroutines run before NewRaft has returned
	t     *transport.Transport
	disk  *raftlog.Disk
	quit  chan struct{}
	idle  chan struct{} // closed when nothing proposed here is under way any more
	ended chan struct{} // closed when raft has shut down
	wg    sync.WaitGroup
	lead  *propose.Proposer
	led   leadership
	rests chan rest // asks watchLeadership to stop serving: see HandOver

	commits commits
	cutter  cutter
	window  window
	senders senders
	out     shutOut
	early   *early // guarded by the transport's serial lock

	noticed time.Time // of the last commit notice; only the state machine's goroutine uses it

	confirming peerset.Tally // heartbeats for reads that each follower has not answered

	// cursor is the last entry that raft has delivered. The state may be ahead of it,
	// from the sync stream or a replay, or behind it, after it was lost.
	cursor atomic.Pointer[wire.Anchor]
	closed atomic.Bool // the group's last entry is applied
	level  atomic.Bool // all that was committed has once been applied
	forked sync.Once   // it has been said that a leader has another log
}

// raft is raft once it has been made; nil before.
func (x *run) raft() *raft.Raft {
	select {
	case <-x.ready:
		return x.r
	default:
		return nil
	}
}

// floor is the raft index up to which no leader may replace entries.
func (x *run) floor() uint64 { return max(x.cursor.Load().Index, x.keeper.Replayed()) }

// mayReplace reports whether the entries from an index on are neither applied nor committed.
func (x *run) mayReplace(from uint64) bool {
	return x.raft() != nil && from > max(x.floor(), x.r.CommitIndex())
}

// kept is the floor for a leader's messages. A fixed leader never has a reason to replace an entry.
func (x *run) kept() uint64 {
	if x.fixedLeader() != "" {
		return max(x.floor(), x.r.LastIndex())
	}
	return x.floor()
}

// soleTimeout replaces Raft's timeouts in a group of one voter. That voter has no contact to check,
// and keepStanding starts its elections, so shorter timers would only wake an idle node.
const soleTimeout = time.Minute

func (x *run) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	t := x.cfg.Timing
	if len(x.group.Voters) == 1 {
		t.Heartbeat, t.Election, t.Lease = soleTimeout, soleTimeout, soleTimeout
	}
	c.LocalID = raft.ServerID(x.id)
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout, c.CommitTimeout = t.Heartbeat, t.Election, t.Lease, t.CommitTimeout
	c.SnapshotInterval, c.SnapshotThreshold, c.TrailingLogs = t.SnapshotInterval, t.SnapshotThreshold, t.TrailingLogs
	c.NoLegacyTelemetry = true
	c.NoSnapshotRestoreOnStart = true
	c.Logger = raftLogger(x.log)
	return c
}

// startRaft starts raft from the group's directory; the caller holds life.
func (p *Path) startRaft(fresh bool) error {
	d, err := p.homes.OpenDisk(p.homes.Latest().Dir)
	if err != nil {
		return err
	}
	x := &run{runParts: p.runParts(), group: p.Group(), began: time.Now(), disk: d,
		quit: make(chan struct{}), idle: make(chan struct{}), ended: make(chan struct{}),
		ready: make(chan struct{}), rests: make(chan rest)}
	x.led.heard = x.began
	if x.led.fixed, err = d.StoredLeader(x.group.Leader != nil); err != nil {
		return errors.Join(err, d.Close())
	}
	fixed := x.led.fixed
	if !fresh || fixed != "" {
		x.group.Shunned, x.group.First = nil, ""
	}
	x.cursor.Store(new(d.Anchors.Get()))
	x.t = transport.New(p.cfg.Host, x.guard(), p.cfg.Timing.RPC, 2*p.cfg.Timing.CatchUp, x.group.tag())
	x.t.Barred, x.t.Canvass, x.t.Commit = x.bars, x.canvass, x.trueCommit
	x.t.Fast = p.cfg.UnsafeFastPath
	d.Attach(x.t.Ctx, x.group.Voters, x.mayReplace)
	x.lead = x.connectProposer()
	x.cutter.due = make(chan uint64, 1)
	x.r, err = raft.NewRaft(x.raftConfig(), &fsm{x}, d.Logs, d.Keys, d.Anchors, x.t)
	if err != nil {
		x.t.Shut()
		return errors.Join(fmt.Errorf("start raft: %w", err), d.Close())
	}
	p.watchLeaders(x.r)
	close(x.ready)
	p.mu.Lock()
	p.run = x
	p.mu.Unlock()
	x.wg.Go(func() {
		defer close(x.idle)
		x.watchLeadership()
	})
	x.wg.Go(func() { d.Scrub(x.t.Ctx) })
	x.wg.Go(x.cutBySize)
	if fixed != "" || len(x.group.Voters) == 1 {
		x.wg.Go(x.keepStanding)
	} else if fresh && x.first() == p.id {
		x.wg.Go(x.standFirst)
	}
	return nil
}

// first is who stands for election without waiting for a timeout.
func (x *run) first() string {
	if slices.Contains(x.group.Voters, x.group.First) {
		return x.group.First
	}
	return x.group.Voters[0]
}

// standFirst calls an election as soon as a majority has started this group.
func (x *run) standFirst() {
	started := make(chan struct{}, len(x.group.Voters))
	for _, id := range x.group.Voters {
		if id != x.id {
			x.tasks.Spawn(func() { x.awaitStart(id, started) })
		}
	}
	for range len(x.group.Voters) / 2 {
		select {
		case <-started:
		case <-x.quit:
			return
		}
	}
	unopposed := x.r.CurrentTerm() <= 1 // a group begins in term 1
	if unopposed && x.leader() == "" && x.r.State() == raft.Follower {
		_ = x.standNow(x.id) // raft has stopped
	}
}

// awaitStart reports when a voter runs this group, unless an election timeout passes first.
func (x *run) awaitStart(id string, started chan<- struct{}) {
	for time.Since(x.began) < x.cfg.Timing.Election && x.leader() == "" {
		if s, err := x.owner.StandingOf(id); err == nil && s.Raft && s.Group == x.t.Tag {
			started <- struct{}{}
			return
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-x.quit:
			return
		}
	}
}

// standNow has raft stand for election at once, as after a timeout.
func (x *run) standNow(from string) error {
	x.t.Serial.Lock()
	defer x.t.Serial.Unlock()
	_, err := x.t.Ask(&raft.TimeoutNowRequest{RPCHeader: transport.Header(from)})
	return err
}

// forgetWinner clears a candidate's leader. If a node loses the election that standNow began,
// Raft notes the winner but stays a candidate until its timeout. Should the winner fail before
// that, Raft would refuse every vote for good. A second TimeoutNow clears the leader. It also
// prolongs the candidacy, so a winner that is still heard is kept.
func (x *run) forgetWinner() {
	x.t.Serial.Lock()
	defer x.t.Serial.Unlock()
	if x.r.State() != raft.Candidate || time.Since(x.r.LastContact()) < x.cfg.Timing.Heartbeat/2 {
		return
	}
	if _, leader := x.r.LeaderWithID(); leader != "" && string(leader) != x.id {
		_, _ = x.t.Ask(&raft.TimeoutNowRequest{RPCHeader: transport.Header(x.id)}) // the vote then fails too
	}
}

// stopRaft stops raft and everything that waits for it; the caller holds life.
func (p *Path) stopRaft() error {
	var x *run
	p.state.WithoutOrdering(func() { // a commit notice calls OnApplied from a goroutine of the host
		p.mu.Lock()
		x = p.run
		p.run, p.heard, p.pending = nil, 0, nil
		p.mu.Unlock()
	})
	if x == nil {
		return nil
	}
	close(x.quit)
	select { // so that entries under way usually get their answers, instead of an unknown outcome
	case <-x.idle:
	case <-time.After(time.Second):
	}
	x.t.Shut()
	err := x.r.Shutdown().Error()
	close(x.ended)
	x.wg.Wait()
	return errors.Join(err, x.disk.Close())
}

// leader is who raft thinks leads; empty when unknown.
func (x *run) leader() string {
	_, id := x.r.LeaderWithID()
	return string(id)
}

// leads reports whether this node leads, and in which term. The term cannot
// have changed between the two readings of it.
func (x *run) leads() (term uint64, ok bool) {
	term = x.r.CurrentTerm()
	ok = x.r.State() == raft.Leader && x.r.CurrentTerm() == term
	return term, ok
}

// seqAt is the number of the last entry up to a raft index, but at least that of the cursor.
func (x *run) seqAt(index uint64) (uint64, error) {
	at := *x.cursor.Load()
	for ; index > at.Index; index-- {
		if numbered, err := x.numbered(index); err != nil {
			return 0, err
		} else if numbered {
			at.Seq++
		}
	}
	return at.Seq, nil
}

// hasDelivered reports whether Raft has delivered all entries up to an index. Unlike seqAt it
// stops at the first one that is missing, because it is polled while a long log is replayed.
func (x *run) hasDelivered(index uint64) (bool, error) {
	for at := x.cursor.Load().Index; index > at; index-- {
		if numbered, err := x.numbered(index); numbered || err != nil {
			return false, err
		}
	}
	return true, nil
}

// numbered reports whether the entry at a raft index is one for the state machine.
func (x *run) numbered(index uint64) (bool, error) {
	var l raft.Log
	err := x.disk.Logs.GetLog(index, &l)
	_, closing := x.owner.Closing(l.Data)
	return l.Type == raft.LogCommand && !closing, err
}

// termAt is the term of an entry of the log.
func (x *run) termAt(index uint64) (uint64, error) {
	if at := x.cursor.Load(); at.Index == index {
		return at.Term, nil
	}
	var l raft.Log
	err := x.disk.Logs.GetLog(index, &l)
	return l.Term, err
}
