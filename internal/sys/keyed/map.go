package keyed

import "sync"

// Map is a map behind a lock. Its zero value is empty.
type Map[K comparable, V any] struct {
	mu     sync.Mutex
	values map[K]V
}

// Load returns a key's value.
func (m *Map[K, V]) Load(key K) (V, bool) {
	m.mu.Lock()
	value, ok := m.values[key]
	m.mu.Unlock()
	return value, ok
}

// Store sets a key's value.
func (m *Map[K, V]) Store(key K, value V) {
	m.mu.Lock()
	if m.values == nil {
		m.values = map[K]V{}
	}
	m.values[key] = value
	m.mu.Unlock()
}

// Delete removes a key.
func (m *Map[K, V]) Delete(key K) {
	m.mu.Lock()
	delete(m.values, key)
	m.mu.Unlock()
}

// Keys returns a copy in any order, so the caller may change the map while it reads them.
func (m *Map[K, V]) Keys() (keys []K) {
	m.mu.Lock()
	for key := range m.values {
		keys = append(keys, key)
	}
	m.mu.Unlock()
	return keys
}
