package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/store"
)

// These tests check that damage to raft.db is always found.

// raftStore is what raft-boltdb and its wrapper have in common.
type raftStore interface {
	raft.LogStore
	raft.StableStore
	Close() error
}

func numbered(from, to uint64) (entries []*raft.Log) {
	for i := from; i <= to; i++ {
		entries = append(entries, &raft.Log{Index: i, Term: 1 + i/40, Type: raft.LogType(i % 2), Data: fmt.Appendf(nil, "entry %03d", i)})
	}
	return entries
}

// sampleLog writes the entries 1 to 100, a term and a vote.
func sampleLog(t *testing.T, onDamage func(error)) (s *checkedLogs, path string) {
	path = filepath.Join(t.TempDir(), "raft.db")
	s, err := openCheckedLogs(path, onDamage)
	noError(t, err)
	t.Cleanup(func() { s.Close() })
	noError(t, s.StoreLogs(numbered(1, 100)), s.SetUint64([]byte("CurrentTerm"), 3), s.Set([]byte("LastVoteCand"), []byte("a candidate")))
	return s, path
}

// recordsOf is all that Raft can read from a store.
func recordsOf(s raftStore) (all []any, err error) {
	first, _ := s.FirstIndex()
	last, _ := s.LastIndex()
	for index := first; index <= last; index++ {
		var l raft.Log
		if err := s.GetLog(index, &l); err != nil && !errors.Is(err, raft.ErrLogNotFound) {
			return nil, err
		}
		all = append(all, l.Index, l.Term, l.Type, string(l.Data), string(l.Extensions))
	}
	for _, key := range []string{"CurrentTerm", "LastVoteTerm", "LastVoteCand"} {
		value, err := s.Get([]byte(key))
		if err != nil && err != raftboltdb.ErrKeyNotFound {
			return nil, err
		}
		all = append(all, string(value), err)
	}
	return all, nil
}

func reopened(path string) ([]any, error) {
	s, err := openCheckedLogs(path, func(error) {})
	if err != nil {
		return nil, err
	}
	defer s.Close()
	return recordsOf(s)
}

func TestALogWithChecksumsAnswersAsOneWithout(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "raft.db")
	s, err := openCheckedLogs(path, func(err error) { t.Error(err) })
	noError(t, err)
	plain, err := openBolt(filepath.Join(t.TempDir(), "raft.db"), false)
	noError(t, err)
	defer plain.Close()
	for i, step := range []func(raftStore) error{
		func(s raftStore) error { return s.StoreLogs(numbered(5, 20)) },
		func(s raftStore) error { return s.StoreLog(&raft.Log{Index: 21, Extensions: []byte("own")}) },
		func(s raftStore) error { return s.SetUint64([]byte("CurrentTerm"), 7) },
		func(s raftStore) error { return s.DeleteRange(0, 8) },
		func(s raftStore) error { return s.DeleteRange(18, 21) },
		func(s raftStore) error { return s.StoreLogs(numbered(16, 19)) },
		func(s raftStore) error { return s.StoreLogs(numbered(30, 35)) }, // after a snapshot
		func(s raftStore) error { return s.StoreLogs(numbered(30, 31)) },
		func(s raftStore) error { return s.StoreLogs(numbered(7, 8)) },
		func(s raftStore) error { return s.DeleteRange(30, 99) },
		func(s raftStore) error { return s.DeleteRange(0, 99) },
		func(s raftStore) error { return s.StoreLogs(numbered(50, 51)) },
	} {
		noError(t, step(s), step(plain))
		want, _ := recordsOf(plain)
		got, err := recordsOf(s)
		noError(t, err, s.Close())
		again, err := reopened(path)
		if err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(again, want) {
			t.Fatalf("step %d: got %v, then %v, %v; want %v", i, got, again, err, want)
		}
		s, err = openCheckedLogs(path, func(err error) { t.Error(err) })
		noError(t, err)
	}
	noError(t, s.Close())
}

func TestDamageToAnOpenLogIsReportedByAReadAndByTheScrub(t *testing.T) {
	t.Parallel()
	for from, to := range map[string]string{
		"entry 050":                        "entry 950",
		"\xa4Term\x02":                     "\xa4Term\x03",
		"\xa4Type\x01":                     "\xa4Type\x00",
		"a candidate":                      "b candidate",
		"CurrentTerm":                      "CurrentTerk",
		"\xa4Data\xa9entry 050":            "\xa4Data\xc1entry 050",
		"\x00\x00\x00\x00\x00\x00\x00\x64": "\x00\x00\x00\x00\x00\x00\x00\x65",
	} {
		heard := 0
		s, path := sampleLog(t, func(error) { heard++ })
		file, _ := os.ReadFile(path)
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		noError(t, err)
		_, err = f.Write(bytes.ReplaceAll(file, []byte(from), []byte(to)))
		noError(t, err, f.Close())
		_, read := recordsOf(s)
		if !errors.Is(read, store.ErrDamaged) {
			t.Fatalf("%q: got %v, want damage", to, read)
		}
		scrubbed := s.scrub(t.Context(), 0)
		noError(t, s.Close())
		if _, err := reopened(path); !errors.Is(scrubbed, store.ErrDamaged) || !errors.Is(err, store.ErrDamaged) || heard != 2 {
			t.Errorf("%q: got %v, %v and %d reports; want damage and 2", to, scrubbed, err, heard)
		}
	}
}

func TestAGapOrAnEntryWithoutChecksumIsDamage(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(raftStore) error{
		"gap":         func(s raftStore) error { return s.DeleteRange(50, 50) },
		"no checksum": func(s raftStore) error { return s.StoreLogs(numbered(6, 6)) },
	} {
		s, path := sampleLog(t, nil)
		noError(t, s.DeleteRange(1, 5))
		if s.DeleteRange(50, 50) == nil || s.StoreLogs(numbered(3, 4)) == nil {
			t.Error("the wrapper has made a gap")
		}
		noError(t, change(s.bolt), s.Close(), addLogChecksums(path))
		if _, err := reopened(path); !errors.Is(err, store.ErrDamaged) {
			t.Errorf("%s: got %v, want damage", name, err)
		}
	}
}

func TestNoChangedByteOfAClosedLogLeadsToAWrongEntryOrVote(t *testing.T) {
	t.Parallel()
	s, path := sampleLog(t, nil)
	want, err := recordsOf(s)
	noError(t, err, s.Close())
	sound, _ := os.ReadFile(path)
	random := rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 1))
	var changes [][2]int
	for page := 0; page < len(bytes.TrimRight(sound, "\x00")); page += os.Getpagesize() {
		changes = append(changes, [2]int{page + 10, 0}) // the page's count
	}
	for _, at := range allAt(sound, stableBucket) {
		changes = append(changes, [2]int{at, 'b'}, [2]int{at + len(stableBucket) + 16 + 10, 0}) // its name, and its inline page's count
	}
	for more := testmode.Size(20, 2000); more > 0; {
		if at := random.IntN(len(sound)); sound[at] != 0 {
			changes, more = append(changes, [2]int{at, random.IntN(256)}), more-1
		}
	}
	for _, c := range changes {
		changed := slices.Clone(sound)
		changed[c[0]] = byte(c[1])
		noError(t, os.WriteFile(path, changed, 0o600))
		if got, err := reopened(path); !errors.Is(err, store.ErrDamaged) && !reflect.DeepEqual(got, want) {
			t.Errorf("byte %d set to %d: got other records, or %v", c[0], c[1], err)
		}
	}
}

func allAt(file []byte, text string) (offsets []int) {
	for at := range file {
		if bytes.HasPrefix(file[at:], []byte(text)) {
			offsets = append(offsets, at)
		}
	}
	return offsets
}

func TestTheLogOfTheSecondReleaseGetsChecksumsDespiteACrashAtEveryWrite(t *testing.T) {
	root := releases.Unpack(t, "e12b547", releases.One)
	record, err := releases.ReadRecord(root)
	noError(t, err)
	path, crashed := filepath.Join(root, record.Nodes[0].Dir, "raft-0", "raft.db"), errors.New("crashed")
	old, err := openBolt(path, true)
	noError(t, err)
	want, err := recordsOf(old)
	noError(t, err, old.Close())
	if _, err := reopened(path); !errors.Is(err, store.ErrDamaged) {
		t.Errorf("without checksums: got %v, want damage", err)
	}
	for n, done := 0, false; !done; n++ {
		left := n
		files.Watch(func(_ files.Change, do func() error) error {
			if left--; left < 0 {
				return crashed
			}
			return do()
		})
		err := addLogChecksums(path)
		if files.Watch(nil); err != nil && !errors.Is(err, crashed) || err == nil && n < 4 {
			t.Fatalf("crash at change %d: got %v", n, err)
		}
		done = err == nil
	}
	noError(t, addLogChecksums(path))
	if got, err := reopened(path); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got other records, or %v", err)
	}
}
