package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A linearizable read asks the leader for its last committed entry, and waits until that is applied here.

// readIndexes finds the index that a linearizable read must wait for.
type readIndexes struct {
	id        string
	state     *apply.State
	tasks     *tasks.Runner
	calls     *leaderCalls
	Election  time.Duration
	leaderNow func() string
	confirmed func() (uint64, error) // the committed entry, once a majority has confirmed that this node leads

	local  rounds // confirmations, where this node leads
	remote rounds // questions to the leader, where it does not
}

// index asks the leader, which may be this node.
func (r *readIndexes) index(ctx context.Context) (uint64, error) {
	if r.leaderNow() == r.id {
		return r.leaderIndex(ctx)
	}
	return r.remote.join(ctx, r.tasks.Spawn, func() (uint64, error) {
		leader := r.leaderNow()
		if leader == "" || leader == r.id {
			return 0, machine.Refuse(wire.CodeNoLeader, "try again", "no other node is known to lead")
		}
		index, err := r.ask(leader)
		if again, _ := retry(err); !again { // a leader's word must not end a read
			err = machine.Refuse(wire.CodeNotReady, "try again", "the leader refuses a read with %.64q", wire.CodeOf(err))
		}
		return index, err
	})
}

func (r *readIndexes) ask(leader string) (uint64, error) {
	reply, err := r.calls.callLeader(leader, []byte{wire.AskRead})
	if err != nil {
		return 0, err
	}
	x := wire.NewReader(reply)
	index := x.Position()
	return index, x.End()
}

// leaderIndex is the index for reads that began before the call, where this
// node leads.
func (r *readIndexes) leaderIndex(ctx context.Context) (uint64, error) {
	return r.local.join(ctx, r.tasks.Spawn, r.confirmed)
}

// ReadIndex returns when this node has applied all that was committed before the call.
func (r *readIndexes) ReadIndex(ctx context.Context) error {
	for pause := tasks.AgainFirst; ; pause = min(2*pause, tasks.AgainMost) {
		if err := r.tasks.Fatal(); err != nil {
			return wire.Halted(err)
		}
		index, err := r.index(ctx)
		if err == nil {
			err = r.awaitEntry(ctx, index)
		}
		if err == nil {
			return nil
		}
		if again, _ := retry(err); !again {
			return err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return gaveUp(false, err)
		case <-r.tasks.Ctx.Done():
			return gaveUp(false, wire.ErrStopped)
		}
	}
}

// awaitEntry waits for an entry that the leader has named. A reset may drop it, so the
// caller asks again after a while.
func (r *readIndexes) awaitEntry(ctx context.Context, seq uint64) error {
	ctx, cancel := context.WithTimeout(ctx, r.Election)
	defer cancel()
	return r.state.Wait(ctx, seq, 0)
}
