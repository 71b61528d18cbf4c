// A restore founds a new cluster on the state of a backup.

package node

import (
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/store"
)

// Restore is [Found] for a genesis that continues a backup: it loads the backup's state and archive
// files into cfg.Dir, which holds the new keys of a founding voter. The file may be compressed
// with gzip or zstd. The state must hash to what the operators signed; verifying the backup
// before they sign is the caller's part.
//
// The genesis is written last, so an interrupted Restore can be repeated. Errors are
// refusals: already_founded, wrong_genesis, bad_backup, and those of [standard.Restore].
func Restore(cfg Config, g membership.Genesis, file io.Reader) error {
	keys, err := datadir.FounderKeys(cfg.Dir, g)
	if err != nil {
		return err
	}
	_, err = LoadGenesis(cfg.Dir)
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeNotFounded || datadir.Used(keys) {
		return machine.Refuse(CodeFounded, "restore into a new directory", "the data directory %s belongs to a cluster already", cfg.Dir)
	}
	state, err := backup.Open(file)
	if err != nil {
		return err
	}
	s, err := store.Open(cfg.path(restoringDir))
	if err != nil {
		return err
	}
	if err = errors.Join(restoreState(cfg, s, g, state), s.Close()); err == nil {
		err = moveUp(s.Dir())
	}
	if err := errors.Join(err, disk.RemoveAll(s.Dir())); err != nil {
		return err
	}
	return datadir.SaveGenesis(cfg.Dir, g)
}

// restoringDir holds the store while it is loaded, so that a failed restore leaves no state
// on which another cluster could be founded.
const restoringDir = "restoring"

// moveUp moves a directory's files into its parent.
func moveUp(dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, f := range files {
		if err := disk.Rename(filepath.Join(dir, f.Name()), filepath.Join(filepath.Dir(dir), f.Name())); err != nil {
			return err
		}
	}
	return disk.SyncDir(filepath.Dir(dir))
}

// raftPrefix begins the keys in which a state notes its position in Raft's log.
const raftPrefix = "r/"

func restoreState(cfg Config, s *store.Store, g membership.Genesis, state *backup.Reader) error {
	f, err := standard.New(nil, nil, cfg.Speaks, cfg.Machines...)
	if err != nil {
		return err
	}
	_, err = s.Replace(state, func(sum store.Sum, _ machine.Tx) error {
		if r, _ := g.Restored(); r.State != hex.EncodeToString(sum[:]) {
			return machine.Refuse(membership.CodeWrongGenesis, "use the backup that the genesis was made from", "the genesis does not continue this backup")
		}
		return nil
	})
	if err != nil {
		return err
	}
	err = s.Update(func(tx machine.Tx) error {
		positions, _, err := machine.Page(tx, raftPrefix, "", 1<<30) // the new cluster has a new Raft log
		for _, key := range positions {
			err = errors.Join(err, tx.Delete([]byte(raftPrefix+key)))
		}
		if err != nil {
			return err
		}
		return standard.Restore(f, tx, g)
	})
	if err != nil {
		return err
	}
	return restoreArchive(archivefile.In(cfg.Dir, g), f, s, state)
}

// restoreArchive makes the archive directory, and unpacks a backup's files.
func restoreArchive(dir *archivefile.Dir, f *fsm.FSM, s *store.Store, r *backup.Reader) error {
	segments, noSegments := core.ReadIn(f, s.View, retention.Name, retention.Segments)
	origin, err := core.ReadIn(f, s.View, membership.Name, membership.Origin)
	if err = errors.Join(err, noSegments); err == nil {
		err = dir.Prepare(origin)
	}
	if err != nil {
		return err
	}
	_, err = r.Files(segments, func(logged retention.Logged, file *archivefile.File) error {
		if len(file.Proof) == 0 {
			return dir.Spool(file.Segment.Encode())
		}
		return dir.Keep(logged, file)
	})
	return err
}
