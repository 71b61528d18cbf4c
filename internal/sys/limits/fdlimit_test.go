package limits

import (
	"math"
	"testing"
)

func TestConnectionsLeaveDescriptorsForTheNodeItself(t *testing.T) {
	t.Parallel()
	for limit, want := range map[int]int{0: 16, 128: 16, 256: 96, 1024: 512, Enough - 1: 2047, Enough: 2048, math.MaxInt32: 2048} {
		if got := Connections(limit); got != want {
			t.Errorf("limit %d: %d connections, want %d", limit, got, want)
		}
		if warned := Warning(limit) != ""; warned != (want < 2048) {
			t.Errorf("limit %d: warning %q", limit, Warning(limit))
		}
	}
}
