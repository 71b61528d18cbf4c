package transport

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that a follower's higher term reaches Raft when it matters.

// A voter that stood for election just as another won follows nobody until the leader hears its term.
func TestHeartbeatsDoNotUseUpTheOneHigherTermThatIsBelieved(t *testing.T) {
	tr := &Transport{Guard: guard.New(guard.Node{ID: "leader", Voters: func() []string {
		return []string{"leader", "late"}
	}, Term: func() uint64 { return 2 }})}
	reply, resp := wire.EncodeAppendReply(&raft.AppendEntriesResponse{Term: 3})[1:], new(raft.AppendEntriesResponse)
	if err := tr.heartbeatAnswered("late", 2, reply, resp); code(err) != guard.CodeTerm {
		t.Errorf("a heartbeat: got %v, want it refused", err)
	}
	if err := tr.answered("late", 2, reply, resp); err != nil || resp.Term != 3 {
		t.Errorf("an append: got term %d (%v), want 3", resp.Term, err)
	}
}
