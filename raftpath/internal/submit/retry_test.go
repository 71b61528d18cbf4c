package submit

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that an unknown outcome is never taken for a refusal.

// What an error says of an action: whether to try again, and whether it may
// have been ordered. A wrong "no" has a client send it again under a new id.
func TestWhatAFailedAttemptSaysOfTheAction(t *testing.T) {
	refusal := func(code string) error { return &machine.Refusal{Code: code} }
	for _, c := range []struct {
		err          error
		again, maybe bool
	}{
		{errors.New("the connection broke"), true, true},
		{refusal(wire.CodeUnavailable), true, true},
		{refusal(wire.CodeHalted), true, true},
		{refusal(p2p.CodeInternal), true, true},
		{refusal(wire.CodeNotLeader), true, false},
		{refusal(wire.CodeNoLeader), true, false},
		{refusal(wire.CodeNotReady), true, false},
		{refusal(p2p.CodeUnreachable), true, false},
		{refusal(p2p.CodeNotAdmitted), true, false},
		{refusal(wire.CodeTooLarge), false, false},
		{refusal(wire.CodeBusy), false, false},
		{propose.RaftError(raft.ErrLeadershipLost), true, true},
		{propose.RaftError(raft.ErrRaftShutdown), true, true},
		{propose.RaftError(raft.ErrAbortedByRestore), true, true},
		{propose.RaftError(raft.ErrNotLeader), true, false},
		{propose.RaftError(raft.ErrEnqueueTimeout), true, false},
	} {
		if again, maybe := Retry(c.err); again != c.again || maybe != c.maybe {
			t.Errorf("%v: try again %v, may be ordered %v", c.err, again, maybe)
		}
	}
	if propose.RaftError(nil) != nil {
		t.Error("success is an error")
	}
}
