package raftlog

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	files "github.com/deliberd/deliberd/internal/sys/disk"
)

// A raft.db of data format 2 has no checksums, so it is copied once into a file that has them.

// addLogChecksums converts a raft.db of data format 2, and leaves any other as it is. A copy
// replaces the file in one rename, so a crash leaves the old or the new one.
func addLogChecksums(path string) error {
	indexes, stable, err := listRecords(path)
	if err != nil || len(indexes)+len(stable) == 0 {
		return err
	}
	for key, stored := range stable {
		if _, sealed := unsealStable([]byte(key), stored); sealed {
			return nil
		}
	}
	old := &checkedLogs{path: path, onDamage: func(error) {}}
	if old.bolt, err = openBolt(path, true); err != nil {
		return err
	}
	staged := path + ".tmp"
	converted, err := old.copyTo(staged, indexes, stable)
	if err = errors.Join(err, old.Close()); err != nil || !converted {
		return errors.Join(err, os.RemoveAll(staged))
	}
	if err := files.Rename(staged, path); err != nil {
		return err
	}
	return files.SyncDir(filepath.Dir(path))
}

// copyBatch is about how many bytes a conversion writes in one transaction.
const copyBatch = 8 << 20

// copyTo writes the records of a file without checksums into a new one. It gives up at an
// entry that has one.
func (s *checkedLogs) copyTo(path string, indexes []uint64, stable map[string][]byte) (converted bool, err error) {
	if err := os.RemoveAll(path); err != nil {
		return false, err
	}
	to, err := openCheckedLogs(path, func(error) {})
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, to.Close()) }()
	var batch []*raft.Log
	size := 0
	for i, index := range indexes {
		l := new(raft.Log)
		if err := s.decode(index, l); err != nil || len(l.Extensions) > 0 {
			return false, err
		}
		if batch, size = append(batch, l), size+len(l.Data)+entryCost; size >= copyBatch || i == len(indexes)-1 {
			if err := files.Do(files.Change{Kind: files.Commits, Path: path}, func() error {
				return to.StoreLogs(batch)
			}); err != nil {
				return false, err
			}
			batch, size = nil, 0
		}
	}
	for key, value := range stable {
		if err := files.Do(files.Change{Kind: files.Commits, Path: path}, func() error {
			return to.Set([]byte(key), value)
		}); err != nil {
			return false, err
		}
	}
	return true, nil
}
