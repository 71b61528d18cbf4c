package gate

import (
	"slices"
	"testing"
	"time"
)

func TestPollsSlowDownOnlyWhileTheStreamIsSilent(t *testing.T) {
	var polls polling
	var seconds []int
	for second := range 105 {
		news := uint64(second / 100)
		if polls.due(news, time.Unix(int64(second), 0)) {
			seconds = append(seconds, second)
		}
	}
	if want := []int{0, 1, 3, 7, 15, 31, 61, 91, 100, 101, 103}; !slices.Equal(seconds, want) {
		t.Errorf("polls at the seconds %v, want %v", seconds, want)
	}
}
