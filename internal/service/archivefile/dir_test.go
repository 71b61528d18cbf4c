package archivefile

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/membership"
)

var eraseA = []archive.Erasure{{Subject: archive.Subject{Kind: "agora", ID: "ada/x"}, FormerIDs: []string{"none"}}, {Subject: archive.Subject{Kind: "agora", ID: "ada/a"}}}

func loggedAs(s *archive.Segment) retention.Logged {
	return retention.Logged{Archived: s.Describe(), Seq: 9}
}

// otherHistory has the number of [segment] and other content.
func otherHistory() *archive.Segment {
	s := segment()
	s.Leaves = s.Leaves[:2]
	return s
}

// place writes a file into the archive directory, as an operator would.
func place(t *testing.T, d *Dir, name string, s *archive.Segment) (path string) {
	t.Helper()
	text, err := (&File{anyProof, s}).Encode()
	path = filepath.Join(d.archive.path, name)
	must(t, errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, text, 0o600)))
	return path
}

// textsIn says which decisions of a file have their text.
func textsIn(t *testing.T, d *Dir, name string) (has []bool) {
	t.Helper()
	f, err := d.archive.read(name)
	must(t, err)
	for _, item := range f.Segment.Decisions {
		has = append(has, item.Text != nil)
	}
	return has
}

func TestASegmentIsReadableOnItsWayToTheArchiveDirectory(t *testing.T) {
	t.Parallel()
	d, logged := In(t.TempDir(), membership.Genesis{}), loggedAs(segment())
	if _, err := d.Load(logged, nil); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("got %v, want no file", err)
	}
	must(t, os.Symlink("unmounted", d.archive.path))
	write := d.Stage(segment().Encode())
	_, err := d.Load(logged, nil)
	must(t, errors.Join(err, write()))
	file, err := d.Load(logged, nil)
	must(t, err)
	if s := d.Sweep(t.Context(), nil); d.Keep(logged, file) == nil || !s.Waiting[logged.Key()] || s.Err() == nil {
		t.Fatalf("without the disk: got %+v, want a waiting file and an error", s)
	}
	if _, err := d.Load(loggedAs(otherHistory()), nil); err == nil || errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a file on the absent disk: got %v, want the disk's error", err)
	}
	must(t, os.Mkdir(filepath.Join(filepath.Dir(d.archive.path), "unmounted"), 0o700))
	must(t, d.Keep(logged, file))
	s := d.Sweep(t.Context(), nil)
	if waits, has := s.Waiting[logged.Key()]; waits || !has || s.Err() != nil {
		t.Errorf("with the disk: got %+v, want the file in place", s)
	}
}

func TestFilesThatHaveLeftAreForgotten(t *testing.T) {
	t.Parallel()
	d, logged := In(t.TempDir(), membership.Genesis{}), loggedAs(segment())
	moved := place(t, d, "old"+Extension, otherHistory())
	must(t, d.Spool(segment().Encode()))
	d.Sweep(t.Context(), nil)
	must(t, errors.Join(d.Keep(logged, &File{anyProof, segment()}), os.Remove(moved)))
	d.Sweep(t.Context(), nil)
	if len(d.spool.known) != 0 || len(d.archive.known) != 1 {
		t.Errorf("%d files of the spool and %d of the archive are known, want 0 and 1", len(d.spool.known), len(d.archive.known))
	}
	name := Name(d.genesis, logged)
	read := d.archive.known[name].at
	if d.Sweep(t.Context(), nil); read.IsZero() || !d.archive.known[name].at.Equal(read) {
		t.Error("the file that has stayed was read again")
	}
}

func TestHistoriesHaveDifferentNamesAndARestoreKeepsTheOldOnes(t *testing.T) {
	t.Parallel()
	old, logged := membership.Genesis{Nonce: "old"}, loggedAs(segment())
	restored := func(nonce string, seq uint64) membership.Genesis {
		return membership.Genesis{Nonce: nonce, Restores: []membership.Restore{{Cluster: old.Hash(), Seq: seq}}}
	}
	names := []string{Name(old, logged), Name(old, loggedAs(otherHistory())), Name(restored("a", 8), logged), Name(restored("b", 8), logged)}
	if Name(restored("a", 9), logged) != names[0] || len(slices.Compact(slices.Sorted(slices.Values(names)))) != len(names) {
		t.Errorf("got %v, and %s after a restore", names, Name(restored("a", 9), logged))
	}
}

func TestAFileOfAnotherHistoryIsNeitherUsedNorReplaced(t *testing.T) {
	t.Parallel()
	d, logged := In(t.TempDir(), membership.Genesis{}), loggedAs(segment())
	others := []string{PlainName(1), filepath.Join(UnprovenDir, PlainName(1)), Name(d.genesis, logged)}
	for _, name := range others {
		place(t, d, name, otherHistory())
	}
	if _, err := d.Piece(logged, nil, 0, 1); !errors.Is(err, fs.ErrNotExist) || d.Keep(logged, &File{anyProof, segment()}) == nil {
		t.Errorf("got %v, want no file to serve, and no write under a name that is taken", err)
	}
	others[2] = "renamed" + Extension
	must(t, os.Rename(filepath.Join(d.archive.path, Name(d.genesis, logged)), filepath.Join(d.archive.path, others[2])))
	must(t, d.Keep(logged, &File{anyProof, segment()}))
	for _, name := range others {
		if f, err := d.archive.read(name); err != nil || !loggedAs(otherHistory()).Matches(f.Segment) {
			t.Errorf("%s is lost (%v)", name, err)
		}
	}
}

func TestFilesAreFoundByContentAndThoseOfEarlierReleasesMoveOn(t *testing.T) {
	t.Parallel()
	logged := loggedAs(segment())
	for name, waits := range map[string]bool{PlainName(1): false, "copy" + Extension: false, filepath.Join(UnprovenDir, PlainName(1)): true} {
		d := In(t.TempDir(), membership.Genesis{})
		path := place(t, d, name, segment())
		if got := d.Sweep(t.Context(), nil).Waiting[logged.Key()]; got != waits {
			t.Errorf("%s: waits is %v", name, got)
		}
		file, err := d.Load(logged, nil)
		must(t, errors.Join(err, d.Keep(logged, file)))
		if _, err := os.Stat(path); (err != nil) != waits {
			t.Errorf("%s: got %v after it was kept", name, err)
		}
	}
}

func TestASweepCleansEveryFileThatAppears(t *testing.T) {
	t.Parallel()
	d := In(t.TempDir(), membership.Genesis{})
	leftover := place(t, d, PlainName(1)+".new", segment())
	for range 2 { // the second time, the originals are put back
		files := map[string]*archive.Segment{Name(d.genesis, loggedAs(segment())): segment(), PlainName(1): otherHistory(), PlainName(1) + ".bak": segment()}
		for name, s := range files {
			place(t, d, name, s)
		}
		must(t, d.Sweep(t.Context(), eraseA).Err())
		for name := range files {
			if got := textsIn(t, d, name); !slices.Equal(got, []bool{false, true, true}) {
				t.Errorf("%s has the texts %v", name, got)
			}
		}
	}
	if _, err := os.Stat(leftover); err == nil {
		t.Error("an interrupted write is still there")
	}
	partial, err := d.Load(loggedAs(segment()), nil)
	must(t, err)
	if partial.Complete(&File{Segment: segment()}); !bytes.Equal(partial.Segment.Encode(), segment().Encode()) {
		t.Error("a whole copy did not complete the file")
	}
}

func TestASweepReadsAnUnchangedFileOnlyAfterAnErasure(t *testing.T) {
	t.Parallel()
	d := In(t.TempDir(), membership.Genesis{})
	path := place(t, d, PlainName(1), segment())
	must(t, d.Sweep(t.Context(), nil).Err())
	info, err := os.Stat(path)
	must(t, errors.Join(err, os.WriteFile(path, make([]byte, info.Size()), 0o600), os.Chtimes(path, info.ModTime(), info.ModTime())))
	must(t, d.Sweep(t.Context(), nil).Err())
	if _, err := d.Load(loggedAs(segment()), nil); !refused(err) || !refused(d.Sweep(t.Context(), nil).Unreadable) {
		t.Errorf("a damaged file: got %v, want bad_archive from the read and the next sweep", err)
	}
}

func TestADiskThatRefusesWritesLosesNoFileAndServesNoErasedText(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d, logged := In(t.TempDir(), membership.Genesis{}), loggedAs(segment())
		waiting := filepath.Join(UnprovenDir, PlainName(1))
		var obstacles []string // directories in the place of the temporary files
		for _, path := range []string{place(t, d, waiting, segment()), filepath.Join(d.archive.path, Name(d.genesis, logged))} {
			obstacles = append(obstacles, path+".new")
			must(t, os.MkdirAll(filepath.Join(path+".new", "x"), 0o700))
		}
		file, err := d.Load(logged, eraseA)
		if must(t, err); file.Segment.Decisions[0].Text != nil {
			t.Error("erased text is served")
		}
		if d.Keep(logged, file) == nil || !textsIn(t, d, waiting)[0] {
			t.Fatal("the disk has taken a write")
		}
		must(t, errors.Join(os.RemoveAll(obstacles[0]), os.RemoveAll(obstacles[1])))
		time.Sleep(retryAfter)
		if must(t, d.Sweep(t.Context(), eraseA).Err()); textsIn(t, d, waiting)[0] {
			t.Error("the erasure is not tried again")
		}
	})
}

func TestAnOriginalThatIsPutBackWithItsSizeAndTimeIsCleanedAgain(t *testing.T) {
	t.Parallel()
	d := In(t.TempDir(), membership.Genesis{})
	path, aside := place(t, d, PlainName(1), segment()), filepath.Join(t.TempDir(), "aside")
	must(t, os.Link(path, aside))
	must(t, errors.Join(d.Sweep(t.Context(), eraseA).Err(), os.Rename(aside, path)))
	if must(t, d.Sweep(t.Context(), eraseA).Err()); textsIn(t, d, PlainName(1))[0] {
		t.Error("erased text has returned")
	}
}

func TestAHangingDiskFailsItsOperationsAndLeavesTheSpoolAlone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d, back := In(t.TempDir(), membership.Genesis{}), make(chan struct{})
		if d.archive.do(func() error { <-back; return nil }) == nil || d.Sweep(t.Context(), nil).Unreachable == nil {
			t.Error("the disk hangs without an error")
		}
		must(t, d.Stage(segment().Encode())())
		file, err := d.Load(loggedAs(segment()), nil)
		must(t, err)
		close(back)
		synctest.Wait()
		must(t, d.Keep(loggedAs(segment()), file))
	})
}

func TestTheMovedFileExcusesOnlyTheNumbersThatItLists(t *testing.T) {
	t.Parallel()
	m := parseMoved([]byte("\ufeff2-4, 7\r\n9 x 12-11 -13 14- 15-16-17\n"))
	m = append(m, parseMoved([]byte("\xff\xfe1\x009\x00"))...) // as PowerShell writes it
	for number := range uint64(20) {
		if want := slices.Contains([]uint64{2, 3, 4, 7, 9, 19}, number); m.Has(number) != want {
			t.Errorf("%d is excused: %t", number, !want)
		}
	}
}

func FuzzMoved(f *testing.F) {
	f.Add([]byte("1-120, 125\n"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		m, text := parseMoved(raw), ""
		for _, r := range m {
			text += fmt.Sprintf("%d-%d\n", r[0], r[1])
		}
		if again := parseMoved([]byte(text)); !slices.Equal(again, m) {
			t.Errorf("%q is %v, and then %v", raw, m, again)
		}
	})
}
