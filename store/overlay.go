package store

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/deliberd/deliberd/internal/base/arena"
	"github.com/deliberd/deliberd/machine"
)

// overlay is the state above the file: what entries have written that are not on disk
// yet. It is immutable, so a reader needs no lock.
type overlay struct {
	cells  cellTree   // the newest version of each key
	keys   *keyFilter // of the cells
	layers []layer    // ascending
	final  uint64     // entries up to this one cannot be revoked
}

// cell is one version of a key.
type cell struct {
	key   string
	value []byte // nil: deleted
	layer *layerID
	older *cell
}

// write is a cell without the older versions, which it would keep alive.
type write struct {
	key   string
	value []byte
}

// layerID is shared by the cells of one entry, which gets its number when it is sealed.
type layerID struct {
	seq      uint64
	withheld atomic.Bool // see Batch.Withhold
}

// layer is what one entry has written.
type layer struct {
	*layerID
	writes  []write
	record  []byte
	bytes   int
	before  func() error
	written func(*Snapshot)
}

// newOverlay indexes layers.
func newOverlay(layers []layer, final uint64) *overlay {
	o := &overlay{cells: newCellTree(), keys: new(keyFilter), layers: layers, final: final}
	for _, l := range layers {
		cells := make([]cell, len(l.writes))
		for i, w := range l.writes {
			cells[i] = cell{key: w.key, value: w.value, layer: l.layerID}
			o.insert(&cells[i])
		}
	}
	return o
}

func (o *overlay) insert(c *cell) {
	o.keys.add(c.key)
	c.older, _ = o.cells.ReplaceOrInsert(c)
}

// upTo is how many layers belong to entries up to seq.
func (o *overlay) upTo(seq uint64) int {
	if len(o.layers) == 0 || seq < o.layers[0].seq {
		return 0
	}
	return int(min(seq-o.layers[0].seq, uint64(len(o.layers)-1))) + 1
}

// everything is the bound of a read that sees all layers.
const everything = math.MaxUint64

// over is the state after entry seq, given the file's.
func (o *overlay) over(file machine.Tx, seq uint64) machine.Tx {
	if o.upTo(seq) == 0 {
		return file
	}
	return &layered{Tx: file, o: o, seq: seq}
}

// layered reads an overlay and the file below it.
type layered struct {
	machine.Tx
	o     *overlay
	seq   uint64
	probe cell // what a search is for
}

// version is the newest version of a key that this reader sees; nil: the file's.
func (t *layered) version(c *cell) *cell {
	for c != nil && c.layer.seq > t.seq {
		c = c.older
	}
	return c
}

func (t *layered) Get(k []byte) ([]byte, error) {
	t.probe.key = unsafe.String(unsafe.SliceData(k), len(k)) // used only during the search
	if !t.o.keys.mayHold(t.probe.key) {
		return t.Tx.Get(k)
	}
	newest, _ := t.o.cells.Get(&t.probe)
	if c := t.version(newest); c != nil {
		return c.value, nil
	}
	return t.Tx.Get(k)
}

// cursor walks the visible cells of a range. It fetches several with each search.
type cursor struct {
	t     *layered
	to    []byte
	ahead []*cell
	ended bool // no cell follows those ahead
	room  [16]*cell
}

// fetch fills ahead with the cells from a key on, without that key if it is passed.
func (c *cursor) fetch(from string, passed bool) {
	c.t.probe.key, c.ahead, c.ended = from, c.room[:0], true
	c.t.o.cells.AscendGreaterOrEqual(&c.t.probe, func(found *cell) bool {
		if c.to != nil && found.key >= string(c.to) {
			return false
		}
		if found = c.t.version(found); found != nil && !(passed && found.key == from) {
			c.ahead = append(c.ahead, found)
		}
		c.ended = len(c.ahead) < len(c.room)
		return c.ended
	})
}

// visit passes the next cell to f, unless it is a deletion.
func (c *cursor) visit(f func(k, v []byte) (bool, error)) (more bool, err error) {
	next := c.ahead[0]
	if c.ahead = c.ahead[1:]; len(c.ahead) == 0 && !c.ended {
		c.fetch(next.key, true)
	}
	if next.value == nil {
		return true, nil
	}
	return f([]byte(next.key), next.value)
}

func (t *layered) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	c, more := &cursor{t: t, to: to}, true
	if c.fetch(unsafe.String(unsafe.SliceData(from), len(from)), false); len(c.ahead) == 0 {
		return t.Tx.Range(from, to, f)
	}
	err := t.Tx.Range(from, to, func(k, v []byte) (_ bool, err error) {
		for len(c.ahead) > 0 && c.ahead[0].key <= string(k) {
			shadows := c.ahead[0].key == string(k)
			if more, err = c.visit(f); err != nil || !more || shadows {
				return more, err
			}
		}
		more, err = f(k, v)
		return more, err
	})
	for err == nil && more && len(c.ahead) > 0 {
		more, err = c.visit(f)
	}
	return err
}

// Batch is the transaction of [Store.Stage]: the state with all staged entries.
type Batch struct {
	layered
	open  layer
	space *stagingSpace
}

// stagingSpace is memory for the writes to come. They are dropped in the order in which they are made.
type stagingSpace struct {
	arena.Arena
	cells  []cell
	writes []write // of the open layer
}

// Put implements [machine.Tx].
func (b *Batch) Put(k, v []byte) error {
	if len(k) == 0 || len(k) > MaxKey || len(v) > MaxValue {
		return fmt.Errorf("a key has 1 to %d bytes and a value at most %d, got %d and %d", MaxKey, MaxValue, len(k), len(v))
	}
	b.write(k, b.space.Bytes(v))
	return nil
}

// Delete implements [machine.Tx].
func (b *Batch) Delete(k []byte) error {
	b.write(k, nil)
	return nil
}

func (b *Batch) write(k, v []byte) {
	s := b.space
	if len(s.cells) == 0 {
		s.cells = make([]cell, 64)
	}
	c := &s.cells[0]
	*c, s.cells = cell{key: s.String(k), value: v, layer: b.open.layerID}, s.cells[1:]
	b.o.insert(c)
	s.writes = append(s.writes, write{c.key, v})
	b.open.bytes += len(k) + len(v)
}

// Seal ends the writes of entry seq, which follows the entry sealed before. The record
// is stored with them, and must not change: see [Store.Record]. If written is not nil, it gets the state
// after exactly this entry once that is on disk, and must release it.
func (b *Batch) Seal(seq uint64, record []byte, written func(*Snapshot)) error {
	if n := len(b.o.layers); n > 0 && seq != b.o.layers[n-1].seq+1 || seq <= b.o.final {
		return errors.New("store: entries must be staged in order")
	}
	b.open.seq, b.open.record, b.open.written = seq, record, written
	b.open.writes, b.space.writes = slices.Clone(b.space.writes), b.space.writes[:0]
	b.open.bytes += len(record)
	b.o.layers = append(b.o.layers, b.open)
	b.open = layer{layerID: new(layerID)}
	return nil
}
