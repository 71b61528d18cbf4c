package raftpath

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

// syncClient fetches the attested log from peers.
type syncClient struct {
	clientConfig
	sources sources
	wake    chan struct{} // of the follower
}

// clientConfig is what a client needs. raftpath.Config documents the fields of the same name.
type clientConfig struct {
	id     string
	Host   *p2p.Host
	Store  *store.Store
	Prover logVerifier
	Node   syncNode
	state  *apply.State
	keeper *raftlog.Keeper
	dumps  *dumps.Set
	tasks  *tasks.Runner
	log    *slog.Logger

	Members               func() []string
	Ticker                func(period time.Duration) (ticks <-chan time.Time, stop func())
	OnProgress            func(fetchProgress)
	OnReplaced, OnRevoked func()

	RPC          time.Duration // bounds the sending of a request
	FrameTimeout time.Duration // bounds the wait for any frame
}

// syncNode is the node that catches up, whose Raft may run meanwhile.
type syncNode interface {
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

// logVerifier is what a client needs of raftpath.Prover.
type logVerifier interface {
	Begin() error
	Known() uint64
	Lacking() time.Duration
	CheckLog(proof []byte, at machine.Checkpoint) error
	CheckState(proof []byte, sum store.Sum, state machine.Tx, entry []byte) error
}

// newClient returns a client that fetches nothing until it is asked to.
func newClient(cfg clientConfig) *syncClient {
	return &syncClient{clientConfig: cfg, wake: make(chan struct{}, 1)}
}

// fetchProgress is how far a catch-up is.
type fetchProgress struct {
	From    string // peer id
	Bytes   int64  // state fetched
	Of      int64  // upper bound of its size; 0 unknown
	Index   uint64 // position reached, as in raftpath.Head
	Target  uint64 // position that the peer last reported
	Done    bool
	Elapsed time.Duration
}

// CatchUp fetches from a peer, or else from another member, until this node is level with it.
func (c *syncClient) CatchUp(ctx context.Context, from string) (err error) {
	others := slices.DeleteFunc(c.others(), func(id string) bool { return id == from })
	c.tryEach(append([]string{from}, others...), func(from source) (bool, error) {
		failed := c.fetchSource(ctx, from, func(s fetchProgress) bool { return s.Done })
		if err = errors.Join(err, failed); failed == nil {
			err = nil
		}
		return failed != nil && ctx.Err() == nil && c.tasks.Fatal() == nil, failed
	})
	return err
}

// fetchToReplace asks each peer once, and reports whether this client's state can then replace that of old.
// A peer may claim that there is no more, so the two states decide that.
func (c *syncClient) fetchToReplace(ctx context.Context, old *apply.State) (enough bool) {
	c.tryEach(c.sources.order(c.others()), func(from source) (bool, error) {
		goal := old.Final()
		err := c.fetchSource(ctx, from, func(s fetchProgress) bool { return s.Done })
		at := c.state.At()
		enough = at.Seq >= goal || old.FinalDiffers(at)
		return !enough && ctx.Err() == nil && c.tasks.Fatal() == nil, err
	})
	return enough && c.tasks.Fatal() == nil
}
