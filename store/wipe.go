package store

import (
	"context"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/sys/checked"
)

// BeforeWrite has f run before the entry that is sealed next is written to disk. The entry
// is not written until f succeeds, and f may run more than once.
func (b *Batch) BeforeWrite(f func() error) { b.open.before = f }

// WipeFree overwrites the free pages of the state's file, which hold what was deleted. Nothing is
// written until it returns. It first waits, until ctx ends, for those who read an earlier moment.
func (s *Store) WipeFree(ctx context.Context) error {
	s.swap.Lock()
	defer s.swap.Unlock()
	h, err := s.acquire()
	if err != nil {
		return err
	}
	h.refs.Done() // swap keeps the file open
	s.mu.Lock()
	unread := s.retire()
	s.mu.Unlock()
	select {
	case <-unread:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return s.noticed(checked.WipeFree(filepath.Join(s.dir, stateName)))
}

// retire gives new readers another handle. The channel is closed when all earlier readers are done.
// The caller holds swap and mu.
func (s *Store) retire() <-chan struct{} {
	h := s.cur
	s.cur = &handle{db: h.db}
	earlier, done := s.retired, make(chan struct{})
	s.retired = done
	s.old.Go(func() {
		if h.refs.Wait(); earlier != nil {
			<-earlier
		}
		close(done)
	})
	return done
}
