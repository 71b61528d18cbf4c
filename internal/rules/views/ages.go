package views

import (
	"slices"
	"time"
)

// ages are those of the items that a voter watches in its view. None counts from before the
// view began, or while no quorum was heard. The zero value is that of a new view.
type ages struct {
	clock   time.Duration // the time that has counted
	request time.Duration // the oldest action, read, demand for a timestamp or expired deadline
	base    time.Duration // until the view has attested it
	entries []mark        // that are not attested, ascending
	unheard time.Duration // the leader's Raft messages
	stalled time.Duration // for how long something has waited while nothing was attested
}

// mark says that the log had a size at a time.
type mark struct {
	size uint64
	at   time.Duration
}

// markEvery is how closely entries are timed. It bounds the number of marks.
const markEvery = 50 * time.Millisecond

// progress is how far a view's log is.
type progress struct {
	known    uint64 // size of a log that an honest voter has
	attested uint64
	begun    bool // the view has attested its base
}

func (a *ages) pass(elapsed time.Duration, o Observation, p progress) {
	a.clock += elapsed
	a.request = min(a.request+elapsed, max(o.Waiting, o.Overdue))
	if a.base += elapsed; p.begun {
		a.base = 0
	}
	a.markEntries(p)
	switch a.unheard += elapsed; {
	case o.Leadership == Fixed:
		a.unheard = min(a.unheard, o.Unheard)
	case o.Alive:
		a.unheard = 0
	}
	if a.stalled += elapsed; a.request == 0 && p.begun && len(a.entries) == 0 {
		a.stalled = 0
	}
}

func (a *ages) markEntries(p progress) {
	a.entries = slices.DeleteFunc(a.entries, func(m mark) bool { return m.size <= p.attested })
	n := len(a.entries)
	switch {
	case p.known <= p.attested || n > 0 && p.known <= a.entries[n-1].size:
	case n > 0 && a.clock-a.entries[n-1].at < markEvery:
		a.entries[n-1].size = p.known
	default:
		a.entries = append(a.entries, mark{p.known, a.clock})
	}
}

// unattested is the age of the base or of the oldest entry.
func (a *ages) unattested() time.Duration {
	if len(a.entries) == 0 {
		return a.base
	}
	return max(a.base, a.clock-a.entries[0].at)
}

// oldest is the age of the item that has waited longest.
func (a *ages) oldest() time.Duration { return max(a.request, a.unattested(), a.unheard) }
