package submit

import "time"

// Only raftpath's tests of whole clusters call these methods, so that they need no access to private locks.

// Age makes all waiting actions older.
func (s *Waits) Age(by time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []*Waiter
	for _, a := range s.unattested {
		all = append(all, a.Waiter)
	}
	for _, same := range s.byAction {
		all = append(all, same...)
	}
	for _, w := range all {
		if !w.queued.IsZero() {
			w.queued = time.Now().Add(-by)
		}
	}
}

// Has reports whether anybody waits for an action.
func (s *Waits) Has(action string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.byAction[action]) > 0
}

// Answered reports whether this node's own answer is ready.
func (w *Waiter) Answered() bool { return len(w.applied) > 0 }
