package migrate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// Codes of this package's refusals.
const (
	CodeUnequal   = "migration_unequal"   // the voters stopped at different entries, so none migrates
	CodeUnapplied = "migration_unapplied" // a voter holds Raft entries that it has not applied, so none migrates
	CodeFailed    = "migration_failed"    // the old data could not be converted, or the result failed its check
)

// Names in a data directory.
const (
	keyFile   = "node.key.json"
	stateFile = "state.db"
	raftDir   = "raft-0"
	attestDir = "attest"
	dumpsDir  = "dumps"
	lockFile  = "lock"
)

// Config describes the node whose data directory is migrated.
type Config struct {
	Dir     string
	Node    string // peer id
	Genesis membership.Genesis
	// Network has the node's key, addresses and dialer. [Run] listens there while it
	// waits for the other voters.
	Network p2p.Config
	Logger  *slog.Logger
}

// Run brings a data directory to the current format, and does nothing if it has that
// format. From format 1 it blocks until every voter has called Run, or ctx ends.
func Run(ctx context.Context, cfg Config) error {
	first, err := Needed(cfg.Dir)
	if err != nil || !first && !plain(cfg.Dir) && !exists(filepath.Join(cfg.Dir, stagingDir)) {
		return err
	}
	lock := flock.New(filepath.Join(cfg.Dir, lockFile))
	if locked, err := lock.TryLock(); err != nil {
		return fmt.Errorf("locking the data directory: %w", err)
	} else if !locked {
		return machine.Refuse(store.CodeFolderInUse, "stop the other process first", "the data directory %s is in use by another process", cfg.Dir)
	}
	defer lock.Close()
	if first {
		if err := fromFirst(ctx, cfg); err != nil {
			return err
		}
	}
	return addChecksums(ctx, cfg)
}

// fromFirst migrates format 1 to format 2.
func fromFirst(ctx context.Context, cfg Config) error {
	if !exists(filepath.Join(cfg.Dir, committedDir)) {
		if err := prepare(ctx, cfg); err != nil {
			return errors.Join(err, removeAll(filepath.Join(cfg.Dir, stagingDir)))
		}
	}
	original, err := install(cfg.Dir)
	if err == nil {
		cfg.Logger.Info("migrated the data directory", "format", 2, "original", original)
	}
	return err
}

// Needed reports whether [Run] has to migrate from format 1, for which it waits for the
// other voters. It refuses a format that is newer than this build.
func Needed(dir string) (bool, error) {
	if _, err := Recorded(dir); err != nil {
		return false, err
	}
	if exists(filepath.Join(dir, committedDir)) {
		return true, nil
	}
	// The key file decides, not the format file, which stays behind after a rollback.
	keys, err := readKeys(dir)
	return keys != nil, err
}

// prepare converts the directory into the staging directory, and commits that once the voters agree.
func prepare(ctx context.Context, cfg Config) error {
	cfg.Logger.Info("migrating the data directory", "from_format", 1, "to_format", 2)
	m := &migration{Config: cfg, ctx: ctx, staged: filepath.Join(cfg.Dir, stagingDir, newDir)}
	if err := removeAll(filepath.Join(cfg.Dir, stagingDir)); err != nil {
		return err
	}
	if err := m.stage(); err != nil {
		if ctx.Err() != nil || store.IsFull(err) {
			return err
		}
		return failure{machine.Refuse(CodeFailed, "nothing was changed; if the data is damaged, start the cluster with release 0.1.0, replace this node there, and migrate again (`deliberd help upgrading#from-010`)",
			"%s cannot be migrated from data format 1: %v", cfg.Dir, err), err}
	}
	if err := m.agree(); err != nil {
		return err
	}
	if err := m.stageFirstVoters(); err != nil {
		return err
	}
	return commit(cfg.Dir)
}

// failure is a refusal whose message already includes its cause.
type failure struct {
	refusal *machine.Refusal
	cause   error
}

func (f failure) Error() string   { return f.refusal.Error() }
func (f failure) Unwrap() []error { return []error{f.refusal, f.cause} }

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
