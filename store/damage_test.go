package store

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/packed/packedtest"
	"github.com/deliberd/deliberd/machine"
)

func TestTheScrubFindsWhatNobodyReadsAndTheStoreThenRefusesEverything(t *testing.T) {
	t.Parallel()
	s := open(t, t.TempDir())
	s.set(t, "other", string(make([]byte, 5000)), "pay", "1000 EUR")
	snapshot, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snapshot.Release()
	path := filepath.Join(s.Dir(), stateName)
	text, _ := os.ReadFile(path)
	at := packedtest.Offsets(t, text, "1000 EUR")[0]
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = file.WriteAt([]byte{^text[at]}, int64(at))
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	nothing := func(machine.Tx) error { return nil }
	if err := s.scrub(t.Context(), 0); !errors.Is(err, ErrDamaged) {
		t.Fatalf("the scrub returns %v, want damage", err)
	}
	_, streamed := snapshot.Stream(new(bytes.Buffer))
	for _, err := range []error{streamed, s.View(nothing), s.Update(nothing), s.Local(nothing)} {
		if refused(t, err, codeCorrupt); !errors.Is(err, ErrDamaged) {
			t.Errorf("got %v, want damage", err)
		}
	}
}
