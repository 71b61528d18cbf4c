package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/arena"
	"github.com/deliberd/deliberd/machine"
)

// overlay holds writes above another Tx until they are flushed or dropped.
type overlay struct {
	base   machine.Tx
	writes map[string][]byte // nil value: deleted
	sorted []string          // the keys of writes, ascending, but for …
	fresh  []string          // … those that came since somebody last wanted them in order
	scopes []scoped          // each machine's view of it, made when first needed
	space  *arena.Arena
}

func newOverlay(base machine.Tx) *overlay {
	if below, ok := base.(*overlay); ok {
		return &overlay{base: base, writes: map[string][]byte{}, space: below.space}
	}
	return &overlay{base: base, writes: map[string][]byte{}, space: new(arena.Arena)}
}

func (o *overlay) Get(k []byte) ([]byte, error) {
	if v, ok := o.writes[string(k)]; ok {
		return v, nil
	}
	return o.base.Get(k)
}

func (o *overlay) Put(k, v []byte) error {
	o.set(o.space.String(k), o.space.Bytes(v)) // never nil: nil means deleted
	return nil
}

func (o *overlay) Delete(k []byte) error {
	o.set(o.space.String(k), nil)
	return nil
}

func (o *overlay) set(k string, v []byte) {
	before := len(o.writes)
	if o.writes[k] = v; len(o.writes) > before {
		o.fresh = append(o.fresh, k)
	}
}

// Range merges the pending writes into the base's order.
func (o *overlay) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	pending := o.keys(from, to)
	stopped := false
	visit := func(k, v []byte) (bool, error) {
		more, err := f(k, v)
		stopped = !more || err != nil
		return more, err
	}
	before := func(k []byte) (bool, error) { // pending writes below k; nil k: all
		for len(pending) > 0 && (k == nil || pending[0] < string(k)) {
			key := pending[0]
			pending = pending[1:]
			if v := o.writes[key]; v != nil {
				if more, err := visit([]byte(key), v); err != nil || !more {
					return false, err
				}
			}
		}
		return true, nil
	}
	err := o.base.Range(from, to, func(k, v []byte) (bool, error) {
		if more, err := before(k); err != nil || !more {
			return false, err
		}
		if _, shadowed := o.writes[string(k)]; shadowed {
			return true, nil // it is pending and comes before the next
		}
		return visit(k, v)
	})
	if err != nil || stopped {
		return err
	}
	_, err = before(nil)
	return err
}

// keys lists the pending keys in [from, to), ascending. The result holds until
// the next write.
func (o *overlay) keys(from, to []byte) []string {
	o.order()
	first, _ := slices.BinarySearch(o.sorted, string(from))
	last := len(o.sorted)
	if to != nil {
		last, _ = slices.BinarySearch(o.sorted, string(to))
	}
	return o.sorted[first:max(first, last)]
}

// touches reports whether a key with this prefix is pending.
func (o *overlay) touches(prefix []byte) bool {
	keys := o.keys(prefix, nil)
	return len(keys) > 0 && strings.HasPrefix(keys[0], string(prefix))
}

// order merges the fresh keys into the sorted ones, from the end and in whole
// blocks: an entry reads ranges many times over, and writes a few keys between.
func (o *overlay) order() {
	if len(o.fresh) == 0 {
		return
	}
	slices.Sort(o.fresh)
	left := len(o.sorted)
	if left == 0 {
		o.sorted, o.fresh = o.fresh, o.sorted
		return
	}
	o.sorted = append(o.sorted, o.fresh...)
	for n := len(o.fresh) - 1; n >= 0; n-- { // n+1 keys have yet to find their place
		at, _ := slices.BinarySearch(o.sorted[:left], o.fresh[n])
		copy(o.sorted[at+n+1:], o.sorted[at:left])
		o.sorted[at+n] = o.fresh[n]
		left = at
	}
	o.fresh = o.fresh[:0]
}

// settle moves everything pending into the overlay below and empties this one.
func (o *overlay) settle() {
	into := o.base.(*overlay)
	for k, v := range o.writes { // order: from map to map
		into.set(k, v)
	}
	o.drop()
}

// drop forgets everything pending.
func (o *overlay) drop() {
	clear(o.writes)
	o.sorted, o.fresh = o.sorted[:0], o.fresh[:0]
}

// flush writes everything pending into the base, in key order, and commits to
// it: the result is the SHA-256 over each key in order with its value or its
// deletion.
func (o *overlay) flush() ([32]byte, error) {
	h := sha256.New()
	buf := make([]byte, 0, 128)
	for _, k := range o.keys(nil, nil) {
		v := o.writes[k]
		buf = append(binary.AppendUvarint(buf[:0], uint64(len(k))), k...)
		key := buf[len(buf)-len(k) : len(buf) : len(buf)]
		var err error
		if v == nil {
			buf = append(buf, 0)
			err = o.base.Delete(key)
		} else {
			buf = append(buf, 1)
			buf = binary.AppendUvarint(buf, uint64(len(v)))
			err = o.base.Put(key, v)
		}
		if err != nil {
			return [32]byte{}, err
		}
		h.Write(buf)
		h.Write(v)
	}
	return [32]byte(h.Sum(nil)), nil
}

// scoped is one machine's view of a Tx: its own keys, without their prefix.
type scoped struct {
	base   machine.Tx
	prefix []byte
	last   []byte // see borrow
}

// scope is machine i's view.
func (f *FSM) scope(base machine.Tx, i int) *scoped {
	o, ok := base.(*overlay)
	if !ok {
		return &scoped{base: base, prefix: f.prefixes[i]}
	}
	if o.scopes == nil {
		o.scopes = make([]scoped, len(f.prefixes))
		for m, prefix := range f.prefixes {
			o.scopes[m] = scoped{base: o, prefix: prefix}
		}
	}
	return &o.scopes[i]
}

func prefixOf(name string) []byte { return append(append([]byte{nsMachine}, name...), 0) }

func (s *scoped) key(k []byte) []byte {
	return append(append(make([]byte, 0, len(s.prefix)+len(k)), s.prefix...), k...)
}

// borrow is key(k) in memory that the next call reuses.
func (s *scoped) borrow(k []byte) []byte {
	if s.last == nil {
		s.last = make([]byte, 0, 96)
	}
	s.last = append(append(s.last[:0], s.prefix...), k...)
	return s.last
}

func (s *scoped) Get(k []byte) ([]byte, error) { return s.base.Get(s.borrow(k)) }
func (s *scoped) Put(k, v []byte) error        { return s.base.Put(s.borrow(k), v) }
func (s *scoped) Delete(k []byte) error        { return s.base.Delete(s.key(k)) }

func (s *scoped) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	end := bytes.Clone(s.prefix)
	end[len(end)-1]++ // names end in 0: the next prefix ends in 1
	if to != nil {
		end = s.key(to)
	}
	return s.base.Range(s.key(from), end, func(k, v []byte) (bool, error) { return f(k[len(s.prefix):], v) })
}

// Name spaces of the flat store: the first byte of every key.
const (
	nsMachine    = 'm' // machine name, 0, its key
	nsID         = 'i' // ULID, actor: the first answer; see also receiptKey and reservationKey
	nsHead       = 'h' // the head, one key
	nsNode       = 'n' // number: nodes of the decision log's tree, see package logtree
	nsRecord     = 'e' // leaf number: the leaf's text
	nsCheckpoint = 'c' // seq: size and root at the end of that entry
	nsAccount    = 'q' // principal: what of its quota is used up
	nsAnswers    = 'a' // seq: the hashes of the entry's answers, 32 bytes each
	nsOpening    = 'o' // hash of an open decision: its opener; followed by an account: its refund
	nsRefunds    = 'r' // seq: what archiving that entry gives back
)
