package transport

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Incoming messages reach Raft one at a time, so the guard's ruling still holds when Raft acts on one.

// maxAhead bounds the messages of one stream that are decoded before their turn.
const maxAhead = 4

// AnswerWith answers a stream's messages in order. receive decodes and checks
// one, in parallel with other streams, and returns what is left to do in its
// turn: messages reach raft one at a time.
func AnswerWith(
	ctx context.Context, timeout time.Duration, receive func(from string, frame []byte) func() []byte, s *p2p.Stream,
) error {
	jobs := make(chan func() []byte, maxAhead)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for job := range jobs {
			reply := job()
			s.SetWriteDeadline(time.Now().Add(timeout))
			if s.Send(reply) != nil {
				s.Reset() // ends the loop below
			}
		}
	}()
	defer func() {
		close(jobs)
		s.Reset()
		<-done
	}()
	for {
		frame, err := s.Recv()
		if err != nil {
			return err
		}
		if ctx.Err() != nil {
			return wire.ErrStopped
		}
		jobs <- receive(s.Peer(), frame)
	}
}

// Ask hands one message to raft's main thread and waits for its answer.
func (t *Transport) Ask(command any) (any, error) {
	rpc := raft.RPC{Command: command}
	answer := make(chan raft.RPCResponse, 1)
	rpc.RespChan = answer
	if t.Stopped() {
		return nil, wire.ErrStopped
	}
	select {
	case t.rpc <- rpc:
	case <-t.Ctx.Done():
		return nil, wire.ErrStopped
	}
	select {
	case r := <-answer:
		if t.Ctx.Err() != nil {
			return nil, wire.ErrStopped // what it says may not be on the disk: see package raftlog
		}
		return r.Response, r.Error
	case <-t.Ctx.Done():
		return nil, wire.ErrStopped
	}
}

// AppendRequest is a peer's message in the form that Raft takes.
func AppendRequest(from string, m *guard.Append) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{RPCHeader: Header(from), Term: m.Term, PrevLogEntry: m.Prev, PrevLogTerm: m.PrevTerm,
		Entries: m.Entries, LeaderCommitIndex: m.Commit}
}

// BeatFast is what raft's own transport does with heartbeats; for tests that
// show why ours does not.
func (t *Transport) BeatFast(f func(raft.RPC), from string, m *guard.Append) []byte {
	answer := make(chan raft.RPCResponse, 1)
	f(raft.RPC{Command: AppendRequest(from, m), RespChan: answer})
	select {
	case r := <-answer:
		if a, ok := r.Response.(*raft.AppendEntriesResponse); ok && r.Error == nil {
			return wire.EncodeAppendReply(a)
		}
	default: // raft is shut down
	}
	return wire.RefusalReply(wire.ErrStopped)
}

// TakeVote returns the reply to a request for a vote.
func (t *Transport) TakeVote(from string, m *guard.Vote) []byte {
	t.Serial.Lock()
	defer t.Serial.Unlock()
	term, granted, err := t.ballot(from, m)
	if err != nil {
		return wire.RefusalReply(err)
	}
	return wire.EncodeVoteReply(term, granted)
}

// ballot rules on a request for a vote and gives it to raft; the caller holds serial.
func (t *Transport) ballot(from string, m *guard.Vote) (term uint64, granted bool, err error) {
	if err := t.Guard.JudgeVote(from, m); err != nil {
		return 0, false, err
	}
	if m.Pre {
		out, err := t.Ask(&raft.RequestPreVoteRequest{RPCHeader: Header(from), Term: m.Term, LastLogIndex: m.LastIndex,
			LastLogTerm: m.LastTerm})
		if err != nil {
			return 0, false, err
		}
		v := out.(*raft.RequestPreVoteResponse)
		return v.Term, v.Granted, nil
	}
	before := t.Guard.Term()
	out, err := t.Ask(&raft.RequestVoteRequest{RPCHeader: Header(from), Term: m.Term, LastLogIndex: m.LastIndex,
		LastLogTerm:        m.LastTerm,
		LeadershipTransfer: t.Guard.Heir(from, m.Term)})
	if err != nil {
		return 0, false, err
	}
	v := out.(*raft.RequestVoteResponse)
	t.Guard.Voted(from, before, v.Granted)
	return v.Term, v.Granted, nil
}
