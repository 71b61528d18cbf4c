package raftpath

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Entries from every source take this one way into the store's overlay. A failure halts the node only if no peer
// can have caused it.

// applyRules say how far a batch of entries is applied. The zero value applies all of it.
type applyRules struct {
	from     []*raft.Log // where raft has the entries; nil: they come from elsewhere
	oneEpoch bool        // stop after an entry that changes the voters
	until    uint64      // stop once the decision log has so many leaves; 0: no bound
	withhold bool        // a majority may not have the entries yet: see State.Order
	giveUpAt time.Time   // stop then, so that the check fails; zero: never
	// staged sees the state after the batch, before anybody else can; it may be nil.
	staged func(tx machine.Tx, after position)
	// check sees the state after the batch. If it errs nothing is applied, and the node goes on.
	check func(tx machine.Tx, after position) error
}

// unverified reports whether the entries may be a faulty node's: they are still to be checked, or
// come from a leader that a reset can replace.
func (r applyRules) unverified(s *appliedState) bool {
	return r.check != nil || r.from != nil && s.resettable()
}

// disproven is an error of entries that were not verified. Nothing is applied, and the node goes on.
type disproven struct{ error }

func (e disproven) Unwrap() error { return e.error }

// unappliable is an error or a panic of the Applier, for which the store is not to blame.
type unappliable struct {
	error
	onFinal bool // all entries before the batch were final
}

func (e unappliable) Unwrap() error { return e.error }

// useApplier runs f, and returns its error or panic as unappliable. The caller holds Applying.
func (s *appliedState) useApplier(f func() error) (err error) {
	defer func() {
		why := recover()
		if _, fault := why.(interface{ Addr() uintptr }); fault { // in the store's mapping, which reports it as damage
			panic(why)
		} else if why != nil {
			err = fmt.Errorf("panic: %v\n%s", why, debug.Stack())
		}
		if err != nil && !errors.Is(err, store.ErrDamaged) {
			err = unappliable{err, s.get().seq == s.getFinal()}
		}
	}()
	return f()
}

// apply stages the next entries in the store's overlay, all or none. Any error that is not
// [Disproven] halts the node. The caller holds Applying.
func (s *appliedState) apply(entries [][]byte, rules applyRules) ([]entryOutcome, error) {
	if err := s.tasks.Fatal(); err != nil {
		return nil, wire.Halted(err)
	}
	if len(entries) == 0 {
		return nil, nil
	}
	defer s.beginWork("apply of entries")()
	prepared, err := s.prepare(entries)
	if err != nil {
		return nil, s.blame(err, rules)
	}
	var batch []applied
	began, at := time.Now(), s.get()
	err = s.Store.Stage(func(b *store.Batch) error {
		err := s.useApplier(func() (err error) {
			batch, err = s.stageAll(b, entries, prepared, &at, rules)
			return err
		})
		if err != nil || rules.check == nil {
			return err
		}
		if err := rules.check(b, at); err != nil {
			return disproven{err}
		}
		return nil
	})
	if err != nil {
		return nil, s.blame(err, rules)
	}
	if s.OnTransaction != nil {
		s.OnTransaction(time.Since(began))
	}
	return s.advance(at, batch, rules.withhold), nil
}

// blame halts the node for an error of apply, unless the entries' sender may have caused it.
func (s *appliedState) blame(err error, rules applyRules) error {
	switch {
	case errors.As(err, new(disproven)):
		return err
	case errors.As(err, new(unappliable)) && rules.unverified(s):
		return disproven{err}
	}
	return s.tasks.Fail(err)
}

// stageAll applies entries as far as the rules say, and moves at along.
func (s *appliedState) stageAll(
	b *store.Batch, entries [][]byte, prepared []any, at *position, rules applyRules,
) (batch []applied, err error) {
	for i, entry := range entries {
		o, err := s.Applier.Apply(b, prepared[i])
		if err != nil {
			return nil, fmt.Errorf("apply entry %d: %w", at.seq+1, err)
		}
		if o.Index, o.Term = o.Seq+1, 1; rules.from != nil {
			o.Index, o.Term = rules.from[i].Index, rules.from[i].Term
		}
		before := at.epoch
		if *at, err = s.positionAt(b, at.seq+1, o.Stamp); err != nil {
			return nil, err
		}
		var written func(*store.Snapshot)
		if seq := at.seq; o.Dump && s.makesDumps() {
			written = func(after *store.Snapshot) { s.takeDump(seq, after) }
		}
		if rules.withhold {
			b.Withhold()
		}
		b.BeforeWrite(o.BeforeStoring)
		if err := errors.Join(b.Put(wire.HeadKey, wire.StoredHead(at.seq).Encode()),
			b.Seal(at.seq, entry, written)); err != nil {
			return nil, err
		}
		batch = append(batch, applied{o, at.head.Size, entry})
		if rules.oneEpoch && s.Provisional && at.epoch != before || rules.until > 0 && at.head.Size >= rules.until {
			break
		}
		if !rules.giveUpAt.IsZero() && time.Now().After(rules.giveUpAt) {
			break
		}
	}
	if rules.staged != nil {
		rules.staged(b, *at)
	}
	return batch, nil
}

// advance publishes a staged batch.
func (s *appliedState) advance(at position, batch []applied, withheld bool) []entryOutcome {
	outcomes := make([]entryOutcome, len(batch))
	for i := range batch {
		outcomes[i] = batch[i].entryOutcome
		if outcomes[i].Settled {
			tasks.Call(s.OnSettled)
		}
	}
	s.revocable.add(batch)
	s.set(at)
	if s.OnStaged != nil {
		s.OnStaged(outcomes)
	}
	if !withheld {
		s.order(at.seq)
	}
	if s.finalAtOnce {
		s.finalize(at.seq)
	}
	return outcomes
}

// holds reports whether an applied entry has this text, or is no longer kept.
func (s *appliedState) holds(seq uint64, entry []byte) bool {
	record, err := s.Store.Record(seq)
	return err != nil || record == nil || bytes.Equal(record, entry)
}

// prepare decodes a batch and runs its checks on all cores.
func (s *appliedState) prepare(entries [][]byte) ([]any, error) {
	prepared := make([]any, len(entries))
	err := s.Store.View(func(tx machine.Tx) error {
		return s.useApplier(func() error {
			for i, entry := range entries {
				prepared[i] = s.Applier.Prepare(tx, entry)
			}
			return nil
		})
	})
	checker, ok := s.Applier.(parallelChecker)
	if err != nil || !ok {
		return prepared, err
	}
	type check struct {
		prepared any
		i        int
	}
	var all []check
	for _, one := range prepared {
		for j := range checker.Checks(one) {
			all = append(all, check{one, j})
		}
	}
	workers := min(runtime.GOMAXPROCS(0), len(all))
	work := func(first int) error {
		return s.useApplier(func() error {
			for i := first; i < len(all); i += workers {
				checker.Check(all[i].prepared, all[i].i)
			}
			return nil
		})
	}
	if workers < 2 {
		return prepared, work(0)
	}
	var group errgroup.Group
	for w := range workers {
		group.Go(func() error { return work(w) })
	}
	return prepared, group.Wait()
}

var errTrial = errors.New("only a trial")

// try applies an entry and drops its writes.
func (s *appliedState) try(entry []byte) (o entryOutcome) {
	s.applying.Lock()
	defer s.applying.Unlock()
	prepared, err := s.prepare([][]byte{entry})
	if err != nil {
		return o
	}
	_ = s.Store.Stage(func(b *store.Batch) error { // the real apply reports errors
		o, _ = s.Applier.Apply(b, prepared[0])
		return errTrial
	})
	return o
}
