package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// errMoved makes a read begin again: the overlay changed while it opened the file.
var errMoved = errors.New("the overlay has changed")

// viewLayers runs f on the file and the overlay of one moment.
func (s *Store) viewLayers(f func(file machine.Tx, o *overlay) error) error {
	for {
		o, hot := s.overlay.Load(), s.hot.Load()
		err := s.view(stateSpace, func(tx machine.Tx) error {
			if s.overlay.Load() != o {
				return errMoved
			}
			if hot != nil && s.hot.Load() == hot {
				tx = hotTx{tx, hot}
			}
			return f(tx, o)
		})
		if err != errMoved {
			return err
		}
	}
}

// View runs f on one moment of the state, staged entries included. f's Tx errs on writes.
func (s *Store) View(f func(machine.Tx) error) error {
	return s.viewLayers(func(file machine.Tx, o *overlay) error { return f(o.over(file, everything)) })
}

// ViewFinal is [Store.View] without the entries that can still be revoked.
func (s *Store) ViewFinal(f func(machine.Tx) error) error {
	return s.viewLayers(func(file machine.Tx, o *overlay) error { return f(o.over(file, o.final)) })
}

// Stage applies entries in memory. f ends each with [Batch.Seal], and readers see all
// of them once f returns nil. When f errs nothing changes. f must not call the store.
func (s *Store) Stage(f func(*Batch) error) error {
	s.staging.Lock()
	defer s.staging.Unlock()
	return s.viewLayers(func(file machine.Tx, o *overlay) error {
		// Appending in place is safe: no reader looks beyond the length of its own slice.
		next := &overlay{cells: o.cells.clone(), keys: o.keys, layers: o.layers, final: o.final}
		b := &Batch{layered{Tx: file, o: next, seq: everything}, layer{layerID: new(layerID)}, &s.staged}
		s.staged.writes = s.staged.writes[:0]
		if err := f(b); err != nil {
			return err
		}
		if len(s.staged.writes) > 0 {
			return errors.New("store: writes after the last sealed entry")
		}
		s.publish(next)
		return nil
	})
}

// publish shows readers a new overlay. The caller holds staging.
func (s *Store) publish(o *overlay) {
	s.finalizing.Lock()
	defer s.finalizing.Unlock()
	o.final = s.overlay.Load().final
	s.overlay.Store(o)
}

// Finalize makes the staged entries up to seq irrevocable, without waiting for a
// [Store.Stage] that is under way. [Store.Flush] writes them.
func (s *Store) Finalize(seq uint64) {
	s.finalizing.Lock()
	defer s.finalizing.Unlock()
	o := s.overlay.Load()
	if n := o.upTo(seq); n > 0 && o.layers[n-1].seq > o.final {
		s.overlay.Store(&overlay{cells: o.cells, keys: o.keys, layers: o.layers, final: o.layers[n-1].seq})
	}
}

// Revoke drops the staged entries after seq. It errs if one of them is final.
func (s *Store) Revoke(seq uint64) error {
	s.staging.Lock()
	defer s.staging.Unlock()
	s.finalizing.Lock()
	defer s.finalizing.Unlock()
	o := s.overlay.Load()
	if seq < o.final {
		return fmt.Errorf("store: entry %d is final and cannot be revoked", o.final)
	}
	s.overlay.Store(newOverlay(slices.Clone(o.layers[:o.upTo(seq)]), o.final))
	return nil
}

// Staged is how many entries are in memory only, and about how many bytes they take.
func (s *Store) Staged() (entries, bytes int) {
	layers := s.overlay.Load().layers
	for i := range layers {
		bytes += layers[i].bytes
	}
	return len(layers), bytes
}

// flushBytes bounds one transaction of Flush.
const flushBytes = 32 << 20

// Flush writes all final entries to the disk. On a full disk it waits until ctx ends.
func (s *Store) Flush(ctx context.Context) error {
	s.flushing.Lock()
	defer s.flushing.Unlock()
	for goal := s.overlay.Load().final; ; {
		o := s.overlay.Load()
		layers := oneTransaction(o.layers[:o.upTo(goal)])
		if len(layers) == 0 {
			return nil
		}
		if err := s.Insist(ctx, func() error { return s.writeLayers(o, layers) }); err != nil {
			return err
		}
		s.staging.Lock()
		o = s.overlay.Load()
		s.publish(newOverlay(slices.Clone(o.layers[len(layers):]), o.final))
		s.staged = stagingSpace{} // its cells point to those that were written
		s.staging.Unlock()
		if written := layers[len(layers)-1].written; written != nil {
			snapshot, err := s.fileSnapshot()
			if err != nil {
				return err
			}
			written(snapshot)
		}
	}
}

// oneTransaction is the first layers that are written together.
func oneTransaction(layers []layer) []layer {
	size := 0
	for i, l := range layers {
		if size += l.bytes; size > flushBytes || l.written != nil {
			return layers[:i+1]
		}
	}
	return layers
}

// writeLayers writes the first layers of an overlay, in the order of their keys: each
// block of the file is then rewritten once.
func (s *Store) writeLayers(o *overlay, layers []layer) error {
	for _, l := range layers {
		if l.before != nil {
			if err := l.before(); err != nil {
				return err
			}
		}
	}
	upTo := layered{o: o, seq: layers[len(layers)-1].seq}
	s.swap.Lock()
	defer s.swap.Unlock()
	err := s.updateBoth(func(state, local machine.Tx) (err error) {
		var key []byte
		o.cells.Ascend(func(c *cell) bool {
			if c = upTo.version(c); c == nil {
				return true
			}
			if key = append(key[:0], c.key...); c.value == nil {
				err = state.Delete(key)
			} else {
				err = state.Put(key, c.value)
			}
			return err == nil
		})
		for i := 0; i < len(layers) && err == nil; i++ {
			err = local.Put(RecordKey(layers[i].seq), layers[i].record)
		}
		return err
	})
	if err == nil { // before the overlay stops hiding these keys
		s.hot.Store(cmp.Or(s.hot.Load(), new(hotValues)).handOver(layers))
	}
	return err
}

const recordPrefix = "entry/"

// RecordKey is the key of an entry's record in the local space. [Store.Replace] drops
// these keys; otherwise the caller deletes those that it no longer needs.
func RecordKey(seq uint64) []byte { return binary.BigEndian.AppendUint64([]byte(recordPrefix), seq) }

// Record is what was sealed with an entry, staged or written; nil if it is not kept.
// The caller must not change it.
func (s *Store) Record(seq uint64) (record []byte, err error) {
	o := s.overlay.Load()
	if n := o.upTo(seq); n > 0 && o.layers[n-1].seq == seq {
		return o.layers[n-1].record, nil
	}
	err = s.Local(func(tx machine.Tx) error {
		record, err = tx.Get(RecordKey(seq))
		record = slices.Clone(record)
		return err
	})
	return record, err
}
