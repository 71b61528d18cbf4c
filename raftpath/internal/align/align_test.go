package align

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/applytest"
)

// A node is its own first holder, so these tests need no network.

func TestABaseOnARevokedForkIsRestoredAndTheOtherForkIsKept(t *testing.T) {
	s := applytest.New(t)
	base := applytest.Add(t, s, "certified")
	if err := s.Revoke(0); err != nil {
		t.Fatal(err)
	}
	other := applytest.Add(t, s, "other")
	a := &Aligner{ID: "self", State: s, Tasks: s.Tasks}
	seq, err := a.AlignWith(t.Context(), new(OfferedTails), a.ID, base, time.Minute, apply.FirstTailBytes)
	if err != nil || seq != 1 || s.At().Head != base {
		t.Fatalf("the base is entry %d, and the state is at %+v: %v", seq, s.At(), err)
	}
	if kept, err := s.InTails(other); !kept || err != nil {
		t.Errorf("the other fork is lost: %v", err)
	}
}
