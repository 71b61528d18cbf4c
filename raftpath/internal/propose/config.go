package propose

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/reserve"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A proposer reaches Raft and the state only through what is declared here.

// Raft is the run of Raft in which a proposer works.
type Raft interface {
	// Leader is empty if none is known.
	Leader() string
	// Closed reports whether the group's last entry is applied.
	Closed() bool
	// Settled reports whether this node leads, and has applied everything up to a commit of its own term.
	Settled() (term uint64, ok bool)
	// Release shows clients the applied entries that are committed.
	Release()
	// Apply appends an entry.
	Apply(entry []byte) raft.ApplyFuture
	// RoundTrip is the time within which so many followers respond, or 0.
	RoundTrip(followers int) time.Duration
}

// State is what a proposer reads of the applied state.
type State interface {
	At() apply.Position
	Final() uint64
	Backlog() float64
	NextDue() (at machine.Stamp, ok bool, err error)
	Try(entry []byte) apply.Outcome
}

// Check is raftpath.Config.Check. It is nil at a node that cannot rule on actions itself.
type Check func(action []byte, refusal error) (answer []byte, seq uint64, err error)

// Config is what a proposer needs.
type Config struct {
	Raft    Raft
	State   State
	Reserve *reserve.Reserve
	Voters  int
	Log     *slog.Logger

	Encode    func(stamp machine.Stamp, actions [][]byte) []byte
	Check     Check
	Clock     func() machine.Stamp
	Ticker    func(period time.Duration) (ticks <-chan time.Time, stop func())
	RawStamps bool // an entry gets the clock's time even if that goes back

	Room      func() store.Room    // of this node's disk, or of a quorum's if that is less
	Cramped   func() bool          // no other leader would have more room
	Hurried   func() bool          // the voters attest each entry at once
	Careful   func() bool          // this leader has used up its allowance for unpaid actions
	PieceCost func() time.Duration // of a write or an apply on this node

	// Tamper runs before actions are proposed, and may answer them instead. Only tests store a function in it.
	Tamper *atomic.Pointer[func() *wire.Result]
}
