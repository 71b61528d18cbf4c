package apply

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

// Rules say how far a batch of entries is applied. The zero value applies all of it.
type Rules struct {
	From     []*raft.Log // where raft has the entries; nil: they come from elsewhere
	OneEpoch bool        // stop after an entry that changes the voters
	Until    uint64      // stop once the decision log has so many leaves; 0: no bound
	Withhold bool        // a majority may not have the entries yet: see State.Order
	GiveUpAt time.Time   // stop then, so that the check fails; zero: never
	// Staged sees the state after the batch, before anybody else can; it may be nil.
	Staged func(tx machine.Tx, after Position)
	// Check sees the state after the batch. If it errs nothing is applied, and the node goes on.
	Check func(tx machine.Tx, after Position) error
}

// unverified reports whether the entries may be a faulty node's: they are still to be checked, or
// come from a leader that a reset can replace.
func (r Rules) unverified(s *State) bool {
	return r.Check != nil || r.From != nil && s.Resettable()
}

// Disproven is an error of entries that were not verified. Nothing is applied, and the node goes on.
type Disproven struct{ error }

func (e Disproven) Unwrap() error { return e.error }

// Unappliable is an error or a panic of the Applier, for which the store is not to blame.
type Unappliable struct {
	error
	OnFinal bool // all entries before the batch were final
}

func (e Unappliable) Unwrap() error { return e.error }

// useApplier runs f, and returns its error or panic as unappliable. The caller holds Applying.
func (s *State) useApplier(f func() error) (err error) {
	defer func() {
		why := recover()
		if _, fault := why.(interface{ Addr() uintptr }); fault { // in the store's mapping, which reports it as damage
			panic(why)
		} else if why != nil {
			err = fmt.Errorf("panic: %v\n%s", why, debug.Stack())
		}
		if err != nil && !errors.Is(err, store.ErrDamaged) {
			err = Unappliable{err, s.At().Seq == s.Final()}
		}
	}()
	return f()
}

// Apply stages the next entries in the store's overlay, all or none. Any error that is not
// [Disproven] halts the node. The caller holds Applying.
func (s *State) Apply(entries [][]byte, rules Rules) ([]Outcome, error) {
	if err := s.Tasks.Fatal(); err != nil {
		return nil, wire.Halted(err)
	}
	if len(entries) == 0 {
		return nil, nil
	}
	defer s.BeginWork("apply of entries")()
	prepared, err := s.prepare(entries)
	if err != nil {
		return nil, s.blame(err, rules)
	}
	var batch []applied
	began, at := time.Now(), s.At()
	err = s.Store.Stage(func(b *store.Batch) error {
		err := s.useApplier(func() (err error) {
			batch, err = s.stageAll(b, entries, prepared, &at, rules)
			return err
		})
		if err != nil || rules.Check == nil {
			return err
		}
		if err := rules.Check(b, at); err != nil {
			return Disproven{err}
		}
		return nil
	})
	if err != nil {
		return nil, s.blame(err, rules)
	}
	if s.OnTransaction != nil {
		s.OnTransaction(time.Since(began))
	}
	return s.advance(at, batch, rules.Withhold), nil
}

// blame halts the node for an error of apply, unless the entries' sender may have caused it.
func (s *State) blame(err error, rules Rules) error {
	switch {
	case errors.As(err, new(Disproven)):
		return err
	case errors.As(err, new(Unappliable)) && rules.unverified(s):
		return Disproven{err}
	}
	return s.Tasks.Fail(err)
}

// stageAll applies entries as far as the rules say, and moves at along.
func (s *State) stageAll(
	b *store.Batch, entries [][]byte, prepared []any, at *Position, rules Rules,
) (batch []applied, err error) {
	for i, entry := range entries {
		o, err := s.Applier.Apply(b, prepared[i])
		if err != nil {
			return nil, fmt.Errorf("apply entry %d: %w", at.Seq+1, err)
		}
		if o.Index, o.Term = o.Seq+1, 1; rules.From != nil {
			o.Index, o.Term = rules.From[i].Index, rules.From[i].Term
		}
		before := at.Epoch
		if *at, err = s.positionAt(b, at.Seq+1, o.Stamp); err != nil {
			return nil, err
		}
		var written func(*store.Snapshot)
		if seq := at.Seq; o.Dump && s.MakesDumps() {
			written = func(after *store.Snapshot) { s.TakeDump(seq, after) }
		}
		if rules.Withhold {
			b.Withhold()
		}
		b.BeforeWrite(o.BeforeStoring)
		if err := errors.Join(b.Put(wire.HeadKey, wire.StoredHead(at.Seq).Encode()),
			b.Seal(at.Seq, entry, written)); err != nil {
			return nil, err
		}
		batch = append(batch, applied{o, at.Head.Size, entry})
		if rules.OneEpoch && s.Provisional && at.Epoch != before || rules.Until > 0 && at.Head.Size >= rules.Until {
			break
		}
		if !rules.GiveUpAt.IsZero() && time.Now().After(rules.GiveUpAt) {
			break
		}
	}
	if rules.Staged != nil {
		rules.Staged(b, *at)
	}
	return batch, nil
}

// advance publishes a staged batch.
func (s *State) advance(at Position, batch []applied, withheld bool) []Outcome {
	outcomes := make([]Outcome, len(batch))
	for i := range batch {
		outcomes[i] = batch[i].Outcome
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
		s.Order(at.Seq)
	}
	if s.FinalAtOnce {
		s.FinalizeEntry(at.Seq)
	}
	return outcomes
}

// Holds reports whether an applied entry has this text, or is no longer kept.
func (s *State) Holds(seq uint64, entry []byte) bool {
	record, err := s.Store.Record(seq)
	return err != nil || record == nil || bytes.Equal(record, entry)
}

// prepare decodes a batch and runs its checks on all cores.
func (s *State) prepare(entries [][]byte) ([]any, error) {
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

// Try applies an entry and drops its writes.
func (s *State) Try(entry []byte) (o Outcome) {
	s.Applying.Lock()
	defer s.Applying.Unlock()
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
