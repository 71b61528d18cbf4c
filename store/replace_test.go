package store

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/machine"
)

// replacing is a store whose state is about to be replaced by {k: new}.
func replacing(t *testing.T) (*Store, []byte) {
	t.Helper()
	s := open(t, t.TempDir())
	s.set(t, "k", "old")
	return s, crafted(t, func(e *encoder) {
		if err := e.pair([]byte("k"), []byte("new")); err != nil {
			t.Fatal(err)
		}
	})
}

// Only a power cut would show a step that is missing.
func TestAReplacedStateIsOnTheDiskBeforeItTakesTheOldOnesPlace(t *testing.T) {
	s, stream := replacing(t)
	var steps []string
	real := s.disk
	s.disk = disk{
		sync: func(db *bbolt.DB) error {
			if filepath.Base(db.Path()) != freshName {
				t.Errorf("%s is synced", db.Path())
			}
			err := db.View(func(tx *bbolt.Tx) error {
				if _, v := tx.Bucket([]byte("state.3")).Cursor().First(); !bytes.Contains(v, []byte("new")) {
					t.Errorf("what is synced holds %q", v)
				}
				return nil
			})
			steps = append(steps, "file")
			return errors.Join(err, real.sync(db))
		},
		rename:  func(from, to string) error { steps = append(steps, "rename"); return real.rename(from, to) },
		syncDir: func(dir string) error { steps = append(steps, "folder"); return real.syncDir(dir) },
	}
	if _, err := s.Replace(bytes.NewReader(stream), nil); err != nil {
		t.Fatal(err)
	}
	if want := []string{"file", "rename", "folder"}; !slices.Equal(steps, want) {
		t.Errorf("%v, want %v", steps, want)
	}
	if s.cur.db.Records.NoSync {
		t.Error("what is written from now on is not synced")
	}
}

// A process that died while it replaced the state, or a disk that would not
// delete, leaves a file behind.
func TestWhatAnEarlierReplaceLeftBehindIsNoHindrance(t *testing.T) {
	s, stream := replacing(t)
	left := filepath.Join(s.dir, freshName)
	if err := os.WriteFile(left, []byte("half a state"), 0o600); err != nil {
		t.Fatal(err)
	}
	sum, err := s.Replace(bytes.NewReader(stream), nil)
	if err != nil || sum == (Sum{}) || s.text(t, "k") != "new" {
		t.Errorf("%v, %x, %q", err, sum, s.text(t, "k"))
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(left, []byte("half a state"), 0o600); err != nil {
		t.Fatal(err)
	}
	if s = open(t, s.dir); s.text(t, "k") != "new" {
		t.Errorf("opened again: %q", s.text(t, "k"))
	}
	if _, err := os.Stat(left); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("it is still there: %v", err)
	}
}

// onFirstRead does something when the first byte is asked for.
type onFirstRead struct {
	io.Reader
	do func()
}

func (r *onFirstRead) Read(b []byte) (int, error) {
	if r.do != nil {
		r.do()
		r.do = nil
	}
	return r.Reader.Read(b)
}

// still reports whether nothing comes for a moment; only a mistake makes
// something come.
func still(done <-chan error) bool {
	select {
	case <-done:
		return false
	case <-time.After(50 * time.Millisecond):
		return true
	}
}

func TestAWriteDuringAReplaceWaitsAndIsNotLost(t *testing.T) {
	s, stream := replacing(t)
	written := make(chan error, 1)
	r := &onFirstRead{bytes.NewReader(stream), func() {
		go func() { written <- s.Update(func(tx machine.Tx) error { return tx.Put([]byte("late"), []byte("1")) }) }()
		if !still(written) {
			t.Error("a write went into the state that is being replaced")
			written <- nil
		}
	}}
	if _, err := s.Replace(r, nil); err != nil {
		t.Fatal(err)
	}
	if err := <-written; err != nil || s.text(t, "late") != "1" {
		t.Errorf("%v, %q", err, s.text(t, "late"))
	}
}

func TestClosingWaitsForReadersOfAReplacedState(t *testing.T) {
	s, stream := replacing(t)
	before, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Replace(bytes.NewReader(stream), nil); err != nil {
		t.Fatal(err)
	}
	closed := make(chan error, 1)
	go func() { closed <- s.Close() }()
	if !still(closed) {
		t.Error("the store is closed while a snapshot is read")
		closed <- nil
	}
	before.Release()
	if err := <-closed; err != nil {
		t.Error(err)
	}
}

func TestWhatACrashLeftOfALoadedStateIsNotPartOfTheNext(t *testing.T) {
	s, stream := replacing(t)
	leave := func(content []byte) string {
		path := filepath.Join(s.Dir(), freshName)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	half, _ := replacing(t) // holds k and what the stream has not
	half.set(t, "x", "half")
	if err := half.Close(); err != nil {
		t.Fatal(err)
	}
	rest, err := os.ReadFile(filepath.Join(half.Dir(), stateName))
	if err != nil {
		t.Fatal(err)
	}
	leave(rest)
	if _, err := s.Replace(bytes.NewReader(stream), nil); err != nil || s.text(t, "x") != "" {
		t.Errorf("%v, x = %q", err, s.text(t, "x"))
	}
	path := leave([]byte("torn"))
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	open(t, s.Dir())
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("it still takes room: %v", err)
	}
}

func TestAStateThatCannotBeReplacedStaysAndTakesWrites(t *testing.T) {
	full := errors.New("no space left")
	for name, hurt := range map[string]func(*disk){
		"sync":   func(d *disk) { d.sync = func(*bbolt.DB) error { return full } },
		"rename": func(d *disk) { d.rename = func(_, _ string) error { return full } },
	} {
		s, stream := replacing(t)
		hurt(&s.disk)
		if _, err := s.Replace(bytes.NewReader(stream), nil); !errors.Is(err, full) {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := os.Stat(filepath.Join(s.Dir(), freshName)); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s: the loaded file is left: %v", name, err)
		}
		s.set(t, "after", "1")
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if again := open(t, s.Dir()); again.text(t, "k") != "old" || again.text(t, "after") != "1" {
			t.Errorf("%s: the old state is gone", name)
		}
	}
}

// The file in place is the new one, the open one is the old: a write to it
// would be acknowledged and lost.
func TestAfterAReplaceOfUnknownOutcomeNothingIsWritten(t *testing.T) {
	s, stream := replacing(t)
	broken := errors.New("input/output error")
	s.disk.syncDir = func(string) error { return broken }
	if _, err := s.Replace(bytes.NewReader(stream), nil); !errors.Is(err, broken) {
		t.Fatal(err)
	}
	for name, err := range map[string]error{
		"write": s.Update(func(machine.Tx) error { return nil }),
		"read":  s.View(func(machine.Tx) error { return nil }),
	} {
		if !errors.Is(err, broken) {
			t.Errorf("a %s: %v", name, err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if got := open(t, s.Dir()).text(t, "k"); got != "new" {
		t.Errorf("a restart finds %q", got)
	}
}
