package gitserver

// The server keeps each approval that it has taken in a directory, named by git's hash of its id. For a round that
// names no server, that directory is also what prevents a second use, so the name must not change.

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// The files that the server trusts.
const (
	GenesisFile = "deliberd/genesis.json"
	VotersFile  = "deliberd/voters.proof" // the latest accepted proof, so that replaced voters cannot sign one
)

const usedDir = "deliberd/used"

// CodeNotRecorded refuses a push because the server cannot write its record.
const CodeNotRecorded = "not_recorded"

// Record is the record of one push, under a temporary name.
type Record struct {
	server *Server
	dir    string
	mode   fs.FileMode // of refs, which git opens to all who may push, whatever their umask
}

// NewRecord comes before the use of an approval, so that none is spent on a push that cannot be recorded.
func (s *Server) NewRecord() (*Record, error) {
	refs, err := os.Stat("refs")
	if err != nil {
		return nil, notRecorded(err)
	}
	r := &Record{server: s, mode: refs.Mode()}
	if err := os.MkdirAll(usedDir, r.mode.Perm()); err != nil {
		return nil, notRecorded(err)
	}
	if used, err := os.Stat(usedDir); err == nil {
		_ = os.Chmod(usedDir, used.Mode()|r.mode) // only its owner can
	}
	if r.dir, err = os.MkdirTemp(usedDir, ".new"); err != nil {
		return nil, notRecorded(err)
	}
	return r, notRecorded(os.Chmod(r.dir, r.mode))
}

// Discard removes a record that has not been kept.
func (r *Record) Discard() { _ = os.RemoveAll(r.dir) } // a leftover names no approval

// Keep stores files under the name of an approval. Only one of two simultaneous pushes can.
func (r *Record) Keep(ctx context.Context, approval string, files map[string][]byte) error {
	hash, err := r.server.git.Feed(ctx, approval, "hash-object", "--stdin")
	for name, text := range files {
		err = cmp.Or(err, r.write(filepath.Join(r.dir, name), text))
	}
	if err != nil {
		return notRecorded(err)
	}
	err = os.Rename(r.dir, filepath.Join(usedDir, strings.TrimSpace(hash)))
	if errors.Is(err, fs.ErrExist) {
		return takeover.UsedError(approval)
	}
	return notRecorded(cmp.Or(err, disk.SyncDir(usedDir)))
}

// RenewVoters replaces [VotersFile] with a proof that has been checked against it.
func (r *Record) RenewVoters(proof []byte) error {
	next := r.dir + ".voters"
	defer os.Remove(next)
	if err := r.write(next, proof); err != nil {
		return err
	}
	return os.Rename(next, VotersFile)
}

func (r *Record) write(path string, text []byte) error {
	mode := r.mode & 0o644
	return cmp.Or(disk.WriteFile(path, text, mode), os.Chmod(path, mode))
}

func notRecorded(err error) error {
	if err == nil {
		return nil
	}
	return machine.Refuse(CodeNotRecorded, "have the server's administrator make deliberd and "+usedDir+" writable for all who push",
		"the server cannot record the push: %v", err)
}
