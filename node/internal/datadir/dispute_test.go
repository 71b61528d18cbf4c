// A replacement is installed whole, and only when a repair is due.

package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// markedState makes a state and a snapshot in a directory, which both bear a mark.
func markedState(t *testing.T, dir, mark string) {
	t.Helper()
	s, err := store.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	err = s.Update(func(tx machine.Tx) error { return tx.Put([]byte("mark"), []byte(mark)) })
	if err := errors.Join(err, s.Close(), os.MkdirAll(filepath.Join(dir, DumpsDir, mark), 0o700)); err != nil {
		t.Fatal(err)
	}
}

// openMarked opens a directory as a start does, and returns the marks of its state and its snapshots.
func openMarked(dir string) (marks string, err error) {
	n := repairOf(dir)
	if err = n.openOrRepair(); n.store != nil {
		defer n.store.Close()
	}
	if err != nil {
		return "", err
	}
	err = n.store.View(func(tx machine.Tx) error {
		mark, err := tx.Get([]byte("mark"))
		marks = string(mark)
		return err
	})
	dumps, _ := os.ReadDir(filepath.Join(dir, DumpsDir))
	for _, d := range dumps {
		marks += " " + d.Name()
	}
	return marks, err
}

func TestInstallingAReplacementSurvivesACrashAtEveryWrite(t *testing.T) {
	defer disk.Watch(nil)
	for changes, done := 0, false; !done; changes++ {
		dir, left := t.TempDir(), changes
		markedState(t, dir, "old")
		markedState(t, filepath.Join(dir, ReplacementDir), "new")
		if err := os.WriteFile(filepath.Join(dir, DamagedFile), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		disk.Watch(func(c disk.Change, do func() error) error {
			if left--; left < 0 && strings.HasPrefix(c.Path, dir) {
				return errors.New("crashed")
			}
			return do()
		})
		_, err := openMarked(dir)
		done = err == nil
		disk.Watch(nil)
		if marks, err := openMarked(dir); err != nil || marks != "new new" || changes > 50 {
			t.Fatalf("crash at change %d: the node has %q: %v", changes, marks, err)
		}
	}
}

func TestAReplacementForWhichNoRepairIsDueIsDeleted(t *testing.T) {
	t.Parallel()
	n := repairOf(t.TempDir())
	markedState(t, n.dir, "old")
	markedState(t, n.path(ReplacementDir), "new")
	markedState(t, n.path(PartialDir), "half")
	if marks, err := openMarked(n.dir); err != nil || marks != "old old" || n.has(ReplacementDir) || n.has(PartialDir) {
		t.Errorf("the node has %q, or keeps a replacement: %v", marks, err)
	}
}
