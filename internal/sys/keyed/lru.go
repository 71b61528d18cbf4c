// Package keyed has a cache and a map that are safe for concurrent use, and cheap to compile.
//
// Go compiles all methods of a generic type again in every package that can reach it through a struct's fields. For a
// cache of golang-lru or a sync.Map, those are more than a hundred functions each time.
package keyed

import lru "github.com/hashicorp/golang-lru/v2"

// LRU is a cache that evicts its least recently used entry when it is full. Only Add and Get count as uses.
// Its operations are fields instead of methods, so that only the caller of [NewLRU] compiles them.
type LRU[K comparable, V any] struct {
	Add      func(key K, value V)
	Get      func(key K) (V, bool)
	Peek     func(key K) (V, bool)
	Contains func(key K) bool
	// PeekOrAdd returns the key's value if it has one, and otherwise adds the given one.
	PeekOrAdd func(key K, value V) (previous V, ok bool)
	// Remove reports whether the key was there.
	Remove func(key K) bool
	// RemoveOldest returns the value that it has removed, which is zero if the cache was empty.
	RemoveOldest func() V
	// Keys lists the least recently used key first.
	Keys func() []K
	Len  func() int
}

// NewLRU makes a cache for size entries, and at least one.
func NewLRU[K comparable, V any](size int) *LRU[K, V] {
	cache := newUntyped(size)
	typed := func(found any, ok bool) (V, bool) {
		value, _ := found.(V)
		return value, ok
	}
	return &LRU[K, V]{
		Add:      func(key K, value V) { cache.Add(key, value) },
		Get:      func(key K) (V, bool) { return typed(cache.Get(key)) },
		Peek:     func(key K) (V, bool) { return typed(cache.Peek(key)) },
		Contains: func(key K) bool { return cache.Contains(key) },
		PeekOrAdd: func(key K, value V) (V, bool) {
			found, ok, _ := cache.PeekOrAdd(key, value)
			return typed(found, ok)
		},
		Remove: func(key K) bool { return cache.Remove(key) },
		RemoveOldest: func() V {
			_, found, _ := cache.RemoveOldest()
			value, _ := found.(V)
			return value
		},
		Keys: func() (keys []K) {
			for _, key := range cache.Keys() {
				keys = append(keys, key.(K))
			}
			return keys
		},
		Len: cache.Len,
	}
}

// untyped hides the library's generic type from the callers of [NewLRU].
type untyped interface {
	Add(key, value any) (evicted bool)
	Get(key any) (any, bool)
	Peek(key any) (any, bool)
	Contains(key any) bool
	PeekOrAdd(key, value any) (previous any, found, evicted bool)
	Remove(key any) bool
	RemoveOldest() (key, value any, ok bool)
	Keys() []any
	Len() int
}

//go:noinline
func newUntyped(size int) untyped {
	cache, _ := lru.New[any, any](max(size, 1)) // it fails only for a smaller size
	return cache
}
