package store

import (
	"hash/maphash"
	"sync/atomic"
)

// keyFilter has a bit for each key of an overlay, so that most other keys need no search.
// Overlays that extend each other share one: a surplus bit costs only that search.
type keyFilter [1 << 12]atomic.Uint64

var filterSeed = maphash.MakeSeed()

func (f *keyFilter) place(key string) (word *atomic.Uint64, bit uint64) {
	hash := maphash.String(filterSeed, key)
	return &f[hash/64%uint64(len(f))], 1 << (hash % 64)
}

func (f *keyFilter) add(key string) {
	word, bit := f.place(key)
	word.Or(bit)
}

func (f *keyFilter) mayHold(key string) bool {
	word, bit := f.place(key)
	return word.Load()&bit != 0
}
