package raftpath

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// maxWaitingBytes bounds the actions of one node that wait in a queue.
const maxWaitingBytes = 32 << 20

// queue holds actions by the node that they come from. The nodes take turns, so none can
// keep the others' actions out of an entry. The zero value is empty.
type queue struct {
	shares []*share // that have actions; the first has the next turn
	length int
}

// share is what one node has in a queue.
type share struct {
	id      string
	waiting []*pending
	bytes   int
	taken   int // bytes in the batch that is being taken
}

func (q *queue) find(id string) *share {
	if i := slices.IndexFunc(q.shares, func(s *share) bool { return s.id == id }); i >= 0 {
		return q.shares[i]
	}
	return nil
}

func (q *queue) bytes() (sum int) {
	for _, s := range q.shares {
		sum += s.bytes
	}
	return sum
}

// room refuses a node whose share of the queue is full.
func (q *queue) room(id string) error {
	if s := q.find(id); s != nil && (len(s.waiting) >= maxWaiting || s.bytes >= maxWaitingBytes) {
		return machine.Refuse(CodeBusy, "try again later", "%d actions wait already", len(s.waiting))
	}
	return nil
}

func (q *queue) push(p *pending) {
	s := q.find(p.from)
	if s == nil {
		s = &share{id: p.from}
		q.shares = append(q.shares, s)
	}
	s.waiting, s.bytes = append(s.waiting, p), s.bytes+len(p.action)
	q.length++
}

// take removes a batch within these bounds, but at least one action if there is any. The
// node with the fewest bytes in the batch goes next, and one whose action does not fit
// begins the next batch.
func (q *queue) take(actions, bytes int) (batch []*pending) {
	for _, s := range q.shares {
		s.taken = 0
	}
	var unfit []*share
	for len(q.shares) > 0 && len(batch) < actions {
		s := slices.MinFunc(q.shares, func(a, b *share) int { return a.taken - b.taken })
		p, at := s.waiting[0], slices.Index(q.shares, s)
		q.shares = slices.Delete(q.shares, at, at+1)
		if len(p.action) > bytes && len(batch) > 0 {
			unfit = append(unfit, s)
			continue
		}
		bytes -= len(p.action)
		batch, s.waiting[0], s.waiting = append(batch, p), nil, s.waiting[1:]
		s.bytes, s.taken = s.bytes-len(p.action), s.taken+max(len(p.action), leastActionCost)
		if len(s.waiting) > 0 {
			q.shares = append(q.shares, s)
		}
	}
	q.shares, q.length = append(unfit, q.shares...), q.length-len(batch)
	return batch
}

// drain removes all actions.
func (q *queue) drain() (all []*pending) {
	for _, s := range q.shares {
		all = append(all, s.waiting...)
	}
	*q = queue{}
	return all
}
