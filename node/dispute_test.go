package node

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

func TestADisputedStateStaysUntilItsReplacementIsVerified(t *testing.T) {
	t.Parallel()
	s, a, b, start := restoredPair(t)
	n := b.node
	read := func() error {
		_, err := n.Query(s.ctx, "registry.list", "op", nil, true)
		return err
	}
	a.stop()
	n.fail(machine.Refuse(attest.CodeContradicted, "", "a test says so"))
	await(s, func() bool { return n.has(filepath.Join(partialDir, dumpsDir)) })
	if trouble := n.Trouble(); trouble == nil || !strings.Contains(trouble.Message, "disputed") || read() == nil {
		t.Errorf("the node reports %v, and a read gets %v", trouble, read())
	}
	if n.store.Damage() != nil || n.has(asideFile) || n.has(damagedFile) {
		t.Fatal("the node has given up its state without a replacement")
	}
	start(a)
	await(s, func() bool { return read() == nil })
	if !n.has(asideFile) || n.has(partialDir) || n.has(replacementDir) {
		t.Error("the replacement has not taken the state's place")
	}
}

// markedState makes a state and a snapshot in a directory, which both bear a mark.
func markedState(t *testing.T, dir, mark string) {
	t.Helper()
	s, err := store.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	err = s.Update(func(tx machine.Tx) error { return tx.Put([]byte("mark"), []byte(mark)) })
	if err := errors.Join(err, s.Close(), os.MkdirAll(filepath.Join(dir, dumpsDir, mark), 0o700)); err != nil {
		t.Fatal(err)
	}
}

// openMarked opens a directory as a start does, and returns the marks of its state and its snapshots.
func openMarked(cfg Config) (marks string, err error) {
	n := &Node{cfg: cfg, log: slog.New(slog.DiscardHandler)}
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
	dumps, _ := os.ReadDir(cfg.path(dumpsDir))
	for _, d := range dumps {
		marks += " " + d.Name()
	}
	return marks, err
}

func TestInstallingAReplacementSurvivesACrashAtEveryWrite(t *testing.T) {
	defer disk.Watch(nil)
	for changes, done := 0, false; !done; changes++ {
		cfg, left := Config{Dir: t.TempDir()}, changes
		markedState(t, cfg.Dir, "old")
		markedState(t, cfg.path(replacementDir), "new")
		if err := os.WriteFile(cfg.path(damagedFile), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		disk.Watch(func(c disk.Change, do func() error) error {
			if left--; left < 0 && strings.HasPrefix(c.Path, cfg.Dir) {
				return errors.New("crashed")
			}
			return do()
		})
		_, err := openMarked(cfg)
		done = err == nil
		disk.Watch(nil)
		if marks, err := openMarked(cfg); err != nil || marks != "new new" || changes > 50 {
			t.Fatalf("crash at change %d: the node has %q: %v", changes, marks, err)
		}
	}
}

func TestAReplacementForWhichNoRepairIsDueIsDeleted(t *testing.T) {
	t.Parallel()
	n := &Node{cfg: Config{Dir: t.TempDir()}}
	markedState(t, n.cfg.Dir, "old")
	markedState(t, n.cfg.path(replacementDir), "new")
	markedState(t, n.cfg.path(partialDir), "half")
	if marks, err := openMarked(n.cfg); err != nil || marks != "old old" || n.has(replacementDir) || n.has(partialDir) {
		t.Errorf("the node has %q, or keeps a replacement: %v", marks, err)
	}
}
