package raftpath

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Each node has its own share of a queue, so a flood from one does not keep the others out.

// maxWaitingBytes bounds the actions of one node that wait in a queue.
const maxWaitingBytes = 32 << 20

// queue holds actions by the lane that they come in. The lanes take turns, so no node can keep
// the others' actions out of an entry, and no load a watched one. The zero value is empty.
type queue struct {
	shares []*share // that have actions; the first has the next turn
	length int
}

// share is what one lane has in a queue.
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

// bytes is the size of all queued actions.
func (q *queue) bytes() (sum int) {
	for _, s := range q.shares {
		sum += s.bytes
	}
	return sum
}

// room refuses a node whose share of the queue is full.
func (q *queue) room(id string) error {
	if s := q.find(id); s != nil && (len(s.waiting) >= wire.MaxWaiting || s.bytes >= maxWaitingBytes) {
		return machine.Refuse(wire.CodeBusy, "try again later", "%d actions wait already", len(s.waiting))
	}
	return nil
}

// grow counts an action, and returns its share.
func (q *queue) grow(p *pending) *share {
	s := q.find(p.lane())
	if s == nil {
		s = &share{id: p.lane()}
		q.shares = append(q.shares, s)
	}
	s.bytes, q.length = s.bytes+len(p.action), q.length+1
	return s
}

// push adds an action at the end of its lane.
func (q *queue) push(p *pending) {
	s := q.grow(p)
	s.waiting = append(s.waiting, p)
}

// pushFront gives an action the next turn.
func (q *queue) pushFront(p *pending) {
	s := q.grow(p)
	s.waiting = slices.Insert(s.waiting, 0, p)
	q.shares = slices.Insert(slices.DeleteFunc(q.shares, func(o *share) bool { return o == s }), 0, s)
}

// take removes a batch within these bounds, but at least one action if there is any. The
// lane with the fewest bytes in the batch goes next, and one whose action does not fit
// begins the next batch. An action that keep refuses is dropped; keep may be nil.
func (q *queue) take(actions, bytes int, keep func(*pending) bool) (batch []*pending) {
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
		s.waiting[0], s.waiting = nil, s.waiting[1:]
		s.bytes, q.length = s.bytes-len(p.action), q.length-1
		if keep == nil || keep(p) {
			batch, bytes = append(batch, p), bytes-len(p.action)
			s.taken += max(len(p.action), leastActionCost)
		}
		if len(s.waiting) > 0 {
			q.shares = append(q.shares, s)
		}
	}
	q.shares = append(unfit, q.shares...)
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

// pending is an action that waits for its answer.
type pending struct {
	action []byte
	done   chan wire.Result // holds one
	from   string           // the node that has forwarded it; empty: this one
	// watched says that a voter times it. Such actions have a lane of their own.
	watched bool
	copies  *copies // at the leader
}

// lane names the share of a queue in which the action waits.
func (p *pending) lane() string { return laneOf(p.from, p.watched) }

// laneOf names one of a node's two lanes.
func laneOf(node string, watched bool) string {
	if watched {
		return node + " watched"
	}
	return node
}

// newPending returns an offer of this node's own.
func newPending(action []byte) *pending {
	return &pending{action: action, done: make(chan wire.Result, 1)}
}

// leastActionCost is how many bytes an action counts for at least.
const leastActionCost = 256
