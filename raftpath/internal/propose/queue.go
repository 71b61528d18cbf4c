package propose

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Each node has its own share of a queue, so a flood from one does not keep the others out.

// maxWaitingBytes bounds the actions of one node that wait in a queue.
const maxWaitingBytes = 32 << 20

// Queue holds actions by the lane that they come in. The lanes take turns, so no node can keep
// the others' actions out of an entry, and no load a watched one. The zero value is empty.
type Queue struct {
	shares []*share // that have actions; the first has the next turn
	Length int
}

// share is what one lane has in a queue.
type share struct {
	id      string
	waiting []*Pending
	bytes   int
	taken   int // bytes in the batch that is being taken
}

func (q *Queue) find(id string) *share {
	if i := slices.IndexFunc(q.shares, func(s *share) bool { return s.id == id }); i >= 0 {
		return q.shares[i]
	}
	return nil
}

// Bytes is the size of all queued actions.
func (q *Queue) Bytes() (sum int) {
	for _, s := range q.shares {
		sum += s.bytes
	}
	return sum
}

// Room refuses a node whose share of the queue is full.
func (q *Queue) Room(id string) error {
	if s := q.find(id); s != nil && (len(s.waiting) >= wire.MaxWaiting || s.bytes >= maxWaitingBytes) {
		return machine.Refuse(wire.CodeBusy, "try again later", "%d actions wait already", len(s.waiting))
	}
	return nil
}

// grow counts an action, and returns its share.
func (q *Queue) grow(p *Pending) *share {
	s := q.find(p.Lane())
	if s == nil {
		s = &share{id: p.Lane()}
		q.shares = append(q.shares, s)
	}
	s.bytes, q.Length = s.bytes+len(p.Action), q.Length+1
	return s
}

// Push adds an action at the end of its lane.
func (q *Queue) Push(p *Pending) {
	s := q.grow(p)
	s.waiting = append(s.waiting, p)
}

// pushFront gives an action the next turn.
func (q *Queue) pushFront(p *Pending) {
	s := q.grow(p)
	s.waiting = slices.Insert(s.waiting, 0, p)
	q.shares = slices.Insert(slices.DeleteFunc(q.shares, func(o *share) bool { return o == s }), 0, s)
}

// Take removes a batch within these bounds, but at least one action if there is any. The
// lane with the fewest bytes in the batch goes next, and one whose action does not fit
// begins the next batch. An action that keep refuses is dropped; keep may be nil.
func (q *Queue) Take(actions, bytes int, keep func(*Pending) bool) (batch []*Pending) {
	for _, s := range q.shares {
		s.taken = 0
	}
	var unfit []*share
	for len(q.shares) > 0 && len(batch) < actions {
		s := slices.MinFunc(q.shares, func(a, b *share) int { return a.taken - b.taken })
		p, at := s.waiting[0], slices.Index(q.shares, s)
		q.shares = slices.Delete(q.shares, at, at+1)
		if len(p.Action) > bytes && len(batch) > 0 {
			unfit = append(unfit, s)
			continue
		}
		s.waiting[0], s.waiting = nil, s.waiting[1:]
		s.bytes, q.Length = s.bytes-len(p.Action), q.Length-1
		if keep == nil || keep(p) {
			batch, bytes = append(batch, p), bytes-len(p.Action)
			s.taken += max(len(p.Action), LeastActionCost)
		}
		if len(s.waiting) > 0 {
			q.shares = append(q.shares, s)
		}
	}
	q.shares = append(unfit, q.shares...)
	return batch
}

// drain removes all actions.
func (q *Queue) drain() (all []*Pending) {
	for _, s := range q.shares {
		all = append(all, s.waiting...)
	}
	*q = Queue{}
	return all
}

// Pending is an action that waits for its answer.
type Pending struct {
	Action []byte
	Done   chan wire.Result // holds one
	From   string           // the node that has forwarded it; empty: this one
	// Watched says that a voter times it. Such actions have a lane of their own.
	Watched bool
	copies  *copies // at the leader
}

// Lane names the share of a queue in which the action waits.
func (p *Pending) Lane() string { return LaneOf(p.From, p.Watched) }

// LaneOf names one of a node's two lanes.
func LaneOf(node string, watched bool) string {
	if watched {
		return node + " watched"
	}
	return node
}

// NewPending returns an offer of this node's own.
func NewPending(action []byte) *Pending {
	return &Pending{Action: action, Done: make(chan wire.Result, 1)}
}

// LeastActionCost is how many bytes an action counts for at least.
const LeastActionCost = 256
