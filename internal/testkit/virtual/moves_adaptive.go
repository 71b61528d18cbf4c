//go:build byzantine

package virtual

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// The moves in this file depend on what honest voters say.

// Cue is something that an honest voter's status shows.
type Cue string

// The cues.
const (
	Stops    Cue = "stops"    // it asks for a reset
	Promises Cue = "promises" // it waits for the start of a generation
	Trails   Cue = "trails"   // it has attested less than the Byzantine voter
	Follows  Cue = "follows"  // it takes the Byzantine voter for the leader
)

func (t *turn) shows(v *voter, cue Cue) bool {
	switch s := t.statuses.of(v); cue {
	case Stops:
		return s.Stop > s.Promised
	case Promises:
		return s.Promised > s.View.Generation
	case Trails:
		return s.Attested < t.Finality.Size()
	default:
		voters := t.Finality.Voters()
		return voters != nil && int(s.Leader) == voters.Index(t.self.id)+1
	}
}

// When plays moves only while enough honest voters show a cue, or with Unless only while too few do.
// So a leader can, for example, censor until just before it would be replaced.
type When struct {
	Cue     Cue
	AtLeast int
	Unless  bool
	Every   time.Duration // between two looks
	Then    Moves
}

func (w When) play(t *turn) {
	var inner atomic.Pointer[turn]
	inner.Store(&turn{})
	t.messages = append(t.messages, func(to *voter, m *views.Message) bool { return inner.Load().sends(to, m) })
	t.actions = append(t.actions, func(ctx context.Context, a action) error { return inner.Load().admits(ctx, a) })
	t.streams = append(t.streams, func(to *voter, proto string) time.Duration { return inner.Load().delay(to, proto) })
	t.every(w.Every, func() {
		if !w.holds(t) {
			return
		}
		ctx, end := context.WithCancel(t.ctx)
		defer end()
		t.newTurn(ctx, w.Then, &inner)
		for sleep.For(ctx, w.Every) == nil && w.holds(t) {
		}
	})
}

func (w When) holds(t *turn) bool {
	showing := slices.DeleteFunc(t.honest(), func(v *voter) bool { return !v.votes.Load() || !t.shows(v, w.Cue) })
	return len(showing) >= w.AtLeast != w.Unless
}

// Echo tells some voters that it asks for the highest generation that an honest voter asks for. It tells
// the others that it asks for none. With Promised it also claims to have promised that generation.
type Echo struct {
	To       []int
	Promised bool
}

func (e Echo) play(t *turn) {
	t.messages = append(t.messages, func(to *voter, m *views.Message) bool {
		s := m.Status
		if s == nil {
			return true
		}
		s.Stop, s.Promised, s.Ground = 0, s.View.Generation, views.NoGround
		if !slices.Contains(e.To, to.index) {
			return true
		}
		for _, v := range t.honest() {
			other := t.statuses.of(v)
			if wanted := max(other.Stop, other.Promised); other.View == s.View && wanted > max(s.Stop, s.View.Generation) {
				s.Stop, s.Ground = wanted, other.Ground
			}
		}
		if e.Promised {
			s.Promised = max(s.Promised, s.Stop)
		}
		return true
	})
}
