package raftpath

import (
	"context"
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Codes of this package's refusals.
const (
	CodeNoLeader    = wire.CodeNoLeader    // no leader was found before the time was up; no honest one ordered anything
	CodeUnavailable = wire.CodeUnavailable // the outcome is not known: the action may or may not have been ordered
	CodeNotLeader   = wire.CodeNotLeader   // the node asked does not lead (any more)
	CodeTooLarge    = wire.CodeTooLarge    // an action above MaxActionBytes
	CodeHalted      = wire.CodeHalted      // the node has stopped applying after an error of its own
	CodeNotReady    = wire.CodeNotReady    // raft is stopped here for the moment
	CodeRemoved     = "removed"            // this node is no longer a voter
	CodeCompacted   = wire.CodeCompacted   // the entries asked for are no longer kept: fetch the state
	CodeDiverged    = wire.CodeDiverged    // another node computed another decision log
	CodeBootstrap   = "already_begun"      // the folder holds raft state already
	CodeStateBehind = "state_behind"       // the state is older than the raft log's start: fetch it
	CodeBusy        = wire.CodeBusy        // more actions wait here than the node takes
	CodeDiskFull    = store.CodeDiskFull

	CodeContradicted = wire.CodeContradicted // a quorum continues from another log than this node has stored
)

// Limits of batching.
const (
	MaxActionBytes = wire.MaxActionBytes // one action: 1 MiB
	MaxBatch       = wire.MaxBatch       // actions in one entry: 512
	MaxBatchBytes  = wire.MaxBatchBytes  // bytes of actions in one entry that holds more than one: 1 MiB
)

// Applier is the state machine (package fsm, behind an adapter). Its methods
// may be called for different entries at once, but Apply runs alone.
type Applier interface {
	// Prepare decodes an entry and does what can be done ahead of time,
	// reading the state before the entry's batch. It never fails: what is
	// wrong with an entry is decided in Apply.
	Prepare(tx machine.Tx, entry []byte) any
	// Apply applies a prepared entry inside the batch's transaction. An error or a panic
	// stops the node, unless the entry may be a faulty peer's.
	Apply(tx machine.Tx, prepared any) (Outcome, error)
	// Stamp reads an entry's stamp; false where Apply would take none from it.
	Stamp(entry []byte) (machine.Stamp, bool)
	// Next is the earliest stamp at which time alone has something to do.
	Next(tx machine.Tx) (machine.Stamp, bool, error)
	// Head is the number and stamp of the last applied entry; 0, 0 at first.
	Head(tx machine.Tx) (seq uint64, stamp machine.Stamp, err error)
}

// Checker is an Applier whose Prepare leaves checks that may run in parallel,
// such as one signature an action.
type Checker interface {
	Checks(prepared any) int
	Check(prepared any, i int)
}

// Checkpointer is an Applier that remembers the decision log's head at each
// entry. Followers of the sync stream then stop when theirs differs.
type Checkpointer interface {
	CheckpointAt(tx machine.Tx, seq uint64) (machine.Checkpoint, bool, error)
}

// Inspector is an Applier that tells what [Config].Provisional needs to know.
type Inspector interface {
	// Epoch is the voter epoch of a state. The entry that raises it is the last of its [Group].
	Epoch(tx machine.Tx) (uint64, error)
	// Actions are those of an entry, in the order of their answers; none if Apply rejects the entry as a whole.
	Actions(entry []byte) [][]byte
}

// Outcome is what one entry came to.
type Outcome = apply.Outcome

// Encode writes an entry: see package fsm.
type Encode func(generation, epoch uint64, stamp machine.Stamp, actions [][]byte) []byte

// Config is what a Path needs.
type Config struct {
	Host    *p2p.Host
	Store   *store.Store // the raft log lives in its folder
	Applier Applier
	Encode  Encode
	// Epoch is the voter epoch that new entries name; nil: 0.
	Epoch func() uint64
	// Clock is wall time for stamps; nil: the system's.
	Clock func() machine.Stamp
	// Ticker makes the tickers of periodic work, which a single node suspends while it is idle; nil: the system's.
	Ticker func(period time.Duration) (ticks <-chan time.Time, stop func())
	// RawStamps gives each entry the leader's clock even if that is before the last entry's
	// time. The Applier then decides whether time goes back.
	RawStamps bool
	// Members lists peers to catch up from and to send actions to while this
	// node runs no raft; nil: only those in raft's configuration.
	Members func() []string
	// Prover has state and entries proven that come over the sync stream; nil:
	// peers are believed.
	Prover Prover
	// Founders are whose word counts about this node's removal while its state
	// names no voters yet.
	Founders []string

	// Provisional keeps entries revocable until [Path.Finalize], and leaves it to the
	// caller to start each Raft group with [Path.Begin]. The Applier must be an [Inspector]
	// and a [Checkpointer]. Without a Prover entries are final at once all the same.
	Provisional bool
	// Check rules on an action from this node's own state, without waiting or charging
	// anybody: its first answer, a refusal, or neither if it should be ordered. refusal is
	// the leader's, or nil. With Check and an Inspector no leader's answer is trusted.
	Check func(action []byte, refusal error) (answer []byte, seq uint64, err error)

	// Admit rules on an action that another node has forwarded, before this one
	// orders it: a node that lies forwards anything. An answer with its entry's
	// number says that it was ordered before; nil: everything is ordered.
	Admit func(ctx context.Context, action []byte) (answer []byte, seq uint64, err error)

	// Remedy tells the actions that are ordered even if no voter's disk has room. The space for them is
	// divided into so many equal shares, of which the named one pays. shares is 0 for any other action.
	// Only an operator's remedies may use the last of the space.
	// Remedy must not wait, and need not verify the action. nil: there are no such actions.
	Remedy func(action []byte) (share string, shares int, operator bool)

	// OnStaged hears the outcomes of each batch, in order, after the transaction. A follower of
	// a fixed leader applies what it has synced, so they may not be committed yet, and
	// [store.Store.ViewOrdered] then lacks them. The log waits for it.
	OnStaged func([]Outcome)
	// OnApplied hears the same outcomes, in order, once they are committed. The log waits for it.
	OnApplied func([]Outcome)
	// OnFinal hears the same outcomes, in order, once they cannot be revoked.
	OnFinal func([]Outcome)
	// OnRevoking is called before applied entries are dropped, and OnRevoked afterwards.
	OnRevoking, OnRevoked func()
	// OnProgress hears how far a catch-up is.
	OnProgress func(Progress)
	// OnReplaced hears that a peer's state has taken the place of this node's,
	// before any entry is applied to it. The catch-up may yet fail.
	OnReplaced func()
	// OnFatal hears why this node has stopped applying, once. The caller
	// closes the Path and exits.
	OnFatal func(error)
	// OnRemoved hears, once, that this node has been removed: enough voters say
	// so, or, without Provisional, its own log does.
	OnRemoved func()

	// Links says whom this node reaches, for a member that calls [Path.StandingOf]. It may be nil.
	Links func() []byte

	// Hurried reports whether the voters attest every entry at once. A leader then makes fewer
	// and larger entries. It may be nil.
	Hurried func() bool

	// OnTransaction hears how long each transaction took that applied entries.
	OnTransaction func(took time.Duration)

	// Version is the build's, told to members that ask.
	Version string

	Timing Timing
	Logger *slog.Logger // nil: slog.Default

	// UnsafeFastPath takes heartbeats beside raft's main thread, as raft's own
	// transport does. Nodes then come to disagree about entries: package
	// jepsen sets it to show that it would notice. Nothing else may.
	UnsafeFastPath bool
}

// Timing holds the durations and thresholds of a Path; zero fields take the
// defaults of [DefaultTiming].
type Timing struct {
	Heartbeat     time.Duration // followers call an election after hearing nothing for this long
	Election      time.Duration
	Lease         time.Duration // a leader without a quorum for this long steps down; at most Heartbeat
	CommitTimeout time.Duration // how often a leader repeats its commit index
	RPC           time.Duration // bound of one raft message and its answer
	DiskStall     time.Duration // a log write or apply longer than this silences the node
	CatchUp       time.Duration // bound of one attempt to fetch state without any progress

	SnapshotInterval  time.Duration
	SnapshotThreshold uint64 // entries between two cuts of Raft's log
	TrailingLogs      uint64 // entries kept behind a cut, for followers
}

// DefaultTiming suits machines that stall for a second now and then.
var DefaultTiming = Timing{
	Heartbeat: 2 * time.Second, Election: 2 * time.Second, Lease: 2 * time.Second,
	CommitTimeout: 20 * time.Millisecond, RPC: 10 * time.Second, DiskStall: 8 * time.Second, CatchUp: 30 * time.Second,
	SnapshotInterval: 30 * time.Second, SnapshotThreshold: 16384, TrailingLogs: 8192,
}

// Role is what this node is in the raft plane now.
type Role string

// The roles.
const (
	Leader    Role = "leader"
	Follower  Role = "follower"
	Candidate Role = "candidate"
	Observer  Role = "observer" // runs no raft, follows the log
	Stopped   Role = "stopped"
)

// Status is a moment's view.
type Status struct {
	Role       Role
	Leader     string // peer id; empty when unknown
	Term       uint64
	Generation uint64
	Index      uint64 // as in [Head]
	Seq        uint64 // number of the last applied entry
	Stamp      machine.Stamp
	Voters     []string // of the present group, ascending
	CaughtUp   bool     // has a leader, and had applied all it knew of a moment ago
	Removed    bool     // this node has been removed
	Cramped    bool     // only remedies are ordered: too few voters' disks have room
	Fatal      error
}

// Progress is how far a catch-up is.
type Progress = catchup.Progress

// Head is a state's position. Index is one more than the number of its last entry, and so
// the same on all nodes; in data format 2 it was that entry's index in Raft's log. The
// state has it under the key "r/head", with Index and Term only.
type Head struct {
	Generation  uint64
	Index, Term uint64 // of the last applied entry
	Config      []byte // raft's configuration at Index, as raft encodes it
	ConfigIndex uint64
}

// Sender is who has signed an action, and who answers for them.
type Sender struct{ Operator, Actor string }
