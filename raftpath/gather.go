package raftpath

import "time"

// Attesting an entry costs the voters far more than ordering it. While they attest every entry,
// the leader therefore gathers actions until its last entry is final. The wait is bounded by the
// cost of an entry and not by the network's delay, so entries still overlap on slow links.
const (
	gatherLeast = 10 * time.Millisecond
	gatherMost  = 50 * time.Millisecond
	gatherCosts = 16 // times this node's cost of a write or an apply
)

// gathering is how much longer the next entry waits; not positive if it does not.
func (q *proposer) gathering() time.Duration {
	p := q.x.p
	if p.cfg.Hurried == nil || q.flights == 0 && p.pos.getFinal() >= p.pos.get().seq || !p.cfg.Hurried() {
		return 0
	}
	if !q.hasSmallBatch() {
		return 0
	}
	return min(max(gatherLeast, gatherCosts*p.gauges.pieceCost()), gatherMost) - time.Since(q.launched)
}

// hasSmallBatch reports whether actions wait that fill less than half an entry.
func (q *proposer) hasSmallBatch() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queue.length > 0 && q.queue.length < MaxBatch/2 && q.queue.bytes() < MaxBatchBytes/2
}
