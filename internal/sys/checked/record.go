package checked

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
)

// Bounds of a key and a value, in bytes.
const (
	MaxKey   = 32768
	MaxValue = 65 << 20 // a block of package packed with the largest key and value
)

const (
	suffix  = ".3" // of the name of a bucket whose records have trailers
	trailer = 8
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum is the CRC-32C of a key and what belongs to it, seeded with the key's length.
func checksum(key, rest []byte) uint32 {
	return crc32.Update(crc32.Update(uint32(len(key)), castagnoli, key), castagnoli, rest)
}

// record is a value with its trailer.
type record []byte

// seal copies a value into a record that has no link yet.
func (a *arena) seal(key, value []byte) record {
	r := append(a.take(len(value)+trailer), value...)
	return binary.BigEndian.AppendUint32(r, checksum(key, value))[:cap(r)]
}

// arena is memory for the records of one write transaction, which the next one reuses.
type arena struct {
	bytes []byte
	used  int // may exceed len(bytes)
}

const maxArena = 8 << 20

// take returns an empty slice with exactly that capacity.
func (a *arena) take(size int) []byte {
	if a.used += size; a.used > len(a.bytes) {
		return make([]byte, 0, size)
	}
	return a.bytes[a.used-size : a.used-size : a.used]
}

// reset frees everything, and grows the arena if it was too small.
func (a *arena) reset() {
	if a.used > len(a.bytes) && len(a.bytes) < maxArena {
		a.bytes = make([]byte, min(2*a.used, maxArena))
	}
	a.used = 0
}

func (r record) value() []byte { return r[: len(r)-trailer : len(r)-trailer] }
func (r record) sum() uint32   { return binary.BigEndian.Uint32(r[len(r)-trailer:]) }
func (r record) link() []byte  { return r[len(r)-trailer/2:] }

// weight is what the record adds to the total: its sum, and one to a count.
func (r record) weight() uint64 { return 1<<32 + uint64(r.sum()) }

func (r record) possible(key []byte) bool {
	return len(key) <= MaxKey && len(r) >= trailer && len(r) <= MaxValue+trailer
}

func (r record) intact(key []byte) bool {
	return r.possible(key) && r.sum() == checksum(key, r.value())
}

// linked reports whether next follows key. A nil next is the end of the space.
func (r record) linked(key, next []byte) bool {
	return r.possible(key) && len(next) <= MaxKey && binary.BigEndian.Uint32(r.link()) == checksum(key, next)
}

func (r record) setLink(key, next []byte) { binary.BigEndian.PutUint32(r.link(), checksum(key, next)) }

// head describes a whole space.
type head struct {
	total uint64
	first []byte // empty if there is no record
}

func (h head) encode() []byte {
	b := append(binary.BigEndian.AppendUint64(nil, h.total), h.first...)
	return binary.BigEndian.AppendUint32(b, checksum(b, nil))
}

func decodeHead(b []byte) (h head, ok bool) {
	end := len(b) - 4
	if end < 8 || end > 8+MaxKey || binary.BigEndian.Uint32(b[end:]) != checksum(b[:end], nil) {
		return h, false
	}
	return head{binary.BigEndian.Uint64(b), bytes.Clone(b[8:end])}, true
}
