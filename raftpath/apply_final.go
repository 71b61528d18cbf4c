package raftpath

import "github.com/deliberd/deliberd/raftpath/internal/tasks"

// An applied entry is ordered once a majority has synced it, and final once it is attested. Until it is final, a
// reset can revoke it.

// order shows clients the applied entries up to seq, which a majority has synced.
func (s *appliedState) order(seq uint64) {
	s.revocable.ordering.Lock()
	defer s.revocable.ordering.Unlock()
	s.publish(seq)
}

// orderIf is Order, provided that current holds under the ordering lock.
func (s *appliedState) orderIf(seq uint64, current func() bool) {
	s.revocable.ordering.Lock()
	defer s.revocable.ordering.Unlock()
	if current() {
		s.publish(seq)
	}
}

// withoutOrdering runs f while no entry is being ordered, so f can change the condition of orderIf.
func (s *appliedState) withoutOrdering(f func()) {
	s.revocable.ordering.Lock()
	defer s.revocable.ordering.Unlock()
	f()
}

// publish is order for a caller that holds the ordering lock.
func (s *appliedState) publish(seq uint64) {
	outcomes, entries := s.revocable.between(s.getOrdered(), seq)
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
func (s *appliedState) Finalize(size uint64) {
	if s.get().head.Size < size { // the caller has seen the store before this package has published it
		s.applying.Lock()
		defer s.applying.Unlock()
	}
	s.finalize(s.revocable.within(size))
}

// finalize orders the entries up to seq, and makes them final.
func (s *appliedState) finalize(seq uint64) {
	s.revocable.changing.Lock()
	defer s.revocable.changing.Unlock()
	s.order(seq)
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

// revoke drops the entries after seq that are not final, and keeps them in the tails. The caller
// holds Applying.
func (s *appliedState) revoke(seq uint64) error {
	last := s.get().seq
	if max(seq, s.getFinal()) >= last {
		return nil
	}
	if err := s.keepTail(); err != nil {
		return err
	}
	tasks.Call(s.OnRevoking)
	s.revocable.changing.Lock()
	s.revocable.ordering.Lock()
	seq = max(seq, s.getFinal())
	s.revocable.dropAfter(seq)
	err := s.Store.Revoke(seq)
	s.revocable.ordering.Unlock()
	s.revocable.changing.Unlock()
	if err == nil {
		err = s.loadPosition()
	}
	s.log.Warn("entries that were ordered and not attested are revoked", "from", seq+1, "to", last)
	tasks.Call(s.OnRevoked)
	return err
}
