package eval

import (
	"bytes"
	"strings"

	"github.com/google/btree"
)

// memory is a machine.Tx that can forget an ended round, so that a replay's state
// does not grow with the number of tasks.
type memory struct {
	values map[string][]byte
	keys   *btree.BTreeG[string]
	fresh  []string // keys created since the last call of forget
}

func newMemory() *memory {
	return &memory{values: map[string][]byte{}, keys: btree.NewOrderedG[string](16)}
}

func (m *memory) Get(k []byte) ([]byte, error) { return m.values[string(k)], nil }

func (m *memory) Put(k, v []byte) error {
	key := string(k)
	if m.values[key] == nil {
		m.keys.ReplaceOrInsert(key)
		m.fresh = append(m.fresh, key)
	}
	m.values[key] = append([]byte{}, v...)
	return nil
}

func (m *memory) Delete(k []byte) error {
	m.remove(string(k))
	return nil
}

func (m *memory) remove(key string) {
	m.keys.Delete(key)
	delete(m.values, key)
}

func (m *memory) Range(from, to []byte, f func(k, v []byte) (bool, error)) (err error) {
	m.keys.AscendGreaterOrEqual(string(from), func(key string) (more bool) {
		if to != nil && key >= string(to) {
			return false
		}
		more, err = f([]byte(key), m.values[key])
		return more && err == nil
	})
	return err
}

// forget deletes the new records that name a round: its arguments, verdict, index
// entries and rating history. Ratings and track records stay.
func (m *memory) forget(round string) {
	for _, key := range m.fresh {
		if strings.Contains(key, round) || bytes.Contains(m.values[key], []byte(round)) {
			m.remove(key)
		}
	}
	m.fresh = m.fresh[:0]
}
