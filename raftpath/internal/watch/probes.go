package watch

// Only raftpath's tests of whole clusters call these methods, so that they need no access to private locks.

// Times reports whether an action is being timed.
func (l *List) Times(action string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, it := range l.items {
		if string(it.action) == action && !it.since.IsZero() {
			return true
		}
	}
	return false
}
