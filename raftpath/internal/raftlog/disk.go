package raftlog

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

// Disk is the open directory of one group.
type Disk struct {
	bolt    *walLogs
	Logs    raft.LogStore // bolt behind the watchdog, a cache, the anchor and the keeper
	Keys    *Votes
	Anchors *Anchors
	vital   *vital

	// Both are nil unless Raft uses the directory.
	running     context.Context
	replaceable func(from uint64) bool
}

// OpenDisk opens a group's directory, and finishes what a crash has interrupted.
func (s *Homes) OpenDisk(dir string) (*Disk, error) {
	file := filepath.Join(dir, RaftFile)
	bolt, err := s.openLogs(dir)
	if err != nil {
		return nil, err
	}
	d := &Disk{bolt: bolt, vital: &vital{store: s.Store}}
	watched := watchedLogs{bolt, s.Watch, d.vital}
	d.Keys, err = newVotes(watched)
	if err == nil {
		d.Anchors, err = openAnchors(bolt)
	}
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	d.Logs = keptLogs{anchoredLogs{&cachedLogs{LogStore: watched, file: file}, d.Anchors}, s.Keeper, d}
	d.Anchors.advance = func(a wire.Anchor) error { return s.Keeper.advanceAnchor(d, a) }
	return d, nil
}

// WithDisk opens the present directory for f. The caller holds life, and Raft is stopped.
func (s *Homes) WithDisk(f func(*Disk) error) error {
	d, err := s.OpenDisk(s.home.Dir)
	if err != nil {
		return err
	}
	return errors.Join(f(d), d.Close())
}

// context ends when the Raft that uses the directory stops.
func (d *Disk) context() context.Context {
	if d.running == nil {
		return context.Background()
	}
	return d.running
}

// Reaches reports whether the log has an anchor's entry, or continues after it.
func (d *Disk) Reaches(a wire.Anchor) (bool, error) {
	if d.Anchors.Get().Index >= a.Index {
		return true, nil
	}
	var at raft.Log
	err := d.Logs.GetLog(a.Index, &at)
	if errors.Is(err, raft.ErrLogNotFound) {
		return d.Anchors.Get().Index >= a.Index, nil // it may just have been cut
	}
	return err == nil && at.Term == a.Term, err
}

// Close closes the files. Raft must have stopped.
func (d *Disk) Close() error { return d.bolt.Close() }

// base is the head that the group continues; zero for a group of e12b547.
func (d *Disk) base() (wire.LogHead, error) {
	b, err := d.Keys.Get(keyBase)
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
func (d *Disk) storeLeader(choose func() (string, error)) error {
	if choose == nil {
		return nil
	}
	leader, err := choose()
	if err != nil || leader == "" {
		return err
	}
	return d.Keys.Set(keyLeader, []byte(leader))
}

// StoredLeader reads the fixed leader of a group. A group that is resumed without
// resets loses it: nothing would replace that leader.
func (d *Disk) StoredLeader(resets bool) (string, error) {
	leader, err := d.Keys.Get(keyLeader)
	switch {
	case errors.Is(err, raftboltdb.ErrKeyNotFound):
		return "", nil
	case err == nil && len(leader) > 0 && !resets:
		return "", d.Keys.Set(keyLeader, []byte{})
	}
	return string(leader), err
}

// Attach prepares the directory for a run of Raft, which ends with ctx. replaceable reports whether
// the entries from an index on are neither applied nor committed.
func (d *Disk) Attach(ctx context.Context, voters []string, replaceable func(from uint64) bool) {
	d.Anchors.voters = wire.ConfigurationOf(voters)
	d.vital.silent, d.running, d.replaceable = ctx, ctx, replaceable
}

// Scrub reads the whole log again and again, until ctx ends or it has reported damage.
func (d *Disk) Scrub(ctx context.Context) { _ = d.bolt.scrub(ctx, checked.ScrubRest) }

// Purge cuts the log up to an index, if the keeper allows that, and wipes what was cut.
func (d *Disk) Purge(index uint64) error {
	first, err := d.Logs.FirstIndex()
	if err == nil && first > 0 && first <= index {
		err = d.Logs.DeleteRange(first, index)
	}
	if err != nil {
		return err
	}
	return d.bolt.wipeFree()
}
