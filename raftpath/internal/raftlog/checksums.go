package raftlog

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/store"
)

// Every record of raft.db has a checksum, so that damage never passes for an entry or a vote.

// A stored entry has five more bytes in its Extensions: a mark, and a CRC-32C of its index,
// term, type, data, extensions and mark. A stable value ends with a CRC-32C of key and value.
const (
	crcSize = 4

	markFollows = 0 // the entry before it was in the log when it was written
	markBegins  = 1 // it was not: Raft leaves a gap when it installs a snapshot
)

// The buckets of raft-boltdb.
const (
	logBucket    = "logs"
	stableBucket = "conf"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func entrySum(l *raft.Log, extensions []byte) uint32 {
	var fixed [25]byte
	binary.BigEndian.PutUint64(fixed[0:], l.Index)
	binary.BigEndian.PutUint64(fixed[8:], l.Term)
	binary.BigEndian.PutUint64(fixed[16:], uint64(len(l.Data)))
	fixed[24] = byte(l.Type)
	return crc32.Update(crc32.Update(crc32.Checksum(fixed[:], castagnoli), castagnoli, l.Data), castagnoli, extensions)
}

// sealEntry returns a copy of an entry with its checksum.
func sealEntry(l raft.Log, mark byte) *raft.Log {
	extensions := append(slices.Clip(l.Extensions), mark)
	l.Extensions = binary.BigEndian.AppendUint32(extensions, entrySum(&l, extensions))
	return &l
}

// unsealEntry verifies an entry and removes its checksum.
func unsealEntry(l *raft.Log) (mark byte, ok bool) {
	end := len(l.Extensions) - crcSize
	if end < 1 || binary.BigEndian.Uint32(l.Extensions[end:]) != entrySum(l, l.Extensions[:end]) {
		return 0, false
	}
	mark, l.Extensions = l.Extensions[end-1], append([]byte(nil), l.Extensions[:end-1]...)
	return mark, true
}

func stableSum(key, value []byte) uint32 {
	return crc32.Update(crc32.Update(uint32(len(key)), castagnoli, key), castagnoli, value)
}

func unsealStable(key, stored []byte) (value []byte, ok bool) {
	end := len(stored) - crcSize
	if end < 0 || binary.BigEndian.Uint32(stored[end:]) != stableSum(key, stored[:end]) {
		return nil, false
	}
	return stored[:end], true
}

// checkedLogs is Raft's log store and stable store: raft-boltdb, with checksums that every
// read verifies. Damage is an error that wraps [store.ErrDamaged].
type checkedLogs struct {
	bolt     *raftboltdb.BoltStore
	path     string
	onDamage func(error) // hears of damage before the caller does

	writing sync.Mutex
	reading sync.RWMutex // shared by the readers of bolt, who must not see its free pages wiped
	span    atomic.Pointer[logSpan]
	keys    keyed.Map[string, bool] // of the stable values: a changed key must not pass for an absent one
}

// logSpan is which entries a log has: none below first, and all from whole to last.
type logSpan struct{ first, whole, last uint64 }

// add extends the span by an entry, and returns that entry's mark.
func (s *logSpan) add(index uint64) (mark byte) {
	if s.last == 0 || index <= s.whole || index > s.last+1 {
		mark = markBegins
	}
	if s.last == 0 || index < s.first {
		s.first = index
	}
	if s.last == 0 || index > s.last+1 {
		s.whole = index
	}
	s.last = max(s.last, index)
	return mark
}

func (s *logSpan) has(index uint64) bool { return s.last > 0 && s.whole <= index && index <= s.last }

var (
	_ raft.LogStore    = (*checkedLogs)(nil)
	_ raft.StableStore = (*checkedLogs)(nil)
)

// openCheckedLogs checks a whole raft.db and opens it, or creates it. onDamage hears of the
// damage that is found later, and must return soon.
func openCheckedLogs(path string, onDamage func(error)) (*checkedLogs, error) {
	indexes, stable, err := listRecords(path)
	if err != nil {
		return nil, err
	}
	s := &checkedLogs{path: path, onDamage: func(error) {}}
	if s.bolt, err = openBolt(path, false); err != nil {
		return nil, fmt.Errorf("raft log: %w", err)
	}
	if err := s.check(indexes, stable); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	s.onDamage = onDamage
	return s, nil
}

func openBolt(path string, readOnly bool) (*raftboltdb.BoltStore, error) {
	return raftboltdb.New(raftboltdb.Options{
		Path: path,
		BoltOptions: &bbolt.Options{Timeout: time.Second, ReadOnly: readOnly, NoFreelistSync: true,
			FreelistType: bbolt.FreelistMapType},
		MsgpackUseNewTimeFormat: true,
	})
}

// listRecords checks the pages of a raft.db, and returns its indexes and stable values.
func listRecords(path string) (indexes []uint64, stable map[string][]byte, err error) {
	stable = map[string][]byte{}
	err = checked.Walk(path, []string{logBucket, stableBucket}, func(bucket string, k, v []byte) error {
		switch {
		case bucket == stableBucket:
			stable[string(k)] = slices.Clone(v)
		case len(k) == 8:
			indexes = append(indexes, binary.BigEndian.Uint64(k))
		default:
			return fmt.Errorf("%s is %w: an index has %d bytes", path, store.ErrDamaged, len(k))
		}
		return nil
	})
	return indexes, stable, err
}

func (s *checkedLogs) check(indexes []uint64, stable map[string][]byte) error {
	for key := range stable {
		s.keys.Store(key, true)
		if _, err := s.Get([]byte(key)); err != nil {
			return err
		}
	}
	var span logSpan
	for i, index := range indexes {
		var l raft.Log
		mark, err := s.read(index, &l)
		if err != nil {
			return err
		}
		if i > 0 && mark == markFollows && index != span.last+1 {
			return s.damaged("the entries between %d and %d are missing", span.last, index)
		}
		span.add(index)
	}
	s.span.Store(&span)
	return nil
}

func (s *checkedLogs) damaged(format string, args ...any) error {
	err := fmt.Errorf("%s is %w: %.200s", s.path, store.ErrDamaged, fmt.Sprintf(format, args...))
	s.onDamage(err)
	return err
}

// guard, when deferred, turns a panic of bbolt or a fault in its mapping into damage.
func (s *checkedLogs) guard(err *error, panicOnFault bool) {
	debug.SetPanicOnFault(panicOnFault)
	if why := recover(); why != nil {
		*err = s.damaged("%v", why)
	}
}

// decode reads an entry as it is stored.
func (s *checkedLogs) decode(index uint64, to *raft.Log) (err error) {
	defer s.guard(&err, debug.SetPanicOnFault(true))
	s.reading.RLock()
	defer s.reading.RUnlock()
	*to = raft.Log{}
	switch err = s.bolt.GetLog(index, to); {
	case errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, bolterrors.ErrDatabaseNotOpen):
		return err
	case err != nil:
		return s.damaged("entry %d cannot be decoded: %v", index, err)
	case to.Index != index:
		return s.damaged("entry %d is stored as entry %d", to.Index, index)
	}
	return nil
}

func (s *checkedLogs) read(index uint64, to *raft.Log) (mark byte, err error) {
	var l raft.Log
	if err := s.decode(index, &l); err != nil {
		return 0, err
	}
	mark, ok := unsealEntry(&l)
	if !ok {
		return 0, s.damaged("entry %d fails its checksum", index)
	}
	*to = l
	return mark, nil
}

func (s *checkedLogs) GetLog(index uint64, to *raft.Log) error {
	_, err := s.read(index, to)
	if !errors.Is(err, raft.ErrLogNotFound) || !s.span.Load().has(index) {
		return err
	}
	s.writing.Lock() // it may be just being written or deleted
	defer s.writing.Unlock()
	if _, err = s.read(index, to); errors.Is(err, raft.ErrLogNotFound) && s.span.Load().has(index) {
		return s.damaged("entry %d is missing", index)
	}
	return err
}

func (s *checkedLogs) FirstIndex() (uint64, error) { return s.span.Load().first, nil }
func (s *checkedLogs) LastIndex() (uint64, error)  { return s.span.Load().last, nil }

func (s *checkedLogs) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

func (s *checkedLogs) StoreLogs(entries []*raft.Log) (err error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	defer s.guard(&err, debug.SetPanicOnFault(true))
	span, sealed := *s.span.Load(), make([]*raft.Log, len(entries))
	if n := len(entries); n > 0 && entries[n-1].Index+1 < span.first {
		return fmt.Errorf("entry %d would leave a gap before the log, which begins at %d", entries[n-1].Index, span.first)
	}
	for i, l := range entries {
		sealed[i] = sealEntry(*l, span.add(l.Index))
	}
	if err := s.bolt.StoreLogs(sealed); err != nil {
		return err
	}
	s.span.Store(&span)
	return nil
}

// DeleteRange cuts the log at its beginning or its end, which is all that Raft does.
func (s *checkedLogs) DeleteRange(from, to uint64) (err error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	defer s.guard(&err, debug.SetPanicOnFault(true))
	span := *s.span.Load()
	if from > to {
		return nil
	}
	if from > span.first && to < span.last {
		return fmt.Errorf("deleting the entries %d to %d would leave a gap in the log", from, to)
	}
	if err := s.bolt.DeleteRange(from, to); err != nil {
		return err
	}
	if span.first, err = s.bolt.FirstIndex(); err != nil {
		return err
	}
	if span.last, err = s.bolt.LastIndex(); err != nil {
		return err
	}
	span.whole = min(max(span.whole, span.first), span.last)
	s.span.Store(&span)
	return nil
}

func (s *checkedLogs) Set(key, value []byte) (err error) {
	defer s.guard(&err, debug.SetPanicOnFault(true))
	if err := s.bolt.Set(key, binary.BigEndian.AppendUint32(slices.Clip(value), stableSum(key, value))); err != nil {
		return err
	}
	s.keys.Store(string(key), true)
	return nil
}

// Get returns raftboltdb.ErrKeyNotFound as it is: Raft compares its text.
func (s *checkedLogs) Get(key []byte) (_ []byte, err error) {
	defer s.guard(&err, debug.SetPanicOnFault(true))
	s.reading.RLock()
	defer s.reading.RUnlock()
	_, known := s.keys.Load(string(key))
	stored, err := s.bolt.Get(key)
	if known && errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return nil, s.damaged("%q is missing", key)
	} else if err != nil {
		return nil, err
	}
	value, ok := unsealStable(key, stored)
	if !ok {
		return nil, s.damaged("%q fails its checksum", key)
	}
	return value, nil
}

func (s *checkedLogs) SetUint64(key []byte, n uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, n))
}

func (s *checkedLogs) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(value) != 8 {
		return 0, fmt.Errorf("%q is no number: it has %d bytes", key, len(value))
	}
	return binary.BigEndian.Uint64(value), nil
}

func (s *checkedLogs) Close() error { return s.bolt.Close() }

// scrub reads everything at a bounded rate, with a rest before each pass, until ctx ends
// or a read fails. The reads report damage.
func (s *checkedLogs) scrub(ctx context.Context, rest time.Duration) error {
	return checked.Repeat(ctx, rest, func() (err error) {
		for _, key := range s.keys.Keys() {
			if _, err := s.Get([]byte(key)); err != nil {
				return err
			}
		}
		span, pace := s.span.Load(), checked.Pace{}
		for index := span.whole; err == nil && index <= span.last; index++ {
			var l raft.Log
			if err = s.GetLog(index, &l); err == nil || errors.Is(err, raft.ErrLogNotFound) {
				err = pace.Wait(ctx, len(l.Data)+entryCost)
			}
		}
		return err
	})
}

// entryCost counts the decoding of an entry towards the scrub's pace, in bytes.
const entryCost = 2 << 10
