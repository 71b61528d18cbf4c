// Package limits derives a node's connection limit from its file descriptor limit.
//
// It also keeps mapped database files from filling a process's resident
// memory. Every page that bbolt has ever read stays mapped otherwise, and a node
// seems to need as much memory as it has data. That part acts on Linux only.
package limits

import (
	"sync/atomic"
	"time"
)

const (
	budget   = 160 << 20             // bytes of all mapped files, the program's own included
	interval = 20 * time.Millisecond // between two looks at the process's memory
)

var began = time.Now()

// Gauge tells the owner of a mapping when to release it. The zero value is ready to use.
type Gauge struct{ next atomic.Int64 }

// Exceeded reports whether mapped files take more than their budget. It is cheap:
// it looks a few times a second, and says no in between.
func (g *Gauge) Exceeded() bool {
	now, next := time.Since(began), g.next.Load()
	return int64(now) >= next && g.next.CompareAndSwap(next, int64(now+interval)) && mapped() > budget
}
