package raftpath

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
	if got := s.order([]string{"slow", "forger", "honest"}); !slices.Equal(got, []string{"honest", "slow"}) {
		t.Errorf("the order is %v", got)
	}
	for _, late := range []pace{{idle: 2 * starvedAfter}, {waited: 2 * time.Minute}} {
		if late.patience = s.patience("slow"); late.kept() {
			t.Errorf("%+v is fast enough", late)
		}
	}
}

// On a slow link the first frame, which may have 1 MiB of entries, takes longer than starvedAfter.
func TestAPeerThatHasFailedGetsLongerForItsFirstFrameToo(t *testing.T) {
	p := newClient(clientConfig{FrameTimeout: time.Minute})
	f := &fetch{client: p, pace: pace{patience: 2}}
	if got := f.frameTime(); got != 4*starvedAfter {
		t.Errorf("the first frame may take %v", got)
	}
}
