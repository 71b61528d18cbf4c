package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/raftpath"
)

// Names of machines, which prefix their keys.
const (
	oldMembership = "cluster"
	acpMachine    = "acp"
	agoraMachine  = "agora"
)

// migration is one attempt to convert a data directory.
type migration struct {
	Config
	ctx    context.Context
	staged string // directory of the converted files
	batch  int    // bytes in one transaction; 0: batchBytes

	own     position
	members []membership.Node

	step     string // for progress
	done     int
	reported time.Time
}

// stage converts everything into the staging directory and finds this node's position.
func (m *migration) stage() error {
	if err := disk.MkdirAll(filepath.Join(m.staged, dumpsDir)); err != nil { // replaces snapshots from before a rollback
		return err
	}
	if err := m.stageKeys(); err != nil {
		return err
	}
	for _, v := range m.Genesis.Voters {
		m.members = append(m.members, membership.Node{Node: v.Node, Role: membership.RoleVoter, Addrs: v.Addrs})
	}
	path := filepath.Join(m.Dir, stateFile)
	if !exists(path) {
		return m.stageState(nil, nil)
	}
	db, err := openOriginal(path)
	if err != nil {
		return err
	}
	defer db.Close()
	return db.View(func(tx *bbolt.Tx) error {
		state, local := tx.Bucket(stateBucket), tx.Bucket(localBucket)
		if tx.Cursor().Bucket().Get(stateBucket) != nil {
			return fmt.Errorf("%s has a later format than %s: complete the rollback", stateFile, keyFile)
		}
		if state == nil || local == nil { // the old release was killed while it created the file
			return m.stageState(nil, nil)
		}
		return m.stageState(bucket{state}, bucket{local})
	})
}

// stageState converts the state and the Raft log. state and local are nil for a node that never ran.
func (m *migration) stageState(state, local machine.Tx) (err error) {
	var raft raftpath.Head
	if state != nil {
		if raft, err = m.readPosition(state); err != nil {
			return err
		}
	}
	if m.own.Unapplied, err = m.unapplied(raft, local); err != nil || m.own.Unapplied {
		return err
	}
	w, err := newWriter(filepath.Join(m.staged, stateFile), cmp.Or(m.batch, batchBytes))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.close()) }()
	if m.own.Seq > 0 { // otherwise nothing was ever decided, and the node starts from the genesis
		if err := m.convert(state, w); err != nil {
			return err
		}
		if err := m.check(w); err != nil {
			return fmt.Errorf("checking the result: %w", err)
		}
		if err := m.stageRaft(raft); err != nil {
			return err
		}
	}
	return m.finishState(local, w)
}

// readPosition reads how far the old state is, and who its members are.
func (m *migration) readPosition(state machine.Tx) (raftpath.Head, error) {
	head, err := fsm.ReadHead(state)
	if errors.Is(err, fsm.ErrNoGenesis) || err == nil && head.Seq == 0 {
		return raftpath.Head{}, nil
	}
	if err != nil {
		return raftpath.Head{}, err
	}
	if head.Genesis != m.Genesis.Hash() {
		return raftpath.Head{}, fmt.Errorf("%s belongs to cluster %s, and genesis.json to %s", stateFile, head.Genesis, m.Genesis.Hash())
	}
	if m.members, err = membership.Members(scopeOf(state, oldMembership)); err != nil {
		return raftpath.Head{}, err
	}
	raft, err := raftpath.ReadHead(state)
	m.own.Seq, m.own.Index = head.Seq, raft.Index
	return raft, err
}

// finishState copies the node's local records, adds its position, and commits.
func (m *migration) finishState(local machine.Tx, w *writer) error {
	b, err := w.Tx().CreateBucket(localBucket)
	if err != nil {
		return err
	}
	if local != nil {
		if err := copyAll(local, bucket{b}, ""); err != nil {
			return err
		}
	}
	if err := machine.Save(bucket{b}, positionKey, m.own); err != nil {
		return err
	}
	return w.flush()
}

// progressEvery is the interval between two progress lines of one step.
const progressEvery = 2 * time.Second

// begin logs the start of a step.
func (m *migration) begin(step string) {
	m.step, m.done, m.reported = step, 0, time.Now()
	m.Logger.Info("migrating", "step", step)
}

// advance counts one record of the step. It fails once the node is told to stop.
func (m *migration) advance() error {
	if m.done++; m.done%1024 != 0 {
		return nil
	}
	if time.Since(m.reported) >= progressEvery {
		m.reported = time.Now()
		m.Logger.Info("migrating", "step", m.step, "records", m.done)
	}
	return m.ctx.Err()
}

// counting is a Tx whose scans advance the progress.
type counting struct {
	machine.Tx
	m *migration
}

func (c counting) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	return c.Tx.Range(from, to, func(k, v []byte) (bool, error) {
		if err := c.m.advance(); err != nil {
			return false, err
		}
		return f(k, v)
	})
}
