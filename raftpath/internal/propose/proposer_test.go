package propose

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// These tests check that a proposer neither spins nor leaves an action unanswered.

// fakeNode is the Raft and the state of a proposer that proposes nothing.
type fakeNode struct {
	Raft
	State
	applied, final uint64
	due            machine.Stamp
	cost           time.Duration
	unhurried      bool
	trips          transport.Trips
}

func (n *fakeNode) Leader() string                        { return "" }
func (n *fakeNode) Closed() bool                          { return false }
func (n *fakeNode) RoundTrip(followers int) time.Duration { return n.trips.ToReach(followers) }
func (n *fakeNode) At() apply.Position                    { return apply.Position{Seq: n.applied} }
func (n *fakeNode) Final() uint64                         { return n.final }
func (n *fakeNode) NextDue() (machine.Stamp, bool, error) { return n.due, n.due > 0, nil }

func (n *fakeNode) newProposer() *Proposer {
	return New(Config{
		Raft:      n,
		State:     n,
		Voters:    4,
		Clock:     func() machine.Stamp { return machine.Stamp(time.Now().UnixMilli()) },
		Room:      func() store.Room { return store.Enough },
		Hurried:   func() bool { return !n.unhurried },
		PieceCost: func() time.Duration { return n.cost },
	})
}

// A tick that leaves something due must not be followed by the next at once.
func TestALeaderDoesNotSpinOnWhatATickLeavesDue(t *testing.T) {
	at := time.Now().Add(time.Hour).UnixMilli()
	node := &fakeNode{due: machine.Stamp(at)}
	for _, q := range []struct {
		name    string
		last    int64
		ticking bool
		wait    time.Duration
	}{
		{"not due yet", at - 1000, false, time.Second},
		{"due", at, false, 0},
		{"left due by a tick of its moment", at, true, TickAgain},
		{"left due by a later tick", at + 5, true, TickAgain},
		{"due soon after a tick", at - 10, true, 10 * time.Millisecond},
	} {
		p := node.newProposer()
		p.ticking, p.last = q.ticking, machine.Stamp(q.last)
		if got := p.untilDue(); got != q.wait {
			t.Errorf("%s: it waits %v, want %v", q.name, got, q.wait)
		}
	}
}

func TestWhoWaitsWhenTheNodeStopsLeadingIsToldThatNothingWasOrdered(t *testing.T) {
	q := new(fakeNode).newProposer()
	if err := q.Add(NewPending([]byte("early"))); code(err) != wire.CodeNotLeader {
		t.Errorf("before it serves: %v", err)
	}
	q.open(true)
	w := NewPending([]byte("waits"))
	if err := q.Add(w); err != nil {
		t.Fatal(err)
	}
	q.open(false)
	select {
	case r := <-w.Done:
		if code(r.Err) != wire.CodeNotLeader {
			t.Errorf("%v", r.Err)
		}
	default:
		t.Error("it still waits")
	}
	if q.queue.Length != 0 {
		t.Error("it is ordered at the next opportunity all the same")
	}
}

func TestAnErrorOfRaftSaysWhetherTheEntryMayBeOrdered(t *testing.T) {
	for err, want := range map[error]string{
		raft.ErrLeadershipLost:   wire.CodeUnavailable,
		raft.ErrRaftShutdown:     wire.CodeUnavailable,
		raft.ErrAbortedByRestore: wire.CodeUnavailable,
		raft.ErrNotLeader:        wire.CodeNotLeader,
		raft.ErrEnqueueTimeout:   wire.CodeNotLeader,
		nil:                      code(nil),
	} {
		if got := code(raftError(err)); got != want {
			t.Errorf("%v: got %s, want %s", err, got, want)
		}
	}
}
