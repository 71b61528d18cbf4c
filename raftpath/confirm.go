package raftpath

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A leader may have been replaced without knowing it, so a majority confirms it before a read.

// confirmed is the entry up to which the log was committed when it was
// called, provided this node has led in one term from before until a majority
// has answered a heartbeat sent after. raft.VerifyLeader also counts answers
// to earlier heartbeats: a leader that was paused would find them in its
// socket, and read what another leader has overwritten meanwhile.
func (x *run) confirmed() (uint64, error) {
	term, ok := x.leads()
	if !ok {
		return 0, wire.NotLeader(x.leader())
	}
	commit := x.r.CommitIndex()
	if at, err := x.termAt(commit); err != nil || at != term { // a new group has no entry at index 0
		return 0, machine.Refuse(CodeNotReady, "try again", "the leader has committed nothing in its term yet")
	}
	if x.closed.Load() { // the next group may have gone on
		return 0, wire.NotLeader("")
	}
	index, err := x.seqAt(commit)
	if err != nil {
		return 0, err
	}
	if err := x.confirm(term); err != nil {
		return 0, err
	}
	if now, ok := x.leads(); !ok || now != term {
		return 0, wire.NotLeader(x.leader())
	}
	return index, nil
}

var errDeposed = errors.New("the heartbeat was refused")

// maxConfirming bounds the heartbeats for reads that wait for one follower. Each takes a stream,
// and a slow follower's streams are needed for its entries.
const maxConfirming = 8

// confirm has a majority answer a heartbeat of this term.
func (x *run) confirm(term uint64) error {
	return askMajority(x.t.Ctx, x.r.GetConfiguration().Configuration().Servers, func(s raft.Server) error {
		if string(s.ID) == x.id {
			return nil
		}
		if err := x.confirming.Enter(string(s.ID), maxConfirming); err != nil {
			return err
		}
		defer x.confirming.Leave(string(s.ID))
		var answer raft.AppendEntriesResponse
		err := x.t.AppendEntries(s.ID, s.Address, &raft.AppendEntriesRequest{Term: term}, &answer)
		if err == nil && (!answer.Success || answer.Term != term) {
			return errDeposed
		}
		return err
	})
}

// askMajority waits until a majority of the servers has agreed, or so many fail that it cannot.
// One that fails is asked again meanwhile: all reads wait, and the rest may never answer.
func askMajority(ctx context.Context, servers []raft.Server, ask func(raft.Server) error) error {
	type vote struct {
		from raft.Server
		err  error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	votes := make(chan vote, len(servers)) // each has one request at a time
	askAgain := func(s raft.Server) {
		select {
		case <-time.After(tasks.AgainMost):
			votes <- vote{s, ask(s)}
		case <-ctx.Done():
		}
	}
	for _, s := range servers {
		go func() { votes <- vote{s, ask(s)} }()
	}
	failing := map[raft.Server]bool{}
	for good, need := 0, len(servers)/2+1; good < need; {
		select {
		case v := <-votes:
			if v.err == nil {
				delete(failing, v.from)
				good++
				continue
			}
			if failing[v.from] = true; len(failing) > len(servers)-need {
				return machine.Refuse(CodeNotReady, "try again", "a majority does not confirm that this node leads")
			}
			go askAgain(v.from)
		case <-ctx.Done():
			return wire.ErrStopped
		}
	}
	return nil
}
