package raftpath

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

// answerWith answers a stream's messages in order. receive decodes and checks
// one, in parallel with other streams, and returns what is left to do in its
// turn: messages reach raft one at a time.
func answerWith(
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

// ask hands one message to raft's main thread and waits for its answer.
func (t *transport) ask(command any) (any, error) {
	rpc := raft.RPC{Command: command}
	answer := make(chan raft.RPCResponse, 1)
	rpc.RespChan = answer
	if t.stopped() {
		return nil, wire.ErrStopped
	}
	select {
	case t.rpc <- rpc:
	case <-t.ctx.Done():
		return nil, wire.ErrStopped
	}
	select {
	case r := <-answer:
		if t.ctx.Err() != nil {
			return nil, wire.ErrStopped // what it says may not be on the disk: see package raftlog
		}
		return r.Response, r.Error
	case <-t.ctx.Done():
		return nil, wire.ErrStopped
	}
}

// appendRequest is a peer's message in the form that Raft takes.
func appendRequest(from string, m *guard.Append) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{RPCHeader: header(from), Term: m.Term, PrevLogEntry: m.Prev, PrevLogTerm: m.PrevTerm,
		Entries: m.Entries, LeaderCommitIndex: m.Commit}
}

// beatFast is what raft's own transport does with heartbeats; for tests that
// show why ours does not.
func (t *transport) beatFast(f func(raft.RPC), from string, m *guard.Append) []byte {
	answer := make(chan raft.RPCResponse, 1)
	f(raft.RPC{Command: appendRequest(from, m), RespChan: answer})
	select {
	case r := <-answer:
		if a, ok := r.Response.(*raft.AppendEntriesResponse); ok && r.Error == nil {
			return wire.EncodeAppendReply(a)
		}
	default: // raft is shut down
	}
	return wire.RefusalReply(wire.ErrStopped)
}

// takeVote returns the reply to a request for a vote.
func (t *transport) takeVote(from string, m *guard.Vote) []byte {
	t.serial.Lock()
	defer t.serial.Unlock()
	term, granted, err := t.ballot(from, m)
	if err != nil {
		return wire.RefusalReply(err)
	}
	return wire.EncodeVoteReply(term, granted)
}

// ballot rules on a request for a vote and gives it to raft; the caller holds serial.
func (t *transport) ballot(from string, m *guard.Vote) (term uint64, granted bool, err error) {
	if err := t.guard.JudgeVote(from, m); err != nil {
		return 0, false, err
	}
	if m.Pre {
		out, err := t.ask(&raft.RequestPreVoteRequest{RPCHeader: header(from), Term: m.Term, LastLogIndex: m.LastIndex, LastLogTerm: m.LastTerm})
		if err != nil {
			return 0, false, err
		}
		v := out.(*raft.RequestPreVoteResponse)
		return v.Term, v.Granted, nil
	}
	before := t.guard.Term()
	out, err := t.ask(&raft.RequestVoteRequest{RPCHeader: header(from), Term: m.Term, LastLogIndex: m.LastIndex, LastLogTerm: m.LastTerm,
		LeadershipTransfer: t.guard.Heir(from, m.Term)})
	if err != nil {
		return 0, false, err
	}
	v := out.(*raft.RequestVoteResponse)
	t.guard.Voted(from, before, v.Granted)
	return v.Term, v.Granted, nil
}
