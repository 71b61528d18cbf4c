// Every step of a repair must survive a crash.

package datadir

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/disk"
)

func repairOf(dir string) *Repair { return NewRepair(dir, "self", slog.New(slog.DiscardHandler)) }

func TestSettingADamagedStateAsideSurvivesACrashAtEveryWrite(t *testing.T) {
	crashed, damaged := errors.New("crashed"), []byte(strings.Repeat("no database ", 2000))
	defer disk.Watch(nil)
	for changes, done := 0, false; !done; changes++ {
		dir := t.TempDir()
		open := func() error {
			n := repairOf(dir)
			err := n.openOrRepair()
			if n.store != nil && (n.store.Close() != nil || err == nil && !n.Repairing()) {
				t.Fatalf("crash at change %d: the empty state would be served", changes)
			}
			return err
		}
		err := errors.Join(os.WriteFile(filepath.Join(dir, StateFile), damaged, 0o600), os.WriteFile(filepath.Join(dir, votersFile), []byte(`[{"id":"other"}]`), 0o600))
		left := changes
		disk.Watch(func(c disk.Change, do func() error) error {
			if left--; left < 0 && strings.HasPrefix(c.Path, dir) {
				return crashed
			}
			return do()
		})
		done = open() == nil
		disk.Watch(nil)
		// The state that is being fetched is damaged in turn.
		err = errors.Join(err, open(), os.WriteFile(filepath.Join(dir, StateFile), damaged[1:], 0o600), open())
		if kept, _ := os.ReadFile(filepath.Join(dir, AsideFile)); err != nil || !bytes.Equal(kept, damaged) || changes > 50 {
			t.Fatalf("crash at change %d: got %v, and %d bytes are kept", changes, err, len(kept))
		}
	}
}

func TestAMissingOrEmptyStateIsRepairedToo(t *testing.T) {
	t.Parallel()
	for _, name := range []string{StateFile, "another file"} {
		n := repairOf(t.TempDir())
		err := errors.Join(os.WriteFile(n.path(name), nil, 0o600), os.WriteFile(n.path(votersFile), []byte(`[{"id":"other"}]`), 0o600), n.openOrRepair())
		if err != nil || n.store.Close() != nil || !n.Repairing() {
			t.Errorf("with an empty %s: got %v, and a repair: %v", name, err, n.Repairing())
		}
	}
}
