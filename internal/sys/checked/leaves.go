package checked

import (
	"bytes"
	"sort"
	"unsafe"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/limits"
)

// A leaf is checked when it is used, since [Open] reads no leaves of a large file. bbolt
// trusts a leaf's offsets, and a changed one can lead to an outdated copy of a record,
// whose checksums hold.

const (
	badLeaf  = "a page is malformed"
	maxDepth = 64 // of a tree without a cycle
)

// mapping is the file as the transaction found it. Indexing it with a damaged number
// panics, which [Tx.guard] reports as damage.
type mapping struct {
	bytes    []byte
	pageSize uint64
}

func (t *Tx) findMapping() {
	info := t.file.Info()
	start := *(**byte)(unsafe.Pointer(&info.Data))
	t.mapping = mapping{unsafe.Slice(start, t.tx.Size()), uint64(info.PageSize)}
}

func (m mapping) page(id uint64) []byte {
	page := m.bytes[id*m.pageSize:]
	return page[:(1+uint64(native.Uint32(page[12:])))*m.pageSize]
}

// prefetch asks the disk for a whole page, unless that was done recently. bbolt turns
// read-ahead off, so each 4 KiB of it would otherwise wait for a read of its own.
func (t *Tx) prefetch(id uint64) {
	if recent := &t.file.prefetched[id%uint64(len(t.file.prefetched))]; recent.Load() != id {
		recent.Store(id)
		limits.Prefetch(uintptr(unsafe.Pointer(&t.mapping.bytes[id*t.mapping.pageSize])), uintptr(t.mapping.pageSize))
	}
}

// sound reports whether a page is a leaf that keeps its bounds and needs all of its overflow.
func (m mapping) sound(page []byte, b bounds) bool {
	count, used, ok := layout(page)
	return ok && count > 0 && native.Uint16(page[8:]) == leafPage && uint64(len(page))-used < m.pageSize &&
		(b.first == nil || bytes.Equal(elementAt(page, 0).key, b.first)) &&
		(b.limit == nil || bytes.Compare(elementAt(page, count-1).key, b.limit) < 0)
}

// checkLeaf checks the leaf in which a key belongs. A deletion may merge that leaf with
// a neighbour, so it asks for those too.
func (t *Tx) checkLeaf(key []byte, neighbours bool) error {
	id := uint64(t.b.Root())
	if id == 0 { // inline in the root page, which Open has checked
		return nil
	}
	var b bounds
	var parent []byte
	page, at, count := t.mapping.page(id), 0, 0
	for depth := 0; native.Uint16(page[8:]) == branchPage && depth < maxDepth; depth++ {
		parent, count = page, int(native.Uint16(page[10:]))
		at = sort.Search(count-1, func(i int) bool { return bytes.Compare(elementAt(parent, i+1).key, key) > 0 })
		if at+1 < count {
			b.limit = elementAt(parent, at+1).key
		}
		e := elementAt(parent, at)
		t.prefetch(e.child)
		b.first, page = e.key, t.mapping.page(e.child)
	}
	sound := t.mapping.sound(page, b)
	for i := max(at-1, 0); neighbours && i < min(at+2, count); i++ {
		e := elementAt(parent, i)
		sound = sound && t.mapping.sound(t.mapping.page(e.child), bounds{first: e.key})
	}
	if !sound {
		return t.fail(badLeaf)
	}
	t.leaf = page
	return nil
}

// checkPlace checks that a record which bbolt has found in the file lies in the leaf where it belongs.
func (t *Tx) checkPlace(p pair) error {
	if !within(p.rec, t.mapping.bytes) || within(p.rec, t.leaf) || t.b.Root() == 0 {
		return nil
	}
	if err := t.checkLeaf(p.key, false); err != nil || within(p.rec, t.leaf) {
		return err
	}
	return t.fail(badLeaf)
}

func within(part, whole []byte) bool {
	return uintptr(unsafe.Pointer(unsafe.SliceData(part)))-uintptr(unsafe.Pointer(unsafe.SliceData(whole))) < uintptr(len(whole))
}

// seek moves a cursor to the first key from k on.
func (t *Tx) seek(c *bbolt.Cursor, k []byte) (pair, error) {
	if t.plain {
		return pairOf(c.Seek(k)), nil
	}
	if err := t.checkLeaf(k, false); err != nil {
		return pair{}, err
	}
	at := pairOf(c.Seek(k))
	return at, t.checkPlace(at)
}
