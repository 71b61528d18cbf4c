// A node limits how often it announces itself.

package core

import (
	"testing"
	"time"
)

// Two processes under one identity would otherwise take turns telling where the
// node is, for as long as both run.
func TestANodeSaysEverMoreRarelyWhatIsContradicted(t *testing.T) {
	var told telling
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	count := func(d time.Duration) (n int) {
		for end := now.Add(d); now.Before(end); now = now.Add(100 * time.Millisecond) {
			if told.due(now) {
				n++
			}
		}
		return n
	}
	if n := count(time.Hour); n < 5 || n > 20 {
		t.Errorf("it spoke %d times in an hour", n)
	}
	now = now.Add(time.Hour)
	if !told.due(now) || told.due(now) || !told.due(now.Add(tellFirst)) {
		t.Error("after an hour of quiet it does not begin anew")
	}
}
