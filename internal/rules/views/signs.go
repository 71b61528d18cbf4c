package views

import (
	"slices"
	"time"
)

// maxSkew is how far the leader's timestamps may stay from a voter's clock.
const maxSkew = 5 * time.Second

// signs are what makes a voter ask for a reset before the deadline. A leader that avoids or
// fakes them gains no time beyond it. The zero value is that of a new view.
type signs struct {
	silent  time.Duration // since the fixed leader's last Raft message
	flooded time.Duration // since it exceeded its budget
	doubted time.Duration // since this node has withheld its signature for a timestamp
	elected time.Duration // since the view could have had a fixed leader

	skewed   bool          // the last timestamp was wrong
	skewedAt time.Duration // the age of that sample
	skewFor  time.Duration // since the first wrong one in a row

	slow      time.Duration // the time with a slow item, less the time without one
	undecided time.Duration // recent time, which counts as slow if an item turns out to be
}

// stamped takes a timestamp's distance from this node's clock.
func (s *signs) stamped(skew time.Duration) {
	if s.skewed, s.skewedAt = skew.Abs() > maxSkew, 0; !s.skewed {
		s.skewFor = 0
	}
}

// pass lets time pass, in which the oldest request or entry has reached an age.
func (s *signs) pass(elapsed, age, deadline time.Duration, o Observation) {
	s.silent = min(s.silent+elapsed, o.Unheard)
	if s.flooded += elapsed; !o.Excess {
		s.flooded = 0
	}
	if s.elected += elapsed; !o.outdated() {
		s.elected = 0
	}
	if s.skewed {
		s.skewedAt, s.skewFor = s.skewedAt+elapsed, s.skewFor+elapsed
	}
	// Time is measured, not items, so a leader cannot hide slow ones among many fast ones.
	limit := min(max(deadline/8, 20*o.Cost), deadline)
	switch s.undecided += elapsed; {
	case age > limit:
		s.slow, s.undecided = min(s.slow+min(s.undecided, age), deadline*5/4), 0
	case s.undecided > limit:
		s.slow, s.undecided = max(0, s.slow-(s.undecided-limit)), limit
	}
}

// wrongClock reports whether the last timestamp has been wrong for a deadline. It ends before
// the voters of an idle cluster would join the stop, so one sample at one voter causes no reset.
func (s *signs) wrongClock(deadline time.Duration) bool {
	return s.skewFor >= deadline && min(s.skewedAt, s.skewFor-deadline) < deadline*3/4
}

// hastyEvery is the time in which a voter replaces at most f leaders that meet the deadline for
// being slow or having a wrong clock. The next leader is honest, so the cause is then not a leader.
const hastyEvery = time.Minute

// haste holds the times of such resets.
type haste []time.Duration

func (h *haste) allows(now time.Duration, f int) bool {
	*h = slices.DeleteFunc(*h, func(at time.Duration) bool { return now-at >= hastyEvery })
	return len(*h) < f
}
