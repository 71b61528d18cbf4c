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
	for _, late := range []pace{{idle: 2 * StarvedAfter}, {waited: 2 * time.Minute}} {
		if late.patience = s.patience("slow"); late.kept() {
			t.Errorf("%+v is fast enough", late)
		}
	}
}

// On a slow link the first frame, which may have 1 MiB of entries, takes longer than StarvedAfter.
func TestAPeerThatHasFailedGetsLongerForItsFirstFrameToo(t *testing.T) {
	p := NewClient(Config{FrameTimeout: time.Minute})
	f := &Fetch{Client: p, pace: pace{patience: 2}}
	if got := f.frameTime(); got != 4*StarvedAfter {
		t.Errorf("the first frame may take %v", got)
	}
}

func TestPatienceLastsOnlyWhileTheNodeIsBehind(t *testing.T) {
	f := &Fetch{Client: NewClient(Config{FrameTimeout: time.Hour}), greeted: true, pace: pace{patience: 1}}
	for level, want := range map[bool]time.Duration{false: 2 * StarvedAfter, true: StarvedAfter} {
		f.Prog.Done = level
		if got := f.frameTime(); got != want {
			t.Errorf("level %v: it waits %v for a frame, want %v", level, got, want)
		}
	}
}
