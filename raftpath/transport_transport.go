package raftpath

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These are Raft's outgoing calls. The guard sees the term of each reply before Raft does.

// transport is raft's transport for one run of raft: its messages go through
// the guard and over streams of package p2p.
type transport struct {
	self    string
	host    *p2p.Host
	guard   *guard.Guard
	barred  func(id string) bool         // whose higher term unseats nobody; nil: nobody
	canvass func(ask func() error) error // may suppress or repeat a request for a vote
	commit  func(index uint64) uint64    // how much of a commit index a majority is known to have
	trips   trips
	rpc     chan raft.RPC
	timeout time.Duration
	offered time.Duration // how long an offer may take
	tag     wire.Tag      // ends every request
	muted   atomic.Bool   // says and hears nothing, as while its disk hangs
	fast    bool          // tests: expose the heartbeat fast path
	beat    atomic.Pointer[func(raft.RPC)]

	ctx  context.Context
	stop context.CancelFunc

	serial waitlock.Mutex // what reaches raft, one at a time, with the guard's ruling

	mu   sync.Mutex
	pool map[string][]*p2p.Stream
	live map[*p2p.Stream]bool
}

var (
	_ raft.Transport   = (*transport)(nil)
	_ raft.WithPreVote = (*transport)(nil)
)

// newTransport returns a group's transport. timeout bounds a message, and offered an offer. Set Commit before use.
func newTransport(host *p2p.Host, g *guard.Guard, timeout, offered time.Duration, group wire.Tag) *transport {
	x := &transport{self: host.ID(), host: host, guard: g, rpc: make(chan raft.RPC), timeout: timeout, offered: offered,
		tag:  group,
		pool: map[string][]*p2p.Stream{}, live: map[*p2p.Stream]bool{}}
	x.canvass = func(ask func() error) error { return ask() }
	x.ctx, x.stop = context.WithCancel(context.Background())
	return x
}

// shut ends every exchange. raft never sees a Close method: it would call it.
func (t *transport) shut() {
	t.stop()
	t.resetAll()
}

// mute silences this node towards the other voters, and back.
func (t *transport) mute(on bool) {
	if t.muted.Swap(on) != on && on {
		t.resetAll()
	}
}

// stopped reports whether the transport is shut or muted.
func (t *transport) stopped() bool { return t.ctx.Err() != nil || t.muted.Load() }

// Consumer implements raft.Transport.
func (t *transport) Consumer() <-chan raft.RPC { return t.rpc }

// LocalAddr implements raft.Transport: an address is a peer id.
func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.self) }

// EncodePeer implements raft.Transport.
func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

// DecodePeer implements raft.Transport.
func (t *transport) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler drops raft's fast path (hashicorp/raft issue 695): it
// would change term and state beside the main thread, and nodes then disagree
// about entries. Heartbeats queue behind log writes instead.
func (t *transport) SetHeartbeatHandler(f func(raft.RPC)) {
	if t.fast && f != nil {
		t.beat.Store(&f)
	}
}

// TimeoutNow implements raft.Transport: leadership is not transferred.
func (t *transport) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse) error {
	return errors.New("leadership is not transferred")
}

// header names the authenticated peer; nothing of it travels.
func header(id string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(id)}
}

// message is the wire form of an AppendEntries, cut to what one frame takes.
// raft reads back from a how many entries went out.
func message(a *raft.AppendEntriesRequest) *guard.Append {
	size := 0
	for i, e := range a.Entries {
		if size += len(e.Data) + 32; size > wire.MaxAppendBytes && i > 0 {
			a.Entries = a.Entries[:i]
			break
		}
	}
	return &guard.Append{Term: a.Term, Prev: a.PrevLogEntry, PrevTerm: a.PrevLogTerm, Commit: a.LeaderCommitIndex, Entries: a.Entries}
}

// encode is the frame of an AppendEntries. It never passes on a commit index that this node has
// only assumed as a follower.
func (t *transport) encode(a *raft.AppendEntriesRequest) []byte {
	m := message(a)
	m.Commit = t.commit(m.Commit)
	return wire.EncodeAppend(m)
}

// AppendEntries implements raft.Transport.
func (t *transport) AppendEntries(id raft.ServerID, _ raft.ServerAddress, a *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	heartbeat := a.PrevLogEntry == 0 && len(a.Entries) == 0
	if !heartbeat {
		t.awaitFollower(string(id), a.Term)
	}
	began := time.Now()
	b, err := t.callWhileBusy(string(id), t.encode(a))
	if err != nil {
		return err
	}
	if heartbeat {
		t.trips.note(string(id), time.Since(began))
		return t.heartbeatAnswered(string(id), a.Term, b, resp)
	}
	return t.answered(string(id), a.Term, b, resp)
}

// callWhileBusy repeats a message, for up to the RPC timeout, while the follower has no room
// for it. Raft would double its pause up to ten seconds, and a quorum may need that follower.
func (t *transport) callWhileBusy(to string, frame []byte) ([]byte, error) {
	for pause, began := tasks.AgainMost/8, time.Now(); ; pause = min(2*pause, 2*tasks.AgainMost) {
		b, err := t.call(to, frame, t.timeout)
		if wire.CodeOf(err) != machine.CodeBusy || time.Since(began) > t.timeout {
			return b, err
		}
		select {
		case <-time.After(pause):
		case <-t.ctx.Done():
			return nil, wire.ErrStopped
		}
	}
}

// errIgnoredTerm stands for a higher term in an answer whose term Raft does not read. The guard
// believes a voter's higher term once, and that must be when it makes this leader step down.
var errIgnoredTerm = machine.Refuse(guard.CodeTerm, "", "the voter has a higher term")

func (t *transport) heartbeatAnswered(id string, term uint64, b []byte, resp *raft.AppendEntriesResponse) error {
	if r, err := wire.DecodeAppendReply(b); err == nil && r.Term > term {
		return errIgnoredTerm
	}
	return t.answered(id, term, b, resp)
}

// awaitFollower waits for a connection to a voter, which the heartbeats keep dialling,
// while this node leads in term. Raft doubles its pause with each failure, and would
// leave a follower that comes back without entries for up to ten seconds.
func (t *transport) awaitFollower(id string, term uint64) {
	for !slices.Contains(t.host.Connected(), id) && !t.stopped() && t.guard.Leads(term) && t.guard.Voter(id) == nil {
		select {
		case <-time.After(20 * time.Millisecond):
		case <-t.ctx.Done():
		}
	}
}

func (t *transport) answered(id string, term uint64, b []byte, resp *raft.AppendEntriesResponse) error {
	r, err := wire.DecodeAppendReply(b)
	if err != nil {
		return err
	}
	if r.Term > term && t.barred != nil && t.barred(id) {
		return wire.ErrFrame
	}
	if err := t.guard.Answered(id, term, r.Term); err != nil {
		return err
	}
	r.RPCHeader, *resp = header(id), *r
	return nil
}

// vote asks for a vote. One that may not be asked for is denied.
func (t *transport) vote(id string, m *guard.Vote) (term uint64, granted bool, err error) {
	err = t.canvass(func() (err error) {
		term, granted, err = t.voteOnce(id, m)
		return err
	})
	if errors.Is(err, errNoCandidate) {
		return m.Term, false, nil
	}
	return term, granted, err
}

func (t *transport) voteOnce(id string, m *guard.Vote) (term uint64, granted bool, err error) {
	b, err := t.call(id, wire.EncodeVote(m), t.timeout)
	if err != nil {
		return 0, false, err
	}
	if term, granted, err = wire.DecodeVoteReply(b); err != nil {
		return 0, false, err
	}
	if term > m.Term && t.barred != nil && t.barred(id) {
		return 0, false, wire.ErrFrame
	}
	if term > m.Term && t.guard.Leads(m.Term) { // the election is over
		return 0, false, errIgnoredTerm
	}
	if m.Pre {
		return term, granted, t.guard.PreVoteAnswered(id, m.Term, term)
	}
	return term, granted, t.guard.Answered(id, m.Term, term)
}

// RequestVote implements raft.Transport.
func (t *transport) RequestVote(id raft.ServerID, _ raft.ServerAddress, a *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	term, granted, err := t.vote(string(id), &guard.Vote{Term: a.Term, LastIndex: a.LastLogIndex, LastTerm: a.LastLogTerm})
	if err != nil {
		return err
	}
	*resp = raft.RequestVoteResponse{RPCHeader: header(string(id)), Term: term, Granted: granted}
	return nil
}

// RequestPreVote implements raft.WithPreVote.
func (t *transport) RequestPreVote(id raft.ServerID, _ raft.ServerAddress, a *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	term, granted, err := t.vote(string(id), &guard.Vote{Term: a.Term, LastIndex: a.LastLogIndex, LastTerm: a.LastLogTerm, Pre: true})
	if err != nil {
		return err
	}
	*resp = raft.RequestPreVoteResponse{RPCHeader: header(string(id)), Term: term, Granted: granted}
	return nil
}

// InstallSnapshot implements raft.Transport by an offer.
func (t *transport) InstallSnapshot(id raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	b, err := io.ReadAll(data)
	r := wire.NewReader(b)
	m := wire.Offer{Term: a.Term, Anchor: wire.Anchor{Index: a.LastLogIndex, Term: a.LastLogTerm, Seq: r.Position()}}
	if err = errors.Join(err, r.End()); err != nil {
		return err
	}
	if _, err := t.call(string(id), m.Encode(), t.offered); err != nil {
		return err
	}
	*resp = raft.InstallSnapshotResponse{RPCHeader: header(string(id)), Term: a.Term, Success: true}
	return nil
}

// errNoCandidate is how Canvass suppresses a request, which then counts as denied.
var errNoCandidate = errors.New("only the fixed leader stands for election")
