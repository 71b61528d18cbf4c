package apply

import "github.com/deliberd/deliberd/raftpath/internal/tasks"

// An applied entry is ordered once a majority has synced it, and final once it is attested. Until it is final, a
// reset can revoke it.

// Order shows clients the applied entries up to seq, which a majority has synced.
func (s *State) Order(seq uint64) {
	s.revocable.ordering.Lock()
	defer s.revocable.ordering.Unlock()
	s.publish(seq)
}

// OrderIf is Order, provided that current holds under the ordering lock.
func (s *State) OrderIf(seq uint64, current func() bool) {
	s.revocable.ordering.Lock()
	defer s.revocable.ordering.Unlock()
	if current() {
		s.publish(seq)
	}
}

// WithoutOrdering runs f while no entry is being ordered, so f can change the condition of OrderIf.
func (s *State) WithoutOrdering(f func()) {
	s.revocable.ordering.Lock()
	defer s.revocable.ordering.Unlock()
	f()
}

// publish is order for a caller that holds the ordering lock.
func (s *State) publish(seq uint64) {
	outcomes, entries := s.revocable.between(s.Ordered(), seq)
	if len(outcomes) == 0 {
		return
	}
	for _, o := range outcomes {
		s.Store.Release(o.Seq)
	}
	if s.OnOrdering != nil {
		s.OnOrdering(outcomes, entries)
	}
	s.setOrdered(outcomes[len(outcomes)-1].Seq)
	if s.OnApplied != nil {
		s.OnApplied(outcomes)
	}
}

// Finalize makes the entries final that end within the first size leaves of the decision log.
func (s *State) Finalize(size uint64) {
	if s.At().Head.Size < size { // the caller has seen the store before this package has published it
		s.Applying.Lock()
		defer s.Applying.Unlock()
	}
	s.FinalizeEntry(s.revocable.within(size))
}

// FinalizeEntry orders the entries up to seq, and makes them final.
func (s *State) FinalizeEntry(seq uint64) {
	s.revocable.changing.Lock()
	defer s.revocable.changing.Unlock()
	s.Order(seq)
	outcomes := s.revocable.take(seq)
	if len(outcomes) == 0 {
		return
	}
	seq = outcomes[len(outcomes)-1].Seq
	s.Store.Finalize(seq)
	s.setFinal(seq)
	if s.OnFinal != nil {
		s.OnFinal(outcomes)
	}
}

// Revoke drops the entries after seq that are not final, and keeps them in the tails. The caller
// holds Applying.
func (s *State) Revoke(seq uint64) error {
	last := s.At().Seq
	if max(seq, s.Final()) >= last {
		return nil
	}
	if err := s.KeepTail(); err != nil {
		return err
	}
	tasks.Call(s.OnRevoking)
	s.revocable.changing.Lock()
	s.revocable.ordering.Lock()
	seq = max(seq, s.Final())
	s.revocable.dropAfter(seq)
	err := s.Store.Revoke(seq)
	s.revocable.ordering.Unlock()
	s.revocable.changing.Unlock()
	if err == nil {
		err = s.LoadPosition()
	}
	s.Log.Warn("entries that were ordered and not attested are revoked", "from", seq+1, "to", last)
	tasks.Call(s.OnRevoked)
	return err
}
