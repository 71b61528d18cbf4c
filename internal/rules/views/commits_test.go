package views

import "testing"

func TestOnlyALeadersWordMakesAnAssumedCommitTrue(t *testing.T) {
	var c Commits
	if elected, fixed := c.Assume(false, 9, 4), c.Assume(true, 9, 4); elected != 4 || fixed != 9 {
		t.Fatalf("Raft gets %d under an elected leader and %d under a fixed one", elected, fixed)
	}
	for _, step := range []struct{ last, commit, want uint64 }{{9, 4, 4}, {0, 0, 4}, {6, 20, 6}, {9, 9, 9}} {
		if c.Told(step.last, step.commit); c.True(9) != step.want {
			t.Errorf("after %+v the log is committed up to %d", step, c.True(9))
		}
	}
}

func TestARefusedAppendHidesNoLaterCommit(t *testing.T) {
	var c Commits
	c.Assume(true, 5, 0)
	c.Assume(true, 1000, 0)
	if c.Refused(5); c.True(5) != 0 || c.True(6) != 6 {
		t.Errorf("the assumed index counts as %d, and Raft's own as %d", c.True(5), c.True(6))
	}
}
