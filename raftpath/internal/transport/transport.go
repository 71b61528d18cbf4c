package transport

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

// Transport is raft's transport for one run of raft: its messages go through
// the guard and over streams of package p2p.
type Transport struct {
	self    string
	host    *p2p.Host
	Guard   *guard.Guard
	Barred  func(id string) bool         // whose higher term unseats nobody; nil: nobody
	Canvass func(ask func() error) error // may suppress or repeat a request for a vote
	Commit  func(index uint64) uint64    // how much of a commit index a majority is known to have
	Trips   Trips
	rpc     chan raft.RPC
	timeout time.Duration
	offered time.Duration // how long an offer may take
	Tag     wire.Tag      // ends every request
	muted   atomic.Bool   // says and hears nothing, as while its disk hangs
	Fast    bool          // tests: expose the heartbeat fast path
	Beat    atomic.Pointer[func(raft.RPC)]

	Ctx  context.Context
	stop context.CancelFunc

	Serial waitlock.Mutex // what reaches raft, one at a time, with the guard's ruling

	mu   sync.Mutex
	pool map[string][]*p2p.Stream
	live map[*p2p.Stream]bool
}

var (
	_ raft.Transport   = (*Transport)(nil)
	_ raft.WithPreVote = (*Transport)(nil)
)

// New returns a group's transport. timeout bounds a message, and offered an offer. Set Commit before use.
func New(host *p2p.Host, g *guard.Guard, timeout, offered time.Duration, group wire.Tag) *Transport {
	x := &Transport{self: host.ID(), host: host, Guard: g, rpc: make(chan raft.RPC), timeout: timeout, offered: offered,
		Tag:  group,
		pool: map[string][]*p2p.Stream{}, live: map[*p2p.Stream]bool{}}
	x.Canvass = func(ask func() error) error { return ask() }
	x.Ctx, x.stop = context.WithCancel(context.Background())
	return x
}

// Shut ends every exchange. raft never sees a Close method: it would call it.
func (t *Transport) Shut() {
	t.stop()
	t.ResetAll()
}

// Mute silences this node towards the other voters, and back.
func (t *Transport) Mute(on bool) {
	if t.muted.Swap(on) != on && on {
		t.ResetAll()
	}
}

// Stopped reports whether the transport is shut or muted.
func (t *Transport) Stopped() bool { return t.Ctx.Err() != nil || t.muted.Load() }

// Consumer implements raft.Transport.
func (t *Transport) Consumer() <-chan raft.RPC { return t.rpc }

// LocalAddr implements raft.Transport: an address is a peer id.
func (t *Transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.self) }

// EncodePeer implements raft.Transport.
func (t *Transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

// DecodePeer implements raft.Transport.
func (t *Transport) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler drops raft's fast path (hashicorp/raft issue 695): it
// would change term and state beside the main thread, and nodes then disagree
// about entries. Heartbeats queue behind log writes instead.
func (t *Transport) SetHeartbeatHandler(f func(raft.RPC)) {
	if t.Fast && f != nil {
		t.Beat.Store(&f)
	}
}

// TimeoutNow implements raft.Transport: leadership is not transferred.
func (t *Transport) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse) error {
	return errors.New("leadership is not transferred")
}

// Header names the authenticated peer; nothing of it travels.
func Header(id string) raft.RPCHeader {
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
	return &guard.Append{Term: a.Term, Prev: a.PrevLogEntry, PrevTerm: a.PrevLogTerm, Commit: a.LeaderCommitIndex,
		Entries: a.Entries}
}

// Encode is the frame of an AppendEntries. It never passes on a commit index that this node has
// only assumed as a follower.
func (t *Transport) Encode(a *raft.AppendEntriesRequest) []byte {
	m := message(a)
	m.Commit = t.Commit(m.Commit)
	return wire.EncodeAppend(m)
}

// AppendEntries implements raft.Transport.
func (t *Transport) AppendEntries(
	id raft.ServerID, _ raft.ServerAddress, a *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	heartbeat := a.PrevLogEntry == 0 && len(a.Entries) == 0
	if !heartbeat {
		t.awaitFollower(string(id), a.Term)
	}
	began := time.Now()
	b, err := t.callWhileBusy(string(id), t.Encode(a))
	if err != nil {
		return err
	}
	if heartbeat {
		t.Trips.Note(string(id), time.Since(began))
		return t.heartbeatAnswered(string(id), a.Term, b, resp)
	}
	return t.answered(string(id), a.Term, b, resp)
}

// callWhileBusy repeats a message, for up to the RPC timeout, while the follower has no room
// for it. Raft would double its pause up to ten seconds, and a quorum may need that follower.
func (t *Transport) callWhileBusy(to string, frame []byte) ([]byte, error) {
	for pause, began := tasks.AgainMost/8, time.Now(); ; pause = min(2*pause, 2*tasks.AgainMost) {
		b, err := t.Call(to, frame, t.timeout)
		if wire.CodeOf(err) != machine.CodeBusy || time.Since(began) > t.timeout {
			return b, err
		}
		select {
		case <-time.After(pause):
		case <-t.Ctx.Done():
			return nil, wire.ErrStopped
		}
	}
}

// errIgnoredTerm stands for a higher term in an answer whose term Raft does not read. The guard
// believes a voter's higher term once, and that must be when it makes this leader step down.
var errIgnoredTerm = machine.Refuse(guard.CodeTerm, "", "the voter has a higher term")

func (t *Transport) heartbeatAnswered(id string, term uint64, b []byte, resp *raft.AppendEntriesResponse) error {
	if r, err := wire.DecodeAppendReply(b); err == nil && r.Term > term {
		return errIgnoredTerm
	}
	return t.answered(id, term, b, resp)
}

// awaitFollower waits for a connection to a voter, which the heartbeats keep dialling,
// while this node leads in term. Raft doubles its pause with each failure, and would
// leave a follower that comes back without entries for up to ten seconds.
func (t *Transport) awaitFollower(id string, term uint64) {
	for !slices.Contains(t.host.Connected(), id) && !t.Stopped() && t.Guard.Leads(term) && t.Guard.Voter(id) == nil {
		select {
		case <-time.After(20 * time.Millisecond):
		case <-t.Ctx.Done():
		}
	}
}

func (t *Transport) answered(id string, term uint64, b []byte, resp *raft.AppendEntriesResponse) error {
	r, err := wire.DecodeAppendReply(b)
	if err != nil {
		return err
	}
	if r.Term > term && t.Barred != nil && t.Barred(id) {
		return wire.ErrFrame
	}
	if err := t.Guard.Answered(id, term, r.Term); err != nil {
		return err
	}
	r.RPCHeader, *resp = Header(id), *r
	return nil
}

// vote asks for a vote. One that may not be asked for is denied.
func (t *Transport) vote(id string, m *guard.Vote) (term uint64, granted bool, err error) {
	err = t.Canvass(func() (err error) {
		term, granted, err = t.voteOnce(id, m)
		return err
	})
	if errors.Is(err, ErrNoCandidate) {
		return m.Term, false, nil
	}
	return term, granted, err
}

func (t *Transport) voteOnce(id string, m *guard.Vote) (term uint64, granted bool, err error) {
	b, err := t.Call(id, wire.EncodeVote(m), t.timeout)
	if err != nil {
		return 0, false, err
	}
	if term, granted, err = wire.DecodeVoteReply(b); err != nil {
		return 0, false, err
	}
	if term > m.Term && t.Barred != nil && t.Barred(id) {
		return 0, false, wire.ErrFrame
	}
	if term > m.Term && t.Guard.Leads(m.Term) { // the election is over
		return 0, false, errIgnoredTerm
	}
	if m.Pre {
		return term, granted, t.Guard.PreVoteAnswered(id, m.Term, term)
	}
	return term, granted, t.Guard.Answered(id, m.Term, term)
}

// RequestVote implements raft.Transport.
func (t *Transport) RequestVote(
	id raft.ServerID, _ raft.ServerAddress, a *raft.RequestVoteRequest, resp *raft.RequestVoteResponse,
) error {
	term, granted, err := t.vote(string(id), &guard.Vote{Term: a.Term, LastIndex: a.LastLogIndex, LastTerm: a.LastLogTerm})
	if err != nil {
		return err
	}
	*resp = raft.RequestVoteResponse{RPCHeader: Header(string(id)), Term: term, Granted: granted}
	return nil
}

// RequestPreVote implements raft.WithPreVote.
func (t *Transport) RequestPreVote(
	id raft.ServerID, _ raft.ServerAddress, a *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	term, granted, err := t.vote(string(id),
		&guard.Vote{Term: a.Term, LastIndex: a.LastLogIndex, LastTerm: a.LastLogTerm, Pre: true})
	if err != nil {
		return err
	}
	*resp = raft.RequestPreVoteResponse{RPCHeader: Header(string(id)), Term: term, Granted: granted}
	return nil
}

// InstallSnapshot implements raft.Transport by an offer.
func (t *Transport) InstallSnapshot(
	id raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader,
) error {
	b, err := io.ReadAll(data)
	r := wire.NewReader(b)
	m := wire.Offer{Term: a.Term, Anchor: wire.Anchor{Index: a.LastLogIndex, Term: a.LastLogTerm, Seq: r.Position()}}
	if err = errors.Join(err, r.End()); err != nil {
		return err
	}
	if _, err := t.Call(string(id), m.Encode(), t.offered); err != nil {
		return err
	}
	*resp = raft.InstallSnapshotResponse{RPCHeader: Header(string(id)), Term: a.Term, Success: true}
	return nil
}

// ErrNoCandidate is how Canvass suppresses a request, which then counts as denied.
var ErrNoCandidate = errors.New("only the fixed leader stands for election")
