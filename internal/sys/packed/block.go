package packed

import (
	"bytes"
	"encoding/binary"
	"errors"
	"sort"

	"github.com/klauspost/compress/s2"

	"github.com/deliberd/deliberd/internal/sys/checked"
)

// Bounds of a key and a value, in bytes.
const (
	MaxKey   = checked.MaxKey
	MaxValue = 64 << 20
)

const (
	// blockSize is the usual size of a block before compression. A larger pair has a block
	// to itself, so that changing a neighbour does not rewrite it.
	blockSize = 8 << 10
	stampSize = 8
)

var errMalformed = errors.New("a block is malformed")

// block is pairs in ascending order. One that a reader has been given never changes.
type block struct {
	data   []byte
	starts []uint32 // of each pair in data
}

func (b *block) len() int { return len(b.starts) }

// start is where pair i begins, or where the last one ends.
func (b *block) start(i int) int {
	if i == len(b.starts) {
		return len(b.data)
	}
	return int(b.starts[i])
}

func (b *block) pair(i int) (k, v []byte) {
	p := b.data[b.starts[i]:]
	keySize, n := binary.Uvarint(p)
	valueSize, m := binary.Uvarint(p[n:])
	p = p[n+m:]
	return p[:keySize:keySize], p[keySize : keySize+valueSize : keySize+valueSize]
}

func (b *block) key(i int) []byte {
	k, _ := b.pair(i)
	return k
}

// search is the first pair whose key is not below k.
func (b *block) search(k []byte) int {
	return sort.Search(b.len(), func(i int) bool { return bytes.Compare(b.key(i), k) >= 0 })
}

func (b *block) add(k, v []byte) {
	b.starts = append(b.starts, uint32(len(b.data)))
	b.data = binary.AppendUvarint(binary.AppendUvarint(b.data, uint64(len(k))), uint64(len(v)))
	b.data = append(append(b.data, k...), v...)
}

// dropFirst removes the first n pairs.
func (b *block) dropFirst(n int) {
	size := b.start(n)
	b.data = b.data[:copy(b.data, b.data[size:])]
	b.starts = b.starts[:copy(b.starts, b.starts[n:])]
	for i := range b.starts {
		b.starts[i] -= uint32(size)
	}
}

// encode writes the record of some pairs into a buffer.
func encode(buffer []byte, stamp uint64, pairs []byte) []byte {
	if size := stampSize + s2.MaxEncodedLen(len(pairs)); cap(buffer) < size {
		buffer = make([]byte, size)
	}
	buffer = binary.BigEndian.AppendUint64(buffer[:0], stamp)
	return buffer[:stampSize+len(s2.Encode(buffer[stampSize:cap(buffer)], pairs))]
}

// decode fills the block from a record, in the memory that it has.
func (b *block) decode(record []byte) error {
	if len(record) <= stampSize {
		return errMalformed
	}
	size, err := s2.DecodedLen(record[stampSize:])
	if err != nil || size == 0 || size > checked.MaxValue {
		return errMalformed
	}
	if b.data, err = s2.Decode(b.data, record[stampSize:]); err != nil {
		return errMalformed
	}
	var few [256]uint32
	starts := few[:0]
	for at := 0; at < len(b.data); {
		keySize, n := binary.Uvarint(b.data[at:])
		valueSize, m := binary.Uvarint(b.data[at+max(n, 0):])
		if n <= 0 || m <= 0 || keySize == 0 || keySize > MaxKey || valueSize > MaxValue || n+m+int(keySize+valueSize) > len(b.data)-at {
			return errMalformed
		}
		starts = append(starts, uint32(at))
		at += n + m + int(keySize+valueSize)
	}
	b.starts = append(b.starts[:0], starts...)
	return nil
}

// Contains reports whether a block's record holds a text. Tests use it to find what to damage.
func Contains(record, text []byte) bool {
	var b block
	return b.decode(record) == nil && bytes.Contains(b.data, text)
}
