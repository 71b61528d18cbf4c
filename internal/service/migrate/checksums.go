package migrate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/packed"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// plain reports whether the state has no checksums yet. The file decides, not the format
// file, which stays behind after a rollback.
func plain(dir string) bool { return checked.Plain(filepath.Join(dir, stateFile)) }

// addChecksums migrates format 2 to format 3: a checked copy with the same records takes
// the place of the state in one rename. Package raftpath converts Raft's log after that.
//
// A staged copy is never kept across a restart, unlike that of format 1: the previous
// release may have run on the original since. It cannot once the file is replaced.
func addChecksums(ctx context.Context, cfg Config) error {
	m := &migration{Config: cfg, ctx: ctx, staged: filepath.Join(cfg.Dir, stagingDir)}
	if !plain(cfg.Dir) {
		return removeAll(m.staged) // a crash may have left it
	}
	cfg.Logger.Info("migrating the data directory", "from_format", 2, "to_format", Format)
	staged := filepath.Join(m.staged, stateFile)
	if err := m.stageChecksums(staged); err != nil {
		return errors.Join(m.explain(err), removeAll(m.staged))
	}
	if err := move(staged, filepath.Join(cfg.Dir, stateFile)); err != nil {
		return err
	}
	cfg.Logger.Info("migrated the data directory", "format", Format)
	return removeAll(m.staged)
}

func (m *migration) stageChecksums(staged string) error {
	if err := errors.Join(removeAll(m.staged), disk.MkdirAll(m.staged)); err != nil {
		return err
	}
	m.begin("add checksums")
	if err := packed.Convert(filepath.Join(m.Dir, stateFile), staged, m.advance); err != nil {
		return err
	}
	if err := m.checkStagedLog(staged); err != nil {
		return err
	}
	if err := syncAll(m.staged); err != nil {
		return err
	}
	return Record(m.Dir)
}

// checkStagedLog keeps checksums from vouching for a decision log that was damaged before.
func (m *migration) checkStagedLog(path string) error {
	m.begin("check the decision log")
	file, err := packed.Open(path, bbolt.Options{NoSync: true})
	if err != nil {
		return err
	}
	defer file.Close()
	return file.View(string(stateBucket), func(state machine.Tx) error {
		if head, err := fsm.ReadHead(state); errors.Is(err, fsm.ErrNoGenesis) || err == nil && head.Size == 0 {
			return nil
		}
		err := checkLog(counting{state, m})
		if err != nil && m.ctx.Err() == nil {
			err = fmt.Errorf("%s is %w: %v", filepath.Join(m.Dir, stateFile), store.ErrDamaged, err)
		}
		return err
	})
}

// explain says what to do about a failure before the file was replaced.
func (m *migration) explain(err error) error {
	info, unknown := os.Stat(filepath.Join(m.Dir, stateFile))
	if !store.IsFull(err) || unknown != nil {
		return err
	}
	return failure{machine.Refuse(store.CodeDiskFull, fmt.Sprintf("free about %d MiB and start again; nothing was changed", (info.Size()+info.Size()/4)>>20+1),
		"the disk of %s has no room for the copy of %s that data format %d needs", m.Dir, stateFile, Format), err}
}
