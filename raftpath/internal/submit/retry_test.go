package submit

import (
	"context"
	"errors"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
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
		{context.Canceled, true, true},
	} {
		if again, maybe := retry(c.err); again != c.again || maybe != c.maybe {
			t.Errorf("%v: try again %v, may be ordered %v", c.err, again, maybe)
		}
	}
}
