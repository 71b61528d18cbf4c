package disk

import (
	"path/filepath"
	"sync"
	"time"
)

// operation is a change that is under way.
type operation struct {
	path  string
	began time.Time
}

var pending sync.Map // a set of *operation

// Begin notes a change of a file for [Slowest], until end is called. [Do] calls it.
func Begin(path string) (end func()) {
	op := &operation{path, time.Now()}
	pending.Store(op, nil)
	return func() { pending.Delete(op) }
}

// Slowest is the change in dir, but not in the directory except, that has been under way
// for longest; took is 0 without one.
func Slowest(dir, except string) (path string, took time.Duration) {
	for key := range pending.Range {
		if op := key.(*operation); time.Since(op.began) > took && op.in(dir) && !op.in(except) {
			path, took = op.path, time.Since(op.began)
		}
	}
	return path, took
}

func (op *operation) in(dir string) bool {
	name, err := filepath.Rel(dir, op.path)
	return dir != "" && err == nil && filepath.IsLocal(name)
}
