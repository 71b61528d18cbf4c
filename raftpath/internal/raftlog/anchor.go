package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A snapshot of Raft is only a position, the anchor. The state itself is already in the store.

// Keys of the stable store.
var (
	keyAnchor = []byte("Anchor")
	keyTerm   = []byte("CurrentTerm")
)

// Anchors is Raft's snapshot store. Its one snapshot is an anchor: the state itself is in
// package store, and travels over the sync stream.
type Anchors struct {
	logs    logs
	voters  raft.Configuration
	now     atomic.Pointer[wire.Anchor]
	advance func(wire.Anchor) error // takes a snapshot of Raft
}

// openAnchors reads the anchor, and finishes a move that a crash has interrupted.
func openAnchors(l logs) (*Anchors, error) {
	s := &Anchors{logs: l}
	s.now.Store(new(wire.Anchor))
	b, err := l.Get(keyAnchor)
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return s, nil
	} else if err != nil {
		return nil, err
	}
	r := wire.NewReader(b)
	a, moving := r.Anchor(), r.Bool()
	if r.End() != nil {
		return nil, fmt.Errorf("the position of the Raft log is %w", store.ErrDamaged)
	}
	if s.now.Store(&a); moving {
		err = s.move(a)
	}
	return s, err
}

// Get returns the present anchor.
func (s *Anchors) Get() wire.Anchor { return *s.now.Load() }

func (s *Anchors) setAnchor(a wire.Anchor) error {
	err := s.logs.Set(keyAnchor, wire.AppendBool(a.Append(nil), false))
	if err == nil {
		s.now.Store(&a)
	}
	return err
}

// move empties the log and has it continue after a. Raft is stopped. Votes stay, and the
// term never goes back.
func (s *Anchors) move(a wire.Anchor) error {
	first, errFirst := s.logs.FirstIndex()
	last, errLast := s.logs.LastIndex()
	term, err := s.logs.GetUint64(keyTerm)
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		err = nil
	}
	if err = errors.Join(err, errFirst, errLast); err == nil && term < a.Term {
		err = s.logs.SetUint64(keyTerm, a.Term)
	}
	if err == nil && last > 0 {
		if err = s.logs.Set(keyAnchor, wire.AppendBool(a.Append(nil), true)); err == nil {
			err = s.logs.DeleteRange(first, last)
		}
	}
	if err != nil {
		return err
	}
	return s.setAnchor(a)
}

func (s *Anchors) meta(a wire.Anchor) *raft.SnapshotMeta {
	return &raft.SnapshotMeta{Version: raft.SnapshotVersionMax, ID: "anchor", Index: a.Index, Term: a.Term,
		Configuration: s.voters, ConfigurationIndex: 1, Size: 8}
}

// List implements raft.SnapshotStore.
func (s *Anchors) List() ([]*raft.SnapshotMeta, error) {
	return []*raft.SnapshotMeta{s.meta(s.Get())}, nil
}

// Open implements raft.SnapshotStore. The content is the anchor's entry number.
func (s *Anchors) Open(string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	a := s.Get()
	return s.meta(a), io.NopCloser(bytes.NewReader(binary.BigEndian.AppendUint64(nil, a.Seq))), nil
}

// Create implements raft.SnapshotStore.
func (s *Anchors) Create(
	_ raft.SnapshotVersion, index, term uint64, _ raft.Configuration, _ uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	return &anchorSink{to: s, index: index, term: term}, nil
}

type anchorSink struct {
	bytes.Buffer
	to          *Anchors
	index, term uint64
}

func (*anchorSink) ID() string    { return "anchor" }
func (*anchorSink) Cancel() error { return nil }

func (s *anchorSink) Close() error {
	r := wire.NewReader(s.Bytes())
	a := wire.Anchor{Index: s.index, Term: s.term, Seq: r.Position()}
	if err := r.End(); err != nil {
		return err
	}
	return s.to.advance(a)
}

// anchoredLogs is a log that always has an entry at its anchor. Raft looks for one when a
// leader's entries follow the anchor and replace others, and would refuse them for ever.
type anchoredLogs struct {
	raft.LogStore
	anchors *Anchors
}

func (s anchoredLogs) GetLog(index uint64, to *raft.Log) error {
	err := s.LogStore.GetLog(index, to)
	if a := s.anchors.Get(); index == a.Index && errors.Is(err, raft.ErrLogNotFound) {
		*to = raft.Log{Index: a.Index, Term: a.Term, Type: raft.LogNoop}
		return nil
	}
	return err
}

// Commands visits the numbered entries after an anchor until f returns false.
func (d *Disk) Commands(after wire.Anchor, f func(at wire.Anchor, entry []byte) bool) error {
	last, err := d.Logs.LastIndex()
	for at := after; at.Index < last && err == nil; {
		var l raft.Log
		at.Index++
		if err = d.Logs.GetLog(at.Index, &l); err != nil || l.Type != raft.LogCommand {
			continue
		}
		if at.Term, at.Seq = l.Term, at.Seq+1; !f(at, l.Data) {
			break
		}
	}
	return err
}
