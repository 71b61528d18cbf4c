package dumps

// Only raftpath's tests of whole clusters call these methods, so that they need no access to private locks.

// Stall keeps dumps from being written until resume is called, as a slow disk does.
func (d *Set) Stall() (resume func()) {
	d.writing.Lock()
	return d.writing.Unlock
}

// Count returns how many dumps are finished, and how many are not yet.
func (d *Set) Count() (finished, waiting int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.list), int(d.busy.Load())
}
