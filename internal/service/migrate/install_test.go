package migrate

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// watch routes the changes below dir through f. Tests that use it cannot run in parallel.
func watch(t *testing.T, dir string, f func(c disk.Change, do func() error) error) {
	disk.Watch(func(c disk.Change, do func() error) error {
		if !strings.HasPrefix(c.Path, dir) {
			return do()
		}
		return f(c, do)
	})
	t.Cleanup(func() { disk.Watch(nil) })
}

// result describes a migrated directory: its files' names, its state and the originals' contents.
func result(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for name, sum := range Contents(t, dir) {
		if !strings.HasPrefix(name, raftDir+"/snapshots/") { // named by the time
			files[name] = sum
		}
		if name == stateFile || strings.HasPrefix(name, raftDir) && files[name] != "" || strings.HasPrefix(name, attestDir) {
			files[name] = "present" // their bytes differ from run to run
		}
	}
	editState(t, dir, func(state, _ machine.Tx) (err error) {
		files[stateFile], err = hashState(state)
		return err
	})
	return files
}

func TestAMigrationSurvivesACrashAtEveryWrite(t *testing.T) {
	testmode.E2E(t)
	cfg := unpack(t, releases.One)[0]
	original := Contents(t, cfg.Dir)
	must(t, Run(t.Context(), cfg))
	want := result(t, cfg.Dir)
	for _, name := range []string{keyFile, stateFile, raftDir + "/" + raftFile} {
		if want[originalDir+"/"+name] != original[name] {
			t.Errorf("the original %s was not kept as it was", name)
		}
	}
	if format, err := Recorded(cfg.Dir); format != Format {
		t.Errorf("got format %d, %v; want %d", format, err, Format)
	}

	crashAtEveryWrite(t, 15, want, func() Config { return unpack(t, releases.One)[0] })
}

// crashAtEveryWrite interrupts a migration at each of its changes, of which there are
// at least so many, and runs it again.
func crashAtEveryWrite(t *testing.T, least int, want map[string]string, unpacked func() Config) {
	// Every run but the last crashes in place of its nth change.
	crashed := errors.New("crashed")
	for n, done := 0, false; !done; n++ {
		cfg := unpacked()
		left := n
		watch(t, cfg.Dir, func(c disk.Change, do func() error) error {
			if c.Kind == disk.Syncs || c.Kind == disk.Datasyncs || c.Kind == disk.SyncsDir {
				do = func() error { return nil } // only the process crashes
			} else {
				left--
			}
			if left < 0 {
				return crashed
			}
			return do()
		})
		err := Run(t.Context(), cfg)
		if done = err == nil; !done && !errors.Is(err, crashed) {
			t.Fatalf("crash at change %d: got %v, want the crash", n, err)
		}
		if !exists(filepath.Join(cfg.Dir, keyFile)) {
			t.Fatalf("crash at change %d: the node has no key file", n)
		}
		left = 1 << 20
		must(t, Run(t.Context(), cfg))
		if got := result(t, cfg.Dir); !maps.Equal(got, want) {
			t.Fatalf("crash at change %d:\n got %v\nwant %v", n, got, want)
		}
		if done && n < least {
			t.Errorf("the migration made only %d changes", n)
		}
	}
}

// After a power cut only synced files and directories are certain. If each rename is synced
// before the next change, the disk holds one of the states that the test above produces.
func TestEverythingIsDurableBeforeItIsReliedOn(t *testing.T) {
	cfg := unpack(t, releases.One)[0]
	synced, unsynced := map[string]bool{}, map[string]bool{}
	watch(t, cfg.Dir, func(c disk.Change, do func() error) error {
		switch c.Kind {
		case disk.Syncs, disk.SyncsDir:
			synced[c.Path] = true
			delete(unsynced, c.Path)
		case disk.Commits, disk.Writes:
			delete(synced, c.Path)
		case disk.Renames:
			if len(unsynced) > 0 {
				t.Errorf("%s is renamed before an earlier rename in %v is durable", c.Path, unsynced)
			}
			unsynced[filepath.Dir(c.Path)], unsynced[filepath.Dir(c.To)] = true, true
			if filepath.Base(c.To) == committedDir {
				must(t, filepath.WalkDir(c.Path, func(path string, _ fs.DirEntry, err error) error {
					if !synced[path] {
						t.Errorf("the migration is committed before %s is synced", path)
					}
					return err
				}))
			}
		}
		return do()
	})
	must(t, Run(t.Context(), cfg))
	if len(unsynced) > 0 || len(synced) == 0 {
		t.Errorf("the migration ends with %v not durable", unsynced)
	}
}
