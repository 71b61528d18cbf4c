package host

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/gofrs/flock"
)

const workspacePattern = "deliberd-jepsen-*"

// Workspace is a temporary folder for the data and disks of one run. It is locked while its run lives.
type Workspace struct {
	Dir  string
	lock *flock.Flock
}

func workspaceAt(dir string) *Workspace {
	return &Workspace{dir, flock.New(filepath.Join(dir, "lock"))}
}

// NewWorkspace makes one under [os.TempDir].
func NewWorkspace() (*Workspace, error) {
	dir, err := os.MkdirTemp("", workspacePattern)
	if err != nil {
		return nil, err
	}
	w := workspaceAt(dir)
	return w, w.lock.Lock()
}

// Remove unmounts the disks in the workspace and deletes it.
func (w *Workspace) Remove() error {
	defer w.lock.Close()
	entries, err := os.ReadDir(w.Dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if name, isImage := strings.CutSuffix(e.Name(), ".img"); isImage {
			// The two errors say that it is not mounted, or that this user cannot have mounted it.
			if err := unmount(filepath.Join(w.Dir, name)); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, syscall.EPERM) {
				return err
			}
		}
	}
	return os.RemoveAll(w.Dir)
}

// Clean removes this user's workspaces whose runs have died, and lists them.
func Clean() (removed []string, err error) {
	dirs, err := filepath.Glob(filepath.Join(os.TempDir(), workspacePattern))
	for _, dir := range dirs {
		if info, err := os.Lstat(dir); err != nil || !info.IsDir() || int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid() {
			continue
		}
		w := workspaceAt(dir)
		if _, err := os.Stat(w.lock.Path()); err != nil {
			continue // somebody's own folder of such a name
		}
		dead, failed := w.lock.TryLock()
		if dead {
			if failed = w.Remove(); failed == nil {
				removed = append(removed, dir)
			}
		}
		err = errors.Join(err, failed)
	}
	return removed, err
}
