package takeover

import (
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

func TestARetryDoesNotWaitForClusterTimeThatHasBeenSetBack(t *testing.T) {
	r := &requestRecord{Request: Request{Started: 5000}}
	for now, want := range map[machine.Stamp]bool{4999: true, 5000: false, 5999: false, 6000: true} {
		s := &step{&machine.Step{Ctx: machine.Ctx{Now: now, Version: feature.Latest}}}
		if s.mayRetry(r, new(int64(1000))) != want {
			t.Errorf("at %d: want %t", now, want)
		}
	}
}
