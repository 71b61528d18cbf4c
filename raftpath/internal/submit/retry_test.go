package submit

import (
	"context"
	"errors"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/reserve"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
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

func TestAFullDiskDoesNotHideAnEarlierAttemptWithAnUnknownOutcome(t *testing.T) {
	disk, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	runner := tasks.NewRunner(func(error) {})
	defer runner.Stop()
	for want, first := range map[string]error{
		wire.CodeUnavailable: errors.New("the connection broke"),
		store.CodeDiskFull:   wire.NotLeader(""),
	} {
		attempts := []error{first, store.DiskFull(0)}
		s := Submitter{Store: disk, Tasks: runner, Reserve: &reserve.Reserve{}}
		s.OfferHere = func(offer *propose.Pending) error {
			offer.Done <- wire.Result{Err: attempts[0]}
			attempts = attempts[1:]
			return nil
		}
		if _, _, err := s.SubmitFrom(t.Context(), Sender{}, []byte("action")); wire.CodeOf(err) != want {
			t.Errorf("after %q and a full disk: got %v, want %s", first, err, want)
		}
	}
}
