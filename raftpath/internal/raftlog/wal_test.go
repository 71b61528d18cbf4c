package raftlog

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/hashicorp/raft"
	"pgregory.net/rapid"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/store"
)

// These tests check that an acknowledged append survives a crash.

func walIn(dir string) (*walLogs, error) {
	bolt, err := openCheckedLogs(filepath.Join(dir, RaftFile), func(error) {})
	if err != nil {
		return nil, err
	}
	return openWAL(bolt)
}

// crash closes the files without moving anything.
func (s *walLogs) crash() error { return errors.Join(s.file.Close(), s.checkedLogs.Close()) }

func TestTheLogHoldsWhatWasStoredAndNothingDeletedAcrossCrashes(t *testing.T) {
	testmode.Cases(t, 25)
	root := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		dir, _ := os.MkdirTemp(root, "")
		defer os.RemoveAll(dir)
		must := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		s, err := walIn(dir)
		must(err)
		defer func() { s.crash() }()
		var want []*raft.Log
		next, term := uint64(5), uint64(1)
		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			switch step := rapid.IntRange(0, 7).Draw(t, "step"); {
			case step < 4 || len(want) == 0:
				size := rapid.SampledFrom([]int{1, 600, 600, walLargest - 100, walLargest}).Draw(t, "size")
				for range rapid.SampledFrom([]int{1, 2, 2, 20}).Draw(t, "appends") {
					batch := []*raft.Log{{Index: next, Term: term, Data: bytes.Repeat([]byte{byte(term)}, size)}, {Index: next + 1, Term: term, Data: []byte("x")}}
					must(s.StoreLogs(batch))
					want, next = append(want, batch...), next+2
				}
			case step == 4:
				keep := rapid.IntRange(0, len(want)-1).Draw(t, "kept")
				must(s.DeleteRange(want[keep].Index, next-1))
				want, next, term = want[:keep], want[keep].Index, term+1
			case step == 5:
				cut := rapid.IntRange(0, len(want)-1).Draw(t, "cut")
				must(s.DeleteRange(0, want[cut].Index))
				want = want[cut+1:]
			default:
				must(s.crash())
				s, err = walIn(dir)
				must(err)
			}
		}
		for range 2 {
			first, _ := s.FirstIndex()
			last, _ := s.LastIndex()
			if len(want) == 0 && last != 0 || len(want) > 0 && (first != want[0].Index || last != next-1) {
				t.Fatalf("the log has %d to %d, and should have %d entries before %d", first, last, len(want), next)
			}
			for _, l := range want {
				var got raft.Log
				if must(s.GetLog(l.Index, &got)); got.Term != l.Term || !bytes.Equal(got.Data, l.Data) {
					t.Fatalf("entry %d is of term %d, want %d", l.Index, got.Term, l.Term)
				}
			}
			must(s.crash())
			s, err = walIn(dir)
			must(err)
		}
	})
}

// crashedLog leaves entry 1 in raft.db and the entries 2 to 4 in a record each.
func crashedLog(t testing.TB) (dir string, text, mark []byte, ends []int) {
	dir = t.TempDir()
	s, err := walIn(dir)
	for i := uint64(1); i <= 4 && err == nil; i++ {
		err = s.StoreLogs(numbered(i, i))
		ends = append(ends, int(s.end))
	}
	if err != nil || s.crash() != nil {
		t.Fatal(err)
	}
	text, _ = os.ReadFile(filepath.Join(dir, walFile))
	return dir, text, s.mark, ends
}

func TestAChangedBitInTheWriteAheadFileIsDamageExceptInTheLastRecord(t *testing.T) {
	t.Parallel()
	_, text, mark, ends := crashedLog(t)
	text = text[:ends[3]+64]
	for bit := range 8 * len(text) {
		changed := bytes.Clone(text)
		changed[bit/8] ^= 1 << (bit % 8)
		got, err := readWAL(changed, mark, 1)
		switch at := bit / 8; {
		case at < ends[2] && err != nil:
		case at >= ends[2] && at < ends[3] && reflect.DeepEqual(got, numbered(2, 3)):
		case at >= ends[3] && reflect.DeepEqual(got, numbered(2, 4)):
		default:
			t.Fatalf("byte %d of records that end at %v: %d entries, %v", at, ends, len(got), err)
		}
	}
}

func TestALostOrShortenedWriteAheadFileIsDamage(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(string) error{"lost": os.Remove, "shortened": func(path string) error { return os.Truncate(path, 50) }} {
		dir, _, _, _ := crashedLog(t)
		noError(t, spoil(filepath.Join(dir, walFile)))
		if _, err := walIn(dir); !errors.Is(err, store.ErrDamaged) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAFailedAppendIsNotPartOfTheLogAndDoesNotReturn(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, err := walIn(dir)
	noError(t, err, s.StoreLogs(numbered(1, 1)), s.StoreLogs(numbered(2, 2)), s.file.Close())
	if err := s.StoreLogs(numbered(3, 3)); err == nil {
		t.Fatal("a write to a closed file succeeded")
	}
	if last, _ := s.LastIndex(); last != 2 {
		t.Errorf("the last entry is %d", last)
	}
	noError(t, s.StoreLogs(numbered(3, 4)), s.checkedLogs.Close())
	s, err = walIn(dir)
	noError(t, err)
	defer s.Close()
	if last, _ := s.LastIndex(); last != 4 {
		t.Errorf("after a restart the last entry is %d", last)
	}
}

func FuzzReadWAL(f *testing.F) {
	_, text, mark, ends := crashedLog(f)
	f.Add(text[:ends[3]], mark, uint64(1))
	f.Fuzz(func(t *testing.T, text, mark []byte, last uint64) {
		if len(mark) != walMarkSize {
			return
		}
		entries, _ := readWAL(text, mark, last)
		for i, l := range entries {
			if l.Index != last+1+uint64(i) {
				t.Fatalf("entry %d follows %d", l.Index, last+uint64(i))
			}
		}
	})
}

func TestNoAcknowledgedEntryIsLostAtAPowerCut(t *testing.T) {
	defer files.Watch(nil)
	for cut, done := 0, false; !done; cut++ {
		dir := t.TempDir()
		path, left := filepath.Join(dir, walFile), cut
		var synced []byte
		files.Watch(func(c files.Change, do func() error) error {
			if filepath.Dir(c.Path) != dir {
				return do()
			}
			if left--; left < 0 {
				return errors.New("the power is cut")
			}
			if c.Kind == files.Syncs || c.Kind == files.Datasyncs {
				synced, _ = os.ReadFile(path)
			}
			return do()
		})
		var least, most uint64 // the bounds of the last index
		s, err := walIn(dir)
		for _, to := range []uint64{1, 2, 4, 2, 3} {
			if err == nil && to < most {
				if least, err = to, s.DeleteRange(to+1, most); err == nil {
					most = to
				}
			} else if err == nil {
				if err, most = s.StoreLogs(numbered(most+1, to)), to; err == nil {
					least = to
				}
			}
		}
		if done = err == nil; s != nil {
			noError(t, s.crash())
		}
		files.Watch(nil)
		noError(t, os.WriteFile(path, synced, 0o600))
		s, err = walIn(dir)
		noError(t, err)
		if last, _ := s.LastIndex(); last < least || last > most {
			t.Errorf("after %d changes the log ends at %d, want %d to %d", cut, last, least, most)
		}
		noError(t, s.Close())
	}
}

func TestAClosedLogNeedsNothingFromTheWriteAheadFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, err := walIn(dir)
	noError(t, err, s.StoreLogs(numbered(1, 1)), s.StoreLogs(numbered(2, 2)), s.StoreLogs(numbered(7, 7)), s.StoreLogs(numbered(8, 8)))
	var after raft.Log
	if noError(t, s.GetLog(7, &after), s.Close()); after.Index != 7 {
		t.Errorf("entry 7, after a gap, is read as entry %d", after.Index)
	}
	noError(t, os.WriteFile(filepath.Join(dir, walFile), make([]byte, walSize), 0o600))
	s, err = walIn(dir)
	noError(t, err)
	defer s.Close()
	for _, index := range []uint64{1, 2, 7, 8} {
		noError(t, s.GetLog(index, new(raft.Log)))
	}
}
