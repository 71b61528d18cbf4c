package propose

import (
	"time"

	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A leader delays an entry briefly when more actions can share it at little cost.

// An entry costs the voters far more than an action in it, so a leader makes only as many entries as
// the network's delay requires. On short links it gathers actions until its last entry is final. On
// long links it spaces its uncommitted entries evenly, so that no action waits for a round trip.
const (
	// These two are for four voters. They grow with the voters, as each voter's cost of an entry does.
	spacingLeast = 10 * time.Millisecond
	gatherMost   = 50 * time.Millisecond
	// No wait exceeds gatherLimit, or on a slow node gatherCosts times its cost of a write or an apply, up to
	// gatherCeiling. That is at most half of the wait for which voters begin to count a leader as slow.
	gatherLimit   = 250 * time.Millisecond
	gatherCosts   = 16
	gatherCeiling = time.Second

	// maxFlights is how many uncommitted entries a leader may have. A watched action waits for all of them,
	// and their cost is unknown until they are applied. With more, one burst of expensive actions could
	// make an honest leader miss the deadline.
	maxFlights = 2
)

// pace is the least time between overlapping entries, and how many of those fit into a round trip.
func (q *Proposer) pace() (spacing time.Duration, perTrip int) {
	trip := q.Raft.RoundTrip(quorum.Q(q.Voters) - 1)
	spacing = max(q.forVoters(spacingLeast), trip/maxFlights)
	return min(spacing, gatherLimit), int(trip / spacing)
}

// forVoters scales a wait to the size of the group.
func (q *Proposer) forVoters(ofFour time.Duration) time.Duration {
	limit := min(max(gatherLimit, gatherCosts*q.PieceCost()), gatherCeiling)
	return min(ofFour*time.Duration(max(4, q.Voters))/4, limit)
}

// gathering is how much longer the next entry waits; not positive if it does not.
func (q *Proposer) gathering() time.Duration {
	actions, bytes, waited := q.queued()
	if actions == 0 || actions >= wire.MaxBatch/2 || bytes >= wire.MaxBatchBytes/2 {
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
func (q *Proposer) awaited() int {
	if !q.Hurried() {
		return 0
	}
	final := q.State.Final()
	return q.flights + int(max(q.State.At().Seq, final)-final)
}

func (q *Proposer) queued() (actions, bytes int, waited time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queue.Length, q.queue.Bytes(), time.Since(q.filling)
}
