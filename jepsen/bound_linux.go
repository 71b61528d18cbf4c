package jepsen

import (
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/membership"
)

// The terms of the liveness bound, which docs/internals/finality.md derives. They repeat the
// promise instead of importing the nodes' constants, so that a change there cannot relax a check.
const (
	spreadTime  = 500 * time.Millisecond // until all voters watch a node's oldest action
	resetTime   = 2 * time.Second
	minDeadline = 4 * time.Second
)

// deadline is the voters' deadline before it has doubled.
func (s Schedule) deadline() time.Duration { return max(2*s.Election, minDeadline) }

// waitBound is how long a node's oldest action may wait if f Byzantine voters lead in a row.
func (s Schedule) waitBound() time.Duration {
	f := time.Duration(membership.Faults(s.Nodes))
	return spreadTime + s.deadline() + f*(s.deadline()*3/2+resetTime)
}

func (s Schedule) demands() history.Demands {
	d := history.Demands{Progress: s.Progress, Throughput: s.Throughput, Limits: s.Limits, Strict: s.Strict}
	if s.Progress > 0 {
		d.Wait, d.Turn = max(s.waitBound(), s.Progress), spreadTime+s.deadline()
	}
	return d
}
