package store_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

func TestAValueThatWasReadIsNotServedOnceTheFileHasChanged(t *testing.T) {
	t.Parallel()
	s, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	key := []byte("k")
	put := func(v string) error { return s.Update(func(tx machine.Tx) error { return tx.Put(key, []byte(v)) }) }
	reads := func(want string) error {
		return s.View(func(tx machine.Tx) error {
			v, err := tx.Get(key)
			if string(v) != want {
				t.Errorf("read %q, want %q", v, want)
			}
			return err
		})
	}
	var first bytes.Buffer
	err = errors.Join(put("first"), reads("first"))
	snapshot, failed := s.Snapshot()
	if err = errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}
	_, err = snapshot.Stream(&first)
	snapshot.Release()
	err = errors.Join(err, put("second"), reads("second"),
		s.Stage(func(b *store.Batch) error { return errors.Join(b.Put(key, []byte("third")), b.Seal(1, nil, nil)) }))
	s.Finalize(1)
	err = errors.Join(err, s.Flush(t.Context()), reads("third"))
	_, failed = s.Replace(&first, nil)
	if err = errors.Join(err, failed, reads("first")); err != nil {
		t.Fatal(err)
	}
}

func TestReadersBeforeAndAfterAFlushEachSeeTheirOwnValues(t *testing.T) {
	t.Parallel()
	s, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	before, after := pairs{"changed": "1", "deleted": "2", "kept": "3"}, pairs{"changed": "4", "added": "5", "kept": "3"}
	sees := func(want pairs) func(machine.Tx) error {
		return func(tx machine.Tx) error {
			for _, k := range []string{"changed", "deleted", "added", "kept"} {
				if v, err := tx.Get([]byte(k)); err != nil || string(v) != want[k] {
					t.Errorf("%s is %q (%v), want %q", k, v, err, want[k])
				}
			}
			return nil
		}
	}
	write := func(seq uint64, values pairs) error {
		err := s.Stage(func(b *store.Batch) error {
			err := b.Delete([]byte("deleted"))
			for k, v := range values {
				err = errors.Join(err, b.Put([]byte(k), []byte(v)))
			}
			return errors.Join(err, b.Seal(seq, nil, nil))
		})
		s.Finalize(seq)
		return errors.Join(err, s.Flush(t.Context()))
	}
	err = errors.Join(write(1, before), s.View(func(early machine.Tx) error {
		return errors.Join(sees(before)(early), write(2, pairs{"changed": "4", "added": "5"}),
			s.View(sees(after)), sees(before)(early), s.View(sees(after)))
	}))
	if err != nil {
		t.Fatal(err)
	}
}
