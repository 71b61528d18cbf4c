package compact

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/packed"
	"github.com/deliberd/deliberd/machine"
)

// A directory in the scratch directory may hold a node's only state. Each node therefore has one name there, and
// removes nothing else.

// scratchName names the node's directory. Its hash includes the node's id, because machines or containers that
// share a scratch directory often have the same paths.
func (s state) scratchName() (string, error) {
	dir, err := filepath.Abs(filepath.Dir(s.path))
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return "", err
	}
	f, err := packed.Open(s.path, bbolt.Options{}, localSpace)
	if err != nil {
		return "", err
	}
	var hash [sha256.Size]byte
	err = f.View(localSpace, func(tx machine.Tx) error {
		id, err := tx.Get([]byte(nodeKey))
		hash = sha256.Sum256(fmt.Appendf(nil, "%s %s", id, dir))
		return err
	})
	return fmt.Sprintf("%s%.40s-%x", scratchPrefix, filepath.Base(dir), hash[:8]), errors.Join(err, f.Close())
}

// placeIn returns where to make the copy, and removes what an interrupted run has left there. The state must be in
// its place.
func (s state) placeIn(scratch string) (copied string, err error) {
	name, err := s.scratchName()
	if err != nil {
		return "", err
	}
	dir, err := filepath.Abs(filepath.Join(scratch, name))
	if err != nil {
		return "", err
	}
	if err := disk.SyncDir(filepath.Dir(s.path)); err != nil { // or a power cut could bring back a link to the leftover
		return "", err
	}
	copied = filepath.Join(dir, stateFile)
	left, err := os.Lstat(dir)
	if err == nil && left.IsDir() && owned(left) {
		if err := discard(copied); err != nil {
			return "", err
		}
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return "", machine.Refuse(CodeRefused, "name another directory, which this user can write to",
			"%s cannot hold the copy: %v", scratch, err)
	}
	return copied, nil
}
