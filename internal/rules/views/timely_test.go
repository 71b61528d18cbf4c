package views

import (
	"testing"
	"time"
)

// writeLate appends an entry everywhere, whose timestamp is too old for some voters.
func (c *cluster) writeLate(at ...int) {
	for _, i := range at {
		c.members[i].stale = uint64(len(c.members[i].log)) + 1
	}
	c.write("dated back")
}

func TestAnEntryThatIsTooOldForAllHonestVotersIsNeverAttested(t *testing.T) {
	c := newFixed(t, 7)
	c.wantProgress()
	before := c.members[2].final.Head
	c.writeLate(2, 3, 4, 5, 6)
	c.write("in time")
	c.run(patience + time.Second)
	c.wantGeneration(1)
	if got := c.members[2].final.Head; got != before {
		t.Errorf("%s is attested", got)
	}
	c.wantProgress()
}

func TestALateVoterSignsWhatMoreThanFVotersHaveSigned(t *testing.T) {
	c := newFixed(t, 4)
	c.members[3].down = true
	c.writeLate(2)
	c.wantProgress()
	c.wantResets()
}

func TestSignaturesOfAnotherLogExcuseNoTimestamp(t *testing.T) {
	c := newFixed(t, 4)
	p := c.members[2]
	signed := p.epoch.Journal.Seen
	c.members[3].down, p.stale = true, 2
	c.write("in time", 0, 1)
	c.write("dated back", 2)
	if c.run(time.Second / 2); p.epoch.Journal.Seen != signed {
		t.Errorf("it has signed %+v", p.epoch.Journal.Seen)
	}
}

func TestALeaderWhoseEntryHasOutlivedAnOutageResigns(t *testing.T) {
	c := newFixed(t, 4)
	c.writeLate(0, 1, 2, 3)
	c.run(patience / 2)
	c.wantResets(Resigned)
	c.wantProgress()
}
