package interrupt

import (
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// duty is a reason not to end the process.
type duty struct {
	what     string
	forwards bool
}

// watcher decides when a signalled process must end.
type watcher struct {
	ctx     context.Context
	cancel  context.CancelCauseFunc
	changed chan struct{} // a duty has begun or ended
	raises  atomic.Bool   // see [RaiseAtExit]

	mu     sync.Mutex
	duties []*duty
	status int
	report func()
}

func newWatcher() *watcher {
	ctx, cancel := context.WithCancelCause(context.Background())
	return &watcher{ctx: ctx, cancel: cancel, changed: make(chan struct{}, 1)}
}

func (w *watcher) declare(d *duty) (done func()) {
	w.change(func() { w.duties = append(w.duties, d) })
	return func() {
		w.change(func() { w.duties = slices.DeleteFunc(w.duties, func(other *duty) bool { return other == d }) })
	}
}

func (w *watcher) change(apply func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	apply()
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

// current returns the most recent duty that is still open, or nil.
func (w *watcher) current() *duty {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.duties) == 0 {
		return nil
	}
	return w.duties[len(w.duties)-1]
}

// await cancels the context at the first signal, and returns the signal by which the process must end.
func (w *watcher) await(signals <-chan os.Signal, waiting func(cleanUp string)) os.Signal {
	first := <-signals
	w.cancel(signalled{first})
	requested := time.Now()
	grace, limit := time.NewTimer(Grace), time.NewTimer(cleanUpLimit)
	var told bool
	for {
		select {
		case again := <-signals:
			if d := w.current(); d != nil && d.forwards {
				requested = time.Now() // the repeat of this signal may arrive after the child has ended
			} else if time.Since(requested) >= Repeat {
				return again
			}
		case <-w.changed:
			grace.Reset(Grace)
			limit.Reset(cleanUpLimit)
		case <-limit.C:
			if d := w.current(); d != nil && !d.forwards {
				return first
			}
		case <-grace.C:
			d := w.current()
			switch {
			case d == nil && len(w.changed) == 0:
				return first
			case d != nil && !d.forwards && !told:
				told = true
				go waiting(d.what) // its write may block
			}
		}
	}
}

// signalled is the cause of the context's end.
type signalled struct{ by os.Signal }

func (s signalled) Error() string { return s.by.String() + " signal received" }

func (signalled) Is(target error) bool { return target == context.Canceled }
