package gate

import (
	"slices"
	"testing"
	"time"
)

func TestPollsSlowDownOnlyWhileTheStreamIsSilent(t *testing.T) {
	var polls polling
	var seconds []int
	for second := range 45 {
		news := uint64(second / 40)
		if polls.due(news, time.Unix(int64(second), 0)) {
			seconds = append(seconds, second)
		}
	}
	if want := []int{0, 1, 3, 7, 15, 25, 35, 40, 41, 43}; !slices.Equal(seconds, want) {
		t.Errorf("polls at the seconds %v, want %v", seconds, want)
	}
}
