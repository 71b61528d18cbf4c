// A request that waits for missing entries must not block the operator who gives them up.

package core

import (
	"context"
	"sync"
)

// recordWaits ends the requests that wait for the base of a recovery's record. Anybody who has
// the record can send one, and it would keep the node from closing again to give that base up.
type recordWaits struct {
	mu     sync.Mutex
	ctx    context.Context // nil: no request has come since the last suspension
	cancel context.CancelFunc
}

// context returns what ends a request. It has already ended during a suspension.
func (w *recordWaits) context() context.Context {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx == nil {
		w.ctx, w.cancel = context.WithCancel(context.Background())
	}
	return w.ctx
}

// suspend ends the requests that wait, and those that come until resume is called.
func (w *recordWaits) suspend() (resume func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx == nil {
		w.ctx, w.cancel = context.WithCancel(context.Background())
	}
	w.cancel()
	ended := w.ctx
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.ctx == ended {
			w.ctx = nil
		}
	}
}
