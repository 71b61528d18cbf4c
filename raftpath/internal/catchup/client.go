package catchup

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A client installs what it fetches through the state and the keeper, and reaches Raft only through its node.

// Client fetches the attested log from peers.
type Client struct {
	Config
	Sources sources
	wake    chan struct{} // of the follower
}

// Config is what a client needs. raftpath.Config documents the fields of the same name.
type Config struct {
	ID     string
	Host   *p2p.Host
	Store  *store.Store
	Prover Verifier
	Node   Node
	State  *apply.State
	Keeper *raftlog.Keeper
	Dumps  *dumps.Set
	Tasks  *tasks.Runner
	Log    *slog.Logger

	Members               func() []string
	Ticker                func(period time.Duration) (ticks <-chan time.Time, stop func())
	OnProgress            func(Progress)
	OnReplaced, OnRevoked func()

	RPC          time.Duration // bounds the sending of a request
	FrameTimeout time.Duration // bounds the wait for any frame
}

// Node is the node that catches up, whose Raft may run meanwhile.
type Node interface {
	RaftRuns() bool
	// LatestVoters are those among whom the node counts f+1 alike.
	LatestVoters() []string
	// Overtaken reports whether the log is in an epoch that is known to have ended.
	Overtaken() bool
	// Heard takes a peer's report of the leader and the log's end. A queued one may be old.
	Heard(m wire.BeatFrame, queued bool)
	// Forked says that an installed state lacks entries that were applied. The caller holds Applying.
	Forked()
	// DropProvisional revokes all that is not final, because the attested log differs.
	DropProvisional()
}

// Verifier is what a client needs of raftpath.Prover.
type Verifier interface {
	Begin() error
	Known() uint64
	Lacking() time.Duration
	CheckLog(proof []byte, at machine.Checkpoint) error
	CheckState(proof []byte, sum store.Sum, state machine.Tx, entry []byte) error
}

// NewClient returns a client that fetches nothing until it is asked to.
func NewClient(cfg Config) *Client {
	return &Client{Config: cfg, wake: make(chan struct{}, 1)}
}

// Progress is how far a catch-up is.
type Progress struct {
	From    string // peer id
	Bytes   int64  // state fetched
	Of      int64  // upper bound of its size; 0 unknown
	Index   uint64 // position reached, as in raftpath.Head
	Target  uint64 // position that the peer last reported
	Done    bool
	Elapsed time.Duration
}

// CatchUp fetches from a peer, or else from another member, until this node is level with it.
func (c *Client) CatchUp(ctx context.Context, from string) (err error) {
	others := slices.DeleteFunc(c.Others(), func(id string) bool { return id == from })
	c.tryEach(append([]string{from}, others...), func(from Source) (bool, error) {
		failed := c.FetchSource(ctx, from, func(s Progress) bool { return s.Done })
		if err = errors.Join(err, failed); failed == nil {
			err = nil
		}
		return failed != nil && ctx.Err() == nil && c.Tasks.Fatal() == nil, failed
	})
	return err
}

// FetchToReplace asks each peer once, and reports whether this client's state can then replace that of old.
// A peer may claim that there is no more, so the two states decide that.
func (c *Client) FetchToReplace(ctx context.Context, old *apply.State) (enough bool) {
	c.tryEach(c.Sources.Order(c.Others()), func(from Source) (bool, error) {
		goal := old.Final()
		err := c.FetchSource(ctx, from, func(s Progress) bool { return s.Done })
		at := c.State.At()
		enough = at.Seq >= goal || old.FinalDiffers(at)
		return !enough && ctx.Err() == nil && c.Tasks.Fatal() == nil, err
	})
	return enough && c.Tasks.Fatal() == nil
}
