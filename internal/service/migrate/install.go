package migrate

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/sys/disk"
)

// One directory goes through three names. Its name tells a restart what to do.
const (
	stagingDir   = "migration.tmp" // incomplete: start again
	committedDir = "migration"     // complete and agreed: finish the installation
	originalDir  = "format-1"      // done: holds the replaced files

	newDir = "new" // inside it: the converted files that are not yet in place
)

// commit makes the staged files durable and decides the migration.
func commit(dir string) error {
	staging := filepath.Join(dir, stagingDir)
	if err := syncAll(staging); err != nil {
		return err
	}
	return move(staging, filepath.Join(dir, committedDir))
}

// syncAll makes a directory and everything in it durable.
func syncAll(dir string) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			return disk.SyncDir(path)
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			return err
		}
		return errors.Join(disk.Sync(f), f.Close())
	})
}

// ofAnotherHistory are files that the first release never wrote. If they exist, a rollback
// has left them, and they describe the log that it discarded.
var ofAnotherHistory = []string{"checkpoint", "checkpoint.latest", "equivocations.jsonl", "closing.json", "closing-dropped.json", "repair.due", "repair.running"}

// install moves the converted files into place and returns where the originals are.
// Each step can be repeated. The key file goes first, because the old release cannot
// start with the new one.
func install(dir string) (original string, err error) {
	committed := filepath.Join(dir, committedDir)
	for _, name := range []string{keyFile, stateFile, raftDir, attestDir, dumpsDir, FirstVotersFile} {
		live, saved, converted := filepath.Join(dir, name), filepath.Join(committed, name), filepath.Join(committed, newDir, name)
		if !exists(converted) {
			continue
		}
		if exists(live) && !exists(saved) {
			if err := move(live, saved); err != nil {
				return "", err
			}
		}
		if err := move(converted, live); err != nil {
			return "", err
		}
	}
	for _, name := range ofAnotherHistory {
		if live := filepath.Join(dir, name); exists(live) {
			if err := move(live, filepath.Join(committed, name+".rolled-back")); err != nil {
				return "", err
			}
		}
	}
	if err := disk.Remove(filepath.Join(committed, newDir)); err != nil {
		return "", err
	}
	if err := Record(dir); err != nil {
		return "", err
	}
	// A rollback restores originalDir, so what an earlier migration left there makes way.
	original = filepath.Join(dir, originalDir)
	for n := 1; exists(original); n++ {
		if aside := fmt.Sprintf("%s.old%d", original, n); !exists(aside) {
			if err := move(original, aside); err != nil {
				return "", err
			}
		}
	}
	return original, move(committed, original)
}

// move renames durably.
func move(from, to string) error {
	if err := disk.Rename(from, to); err != nil {
		return err
	}
	return errors.Join(disk.SyncDir(filepath.Dir(to)), disk.SyncDir(filepath.Dir(from)))
}

func removeAll(path string) error {
	return disk.Do(disk.Change{Kind: disk.Removes, Path: path}, func() error { return disk.RemoveAll(path) })
}
