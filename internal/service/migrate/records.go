package migrate

import (
	"errors"

	"github.com/deliberd/deliberd/machine"
)

// scope is one machine's keys, without their prefix.
type scope struct {
	tx     machine.Tx
	prefix string
}

func scopeOf(tx machine.Tx, name string) scope { return scope{tx, "m" + name + "\x00"} }

func (s scope) key(k []byte) []byte          { return append([]byte(s.prefix), k...) }
func (s scope) Get(k []byte) ([]byte, error) { return s.tx.Get(s.key(k)) }
func (s scope) Put(k, v []byte) error        { return s.tx.Put(s.key(k), v) }
func (s scope) Delete(k []byte) error        { return s.tx.Delete(s.key(k)) }

func (s scope) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	end := s.key(to)
	if to == nil {
		end[len(end)-1]++
	}
	return s.tx.Range(s.key(from), end, func(k, v []byte) (bool, error) { return f(k[len(s.prefix):], v) })
}

// each visits all keys with a prefix.
func each(tx machine.Tx, prefix string, f func(rest string, v []byte) error) error {
	return machine.Each(tx, prefix, "", func(rest string, v []byte) (bool, error) { return true, f(rest, v) })
}

// copyAll copies all keys with a prefix.
func copyAll(from, to machine.Tx, prefix string) error {
	return each(from, prefix, func(rest string, v []byte) error { return to.Put([]byte(prefix+rest), v) })
}

// load reads a record that must exist.
func load[T any](tx machine.Tx, key string) (*T, error) {
	v, err := machine.Load[T](tx, key)
	if err == nil && v == nil {
		err = errors.New("the record " + key + " is missing")
	}
	return v, err
}

// update changes a record that must exist.
func update[T any](tx machine.Tx, key string, change func(*T) error) error {
	v, err := load[T](tx, key)
	if err != nil {
		return err
	}
	if err := change(v); err != nil {
		return err
	}
	return machine.Save(tx, key, v)
}

// inPages visits the records under a prefix, for a callback that writes to the same state.
func inPages[T any](tx machine.Tx, prefix string, f func(id string, record *T) error) error {
	for after := ""; ; {
		ids, next, err := machine.Page(tx, prefix, after, 256)
		if err != nil {
			return err
		}
		for _, id := range ids {
			record, err := load[T](tx, prefix+id)
			if err != nil {
				return err
			}
			if err := f(id, record); err != nil {
				return err
			}
		}
		if after = next; after == "" {
			return nil
		}
	}
}
