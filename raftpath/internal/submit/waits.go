package submit

import (
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A node finds its own actions in the entries that it applies, so it needs no answer from the leader.

// Waiter is an action that this node has admitted and not seen in an entry.
type Waiter struct {
	action  []byte
	applied chan wire.Result // holds one
	since   time.Time
	sender  *Sender // nil: the action is not from a client of this node
	watched bool    // package watch submits it

	// Guarded by waits.mu.
	shared bool      // other voters may have it
	queued time.Time // since when it waits to be passed to them; zero: it does not
}

// Waits are these actions.
type Waits struct {
	mu         sync.Mutex
	byAction   map[string][]*Waiter
	unattested []answered      // ascending
	delays     []time.Duration // of clients' actions that were applied since the last observation
	turns      turns
}

// answered is one action of this node's clients in an entry that is not final. A leader may
// have given that entry to this node alone.
type answered struct {
	*Waiter
	seq uint64
}

// Add registers an action until it is answered or End is called. sender is nil for another node's action.
func (s *Waits) Add(action []byte, sender *Sender) *Waiter {
	w := &Waiter{action: action, applied: make(chan wire.Result, 1), since: time.Now(), sender: sender}
	if sender != nil {
		w.queued = w.since
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byAction == nil {
		s.byAction = map[string][]*Waiter{}
	}
	s.byAction[string(action)] = append(s.byAction[string(action)], w)
	return w
}

// End ends a wait, and reports whether other nodes have been asked to submit the action.
func (s *Waits) End(w *Waiter) (shared bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	rest := slices.DeleteFunc(s.byAction[string(w.action)], func(o *Waiter) bool { return o == w })
	if len(rest) == 0 {
		delete(s.byAction, string(w.action))
	} else {
		s.byAction[string(w.action)] = rest
	}
	return w.shared
}

// Restart forgets the entries of a group that has ended. Their actions are submitted again.
func (s *Waits) Restart() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unattested, s.delays = nil, nil
}

// TakeDelays returns the delays since its last call.
func (s *Waits) TakeDelays() (delays []time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delays, s.delays = s.delays, nil
	return delays
}

// ToShare picks the next of the actions that have waited so long, are not final, and that the
// voters do not have.
func (s *Waits) ToShare(final uint64, after time.Duration) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	var due []*Waiter
	latest := time.Now().Add(-after)
	consider := func(w *Waiter) {
		if !w.queued.IsZero() && !w.queued.After(latest) {
			due = append(due, w)
		}
	}
	s.forgetFinal(final)
	for _, a := range s.unattested {
		consider(a.Waiter)
	}
	for _, same := range s.byAction {
		for _, w := range same {
			consider(w)
		}
	}
	next := s.turns.pick(due)
	if next == nil {
		return nil
	}
	for _, w := range append(slices.Clip(s.byAction[string(next.action)]), next) {
		w.shared, w.queued = true, time.Time{}
	}
	return next.action
}

// Requeue puts an action back in line if clients still wait for it when the voters no longer
// do. A refusal may pass, as that of a quota does.
func (s *Waits) Requeue(action []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.byAction[string(action)] {
		if w.sender != nil {
			w.queued = time.Now()
		}
	}
}

// forgetFinal is called with mu held.
func (s *Waits) forgetFinal(final uint64) {
	for len(s.unattested) > 0 && s.unattested[0].seq <= final {
		s.unattested[0], s.unattested = answered{}, s.unattested[1:]
	}
}

// maxDelays is how many delays an observation reports.
const maxDelays = 16

// AnswerAll gives those who wait for an action this node's own answer. An action that its
// entry had no work left for goes on waiting.
func (s *Waits) AnswerAll(inspector apply.Inspector, final uint64, outcomes []apply.Outcome, entries [][]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forgetFinal(final)
	for i := 0; i < len(outcomes) && len(s.byAction) > 0 && inspector != nil; i++ {
		o, actions := &outcomes[i], inspector.Actions(entries[i])
		for j := range min(len(actions), len(o.Answers)) {
			if !apply.Defers(o.Deferred, j) {
				s.answer(actions[j], wire.Result{Answer: o.Answers[j], Seq: o.Seq, Own: true})
			}
		}
	}
}

// answer is called with mu held.
func (s *Waits) answer(action []byte, r wire.Result) {
	for _, w := range s.byAction[string(action)] {
		w.applied <- r
		if n := len(s.unattested); !w.queued.IsZero() && (n == 0 || s.unattested[n-1].seq < r.Seq) {
			s.unattested = append(s.unattested, answered{w, r.Seq})
		}
		if w.sender != nil && len(s.delays) < maxDelays {
			s.delays = append(s.delays, time.Since(w.since))
		}
	}
	delete(s.byAction, string(action))
}
