package outbox

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

const (
	tick     = 250 * time.Millisecond // at which a waiting sender sees that it should end
	maxTries = 5                      // in a row; then the next call starts another sender
)

// Due reports whether the queue has work and no background sender. It waits for nothing.
func (q Queue) Due() bool {
	if held(q.file(senderLock)) {
		return false
	}
	s, err := q.load()
	return err == nil && s.hasWork()
}

// Run is the queue's one background sender. It returns at once if there is another, and otherwise when
// all is sent, the cluster has stayed out of reach, or the queue has been deleted.
func (s Sender) Run(ctx context.Context) {
	for s.Queue.Due() {
		lock := lockOf(s.Queue.file(senderLock))
		if mine, err := lock.TryLock(); err != nil {
			return
		} else if !mine { // it may only have been tested
			if sleep.For(ctx, tick/10) != nil {
				return
			}
			continue
		}
		done := s.drainAll(ctx)
		if lock.Close() != nil || !done {
			return
		}
		// A call that has found the lock taken is in the tally by now, so Due sees it.
	}
}

func (s Sender) drainAll(ctx context.Context) (done bool) {
	for _, one := range s.withInherited(ctx) {
		if !one.drain(ctx) {
			return false
		}
	}
	return true
}

// drain sends each batch when it is due, and reports whether all is sent.
func (s Sender) drain(ctx context.Context) (done bool) {
	pause := time.Duration(0)
	for failures := 0; failures < maxTries; pause = time.Second {
		st, err := s.Queue.load()
		switch {
		case err != nil:
			return false
		case !st.hasWork():
			return true
		case !s.rest(ctx, max(pause, st.wait())):
			return false
		}
		if size, _, err := s.attempt(ctx, false); err != nil {
			failures++
		} else if size > 0 {
			failures = 0
		}
	}
	return false
}

// rest waits, and reports whether the work should continue. It ends early if another sender has done the work.
func (s Sender) rest(ctx context.Context, d time.Duration) bool {
	before := s.Queue.savedAt()
	for end := time.Now().Add(d); s.Queue.Exists() && (s.Paused == nil || !s.Paused()); {
		left := time.Until(end)
		if left <= 0 || s.Queue.savedAt() != before {
			return true
		}
		if sleep.For(ctx, min(left, tick)) != nil {
			break
		}
	}
	return false
}
