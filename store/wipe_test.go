package store

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/machine"
)

func TestWipingRemovesDeletedValuesOnceEarlierReadersAreDone(t *testing.T) {
	t.Parallel()
	const secret = "Qz7~Xw#Jv9^Kp2"
	dir := t.TempDir()
	s := open(t, dir)
	s.set(t, "a", secret, "b", "stays")
	earlier, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	s.set(t, "a", "")
	inFile := func() bool {
		text, _ := os.ReadFile(filepath.Join(dir, stateName))
		return bytes.Contains(text, []byte(secret))
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for range 2 { // the second attempt must still know of the reader
		if err := s.WipeFree(ended); !errors.Is(err, context.Canceled) || !inFile() {
			t.Fatalf("got %v, want it to wait for the reader", err)
		}
	}
	earlier.Release()
	if err := s.WipeFree(t.Context()); err != nil || inFile() {
		t.Errorf("got %v, and the value is in the file: %t", err, inFile())
	}
	s.set(t, "c", "later")
	if err := errors.Join(s.Close(), checked.Verify(filepath.Join(dir, stateName))); err != nil {
		t.Error(err)
	}
}

func TestAnEntryIsNotWrittenUntilWhatPrecedesItSucceeds(t *testing.T) {
	t.Parallel()
	s, failure := open(t, t.TempDir()), errors.New("no archive")
	err := s.Stage(func(b *Batch) error {
		b.BeforeWrite(func() error { return failure })
		return errors.Join(b.Put([]byte("a"), []byte("1")), b.Seal(1, []byte("entry"), nil))
	})
	s.Finalize(1)
	if err = errors.Join(err, s.Flush(t.Context())); !errors.Is(err, failure) {
		t.Errorf("got %v, want the failure", err)
	}
	_ = s.view(stateSpace, func(tx machine.Tx) error {
		if has, err := machine.Has(tx, "a"); has || err != nil {
			t.Errorf("the entry was written (%v)", err)
		}
		return nil
	})
}
