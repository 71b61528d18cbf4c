package views

import (
	"testing"
	"time"
)

// censored is a cluster in which an action waits at every voter, and no status arrives while silent is set.
func censored(t *testing.T, silent *bool) *cluster {
	c := newCluster(t, 4)
	c.run(time.Second)
	c.drops = func(_, _ int, m Message) bool { return *silent && m.Status != nil }
	c.see(func(o *Observation) { o.Waiting = time.Hour })
	return c
}

func TestShortSilencesOnlyPauseTheTimers(t *testing.T) {
	silent := false
	c := censored(t, &silent)
	for range 3 {
		silent = true
		c.run(2 * time.Second)
		silent = false
		c.run(time.Second)
	}
	if view := c.members[0].View(); view.Generation == 0 {
		t.Error("the leader has not been replaced")
	}
}

func TestALongSilenceGivesTheLeaderAWholeDeadlineAgain(t *testing.T) {
	silent := false
	c := censored(t, &silent)
	c.run(time.Second)
	silent = true
	c.run(2 * DefaultPatience)
	silent = false
	c.run(DefaultPatience * 7 / 8)
	c.wantResets()
}
