package migrate

import (
	"errors"
	"io"
	"path/filepath"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

const raftFile = "raft.db"

// openRaft opens the original Raft log for reading; nil if Raft never ran on this node.
func (m *migration) openRaft() (*raftboltdb.BoltStore, error) {
	path := filepath.Join(m.Dir, raftDir, raftFile)
	if !exists(path) {
		return nil, nil
	}
	if err := store.Verify(path); err != nil {
		return nil, err
	}
	return raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: readOnly})
}

// unapplied reports whether Raft holds entries beyond the state. The no-ops of elections do
// not count, nor does a founder's first configuration.
func (m *migration) unapplied(head raftpath.Head, local machine.Tx) (bool, error) {
	if local != nil {
		if interrupted, err := machine.Has(local, "raft plan"); err != nil || interrupted { // a catch-up
			return interrupted, err
		}
	}
	logs, err := m.openRaft()
	if logs == nil {
		return false, err
	}
	defer logs.Close()
	last, err := logs.LastIndex()
	if err != nil {
		return false, err
	}
	for index := last; index > head.Index; index-- {
		var entry raft.Log
		if err := logs.GetLog(index, &entry); errors.Is(err, raft.ErrLogNotFound) {
			return true, nil // the state is older than Raft's snapshot
		} else if err != nil {
			return false, err
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration && index > 1 {
			return true, nil
		}
	}
	return false, nil
}

// stageRaft writes a Raft directory that starts where the state ends, as after a
// catch-up: the last applied entry, a snapshot that only names it, the term and the vote.
func (m *migration) stageRaft(head raftpath.Head) error {
	old, err := m.openRaft()
	if old == nil {
		return err
	}
	defer old.Close()
	last := new(raft.Log)
	if err := old.GetLog(head.Index, last); err != nil {
		return err
	}
	dir := filepath.Join(m.staged, raftDir)
	if err := disk.MkdirAll(dir); err != nil {
		return err
	}
	return disk.Do(disk.Change{Kind: disk.Commits, Path: dir}, func() error {
		logs, err := raftboltdb.New(raftboltdb.Options{Path: filepath.Join(dir, raftFile), NoSync: true, MsgpackUseNewTimeFormat: true})
		if err != nil {
			return err
		}
		return errors.Join(logs.StoreLog(last), copyVote(old, logs), logs.Close(), writeSnapshot(dir, head))
	})
}

// copyVote keeps the node from voting twice in one term.
func copyVote(from, to raft.StableStore) error {
	for _, key := range []string{"CurrentTerm", "LastVoteTerm", "LastVoteCand"} {
		value, err := from.Get([]byte(key))
		if err == nil {
			err = to.Set([]byte(key), value)
		}
		if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
			return err
		}
	}
	return nil
}

func writeSnapshot(dir string, head raftpath.Head) error {
	snapshots, err := raft.NewFileSnapshotStore(dir, 1, io.Discard)
	if err != nil {
		return err
	}
	_, transport := raft.NewInmemTransport("") // only encodes the voters' addresses
	sink, err := snapshots.Create(raft.SnapshotVersionMax, head.Index, head.Term, raft.DecodeConfiguration(head.Config), head.ConfigIndex, transport)
	if err != nil {
		return err
	}
	return sink.Close()
}
