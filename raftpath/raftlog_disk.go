package raftpath

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// An open directory stacks the layers of the log. Raft gets only the top one, which asks the keeper.

// keyBase is where a group's stable store has its base.
var keyBase = []byte("Base")

// disk is the open directory of one group.
type disk struct {
	bolt    *walLogs
	logs    raft.LogStore // bolt behind the watchdog, a cache, the anchor and the keeper
	keys    *votes
	anchors *anchors
	vital   *vital

	// Both are nil unless Raft uses the directory.
	running     context.Context
	replaceable func(from uint64) bool
}

// openDisk opens a group's directory, and finishes what a crash has interrupted.
func (s *homes) openDisk(dir string) (*disk, error) {
	file := filepath.Join(dir, raftFile)
	bolt, err := s.openLogs(dir)
	if err != nil {
		return nil, err
	}
	d := &disk{bolt: bolt, vital: &vital{store: s.Store}}
	watched := watchedLogs{bolt, s.watch, d.vital}
	d.keys, err = newVotes(watched)
	if err == nil {
		d.anchors, err = openAnchors(bolt)
	}
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	d.logs = keptLogs{anchoredLogs{&cachedLogs{LogStore: watched, file: file}, d.anchors}, s.keeper, d}
	d.anchors.advance = func(a wire.Anchor) error { return s.keeper.advanceAnchor(d, a) }
	return d, nil
}

// withDisk opens the present directory for f. The caller holds life, and Raft is stopped.
func (s *homes) withDisk(f func(*disk) error) error {
	d, err := s.openDisk(s.home.dir)
	if err != nil {
		return err
	}
	return errors.Join(f(d), d.close())
}

// context ends when the Raft that uses the directory stops.
func (d *disk) context() context.Context {
	if d.running == nil {
		return context.Background()
	}
	return d.running
}

// reaches reports whether the log has an anchor's entry, or continues after it.
func (d *disk) reaches(a wire.Anchor) (bool, error) {
	if d.anchors.get().Index >= a.Index {
		return true, nil
	}
	var at raft.Log
	err := d.logs.GetLog(a.Index, &at)
	if errors.Is(err, raft.ErrLogNotFound) {
		return d.anchors.get().Index >= a.Index, nil // it may just have been cut
	}
	return err == nil && at.Term == a.Term, err
}

// close closes the files. Raft must have stopped.
func (d *disk) close() error { return d.bolt.Close() }

// base is the head that the group continues; zero for a group of e12b547.
func (d *disk) base() (wire.LogHead, error) {
	b, err := d.keys.Get(keyBase)
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return wire.LogHead{}, nil
	} else if err != nil {
		return wire.LogHead{}, err
	}
	r := wire.NewReader(b)
	return r.LogHead(), r.End()
}

// keyLeader is where a group's stable store has its fixed leader.
var keyLeader = []byte("Leader")

// storeLeader notes the fixed leader of a new group, if it has one.
func (d *disk) storeLeader(choose func() (string, error)) error {
	if choose == nil {
		return nil
	}
	leader, err := choose()
	if err != nil || leader == "" {
		return err
	}
	return d.keys.Set(keyLeader, []byte(leader))
}

// storedLeader reads the fixed leader of a group. A group that is resumed without
// resets loses it: nothing would replace that leader.
func (d *disk) storedLeader(resets bool) (string, error) {
	leader, err := d.keys.Get(keyLeader)
	switch {
	case errors.Is(err, raftboltdb.ErrKeyNotFound):
		return "", nil
	case err == nil && len(leader) > 0 && !resets:
		return "", d.keys.Set(keyLeader, []byte{})
	}
	return string(leader), err
}

// attach prepares the directory for a run of Raft, which ends with ctx. replaceable reports whether
// the entries from an index on are neither applied nor committed.
func (d *disk) attach(ctx context.Context, voters []string, replaceable func(from uint64) bool) {
	d.anchors.voters = wire.ConfigurationOf(voters)
	d.vital.silent, d.running, d.replaceable = ctx, ctx, replaceable
}

// scrub reads the whole log again and again, until ctx ends or it has reported damage.
func (d *disk) scrub(ctx context.Context) { _ = d.bolt.scrub(ctx, checked.ScrubRest) }

// purge cuts the log up to an index, if the keeper allows that, and wipes what was cut.
func (d *disk) purge(index uint64) error {
	first, err := d.logs.FirstIndex()
	if err == nil && first > 0 && first <= index {
		err = d.logs.DeleteRange(first, index)
	}
	if err != nil {
		return err
	}
	return d.bolt.wipeFree()
}
