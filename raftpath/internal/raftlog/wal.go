package raftlog

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/deliberd/deliberd/internal/sys/checked"
	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// An append is durable when StoreLogs returns, either in the write-ahead file or in raft.db.

// A commit of raft.db takes two disk syncs and several pages. A small append therefore goes
// to a write-ahead file, which takes one write and one sync, and reaches raft.db with others.
const (
	walFile = "raft.wal"
	// walSize is fixed and written out in advance, so that a sync changes no metadata.
	walSize = 512 << 10
	// walLargest bounds a record. A larger append is cheaper to write once, to raft.db.
	walLargest = 32 << 10
)

// A record is `mark:4 crc:u32 length:u32 first:u64` and length bytes of entries, from index first on.
// The mark is random for each file, so the data of an entry cannot pass for a record.
const (
	walMarkSize   = 4
	walHeaderSize = walMarkSize + 4 + 4 + 8
)

// keyWAL is where the stable store has the mark, once the file exists.
var keyWAL = []byte("WAL")

// walLogs is Raft's log: raft.db, continued by the entries of the write-ahead file. After
// those have moved to raft.db, the file is overwritten from its start. What is left of older
// records has lower indexes than raft.db's last entry, because the file is wiped before that
// index goes back.
type walLogs struct {
	*checkedLogs
	file *os.File
	mark []byte

	appending waitlock.Mutex // guards end and buf; held for every change of the log
	end       int64
	buf       []byte

	mu      sync.RWMutex
	pending []*raft.Log // in the file and not in raft.db
}

// openWAL puts the write-ahead file in front of a raft.db, and moves to it what a crash has
// left. It takes over bolt, and closes it on an error.
func openWAL(bolt *checkedLogs) (*walLogs, error) {
	s, path := &walLogs{checkedLogs: bolt}, filepath.Join(filepath.Dir(bolt.path), walFile)
	var err error
	if s.mark, err = bolt.Get(keyWAL); errors.Is(err, raftboltdb.ErrKeyNotFound) {
		err = s.create(path)
	} else if err == nil {
		err = s.recover(path)
	}
	if err != nil {
		if s.file != nil {
			_ = s.file.Close() // nothing unsynced was acknowledged
		}
		return nil, errors.Join(err, bolt.Close())
	}
	return s, nil
}

func (s *walLogs) create(path string) (err error) {
	s.mark = make([]byte, walMarkSize)
	_, _ = rand.Read(s.mark) // never errs
	s.mark[0] |= 0x80        // neither zeros nor ASCII
	if s.file, err = files.Create(path); err != nil {
		return err
	}
	if err := errors.Join(s.wipe(), files.Sync(s.file), files.SyncDir(filepath.Dir(path))); err != nil {
		return err
	}
	return files.Do(files.Change{Kind: files.Commits, Path: s.path}, func() error { return s.Set(keyWAL, s.mark) })
}

func (s *walLogs) recover(path string) error {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(text) != walSize {
		return s.damaged("%s is missing or has another size", walFile)
	} else if err != nil {
		return err
	}
	if s.pending, err = readWAL(text, s.mark, s.span.Load().last); err != nil {
		return s.damaged("%v", err)
	}
	if s.file, err = os.OpenFile(path, os.O_RDWR, 0); err != nil {
		return err
	}
	return s.spill(nil)
}

// readWAL returns the entries after last. A record that fails its checksum is an interrupted
// write, unless a later one is sound.
func readWAL(text, mark []byte, last uint64) (entries []*raft.Log, err error) {
	for {
		at := bytes.Index(text, mark)
		if at < 0 || len(text)-at < walHeaderSize {
			return entries, nil
		}
		r := wire.NewReader(text[at+walMarkSize:])
		sum, length := binary.BigEndian.Uint32(r.Take(4)), binary.BigEndian.Uint32(r.Take(4))
		if text = text[at+1:]; uint64(length)+8 > uint64(len(r.Rest)) ||
			crc32.Checksum(r.Rest[:8+length], castagnoli) != sum {
			continue
		}
		r.Rest, text = r.Rest[:8+length], r.Rest[8+length:]
		first := r.Position()
		if first <= last && len(entries) == 0 || len(entries) > 0 && first < entries[0].Index {
			continue
		}
		if first != last+1 {
			return nil, fmt.Errorf("entry %d fails its checksum or is missing, and %s continues at entry %d", last+1,
				walFile, first)
		}
		for len(r.Rest) > 0 {
			last++
			entries = append(entries, r.Entry(last))
		}
		if r.Err != nil {
			return nil, fmt.Errorf("entry %d of %s cannot be decoded", last, walFile)
		}
	}
}

// record encodes an append for the file. It is nil for one that must go to raft.db.
func (s *walLogs) record(entries []*raft.Log) []byte {
	last, _ := s.LastIndex()
	b := append(append(s.buf[:0], s.mark...), make([]byte, 8)...)
	b = binary.BigEndian.AppendUint64(b, last+1)
	for i, l := range entries {
		if last == 0 || l.Index != last+1+uint64(i) || len(l.Extensions) > 0 || len(b)+len(l.Data) > walLargest {
			return nil
		}
		b = wire.AppendEntry(b, l)
	}
	binary.BigEndian.PutUint32(b[walMarkSize:], crc32.Checksum(b[walMarkSize+8:], castagnoli))
	binary.BigEndian.PutUint32(b[walMarkSize+4:], uint32(len(b)-walHeaderSize))
	if s.buf = b; s.end+int64(len(b)) > walSize {
		return nil
	}
	return b
}

func (s *walLogs) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

func (s *walLogs) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	}
	s.appending.Lock()
	defer s.appending.Unlock()
	record := s.record(entries)
	if record == nil {
		return s.spill(entries)
	}
	err := files.WriteAt(s.file, record, s.end)
	if err == nil {
		err = files.Datasync(s.file)
	}
	if err != nil {
		s.end = walSize // what the file holds is unknown: the next append goes to raft.db
		return err
	}
	s.end += int64(len(record))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pending = append(s.pending, entries...)
	return nil
}

// spill commits the pending entries and more to raft.db. The caller holds appending.
func (s *walLogs) spill(more []*raft.Log) error {
	if all := append(slices.Clip(s.pending), more...); len(all) > 0 {
		if err := files.Do(files.Change{Kind: files.Commits, Path: s.path}, func() error {
			return s.checkedLogs.StoreLogs(all)
		}); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pending, s.end = nil, 0
	return nil
}

// wipe erases all records. None may be pending.
func (s *walLogs) wipe() error {
	if err := files.WriteAt(s.file, make([]byte, walSize), 0); err != nil {
		return err
	}
	return files.Datasync(s.file)
}

func (s *walLogs) DeleteRange(from, to uint64) error {
	s.appending.Lock()
	defer s.appending.Unlock()
	err := s.spill(nil)
	if err == nil && to >= s.span.Load().last {
		err = s.wipe()
	}
	if err != nil {
		return err
	}
	return files.Do(files.Change{Kind: files.Commits, Path: s.path}, func() error {
		return s.checkedLogs.DeleteRange(from, to)
	})
}

func (s *walLogs) GetLog(index uint64, to *raft.Log) error {
	s.mu.RLock()
	pending := s.pending
	s.mu.RUnlock()
	if len(pending) > 0 && index >= pending[0].Index && index <= pending[len(pending)-1].Index {
		*to = *pending[index-pending[0].Index]
		return nil
	}
	return s.checkedLogs.GetLog(index, to)
}

func (s *walLogs) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if n := len(s.pending); n > 0 {
		return s.pending[n-1].Index, nil
	}
	return s.checkedLogs.LastIndex()
}

// Close moves the pending entries to raft.db, where damage to the last one cannot pass for
// an interrupted write. If that fails, the next start does it.
func (s *walLogs) Close() error {
	s.appending.Lock()
	defer s.appending.Unlock()
	_ = s.spill(nil)
	return errors.Join(s.file.Close(), s.checkedLogs.Close())
}

// wipeFree overwrites the write-ahead file and the free pages of raft.db.
func (s *walLogs) wipeFree() error {
	s.appending.Lock()
	defer s.appending.Unlock()
	if err := s.spill(nil); err != nil {
		return err
	}
	if err := s.wipe(); err != nil {
		return err
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	s.reading.Lock()
	defer s.reading.Unlock()
	return checked.WipeFree(s.path)
}
