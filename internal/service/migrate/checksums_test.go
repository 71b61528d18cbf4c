package migrate

import (
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

func second(t *testing.T) Config { return unpackOf(t, "e12b547", releases.One)[0] }

func stateSum(t *testing.T, dir string) store.Sum {
	t.Helper()
	s, err := store.Open(dir)
	must(t, err)
	defer s.Close()
	must(t, s.UpdateLocal(func(tx machine.Tx) error { return tx.Put([]byte("written"), mark) }))
	snapshot, err := s.Snapshot()
	must(t, err)
	defer snapshot.Release()
	sum, err := snapshot.Stream(io.Discard)
	must(t, err)
	return sum
}

func TestChecksumsLeaveTheStateAsItIsAndShutOutTheSecondRelease(t *testing.T) {
	t.Parallel()
	cfg := second(t)
	want := stateSum(t, cfg.Dir)
	if !plain(cfg.Dir) {
		t.Fatal("store.Open has changed the format")
	}
	must(t, Run(t.Context(), cfg))
	if format, _ := Recorded(cfg.Dir); format != 3 || plain(cfg.Dir) {
		t.Errorf("got format %d and no checksums: %v; want format 3", format, plain(cfg.Dir))
	}
	if got := stateSum(t, cfg.Dir); got != want {
		t.Errorf("got the state %x, want %x", got, want)
	}
	db, err := bbolt.Open(filepath.Join(cfg.Dir, stateFile), 0o600, nil)
	must(t, err)
	defer db.Close()
	if db.Update(func(tx *bbolt.Tx) error { _, err := tx.CreateBucketIfNotExists(stateBucket); return err }) == nil {
		t.Error("e12b547 would open the file as an empty state")
	}
}

func TestAddingChecksumsSurvivesACrashAtEveryWrite(t *testing.T) {
	cfg := second(t)
	must(t, Run(t.Context(), cfg))
	crashAtEveryWrite(t, 7, result(t, cfg.Dir), func() Config { return second(t) })
}

func TestACopyWithChecksumsIsDurableBeforeItReplacesTheOriginal(t *testing.T) {
	cfg := second(t)
	synced, replaced := map[string]bool{}, 0
	watch(t, cfg.Dir, func(c disk.Change, do func() error) error {
		if c.Kind == disk.Renames && strings.HasSuffix(c.To, ".db") {
			if replaced++; !synced[c.Path] {
				t.Errorf("%s is renamed before it is synced", c.Path)
			}
		}
		synced[c.Path] = c.Kind == disk.Syncs
		return do()
	})
	if must(t, Run(t.Context(), cfg)); replaced != 1 {
		t.Errorf("%d databases were replaced, want 1", replaced)
	}
}

func TestAFullDiskLeavesFormat2AsItIs(t *testing.T) {
	cfg := second(t)
	must(t, os.WriteFile(filepath.Join(cfg.Dir, lockFile), nil, 0o600))
	before := Contents(t, cfg.Dir)
	watch(t, cfg.Dir, func(c disk.Change, do func() error) error {
		if c.Kind == disk.Commits {
			return syscall.ENOSPC
		}
		return do()
	})
	WantRefusal(t, Run(t.Context(), cfg), store.CodeDiskFull, cfg.Dir, before)
}

func TestADamagedDecisionLogGetsNoChecksums(t *testing.T) {
	t.Parallel()
	cfg := second(t)
	must(t, os.WriteFile(filepath.Join(cfg.Dir, lockFile), nil, 0o600))
	editState(t, cfg.Dir, func(tx, _ machine.Tx) error { return replaceFirst(tx, "e", `"refused":0`, `"refused":1`) })
	before := Contents(t, cfg.Dir)
	if err := Run(t.Context(), cfg); !errors.Is(err, store.ErrDamaged) || !maps.Equal(before, Contents(t, cfg.Dir)) {
		t.Errorf("got %v, want damage to be reported and nothing to change", err)
	}
}
