package doctor

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/service/health"
)

// checkClock compares this machine's clock with the other nodes'.
func (e *exam) checkClock() []Finding {
	if created, err := e.genesis.Created(); err == nil && time.UnixMilli(int64(created)).Sub(e.now) > health.ClockLimit {
		return []Finding{found(Problem, health.ClockFix, "this machine's clock is before the cluster's creation at %s", e.genesis.CreatedAt)}
	}
	var clocks []time.Duration
	for _, m := range e.members {
		if m.ahead != nil && !m.observer {
			clocks = append(clocks, *m.ahead)
		}
	}
	if len(clocks) > 0 {
		return compareClocks(clocks, e.members)
	}
	if e.status != nil && e.peers == nil && slices.ContainsFunc(e.members, func(m member) bool { return m.err == nil }) {
		return []Finding{judgeClock("this machine's clock", time.Duration(e.status.ClockAheadMS)*time.Millisecond)}
	}
	return []Finding{found(Skipped, "", "no other node's clock is available to compare with")}
}

// compareClocks judges each clock against the median of all, this machine's included.
// Of two middle values it takes the one farther from this machine's: the mean would halve an error.
func compareClocks(others []time.Duration, members []member) []Finding {
	all := slices.Sorted(slices.Values(append(others, 0)))
	median := all[len(all)/2]
	if lower := all[(len(all)-1)/2]; lower.Abs() > median.Abs() {
		median = lower
	}
	out := []Finding{judgeClock("this machine's clock", -median)}
	for _, m := range members {
		if m.ahead == nil {
			continue
		}
		if f := judgeClock("the clock of node "+health.Short(m.ID), *m.ahead-median); f.Level != OK {
			f.Level, f.Fix = Warning, "ask its operator to synchronize it with NTP"
			out = append(out, f)
		}
	}
	return out
}

func judgeClock(whose string, ahead time.Duration) Finding {
	direction := "ahead of"
	if ahead < 0 {
		direction = "behind"
	}
	f := found(OK, "", "%s is %v %s the cluster's median; the limit is %v", whose, ahead.Abs(), direction, health.ClockLimit)
	switch {
	case ahead.Abs() >= health.ClockLimit:
		f.Level, f.Fix = Problem, health.ClockFix
	case ahead.Abs() >= health.ClockWarning:
		f.Level, f.Fix = Warning, health.ClockFix
	}
	return f
}
