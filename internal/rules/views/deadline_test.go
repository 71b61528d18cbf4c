package views

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
)

func (c *cluster) wantDeadline(want time.Duration) {
	c.t.Helper()
	for i, p := range c.members[:c.voters.N()] {
		if got := p.grounds.deadline.limit; got != want && !p.down {
			c.t.Fatalf("after %v voter %d has the deadline %v, want %v", c.now, i, got, want)
		}
	}
}

// wait lets an action wait from the start of each view.
func (c *cluster) wait() { c.see(func(o *Observation) { o.Waiting += step }) }

func TestNothingThatALeaderSaysOrDoesDelaysTheDeadline(t *testing.T) {
	for _, n := range []int{4, 7} {
		t.Run("", func(t *testing.T) {
			c := newFixed(t, n)
			c.drops = func(from, _ int, m Message) bool {
				if from <= 1 && m.Status != nil {
					m.Status.Busy, m.Status.Attested = true, 0
				}
				return false
			}
			censor := func() {
				c.see(func(o *Observation) { o.Cost = time.Hour })
				c.wait()
				c.write("empty")
			}
			var want []Ground
			for range c.voters.F() {
				c.runWith(patience-step, censor)
				c.wantResets(want...)
				c.runWith(step, censor)
				want = append(want, Censorship)
				c.wantResets(want...)
			}
		})
	}
}

func TestAnEntryIsTimedFromItsOwnArrival(t *testing.T) {
	var a ages
	pass := func(d time.Duration, known, attested uint64) time.Duration {
		a.pass(d, Observation{Alive: true}, progress{known, attested, true})
		return a.oldest()
	}
	got := []time.Duration{pass(1, 2, 1), pass(time.Second, 3, 1), pass(time.Second, 4, 1), pass(time.Second, 4, 2), pass(1, 4, 4)}
	if want := []time.Duration{0, time.Second, 2 * time.Second, 2 * time.Second, 0}; !slices.Equal(got, want) {
		t.Errorf("the ages are %v", got)
	}
}

func TestOneLeaderAloneNeverLengthensTheDeadline(t *testing.T) {
	c := newFixed(t, 4)
	c.runWith(50*time.Second, func() {
		leader := c.voters.Index(c.members[1].sees.Leader)
		if c.members[leader].sees.Resigned = leader != 0; leader == 0 {
			c.wait()
		}
	})
	if len(c.members[1].resets) < 20 {
		t.Fatalf("%d resets", len(c.members[1].resets))
	}
	c.wantDeadline(patience)
}

func TestALeaderCannotLengthenTheDeadlineByWhatItLeavesToTheNext(t *testing.T) {
	c := newFixed(t, 4)
	c.drops = func(_, _ int, m Message) bool {
		isFinal := func(s attest.Signed) bool { return s.Kind == attest.Final }
		return m.Attest != nil && slices.ContainsFunc(m.Attest.Statements, isFinal)
	}
	c.write("expensive")
	c.runWith(2*patience+time.Second, c.wait)
	c.wantGeneration(2)
	c.wantDeadline(patience)
	if g := c.members[1].groups[1]; g.Base.Size != 2 || slices.Contains(g.Holders[:len(g.Holders)-1], c.name(0)) {
		t.Errorf("the stopped leader is not asked last: %+v", g)
	}
	c.runWith(patience, c.wait)
	c.wantDeadline(2 * patience)
}

func TestTheDeadlineGrowsToItsCapAndShrinksAgain(t *testing.T) {
	c := newFixed(t, 4)
	c.runWith(2*patience+time.Second, c.wait)
	c.wantDeadline(2 * patience)
	c.runWith(5*time.Minute, c.wait)
	c.wantDeadline(MaxDeadline)
	c.see(func(o *Observation) { o.Waiting = 0 })
	c.run(calmEnough + time.Second)
	c.wantDeadline(MaxDeadline / 2)
	// A leader that is often nearly late keeps it long for ten minutes only.
	resets := len(c.members[0].resets)
	c.runWith(steadyEnough-10*time.Second, func() {
		c.see(func(o *Observation) { o.Waiting, o.Cost = c.now%(MaxDeadline/4-time.Second), time.Hour })
	})
	c.wantDeadline(MaxDeadline / 2)
	c.see(func(o *Observation) { o.Waiting = 0 })
	c.run(10 * time.Second)
	c.wantDeadline(MaxDeadline / 4)
	if c.run(4 * calmEnough); len(c.members[0].resets) != resets {
		t.Errorf("a leader that met the deadline was replaced: %+v", c.members[0].resets[resets:])
	}
	c.wantDeadline(patience)
}

func TestLeadersThatCrashDoNotLengthenTheDeadline(t *testing.T) {
	c := newFixed(t, 4)
	for leader := range 4 {
		c.members[leader].down = true
		c.runWith(patience/2+2*step, func() {
			c.heartbeats()
			c.see(func(o *Observation) { o.Waiting = o.Unheard })
		})
		c.wantGeneration(uint64(leader) + 1)
		c.restart(leader)
		c.run(time.Second)
	}
	c.wantDeadline(patience)
}

func TestEachSignNeedsToLastAndReplacesOneLeaderAMinute(t *testing.T) {
	for name, w := range map[string]struct {
		ground Ground
		fault  func(*Observation)
	}{
		"timestamps":      {WrongClock, func(o *Observation) { o.Skew = -6 * time.Second }},
		"watched actions": {SlowLeader, func(o *Observation) { o.Waiting = (o.Waiting + step) % time.Second }},
		"other actions":   {SlowLeader, func(o *Observation) { o.Delay = time.Second }},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFixed(t, 4)
			faulty := func() { c.see(w.fault) }
			c.runWith(patience/2, faulty)
			c.see(func(o *Observation) { o.Waiting, o.Skew, o.Delay = 0, time.Millisecond, 0 })
			c.run(3 * patience)
			c.wantResets()
			c.runWith(patience+time.Second, faulty)
			c.wantResets(w.ground)
			c.runWith(hastyEvery-2*time.Second, faulty)
			c.wantResets(w.ground)
			c.wantDeadline(patience)
			if c.runWith(patience, faulty); w.ground == SlowLeader {
				c.wantResets(w.ground, w.ground)
			}
		})
	}
}

func TestOnePauseShorterThanTheDeadlineReplacesNoLeader(t *testing.T) {
	c := newFixed(t, 4)
	c.runWith(patience-2*step, c.wait)
	c.see(func(o *Observation) { o.Waiting = 0 })
	c.run(patience)
	c.wantResets()
}

func TestAnExpiredDeadlineOfTheStateIsWatched(t *testing.T) {
	c := newFixed(t, 4)
	c.runWith(patience+step, func() {
		c.see(func(o *Observation) { o.Overdue, o.Cost = o.Overdue+step, time.Hour })
		c.write("dated back")
	})
	c.wantResets(Censorship)
}

func TestABaseThatIsNotSignedAgainIsWatched(t *testing.T) {
	c := newFixed(t, 4)
	c.drops = func(_, _ int, m Message) bool { return m.Attest != nil && m.Attest.View.Generation == 1 }
	c.members[0].sees.Resigned = true
	c.run(patience + time.Second)
	c.wantGeneration(2)
}

func TestOneVotersClaimOfALongerLogIsNotWatched(t *testing.T) {
	c := newFixed(t, 4)
	c.write("only its own", 3)
	c.run(3 * patience)
	c.wantResets()
}

func TestLeadersThatResignBeforeTheirBaseIsAttestedDoNotLengthenTheDeadline(t *testing.T) {
	c := newFixed(t, 4)
	c.drops = func(_, _ int, m Message) bool { return m.Attest != nil }
	for leader := range 4 {
		c.runWith(4*step, c.heartbeats)
		c.members[leader].sees.Resigned = true
		c.run(step)
	}
	c.wantGeneration(4)
	c.wantDeadline(patience)
}

func TestLeadersThatAreReplacedBeforeTheirBaseIsAttestedLengthenTheDeadline(t *testing.T) {
	c := newFixed(t, 4)
	c.drops = func(_, _ int, m Message) bool { return m.Attest != nil }
	c.runWith(patience*3/4-step, func() { c.see(func(o *Observation) { o.Excess = true }) })
	if got := c.members[1].grounds.deadline.limit; got == patience {
		t.Errorf("after %d resets the deadline is still %v", len(c.members[1].resets), got)
	}
}
