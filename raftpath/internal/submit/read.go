package submit

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A linearizable read asks the leader for its last committed entry, and waits until that is applied here.

// Reads finds the index that a linearizable read must wait for.
type Reads struct {
	ID        string
	State     *apply.State
	Tasks     *tasks.Runner
	Calls     *LeaderCalls
	Election  time.Duration
	LeaderNow func() string
	Confirmed func() (uint64, error) // the committed entry, once a majority has confirmed that this node leads

	local  rounds // confirmations, where this node leads
	remote rounds // questions to the leader, where it does not
}

// index asks the leader, which may be this node.
func (r *Reads) index(ctx context.Context) (uint64, error) {
	if r.LeaderNow() == r.ID {
		return r.LeaderIndex(ctx)
	}
	return r.remote.join(ctx, r.Tasks.Spawn, func() (uint64, error) {
		leader := r.LeaderNow()
		if leader == "" || leader == r.ID {
			return 0, machine.Refuse(wire.CodeNoLeader, "try again", "no other node is known to lead")
		}
		index, err := r.ask(leader)
		if again, _ := retry(err); !again { // a leader's word must not end a read
			err = machine.Refuse(wire.CodeNotReady, "try again", "the leader refuses a read with %.64q", wire.CodeOf(err))
		}
		return index, err
	})
}

func (r *Reads) ask(leader string) (uint64, error) {
	reply, err := r.Calls.Call(leader, []byte{wire.AskRead})
	if err != nil {
		return 0, err
	}
	x := wire.NewReader(reply)
	index := x.Position()
	return index, x.End()
}

// LeaderIndex is the index for reads that began before the call, where this
// node leads.
func (r *Reads) LeaderIndex(ctx context.Context) (uint64, error) {
	return r.local.join(ctx, r.Tasks.Spawn, r.Confirmed)
}

// ReadIndex returns when this node has applied all that was committed before the call.
func (r *Reads) ReadIndex(ctx context.Context) error {
	for pause := tasks.AgainFirst; ; pause = min(2*pause, tasks.AgainMost) {
		if err := r.Tasks.Fatal(); err != nil {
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
		case <-r.Tasks.Ctx.Done():
			return gaveUp(false, wire.ErrStopped)
		}
	}
}

// awaitEntry waits for an entry that the leader has named. A reset may drop it, so the
// caller asks again after a while.
func (r *Reads) awaitEntry(ctx context.Context, seq uint64) error {
	ctx, cancel := context.WithTimeout(ctx, r.Election)
	defer cancel()
	return r.State.Wait(ctx, seq, 0)
}
