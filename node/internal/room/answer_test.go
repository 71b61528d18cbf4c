package room

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

func TestAFullTurnIsNamedWithItsDay(t *testing.T) {
	turn := coalitionstart.Job{Title: "Visit", Time: &coalitionstart.Time{Start: "2030-01-05T18:00:00Z"}}
	if err := jobFull(&job{Job: turn}, ""); !strings.Contains(err.Error(), `"Visit" on Sat`) {
		t.Errorf("the refusal names no day: %v", err)
	}
}
