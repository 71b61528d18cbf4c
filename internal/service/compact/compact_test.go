package compact

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func value(key byte) []byte {
	v := make([]byte, 50_000)
	_, _ = rand.NewChaCha8([32]byte{key}).Read(v)
	return v
}

const written, kept = 40, 5

// archived makes a data directory of whose state most is deleted.
func archived(t *testing.T, dir string) string { return archivedBy(t, "node", dir) }

func archivedBy(t *testing.T, node, dir string) string {
	s, err := store.Open(dir)
	must(t, err)
	must(t, s.Claim(node, "genesis"))
	must(t, s.Update(func(tx machine.Tx) (err error) {
		for key := range byte(written) {
			err = errors.Join(err, tx.Put([]byte{key}, value(key)))
		}
		return err
	}))
	must(t, s.Update(func(tx machine.Tx) (err error) {
		for key := byte(kept); key < written; key++ {
			err = errors.Join(err, tx.Delete([]byte{key}))
		}
		return err
	}))
	must(t, s.Close())
	return dir
}

func wantWhole(t *testing.T, dir string) {
	t.Helper()
	s, err := store.Open(dir)
	must(t, err)
	defer s.Close()
	wantCode(t, s.Claim("another", "genesis"), store.CodeWrongNode)
	must(t, s.View(func(tx machine.Tx) error {
		for key := range byte(kept) {
			v, err := tx.Get([]byte{key})
			if err != nil || !bytes.Equal(v, value(key)) {
				t.Errorf("key %d has changed: %v", key, err)
			}
		}
		return nil
	}))
}

func wantSmall(t *testing.T, dir string) {
	t.Helper()
	info, err := os.Lstat(filepath.Join(dir, stateFile))
	must(t, err)
	if !info.Mode().IsRegular() || info.Size() > 1<<20 {
		t.Errorf("the state file is %v with %d bytes", info.Mode(), info.Size())
	}
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	r, ok := machine.IsRefusal(err)
	if !ok || r.Code != code || r.Fix == "" {
		t.Fatalf("got %v, want %s with advice", err, code)
	}
}

func run(t *testing.T, dir, scratch string) error {
	_, err := Run(t.Context(), dir, scratch)
	return err
}

// crashAfter ends all changes after so many. Until then it checks the order that a power cut needs: no
// rename before all data and a link's target are durable, and no removal before a rename is.
func crashAfter(t *testing.T, changes int) (crashed *bool) {
	crashed = new(bool)
	synced, renamed := map[string]bool{}, false
	disk.Watch(func(c disk.Change, do func() error) error {
		changes--
		if changes < 0 {
			*crashed = true
			return errors.New("crashed")
		}
		switch c.Kind {
		case disk.Renames:
			durable := synced[c.Path]
			target, err := os.Readlink(c.Path)
			if err == nil {
				durable = synced[target] && synced[filepath.Dir(target)] && synced[filepath.Dir(filepath.Dir(target))]
			}
			if !durable {
				t.Errorf("%s is installed before it is durable", c.Path)
			}
			renamed = true
		case disk.SyncsDir:
			renamed = false
		case disk.Removes:
			if renamed {
				t.Errorf("%s is removed before the rename is durable", c.Path)
			}
		}
		synced[c.Path] = c.Kind == disk.Syncs || c.Kind == disk.SyncsDir
		return do()
	})
	return crashed
}

func TestACrashAtAnyPointLeavesAWholeStateAndARepeatFinishes(t *testing.T) {
	testmode.E2E(t)
	for name, prepare := range map[string]func(*testing.T) (dir, scratch string){
		"beside":       func(t *testing.T) (string, string) { return archived(t, t.TempDir()), "" },
		"another disk": func(t *testing.T) (string, string) { return archived(t, t.TempDir()), t.TempDir() },
		"no free byte": func(t *testing.T) (string, string) {
			dir := archived(t, smalldisk.Mount(t, 4<<20))
			must(t, os.WriteFile(filepath.Join(dir, reserveFile), value(0), 0o600)) // a long link needs a block
			smalldisk.Fill(t, dir, 0)
			wantCode(t, run(t, dir, ""), store.CodeDiskFull)
			return dir, t.TempDir()
		},
	} {
		t.Run(name, func(t *testing.T) {
			for changes := 0; ; changes++ {
				dir, scratch := prepare(t)
				crashed := crashAfter(t, changes)
				err := run(t, dir, scratch)
				disk.Watch(nil)
				if *crashed {
					wantWhole(t, dir)
					err = run(t, dir, scratch)
				}
				must(t, err)
				wantSmall(t, dir)
				wantWhole(t, dir)
				left, _ := os.ReadDir(scratch)
				if len(left) > 0 {
					t.Errorf("the scratch directory keeps %v", left)
				}
				if !*crashed {
					return
				}
			}
		})
	}
}

func TestAnOperatorsOwnLinkStays(t *testing.T) {
	dir, elsewhere := t.TempDir(), archived(t, t.TempDir())
	err := os.Symlink(filepath.Join(elsewhere, stateFile), filepath.Join(dir, stateFile))
	if err != nil {
		t.Skip(err)
	}
	must(t, run(t, dir, ""))
	wantSmall(t, elsewhere)
	wantWhole(t, dir)
}

func TestWhatCannotBeCompactedIsRefused(t *testing.T) {
	dir := archived(t, t.TempDir())
	wantCode(t, run(t, t.TempDir(), ""), CodeRefused)
	wantCode(t, run(t, dir, filepath.Join(dir, "absent")), CodeRefused)

	running, err := store.Open(dir)
	must(t, err)
	wantCode(t, run(t, dir, ""), store.CodeFolderInUse)
	must(t, running.Close())

	path := filepath.Join(dir, stateFile)
	text, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, bytes.ReplaceAll(text, value(1)[100:116], make([]byte, 16)), 0o600))
	err = run(t, dir, "")
	if !errors.Is(err, store.ErrDamaged) {
		t.Errorf("a damaged state is compacted: %v", err)
	}
}

// moveAway leaves a node as an interrupted run does: its only state is in the scratch directory.
func moveAway(t *testing.T, dir, scratch string) (copied string) {
	s := locate(filepath.Join(dir, stateFile))
	copied, err := s.placeIn(scratch)
	must(t, err)
	must(t, os.Rename(s.path, copied))
	if err := os.Symlink(copied, s.path); err != nil {
		t.Skip(err)
	}
	return copied
}

func TestAnotherNodesOnlyStateStaysEvenIfItsPathIsTheSame(t *testing.T) {
	dir, scratch := archived(t, filepath.Join(t.TempDir(), "node1")), t.TempDir()
	copied := moveAway(t, dir, scratch)
	if !strings.Contains(copied, scratchPrefix+"node1-") {
		t.Errorf("%s does not name the node's directory", copied)
	}
	otherMachine := filepath.Join(t.TempDir(), "node1")
	must(t, os.Rename(dir, otherMachine))
	must(t, run(t, archivedBy(t, "second", dir), scratch))
	wantWhole(t, otherMachine)
}

func TestARepeatCompactsTheLinkedFile(t *testing.T) {
	dir, scratch := archived(t, t.TempDir()), t.TempDir()
	moveAway(t, dir, scratch)
	must(t, run(t, dir, scratch))
	wantSmall(t, dir)
	wantWhole(t, dir)
}

func TestALinkUnderTheScratchNameIsNotFollowed(t *testing.T) {
	dir, scratch := archived(t, t.TempDir()), t.TempDir()
	name, err := locate(filepath.Join(dir, stateFile)).scratchName()
	must(t, err)
	if err := os.Symlink(dir, filepath.Join(scratch, name)); err != nil {
		t.Skip(err)
	}
	wantCode(t, run(t, dir, scratch), CodeRefused)
	wantWhole(t, dir)
}
