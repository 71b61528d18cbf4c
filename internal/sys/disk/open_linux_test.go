package disk_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

var errOpen = errors.New("the file is open")

// likeWindows refuses to rename, replace or remove a file that this process has open. It counts the renames.
func likeWindows(t *testing.T) (renames *int) {
	renames = new(int)
	t.Cleanup(func() { disk.Watch(nil) })
	disk.Watch(func(c disk.Change, do func() error) error {
		if c.Kind != disk.Renames && c.Kind != disk.Removes {
			return do()
		}
		descriptors, _ := filepath.Glob("/proc/self/fd/*")
		for _, descriptor := range descriptors {
			open, _ := os.Stat(descriptor)
			for _, path := range []string{c.Path, c.To} {
				if changed, err := os.Stat(path); err == nil && os.SameFile(open, changed) {
					return fmt.Errorf("%s: %w", path, errOpen)
				}
			}
		}
		if c.Kind == disk.Renames {
			*renames++
		}
		return do()
	})
	return renames
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestASigningJournalIsClosedWhenItIsRenamed(t *testing.T) {
	dir, renames := t.TempDir(), likeWindows(t)
	key, err := bftpath.NewAttestKey(rand.Reader, dir)
	must(t, err)
	j, err := bftpath.OpenKeyJournal(dir, key.X(), nil)
	must(t, err)
	must(t, j.Close())
	must(t, bftpath.EraseAttestKey(dir, key.X()))
	if *renames != 2 {
		t.Errorf("%d renames, want one for each opening", *renames)
	}
}

func TestAStateIsClosedWhenItIsReplaced(t *testing.T) {
	renames := likeWindows(t)
	s, err := store.Open(t.TempDir())
	must(t, err)
	defer s.Close()
	set := func(value string) {
		must(t, s.Update(func(tx machine.Tx) error { return tx.Put([]byte("k"), []byte(value)) }))
	}
	expect := func(want string) {
		t.Helper()
		must(t, s.View(func(tx machine.Tx) error {
			got, err := tx.Get([]byte("k"))
			if string(got) != want {
				t.Errorf("the state holds %q, want %q", got, want)
			}
			return err
		}))
	}
	set("streamed")
	reader, err := s.Snapshot()
	must(t, err)
	defer reader.Release()
	var stream bytes.Buffer
	_, err = reader.Stream(&stream)
	must(t, err)

	if _, err := s.Replace(bytes.NewReader(stream.Bytes()), nil); !errors.Is(err, errOpen) {
		t.Errorf("beside a reader that does not finish: %v", err)
	}
	set("kept")
	expect("kept")

	reader.Release()
	_, err = s.Replace(&stream, nil)
	must(t, err)
	expect("streamed")
	set("later")
	if *renames != 1 {
		t.Errorf("%d renames, want 1", *renames)
	}
}
