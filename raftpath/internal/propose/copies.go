package propose

import (
	"bytes"
	"hash/maphash"
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Several nodes may offer the same action. It is ordered once, and all get that answer.

// copies are the offers of one action at the leader. All voters offer an action that waits too
// long, and it takes one place in the log. proposer.mu guards them.
type copies struct {
	hash     uint64
	offers   []*Pending
	proposed bool // or answered: the offers that are still queued are skipped
}

// maxCopies bounds the offers that share a place.
const maxCopies = 128

var actionSeed = maphash.MakeSeed()

// enqueue queues an offer, or lets it wait for an earlier one of the same action. A watched
// offer always gets a turn of its own: a Byzantine node may have put the earlier one behind a
// long queue. The caller holds mu.
func (q *Proposer) enqueue(p *Pending) {
	hash := maphash.Bytes(actionSeed, p.Action)
	c := q.taken[hash]
	first := c == nil || len(c.offers) >= maxCopies || !bytes.Equal(c.offers[0].Action, p.Action)
	if first {
		c = &copies{hash: hash}
		q.taken[hash] = c
	}
	p.copies, c.offers = c, append(c.offers, p)
	if first || p.Watched && !c.proposed {
		q.queue.Push(p)
	}
}

// claim reports whether an offer is the one that takes its action into an entry.
func claim(p *Pending) bool {
	claimed := !p.copies.proposed
	p.copies.proposed = true
	return claimed
}

// answer ends the wait of all offers of an action. The caller holds mu.
func (q *Proposer) answer(p *Pending, r wire.Result) {
	c := p.copies
	if q.taken[c.hash] == c {
		delete(q.taken, c.hash)
	}
	for _, offer := range c.offers {
		offer.Done <- r
	}
	c.offers, c.proposed = nil, true
}

var errDeferred = machine.Refuse(machine.CodeBusy, "send the same action again",
	"the entry had no work left for the action").With("wait_ms", 100)

// carryOver handles the actions of a batch that its entry had no work left for. Watched ones
// begin the next entry, in their order, so each is first after a bounded number of entries.
// The others go back to their nodes, or they would hold up cheap actions. The caller holds mu.
func (q *Proposer) carryOver(batch []*Pending, deferred []int) {
	for _, position := range slices.Backward(deferred) {
		p := batch[position]
		watched := slices.DeleteFunc(slices.Clone(p.copies.offers), func(o *Pending) bool { return !o.Watched })
		if len(watched) == 0 || !q.serving {
			q.answer(p, wire.Result{Err: errDeferred})
			continue
		}
		p.copies.proposed = false
		for _, offer := range watched {
			q.queue.pushFront(offer)
		}
	}
}
