package views

import (
	"slices"
	"time"
)

const (
	// MaxDeadline bounds the deadline, unless the patience is longer.
	MaxDeadline = 64 * time.Second

	calmEnough   = time.Minute      // in which nothing has waited for a quarter of the deadline
	steadyEnough = 10 * time.Minute // without a reset
)

// deadline is D: how long a voter lets anything wait before it asks for a reset. It grows only
// when more than f different leaders have missed it, so Byzantine leaders alone never lengthen it.
type deadline struct {
	least, limit time.Duration // T and D
	missedBy     []string      // since it last changed
	calm, steady time.Duration
}

func newDeadline(patience time.Duration) deadline { return deadline{least: patience, limit: patience} }

// miss notes that a view has ended because its leader was late.
func (d *deadline) miss(leader string, f int) {
	if !slices.Contains(d.missedBy, leader) {
		d.missedBy = append(d.missedBy, leader)
	}
	if len(d.missedBy) > f {
		d.set(min(2*d.limit, MaxDeadline))
	}
}

// pass lets time pass, in which the oldest item has reached an age. Steadiness shortens the
// deadline too, or a Byzantine leader could keep it long by being nearly late.
func (d *deadline) pass(elapsed, age time.Duration) {
	d.calm, d.steady = d.calm+elapsed, d.steady+elapsed
	if age >= d.limit/4 {
		d.calm = 0
	}
	if d.calm >= calmEnough || d.steady >= steadyEnough {
		d.set(d.limit / 2)
	}
}

func (d *deadline) set(limit time.Duration) {
	*d = deadline{least: d.least, limit: max(limit, d.least)}
}

// scaled is a timeout that grows and shrinks with the deadline.
func (d *deadline) scaled(timeout time.Duration) time.Duration {
	return time.Duration(float64(timeout) * float64(d.limit) / float64(d.least))
}
