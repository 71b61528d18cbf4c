package align

import (
	"sync"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A base that nobody supplies stops the log, so the node records it for its health report.

// missingBase is a base whose entries no node has sent, although all have been asked.
type missingBase struct {
	mu    sync.Mutex
	head  wire.LogHead
	since time.Time // zero: no base is missing
}

// Note records a round of requests that has failed, and reports whether it is the first for
// this base. Resets that name the same base again do not restart the time.
func (m *missingBase) Note(base wire.LogHead) (first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.since.IsZero() && m.head == base {
		return false
	}
	m.head, m.since = base, time.Now()
	return true
}

func (m *missingBase) Clear() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.since = time.Time{}
}

// MissingBase returns the size of the missing base, and for how long it has been missing; zeros if none is.
func (a *Aligner) MissingBase() (size uint64, missing time.Duration) {
	m := &a.Missing
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.since.IsZero() {
		return 0, 0
	}
	return m.head.Size, time.Since(m.since)
}
