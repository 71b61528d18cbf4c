package fsm

import (
	"github.com/transparency-dev/merkle/compact"

	"github.com/deliberd/deliberd/machine"
)

// tail is what the last Apply knew of the state that it left. It holds for any state
// with this size and root, and saves the next Apply from reading it again.
type tail struct {
	size   uint64
	root   string
	r      *compact.Range // of the decision log
	next   []nextDue      // of each machine
	oldest string         // no kept answer has a lower id; empty: unknown
	buffer []byte         // for encoding
}

// nextDue is a result of [machine.Machine.Next].
type nextDue struct {
	at        machine.Stamp
	ok, known bool
}

// takeTail is the tail of a state. It is for one Apply, which changes it.
func (f *FSM) takeTail(tx machine.Tx, h Head) (t *tail, err error) {
	t, f.tail = f.tail, nil
	if t != nil && t.size == h.Size && t.root == h.Root {
		return t, nil
	}
	t = &tail{next: make([]nextDue, len(f.machines))}
	t.r, err = rangeAt(tx, h.Size)
	return t, err
}

// keepTail ends an Apply that has made these writes.
func (f *FSM) keepTail(t *tail, h Head, writes *overlay) {
	for i := range t.next {
		t.next[i].known = t.next[i].known && !writes.touches(f.prefixes[i])
	}
	t.size, t.root, f.tail = h.Size, h.Root, t
}

// next is when machine i has something to do, which depends on its own keys alone.
func (r *run) next(i int) (machine.Stamp, bool, error) {
	n := &r.tail.next[i]
	if n.known && !r.top.touches(r.f.prefixes[i]) {
		return n.at, n.ok, nil
	}
	at, ok, err := r.f.machines[i].Next(r.f.scope(r.top, i))
	*n = nextDue{at, ok, err == nil}
	return at, ok, err
}
