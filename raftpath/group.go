package raftpath

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/align"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Group is one Raft group: fixed voters that continue the log from a base. A reset or
// a change of the voters ends it, and the next one starts with a log, terms and votes of
// its own. So no damage that a Byzantine leader does to Raft outlasts its group.
type Group struct {
	Epoch, Generation uint64
	Size              uint64   // of the decision log at the base
	Root              [32]byte // of the decision log at the base
	Voters            []string // peer ids; a node that is not among them only follows
	Holders           []string // nodes that have the entries up to the base
	First             string   // stands for election at once; may be empty
	Shunned           []string // get no vote for ten election timeouts
	// Signed and SignedRoot are the last head that this node has signed in the epoch, or zero.
	// After a repair of its state, it has those entries only in Raft's log.
	Signed     uint64
	SignedRoot [32]byte
	// Leader is called when the state has reached the base. It names the only voter that leads
	// in this group, where First and Shunned then do not apply. If it is nil or names nobody,
	// Raft elects. The result is stored with the group.
	Leader func() (string, error)
}

func (g Group) id() wire.GroupID { return wire.GroupID{Epoch: g.Epoch, Generation: g.Generation} }

func (g Group) compare(o Group) int { return g.id().Compare(o.id()) }

func (g Group) target() align.Target {
	return align.Target{Base: g.base(), Voters: g.Voters, Holders: g.Holders}
}

func (g Group) base() wire.LogHead { return wire.LogHead{Size: g.Size, Root: g.Root} }

// tag tells apart the groups that two starts of one generation lead to. An epoch's first
// group has only one possible base.
func (g Group) tag() wire.Tag {
	b := binary.BigEndian.AppendUint64(nil, g.Epoch)
	if g.Generation > 0 {
		b = append(binary.BigEndian.AppendUint64(b, g.Generation), g.Root[:]...)
	}
	sum := sha256.Sum256(b)
	return wire.Tag(sum[:])
}

func (g Group) dirName() string { return fmt.Sprintf("raft-%d-%d-%x", g.Epoch, g.Generation, g.tag()) }

// Group is the group that this node is in or follows. Before the first [Path.Begin] only
// its epoch and generation are known, from the directory; the epoch is 0 without one.
func (p *Path) Group() Group {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.group
}

func (p *Path) votes() bool { return p.isVoter(p.id) }

func (p *Path) isVoter(id string) bool { return slices.Contains(p.Group().Voters, id) }

// Begin ends the present group, brings the state to the base of g and starts g. It revokes
// entries above the base, and fetches missing ones until ctx ends. Call it after every
// start too: for the group that this node is in it revokes nothing, and for an earlier one
// it does nothing. If the base contradicts final state the node halts with [CodeContradicted].
func (p *Path) Begin(ctx context.Context, g Group) error {
	p.life.Lock()
	defer p.life.Unlock()
	if p.ctx.Err() != nil {
		return wire.ErrStopped
	}
	g.Voters = slices.Sorted(slices.Values(g.Voters))
	if order := g.compare(p.Group()); order < 0 || order == 0 && p.begun {
		return nil
	}
	p.keeper.Remind(wire.LogHead{Size: g.Signed, Root: g.SignedRoot})
	if g.id().Compare(p.homes.Latest().Group) == 0 {
		return p.resume(g)
	}
	if leader := p.leaderNow(); g.Generation == 0 && slices.Contains(g.Voters, leader) {
		g.First = leader // a change of the voters is no reason to change the leader
	}
	base, err := p.moveTo(ctx, g)
	if err != nil {
		return err
	}
	return p.enter(g, base)
}

// resume starts Raft again in the group whose directory this node has. The caller holds life.
func (p *Path) resume(g Group) error {
	p.setGroup(g)
	if err := p.homes.Recall(); err != nil {
		return err
	}
	if p.homes.Latest().Name != g.dirName() || !p.homes.Latest().Usable() {
		p.log.Warn("this node cannot vote in the present Raft group, and follows the attested log until the next one",
			"directory", p.homes.Latest().Name)
	} else if p.votes() {
		if err := p.homes.UnlessLost(p.startRaft(false)); err != nil {
			return err
		}
	}
	p.begun = true
	return nil
}

// moveTo stops Raft and brings the state to the base of g, whose entry number it returns.
// The caller holds life.
func (p *Path) moveTo(ctx context.Context, g Group) (base uint64, err error) {
	if g.Generation > 0 {
		p.orphans = append(p.orphans, p.orphaned()...)
	}
	if err := p.leaveRaft(); err != nil {
		return 0, err
	}
	p.begun = false
	p.setGroup(g)
	return p.aligner.Align(ctx, g.target())
}

// enter makes the directory of a new group and starts Raft in it. The caller holds life.
func (p *Path) enter(g Group, base uint64) error {
	p.base.Store(base)
	if p.votes() {
		if err := p.cfg.Store.Insist(p.ctx, func() error { return p.makeHome(g, base) }); err != nil {
			return err
		}
		if err := p.startRaft(true); err != nil {
			return err
		}
	}
	p.begun = true
	p.log.Info("a Raft group begins", "epoch", g.Epoch, "generation", g.Generation, "after_entry", base, "voters", len(g.Voters))
	orphans := slices.DeleteFunc(p.orphans, func(o orphan) bool { return o.seq <= base && p.state.Holds(o.seq, o.entry) })
	if len(orphans) > 0 {
		p.tasks.Spawn(func() { p.resubmit(orphans) })
	}
	p.orphans = nil
	return nil
}

func (p *Path) setGroup(g Group) {
	p.mu.Lock()
	p.group = g
	p.mu.Unlock()
	p.fetcher.WakeFollower()
}

// leaveRaft stops Raft and ends what waits for its leader. The caller holds life.
func (p *Path) leaveRaft() error {
	err := p.stopRaft()
	p.hear("", 0)
	p.calls.KeepOnly("")
	p.submitter.Waits.Restart()
	p.fetcher.WakeFollower()
	return err
}

// Abandon is for a node whose log a quorum contradicts. It leaves its group, revokes what
// is not final, and follows the attested log until the next [Path.Begin].
func (p *Path) Abandon() {
	p.life.Lock()
	defer p.life.Unlock()
	p.abandon()
}

func (p *Path) abandon() {
	if p.ctx.Err() != nil {
		return
	}
	p.log.Warn("this node has missed a reset, or its log is not the attested one: it drops what is not final, and follows the others until a later Raft group begins here")
	p.aligner.Missing.Clear() // the attested log has replaced that base
	err := errors.Join(p.leaveRaft(), p.homes.Recall())
	p.state.Applying.Lock()
	defer p.state.Applying.Unlock()
	if err = errors.Join(err, p.state.Revoke(0)); err != nil {
		p.Halt(err)
	}
}

// Force appends one entry that no Raft group has ordered, and makes it final and durable:
// the record of a recovery, on which the surviving voters have agreed. It first ends the
// present group and brings the state to the base of g, as [Path.Begin] does. It starts no
// group, and does nothing if the entry is there already. check sees the state after the
// entry: if it errs, the entry is dropped.
func (p *Path) Force(ctx context.Context, g Group, entry []byte, check func(machine.Tx) error) error {
	p.life.Lock()
	defer p.life.Unlock()
	if p.Group().Epoch > g.Epoch { // the sync stream was faster
		return p.cfg.Store.ViewFinal(check)
	}
	p.orphans = append(p.orphans, p.orphaned()...)
	if err := p.leaveRaft(); err != nil {
		return err
	}
	p.begun = true // the present group does not start again
	base, err := p.aligner.Align(ctx, g.target())
	if err != nil {
		return err
	}
	p.state.Applying.Lock()
	defer p.state.Applying.Unlock()
	if seq, _ := p.Applied(); seq == base {
		_, err = p.state.Apply([][]byte{entry}, apply.Rules{Check: func(tx machine.Tx, _ apply.Position) error {
			return check(tx)
		}})
	} else if !p.state.Holds(base+1, entry) {
		err = machine.Refuse(CodeContradicted, "make the record again from all survivors", "this node's attested log continues after entry %d", base)
	}
	if err != nil {
		return err
	}
	p.state.FinalizeEntry(base + 1)
	return p.cfg.Store.Flush(ctx)
}

// shunFor is for how many election timeouts a stopped leader gets no vote.
const shunFor = 10

func (x *run) shuns(id string) bool {
	return slices.Contains(x.group.Shunned, id) && time.Since(x.began) < shunFor*x.cfg.Timing.Election
}

// bars reports whether a voter gets no vote, and its higher term unseats nobody. After a
// reset the first candidate has one election timeout to itself.
func (x *run) bars(id string) bool {
	g := x.group
	return x.shuns(id) || g.Generation > 0 && g.First != "" && id != g.First && time.Since(x.began) < x.cfg.Timing.Election
}

// MissingBase returns the size of the decision log from which [Path.Begin] or [Path.Force] must
// continue, and for how long no node has sent the entries up to it. Both are 0 if none are missing.
func (p *Path) MissingBase() (size uint64, missing time.Duration) {
	return p.aligner.MissingBase()
}

// Replay applies this node's own Raft log above the store, up to a head that it has signed
// or seen attested, without waiting for a leader. Call it after a restart, before
// [Path.Begin]. It reports whether the log contains the head now.
func (p *Path) Replay(size uint64, root [32]byte) (bool, error) {
	p.life.Lock()
	defer p.life.Unlock()
	return p.homes.Replay(wire.LogHead{Size: size, Root: root})
}

// makeHome makes the directory of a group that continues after entry base. The caller holds life.
func (p *Path) makeHome(g Group, base uint64) error {
	return p.homes.MakeHome(g.dirName(), g.base(), base, g.Leader)
}

// recallLater applies forgotten entries again once the node has caught up. Call it at intervals.
func (p *Path) recallLater() {
	if !p.keeper.HasForgotten() || !p.life.TryLock() {
		return
	}
	defer p.life.Unlock()
	if err := p.homes.Recall(); err != nil && p.ctx.Err() == nil {
		p.log.Warn("entries that this node has signed could not be applied again", "err", err)
	}
}

// makesDumps reports whether this node votes, or did before a restart and is still replaying.
func (p *Path) makesDumps() bool {
	g := p.Group()
	return slices.Contains(g.Voters, p.id) || len(g.Voters) == 0 && g.Epoch > 0
}

// dismiss stops a run of Raft that cannot continue, unless it has stopped already.
func (p *Path) dismiss(x *run) {
	p.life.Lock()
	defer p.life.Unlock()
	if p.running() != x {
		return
	}
	if err := p.leaveRaft(); err != nil {
		p.Halt(err)
	}
}
