package catchup

import (
	"slices"
	"testing"
	"time"
)

// These tests check that a failing source gets only bounded patience.

func TestAPeerThatFailsIsAskedLastAndEarnsBoundedPatience(t *testing.T) {
	var s sources
	for range 100 {
		s.failed("slow", 0)
	}
	s.failed("forger", time.Hour)
	if got := s.Order([]string{"slow", "forger", "honest"}); !slices.Equal(got, []string{"honest", "slow"}) {
		t.Errorf("the order is %v", got)
	}
	for _, late := range []Pace{{idle: 2 * StarvedAfter}, {waited: 2 * time.Minute}} {
		if late.Patience = s.patience("slow"); late.kept() {
			t.Errorf("%+v is fast enough", late)
		}
	}
}

// On a slow link the first frame, which may have 1 MiB of entries, takes longer than StarvedAfter.
func TestAPeerThatHasFailedGetsLongerForItsFirstFrameToo(t *testing.T) {
	p := NewClient(Config{FrameTimeout: time.Minute})
	f := &Fetch{Client: p, Pace: Pace{Patience: 2}}
	if got := f.FrameTime(); got != 4*StarvedAfter {
		t.Errorf("the first frame may take %v", got)
	}
}
