package apply

// Only raftpath's tests of whole clusters call these methods, so that they need no access to private locks.

// WaitsFor reports whether somebody waits for an entry to be final.
func (t *tracker) WaitsFor(seq uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for w := range t.waits {
		if w.final == seq {
			return true
		}
	}
	return false
}
