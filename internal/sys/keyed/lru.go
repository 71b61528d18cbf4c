// Package keyed has a cache and a map that are safe for concurrent use, and cheap to compile.
//
// Go compiles all methods of a generic type again in every package that can reach it through a struct's fields. For a
// cache of golang-lru or a sync.Map, those are more than a hundred functions each time.
package keyed

import lru "github.com/hashicorp/golang-lru/v2"

// LRU is a cache that evicts its least recently used entry when it is full.
type LRU[K comparable, V any] struct{ cache untyped }

// untyped hides the library's generic type from the packages that use an [LRU].
type untyped interface {
	Add(key, value any) (evicted bool)
	Get(key any) (any, bool)
	Peek(key any) (any, bool)
	PeekOrAdd(key, value any) (previous any, found, evicted bool)
	Remove(key any) bool
	RemoveOldest() (key, value any, ok bool)
	Keys() []any
	Len() int
}

// NewLRU makes a cache for size entries, and at least one.
func NewLRU[K comparable, V any](size int) *LRU[K, V] { return &LRU[K, V]{newUntyped(size)} }

//go:noinline
func newUntyped(size int) untyped {
	cache, _ := lru.New[any, any](max(size, 1)) // it fails only for a smaller size
	return cache
}

// Add sets a value, and counts as a use.
func (c *LRU[K, V]) Add(key K, value V) { c.cache.Add(key, value) }

// Get returns a value, and counts as a use.
func (c *LRU[K, V]) Get(key K) (V, bool) {
	found, ok := c.cache.Get(key)
	value, _ := found.(V)
	return value, ok
}

// Peek returns a value, and does not count as a use.
func (c *LRU[K, V]) Peek(key K) (V, bool) {
	found, ok := c.cache.Peek(key)
	value, _ := found.(V)
	return value, ok
}

// Contains does not count as a use.
func (c *LRU[K, V]) Contains(key K) bool {
	_, ok := c.cache.Peek(key)
	return ok
}

// PeekOrAdd returns the key's value if it has one, and otherwise adds the given one.
func (c *LRU[K, V]) PeekOrAdd(key K, value V) (previous V, ok bool) {
	found, ok, _ := c.cache.PeekOrAdd(key, value)
	previous, _ = found.(V)
	return previous, ok
}

// Remove reports whether the key was there.
func (c *LRU[K, V]) Remove(key K) bool { return c.cache.Remove(key) }

// RemoveOldest returns the value that it has removed, which is zero if the cache was empty.
func (c *LRU[K, V]) RemoveOldest() V {
	_, found, _ := c.cache.RemoveOldest()
	value, _ := found.(V)
	return value
}

// Keys lists the least recently used key first.
func (c *LRU[K, V]) Keys() (keys []K) {
	for _, key := range c.cache.Keys() {
		keys = append(keys, key.(K))
	}
	return keys
}

// Len is the number of entries.
func (c *LRU[K, V]) Len() int { return c.cache.Len() }
