package raftpath

import (
	"encoding/binary"
	"errors"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// fsm is what raft delivers committed entries to.
type fsm struct{ run *run }

var (
	_ raft.FSM         = (*fsm)(nil)
	_ raft.BatchingFSM = (*fsm)(nil)
)

var errGroupEnded = machine.Refuse(CodeUnavailable, "ask again under the same id", "the Raft group has ended")

// Apply implements raft.FSM.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM. Each answer is an *apply.Outcome, an error,
// or nil for an entry that was applied before.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	x := f.run
	<-x.ready
	x.announce(logs[len(logs)-1])
	x.cutter.count(logs, cutBytes)
	answers := make([]any, len(logs))
	done, err := x.deliverInParts(logs, answers)
	x.chargeFor(logs, answers)
	if err != nil {
		x.closed.Store(true) // the cursor no longer counts raft's entries
	} else {
		err = errGroupEnded
	}
	for i := done; i < len(logs); i++ {
		answers[i] = err
	}
	return answers
}

// deliverInParts is deliver for at most [wire.MaxEntryBytes] at a time, so that the overlay's bound holds
// within a batch.
func (x *run) deliverInParts(logs []*raft.Log, answers []any) (done int, err error) {
	for end := 0; done == end && end < len(logs) && err == nil; {
		for size := 0; end < len(logs); end++ {
			if size += len(logs[end].Data); size > wire.MaxEntryBytes && end > done {
				break
			}
		}
		var n int
		n, err = x.deliver(logs[done:end], answers[done:end])
		done += n
	}
	return done, err
}

// deliver applies what the state lacks of logs, and returns how many of them belong to the group.
func (x *run) deliver(logs []*raft.Log, answers []any) (done int, err error) {
	if x.closed.Load() {
		return 0, nil
	}
	if err := x.lockWhenDeliverable(); err != nil {
		return 0, err
	}
	defer x.state.Applying.Unlock()
	var entries [][]byte
	for _, l := range logs {
		if _, closing := x.owner.Closing(l.Data); closing {
			break
		}
		entries = append(entries, l.Data)
	}
	at, state := *x.cursor.Load(), x.state.At()
	if x.endedAt(state) {
		return 0, errGroupEnded
	}
	for ; done < len(entries) && at.Seq+uint64(done) < state.Seq; done++ {
		if !x.state.Holds(at.Seq+uint64(done)+1, entries[done]) {
			return 0, x.diverge(logs[done].Index)
		}
	}
	last := logs[len(logs)-1].Index
	rules := apply.Rules{From: logs[done:], OneEpoch: true, Withhold: x.trueCommit(last) < last}
	rules.Staged = x.stamps.Judge(x.group.id(), len(x.group.Voters), logs[done:])
	outcomes, err := x.state.Apply(entries[done:], rules)
	if errors.As(err, new(apply.Disproven)) {
		return done, x.leave("the leader's entries cannot be applied", "index", logs[done].Index, "err", err)
	} else if err != nil {
		return done, err
	}
	for i := range outcomes {
		answers[done+i] = &outcomes[i]
	}
	if done += len(outcomes); done > 0 {
		x.cursor.Store(&wire.Anchor{Index: logs[done-1].Index, Term: logs[done-1].Term, Seq: at.Seq + uint64(done)})
		x.delivered(logs[:done], at.Seq)
		x.owner.Lags(logs[done-1].Index) // level again: forget since when it was not
	}
	if len(outcomes) > 0 && x.level.Load() && logs[done-1].Index >= x.r.CommitIndex() {
		x.gauges.Stamped(state.Stamp, outcomes[len(outcomes)-1].Stamp, x.cfg.Clock())
	}
	x.closeAfter(logs[done:])
	return done, nil
}

// endedAt reports whether a state is beyond the last entry of this group.
func (x *run) endedAt(state apply.Position) bool {
	return x.cfg.Provisional && state.Epoch > x.group.Epoch
}

// closeAfter ends the group if its last entry has come. rest are the entries after the applied ones.
func (x *run) closeAfter(rest []*raft.Log) {
	if len(rest) == 0 && !x.endedAt(x.state.At()) {
		return
	}
	x.closed.Store(true)
	if len(rest) == 0 {
		return
	}
	if next, ok := x.owner.Closing(rest[0].Data); ok {
		next.Epoch, next.Base = x.group.Epoch+1, x.cursor.Load().Seq
		x.tasks.Spawn(func() { x.owner.EnterPlain(next) })
	}
}

// lockWhenDeliverable takes the state's Applying lock once the state has reached the cursor and the
// overlay has room.
func (x *run) lockWhenDeliverable() error {
	for {
		x.state.Applying.Lock()
		select {
		case <-x.quit:
			x.state.Applying.Unlock()
			return errGroupEnded
		default:
		}
		if x.state.At().Seq >= x.cursor.Load().Seq && !x.state.OverlayFull() {
			return nil
		}
		x.state.Applying.Unlock()
		time.Sleep(tasks.AgainFirst)
	}
}

// diverge leaves a group whose log is not the attested one.
func (x *run) diverge(index uint64) error {
	return x.leave("Raft has committed another entry than the attested log has", "index", index)
}

// leave stops this run of Raft, and logs why.
func (x *run) leave(why string, args ...any) error {
	x.log.Error(why+": this node leaves the group until the next reset", args...)
	x.tasks.Spawn(func() { x.owner.Dismiss(x) })
	return errGroupEnded
}

// Snapshot implements raft.FSM: the number of the last delivered entry.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if f.run.closed.Load() {
		return nil, raft.ErrNothingNewToSnapshot
	}
	return fsmSnapshot{f.run, f.run.cursor.Load().Seq}, nil
}

// Restore implements raft.FSM. No snapshot ever reaches raft: see takeOffer.
func (*fsm) Restore(io.ReadCloser) error { return errors.New("snapshots hold no state") }

type fsmSnapshot struct {
	x   *run
	seq uint64
}

// Persist waits until the snapshot's entry is final, because the keeper refuses it before that.
func (s fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	state, ctx := s.x.state, s.x.t.Ctx
	err := state.Wait(ctx, 0, s.seq)
	if err == nil {
		_, err = sink.Write(binary.BigEndian.AppendUint64(nil, s.seq))
	}
	return err
}

func (fsmSnapshot) Release() {}
