package propose

import "hash/maphash"

// Only raftpath's tests of whole clusters call these methods, so that they need no access to private locks.

// Park queues an action without waking the proposer, even if this node does not lead.
func (q *Proposer) Park(p *Pending) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.enqueue(p)
}

// Roused reports whether a signal waits for Serve.
func (q *Proposer) Roused() bool { return len(q.wake) > 0 }

// HasOffer reports whether an offer of an action is queued, or waits for its entry to be applied.
func (q *Proposer) HasOffer(action []byte) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.taken[maphash.Bytes(actionSeed, action)] != nil
}
