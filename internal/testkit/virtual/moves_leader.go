//go:build byzantine

package virtual

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// The moves in this file have an effect while the voter leads. They name voters by their numbers,
// and principals by their voters'.

// Refuse orders no action of some principals. Without a code it does not respond.
type Refuse struct {
	Whose []int
	Code  string
}

func (r Refuse) play(t *turn) {
	t.actions = append(t.actions, func(ctx context.Context, a action) error {
		if !t.signedBy(r.Whose, a) {
			return nil
		}
		if r.Code != "" {
			return machine.Refuse(r.Code, "", "the leader says so")
		}
		select {
		case <-ctx.Done():
		case <-t.ctx.Done():
		}
		return machine.Refuse(raftpath.CodeUnavailable, "", "the leader has not responded")
	})
}

// Delay waits before each entry.
type Delay struct{ By time.Duration }

func (d Delay) play(t *turn) {
	context.AfterFunc(t.ctx, t.BeforeProposing(func() { _ = sleep.For(t.ctx, d.By) }))
}

// Pad proposes entries that are empty, or that repeat recent actions.
type Pad struct {
	Every  time.Duration
	Repeat bool
}

func (p Pad) play(t *turn) {
	t.every(p.Every, func() {
		if p.Repeat {
			t.Propose(t.lastSeen())
		} else {
			t.Propose(nil)
		}
	})
}

// Bundle orders each action of some principals in entries of its own making: first actions of its
// own principals, and then copies of that action. Later moves and the honest code still see it.
type Bundle struct {
	Whose   []int
	Rider   Load
	Riders  int
	Copies  int
	Entries int
}

func (b Bundle) play(t *turn) {
	var bundled sync.Map
	t.actions = append(t.actions, func(_ context.Context, a action) error {
		if !t.signedBy(b.Whose, a) || !t.Leads() {
			return nil
		}
		if _, before := bundled.LoadOrStore(a.ID, nil); before {
			return nil
		}
		for range b.Entries {
			var entry [][]byte
			for range b.Riders {
				entry = append(entry, t.load(b.Rider).text)
			}
			t.Propose(append(entry, slices.Repeat([][]byte{a.text}, b.Copies)...))
		}
		return nil
	})
}

// Stamp chooses its timestamps. With a period, they are right in every second one.
type Stamp struct {
	Offset time.Duration
	Frozen bool // they stay as the first one
	Period time.Duration
}

func (s Stamp) play(t *turn) {
	began := time.Now()
	clock := func() time.Time {
		switch {
		case t.ctx.Err() != nil || s.Period > 0 && time.Since(began)/s.Period%2 == 1:
			return time.Now()
		case s.Frozen:
			return began.Add(s.Offset)
		}
		return time.Now().Add(s.Offset)
	}
	t.self.clock.Store(&clock)
}

// Offer tells followers again and again that its log continues after an entry that is yet to come.
type Offer struct {
	To    []int
	Ahead uint64
	Pause time.Duration
}

func (o Offer) play(t *turn) {
	for _, i := range o.To {
		t.every(o.Pause, func() { t.Offer(t.voters[i].id, o.Ahead) })
	}
}

// ShutOut raises a follower's term, so that its Raft refuses this leader.
type ShutOut struct{ Whom int }

func (s ShutOut) play(t *turn) {
	t.every(5*time.Second, func() { t.RaiseTerm(t.voters[s.Whom].id) })
}

// Fork sends some followers entries that its own log lacks. They then ignore its real entries at those places.
type Fork struct {
	To         []int
	Every      time.Duration
	Generation uint64 // that the entries name
	Noop       bool   // an entry of Raft's own follows each
}

func (f Fork) play(t *turn) {
	var branch raftpath.Branch
	var ids []string
	for _, i := range f.To {
		ids = append(ids, t.voters[i].id)
	}
	t.every(f.Every, func() { t.Extend(&branch, ids, f.Generation, f.Noop) })
}
