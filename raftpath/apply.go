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
	"github.com/deliberd/deliberd/store"
)

// applyRules say how far a batch of entries is applied. The zero value applies all of it.
type applyRules struct {
	from     []*raft.Log // where raft has the entries; nil: they come from elsewhere
	oneEpoch bool        // stop after an entry that changes the voters
	until    uint64      // stop once the decision log has so many leaves; 0: no bound
	withhold bool        // a majority may not have the entries yet: see commits.go
	giveUpAt time.Time   // stop then, so that the check fails; zero: never
	// staged sees the state after the batch, before anybody else can; it may be nil.
	staged func(tx machine.Tx, after position)
	// check sees the state after the batch. If it errs nothing is applied, and the node goes on.
	check func(tx machine.Tx, after position) error
}

// unverified reports whether the entries may be a faulty node's: they are still to be checked, or
// come from a leader that a reset can replace.
func (r applyRules) unverified(p *Path) bool {
	return r.check != nil || r.from != nil && p.resettable()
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

// useApplier runs f, and returns its error or panic as unappliable. The caller holds applying.
func (p *Path) useApplier(f func() error) (err error) {
	defer func() {
		why := recover()
		if _, fault := why.(interface{ Addr() uintptr }); fault { // in the store's mapping, which reports it as damage
			panic(why)
		} else if why != nil {
			err = fmt.Errorf("panic: %v\n%s", why, debug.Stack())
		}
		if err != nil && !errors.Is(err, store.ErrDamaged) {
			err = unappliable{err, p.pos.get().seq == p.pos.getFinal()}
		}
	}()
	return f()
}

// apply stages the next entries in the store's overlay, all or none. Any error that is not
// [disproven] halts the node. The caller holds applying.
func (p *Path) apply(entries [][]byte, rules applyRules) ([]Outcome, error) {
	if err := p.Fatal(); err != nil {
		return nil, halted(err)
	}
	if len(entries) == 0 {
		return nil, nil
	}
	defer p.watch.begin("apply of entries")()
	prepared, err := p.prepare(entries)
	if err != nil {
		return nil, p.blame(err, rules)
	}
	var batch []applied
	began, at := time.Now(), p.pos.get()
	err = p.cfg.Store.Stage(func(b *store.Batch) error {
		err := p.useApplier(func() (err error) {
			batch, err = p.stageAll(b, entries, prepared, &at, rules)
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
		return nil, p.blame(err, rules)
	}
	if p.cfg.OnTransaction != nil {
		p.cfg.OnTransaction(time.Since(began))
	}
	return p.advance(at, batch, rules.withhold), nil
}

// blame halts the node for an error of apply, unless the entries' sender may have caused it.
func (p *Path) blame(err error, rules applyRules) error {
	switch {
	case errors.As(err, new(disproven)):
		return err
	case errors.As(err, new(unappliable)) && rules.unverified(p):
		return disproven{err}
	}
	return p.fail(err)
}

// stageAll applies entries as far as the rules say, and moves at along.
func (p *Path) stageAll(b *store.Batch, entries [][]byte, prepared []any, at *position, rules applyRules) (batch []applied, err error) {
	for i, entry := range entries {
		o, err := p.cfg.Applier.Apply(b, prepared[i])
		if err != nil {
			return nil, fmt.Errorf("apply entry %d: %w", at.seq+1, err)
		}
		if o.Index, o.Term = o.Seq+1, 1; rules.from != nil {
			o.Index, o.Term = rules.from[i].Index, rules.from[i].Term
		}
		before := at.epoch
		if *at, err = p.positionAt(b, at.seq+1, o.Stamp); err != nil {
			return nil, err
		}
		var written func(*store.Snapshot)
		if seq := at.seq; o.Dump && p.makesDumps() {
			written = func(s *store.Snapshot) { p.dumps.take(seq, s) }
		}
		if rules.withhold {
			b.Withhold()
		}
		b.BeforeWrite(o.BeforeStoring)
		if err := errors.Join(b.Put(headKey, storedHead(at.seq).encode()), b.Seal(at.seq, entry, written)); err != nil {
			return nil, err
		}
		batch = append(batch, applied{o, at.head.size, entry})
		if rules.oneEpoch && p.cfg.Provisional && at.epoch != before || rules.until > 0 && at.head.size >= rules.until {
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
func (p *Path) advance(at position, batch []applied, withheld bool) []Outcome {
	outcomes := make([]Outcome, len(batch))
	for i := range batch {
		outcomes[i] = batch[i].Outcome
		if outcomes[i].Settled {
			p.gauges.settled()
		}
	}
	p.revocable.add(batch)
	p.pos.set(at)
	if p.cfg.OnStaged != nil {
		p.cfg.OnStaged(outcomes)
	}
	if !withheld {
		p.order(at.seq)
	}
	if !p.cfg.Provisional || p.cfg.Prover == nil {
		p.finalize(at.seq)
	}
	return outcomes
}

// holds reports whether an applied entry has this text, or is no longer kept.
func (p *Path) holds(seq uint64, entry []byte) bool {
	record, err := p.cfg.Store.Record(seq)
	return err != nil || record == nil || bytes.Equal(record, entry)
}

// prepare decodes a batch and runs its checks on all cores.
func (p *Path) prepare(entries [][]byte) ([]any, error) {
	prepared := make([]any, len(entries))
	err := p.cfg.Store.View(func(tx machine.Tx) error {
		return p.useApplier(func() error {
			for i, entry := range entries {
				prepared[i] = p.cfg.Applier.Prepare(tx, entry)
			}
			return nil
		})
	})
	checker, ok := p.cfg.Applier.(Checker)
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
		return p.useApplier(func() error {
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
