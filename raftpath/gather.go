package raftpath

import "time"

// An entry costs the voters far more than an action in it, so a leader makes only as many entries as
// the network's delay requires. On short links it gathers actions until its last entry is final. On
// long links it keeps several evenly spaced entries under way, so that no action waits for a round trip.
const (
	// These two are for four voters. They grow with the voters, as each voter's cost of an entry does.
	spacingLeast = 10 * time.Millisecond
	gatherMost   = 50 * time.Millisecond
	// No wait exceeds gatherLimit, or on a slow node gatherCosts times its cost of a write or an apply, up to
	// gatherCeiling. That is at most half of the wait for which voters begin to count a leader as slow.
	gatherLimit   = 250 * time.Millisecond
	gatherCosts   = 16
	gatherCeiling = time.Second

	entriesPerTrip = 6

	// baseFlights is how many uncommitted entries any leader may have: while one is being applied,
	// the next goes to disk.
	baseFlights = 2
	maxFlights  = baseFlights + entriesPerTrip
	// extraFlightBytes bounds a batch beyond those that short links need. So the further batches
	// of a long link add little to what a peer must hold.
	extraFlightBytes = 64 << 10
)

// pace is the least time between overlapping entries, and how many of those fit into a round trip.
func (q *proposer) pace() (spacing time.Duration, perTrip int) {
	trip := q.x.t.trips.farthest()
	spacing = max(q.forVoters(spacingLeast), trip/entriesPerTrip)
	return min(spacing, q.forVoters(gatherMost)), int(trip / spacing)
}

// forVoters scales a wait to the size of the group.
func (q *proposer) forVoters(ofFour time.Duration) time.Duration {
	limit := min(max(gatherLimit, gatherCosts*q.x.p.gauges.pieceCost()), gatherCeiling)
	return min(ofFour*time.Duration(max(4, len(q.x.group.Voters)))/4, limit)
}

// flightLimit is how many entries may be uncommitted, the next one included. A watched action waits
// for all of them, so they are few while entries may be expensive. The caller holds mu.
func (q *proposer) flightLimit() int {
	if _, perTrip := q.pace(); perTrip > 0 && q.hasLightBatch() && !q.x.p.gauges.hadExpensive() {
		return baseFlights + perTrip
	}
	return baseFlights
}

// hasLightBatch reports whether the queued actions are small, and the Applier expects them to be cheap.
func (q *proposer) hasLightBatch() bool {
	applier, ok := q.x.p.cfg.Applier.(interface{ Cheap(action []byte) bool })
	return ok && q.queue.bytes() <= extraFlightBytes && q.queue.all(applier.Cheap)
}

// gathering is how much longer the next entry waits; not positive if it does not.
func (q *proposer) gathering() time.Duration {
	actions, bytes, waited := q.queued()
	if actions == 0 || actions >= MaxBatch/2 || bytes >= MaxBatchBytes/2 {
		return 0
	}
	spacing, perTrip := q.pace()
	switch awaited := q.awaited(); {
	case awaited > 2*perTrip: // attestation takes at most two round trips, so the voters are busy
		return q.forVoters(gatherMost*time.Duration(awaited-2*perTrip)) - min(waited, time.Since(q.launched))
	case awaited > 0 || q.flights > 0 && perTrip > 0:
		return spacing - time.Since(q.launched)
	}
	return 0
}

// awaited is how many entries are not final yet, while the voters attest each one at once. Otherwise it is 0.
func (q *proposer) awaited() int {
	p := q.x.p
	if !p.hurried() {
		return 0
	}
	final := p.pos.getFinal()
	return q.flights + int(max(p.pos.get().seq, final)-final)
}

func (p *Path) hurried() bool { return p.cfg.Hurried != nil && p.cfg.Hurried() }

func (q *proposer) queued() (actions, bytes int, waited time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queue.length, q.queue.bytes(), time.Since(q.filling)
}
