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
