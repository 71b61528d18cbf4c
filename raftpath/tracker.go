package raftpath

import (
	"context"
	"sort"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// position is where a state stands.
type position struct {
	seq   uint64
	stamp machine.Stamp
	epoch uint64  // 0 unless the Applier is an Inspector
	head  logHead // zero unless it is a Checkpointer
}

// positionOf reads where a state stands.
func (p *Path) positionOf(tx machine.Tx) (position, error) {
	seq, stamp, err := p.cfg.Applier.Head(tx)
	if err != nil {
		return position{}, err
	}
	return p.positionAt(tx, seq, stamp)
}

func (p *Path) positionAt(tx machine.Tx, seq uint64, stamp machine.Stamp) (at position, err error) {
	at = position{seq: seq, stamp: stamp}
	if at.head, err = p.headAt(tx, seq); err == nil && p.inspector != nil {
		at.epoch, err = p.inspector.Epoch(tx)
	}
	return at, err
}

// headAt is the decision log's head after an entry; zero if the state does not know it.
func (p *Path) headAt(tx machine.Tx, seq uint64) (logHead, error) {
	source, ok := p.cfg.Applier.(Checkpointer)
	if !ok {
		return logHead{}, nil
	}
	c, found, err := source.CheckpointAt(tx, seq)
	if err != nil || !found {
		return logHead{}, err
	}
	return logHead{c.Size, c.Root}, nil
}

// lastWithin is the last entry after which the decision log had at most size leaves.
func (p *Path) lastWithin(tx machine.Tx, size uint64) (seq uint64, head logHead, err error) {
	last, _, err := p.cfg.Applier.Head(tx)
	seq = uint64(sort.Search(int(last), func(i int) bool {
		h, failed := p.headAt(tx, uint64(i)+1)
		if err == nil {
			err = failed
		}
		return h.size > size
	}))
	if err != nil {
		return 0, head, err
	}
	head, err = p.headAt(tx, seq)
	return seq, head, err
}

// find is the entry after which this node's log had a head.
func (p *Path) find(head logHead) (seq uint64, ok bool, err error) {
	err = p.cfg.Store.View(func(tx machine.Tx) error {
		var own logHead
		seq, own, err = p.lastWithin(tx, head.size)
		ok = own == head
		return err
	})
	return seq, ok, err
}

// tracker knows how far this node has applied and how much of that is ordered and final, and wakes
// those who wait for either.
type tracker struct {
	mu      sync.Mutex
	at      position
	ordered uint64
	final   uint64
	revoked uint64    // how often the position has gone back
	moved   time.Time // when final last changed
	waits   map[*wait]struct{}
}

type wait struct {
	seq, final uint64
	done       chan struct{}
}

// set moves the position; it goes back when entries are revoked.
func (t *tracker) set(at position) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if at.seq < t.at.seq {
		t.revoked++
	}
	t.at, t.ordered = at, min(t.ordered, at.seq)
}

func (t *tracker) revocations() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.revoked
}

func (t *tracker) setOrdered(seq uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ordered = max(t.ordered, seq)
	t.wake()
}

func (t *tracker) getOrdered() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.ordered
}

func (t *tracker) setFinal(seq uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.final, t.ordered, t.moved = seq, max(t.ordered, seq), time.Now()
	t.wake()
}

func (t *tracker) wake() {
	for w := range t.waits {
		if w.seq <= t.ordered && w.final <= t.final {
			close(w.done)
			delete(t.waits, w)
		}
	}
}

func (t *tracker) get() position {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.at
}

func (t *tracker) getFinal() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.final
}

func (t *tracker) sinceFinal() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Since(t.moved)
}

// wait returns when entry seq is applied and ordered here and entry final is final, or with ctx's error.
func (t *tracker) wait(ctx context.Context, seq, final uint64) error {
	t.mu.Lock()
	if t.ordered >= seq && t.final >= final {
		t.mu.Unlock()
		return nil
	}
	w := &wait{seq, final, make(chan struct{})}
	if t.waits == nil {
		t.waits = map[*wait]struct{}{}
	}
	t.waits[w] = struct{}{}
	t.mu.Unlock()
	select {
	case <-w.done:
		return nil
	case <-ctx.Done():
		t.mu.Lock()
		delete(t.waits, w)
		t.mu.Unlock()
		return ctx.Err()
	}
}
