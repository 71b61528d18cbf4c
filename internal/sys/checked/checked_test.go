package checked

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

const space = "s"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(path string) (*File, error) { return Open(path, bbolt.Options{NoSync: true}, space) }

func key(i int) []byte { return fmt.Appendf(nil, "key-%04d", i) }

// sample is a file that several transactions have written, so it holds outdated pages too.
type sample struct {
	path  string
	want  map[string]string
	bytes []byte
}

const sampleKeys = 400

func newSample(t testing.TB) *sample {
	s := &sample{path: filepath.Join(t.TempDir(), "db"), want: map[string]string{}}
	f, err := open(s.path)
	must(t, err)
	for round := range 3 {
		must(t, f.Update(space, func(tx machine.Tx) (err error) {
			for i := 2; i < sampleKeys; i += 2 {
				s.want[string(key(i))] = fmt.Sprintf("value %d of round %d, padded to fill some pages", i, round)
				err = errors.Join(err, tx.Put(key(i), []byte(s.want[string(key(i))])))
			}
			return err
		}))
	}
	tx, err := f.Begin(space, false)
	must(t, err)
	size := tx.Size()
	tx.Rollback()
	must(t, f.Close())
	s.bytes, err = os.ReadFile(s.path)
	must(t, err)
	s.bytes = s.bytes[:size]
	return s
}

// change overwrites one byte of the file in place.
func (s *sample) change(t testing.TB, at int, to byte) {
	f, err := os.OpenFile(s.path, os.O_WRONLY, 0)
	must(t, err)
	_, err = f.WriteAt([]byte{to}, int64(at))
	must(t, errors.Join(err, f.Close()))
}

// read asks for every key, present or not, and for ranges, each in a transaction of its own.
func (s *sample) read(f *File) (detected bool, wrong error) {
	keys := slices.Sorted(maps.Keys(s.want))
	ask := func(question func(tx machine.Tx) error) {
		var answer error
		err := f.View(space, func(tx machine.Tx) error { answer = question(tx); return nil })
		if detected = detected || errors.Is(err, ErrDamaged); !errors.Is(answer, ErrDamaged) {
			wrong = errors.Join(wrong, answer)
		}
	}
	for i := range sampleKeys + 1 {
		ask(func(tx machine.Tx) error {
			v, err := tx.Get(key(i))
			if err == nil && string(v) != s.want[string(key(i))] {
				err = fmt.Errorf("%s is %q", key(i), v)
			}
			return err
		})
		ask(func(tx machine.Tx) error {
			from, _ := slices.BinarySearch(keys, string(key(i)))
			to, _ := slices.BinarySearch(keys, string(key(i+5)))
			return sameRange(tx, key(i), key(i+5), keys[from:to], s.want)
		})
	}
	return detected, wrong
}

func sameRange(tx machine.Tx, from, to []byte, keys []string, want map[string]string) error {
	err := tx.Range(from, to, func(k, v []byte) (bool, error) {
		if len(keys) == 0 || string(k) != keys[0] || string(v) != want[keys[0]] {
			return false, fmt.Errorf("the range from %s has %q = %q", from, k, v)
		}
		keys = keys[1:]
		return true, nil
	})
	if err == nil && len(keys) > 0 {
		err = fmt.Errorf("the range from %s lacks %s", from, keys[0])
	}
	return err
}

// structural lists the offsets of page headers, meta pages and the first and last elements.
func (s *sample) structural() (offsets []int) {
	for page := 0; page < len(s.bytes); page += os.Getpagesize() {
		last := pageHeader + elementSize*max(int(native.Uint16(s.bytes[page+10:]))-1, 0)
		for at := range pageHeader + metaSize {
			offsets = append(offsets, page+at, min(page+last+at%elementSize, len(s.bytes)-1))
		}
	}
	return offsets
}

func TestNoChangedByteOfAClosedFileLeadsToAWrongResult(t *testing.T) {
	t.Parallel()
	s, random := newSample(t), rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 1))
	structural, detected, changes := s.structural(), 0, testmode.Size(150, 3000)
	for n := range changes {
		at := random.IntN(len(s.bytes))
		if n%2 == 0 {
			at = structural[random.IntN(len(structural))]
		}
		must(t, os.WriteFile(s.path, s.bytes, 0o600))
		s.change(t, at, s.bytes[at]^byte(1+random.IntN(255)))
		f, err := open(s.path)
		if errors.Is(err, ErrDamaged) {
			detected++
			continue
		}
		must(t, err)
		if late, wrong := s.read(f); late || wrong != nil {
			t.Errorf("byte %d passes at opening; a read finds damage: %v, or is wrong: %v", at, late, wrong)
		}
		must(t, f.Close())
	}
	t.Logf("%d changes: %d detected, %d harmless", changes, detected, changes-detected)
}

// pointers lists the offsets of the page numbers in branch pages.
func (s *sample) pointers() (offsets []int) {
	for page := 0; page < len(s.bytes); page += os.Getpagesize() {
		for i := 0; native.Uint16(s.bytes[page+8:]) == branchPage && i < int(native.Uint16(s.bytes[page+10:])); i++ {
			offsets = append(offsets, page+pageHeader+i*elementSize+8)
		}
	}
	return offsets
}

// Among the targets are the page itself and outdated copies of the right one.
func TestAPointerToAnyOtherPageIsFoundAtOpening(t *testing.T) {
	t.Parallel()
	s := newSample(t)
	for _, at := range s.pointers() {
		for page := range len(s.bytes)/os.Getpagesize() + 1 {
			must(t, os.WriteFile(s.path, s.bytes, 0o600))
			s.change(t, at, byte(page))
			if f, err := open(s.path); err == nil {
				err = f.View(space, func(tx machine.Tx) error { return sameRange(tx, nil, nil, slices.Sorted(maps.Keys(s.want)), s.want) })
				must(t, errors.Join(err, f.Close()))
			} else if !errors.Is(err, ErrDamaged) {
				t.Fatalf("got %v, want damage", err)
			}
		}
	}
}

func TestADamagedMetaPageDoesNotUndoATransaction(t *testing.T) {
	t.Parallel()
	for page := range 2 {
		s := newSample(t)
		f, err := open(s.path)
		must(t, err)
		s.want[string(key(1))] = "new"
		must(t, f.Update(space, func(tx machine.Tx) error { return tx.Put(key(1), []byte("new")) }))
		s.change(t, page*os.Getpagesize()+pageHeader+24, 0xff)
		_, wrong := s.read(f)
		if must(t, errors.Join(wrong, f.Close())); !errors.Is(Verify(s.path), ErrDamaged) {
			t.Errorf("meta page %d: got %v, want damage", page, Verify(s.path))
		}
	}
}

// A changed page number, offset or count can lead to an outdated copy of a record, whose checksum
// is valid. While the file is open nothing but its total shows that, so such changes are left out.
func TestNoChangedByteOfAnOpenFileLeadsToAWrongResult(t *testing.T) {
	t.Parallel()
	s, random := newSample(t), rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 2))
	f, err := open(s.path)
	must(t, err)
	defer f.Close()
	size := len(s.bytes)
	s.bytes, err = os.ReadFile(s.path)
	must(t, err)
	s.bytes = s.bytes[:size]
	pointers := append(s.pointers(), allIndexes(s.bytes, space+suffix, len(space+suffix))...)
	targets := slices.Concat(s.structural(), allIndexes(s.bytes, "key-", 6), allIndexes(s.bytes, "key-", 7), allIndexes(s.bytes, "value", 7))
	detected, changes := 0, testmode.Size(150, 3000)
	for range changes {
		at := targets[random.IntN(len(targets))]
		if slices.Contains(pointers, at) {
			continue
		}
		s.change(t, at, s.bytes[at]^1<<random.IntN(8))
		found, wrong := s.read(f)
		if wrong != nil && !outdatedRecord.MatchString(wrong.Error()) {
			t.Errorf("byte %d: %v", at, wrong)
		}
		if found {
			detected++
		}
		s.change(t, at, s.bytes[at])
	}
	if t.Logf("%d changes: %d detected", changes, detected); detected == 0 {
		t.Error("no change was detected")
	}
}

var outdatedRecord = regexp.MustCompile(`"value \d+ of round [01], padded to fill some pages"`)

// allIndexes lists where text occurs, plus an offset.
func allIndexes(b []byte, text string, offset int) (list []int) {
	for at := range b {
		if bytes.HasPrefix(b[at:], []byte(text)) {
			list = append(list, at+offset)
		}
	}
	return list
}

func TestAChangedKeyIsNotTakenForAnAbsentOne(t *testing.T) {
	t.Parallel()
	s := newSample(t)
	f, err := open(s.path)
	must(t, err)
	defer f.Close()
	for i := 2; i < sampleKeys; i += 2 { // some are in the branch page too
		for _, at := range allIndexes(s.bytes, string(key(i)), 6) {
			if at%os.Getpagesize() > 400 && i > 2 && i < sampleKeys-2 && i%50 != 0 {
				continue
			}
			for _, by := range []byte{1, 0xff} {
				s.change(t, at, s.bytes[at]+by)
				if _, wrong := s.read(f); wrong != nil {
					t.Errorf("byte %d: %v", at, wrong)
				}
			}
			s.change(t, at, s.bytes[at])
		}
	}
}

func TestAWriteNextToDamageNeitherCommitsNorHidesIt(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(machine.Tx) error{
		"overwrite":      func(tx machine.Tx) error { return tx.Put(key(100), nil) },
		"insert before":  func(tx machine.Tx) error { return tx.Put(key(99), nil) },
		"overwrite as":   func(tx machine.Tx) error { return tx.Put(key(101), nil) },
		"delete":         func(tx machine.Tx) error { return tx.Delete(key(100)) },
		"delete before":  func(tx machine.Tx) error { return tx.Delete(key(98)) },
		"delete after":   func(tx machine.Tx) error { return tx.Delete(key(102)) },
		"an ignored Get": func(tx machine.Tx) error { _, _ = tx.Get(key(100)); return nil },
	} {
		s := newSample(t)
		f, err := open(s.path)
		must(t, err)
		for _, at := range allIndexes(s.bytes, string(key(100)), 7) {
			s.change(t, at, '1')
		}
		if err := f.Update(space, write); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: got %v, want damage", name, err)
		}
		must(t, f.Close())
	}
}

func TestAFaultInTheMappingIsAnError(t *testing.T) {
	t.Parallel()
	s := newSample(t)
	f, err := open(s.path)
	must(t, err)
	defer f.Close()
	err = f.View(space, func(tx machine.Tx) error {
		v, err := tx.Get(key(2))
		if err := errors.Join(err, os.Truncate(s.path, int64(2*os.Getpagesize()))); err != nil {
			t.Skip("this system does not truncate a mapped file:", err)
		}
		return errors.New(string(v))
	})
	if again := f.View(space, func(machine.Tx) error { return nil }); !errors.Is(err, ErrDamaged) || !errors.Is(again, ErrDamaged) {
		t.Errorf("got %v and %v, want damage", err, again)
	}
}

// Runs of deletions empty whole leaves, over which bbolt's cursor does not step back by itself.
func TestLongRunsOfWritesAndDeletionsRaiseNoFalseAlarm(t *testing.T) {
	t.Parallel()
	path, random := filepath.Join(t.TempDir(), "db"), rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 3))
	want := map[string]string{}
	for range testmode.Size(40, 1000) {
		f, err := open(path)
		must(t, err)
		must(t, f.Update(space, func(tx machine.Tx) error {
			for range 1 + random.IntN(4) {
				at, step, put := random.IntN(1500)-250, []int{1, -1, 3}[random.IntN(3)], random.IntN(2) == 0
				for range random.IntN(1200) {
					k := append(key(min(max(at, 0), 1000)), make([]byte, 200)...) // long keys make a deep tree
					if at += step; put {
						want[string(k)] = string(make([]byte, random.IntN(300)))
						must(t, tx.Put(k, []byte(want[string(k)])))
					} else {
						delete(want, string(k))
						must(t, tx.Delete(k))
					}
				}
				keys, from := slices.Sorted(maps.Keys(want)), key(random.IntN(1100))
				i, _ := slices.BinarySearch(keys, string(from))
				must(t, sameRange(tx, from, nil, keys[i:], want))
			}
			return nil
		}))
		must(t, f.Close())
	}
	must(t, Verify(path))
}

func TestAScrubReadsEveryRecordInBoundedTransactions(t *testing.T) {
	t.Parallel()
	f, err := open(filepath.Join(t.TempDir(), "db"))
	must(t, err)
	defer f.Close()
	must(t, f.Update(space, func(tx machine.Tx) (err error) {
		for i := range 9 {
			err = errors.Join(err, tx.Put(key(i), make([]byte, scrubBytes/4)))
		}
		return err
	}))
	var read []int
	must(t, Scrub(context.Background(), func(do func(machine.Tx) error) error {
		read = append(read, 0)
		return f.View(space, func(tx machine.Tx) error { return do(counted{tx, &read[len(read)-1]}) })
	}))
	if want := []int{4, 4, 1}; !slices.Equal(read, want) {
		t.Errorf("got transactions of %v records, want %v", read, want)
	}
}

type counted struct {
	machine.Tx
	n *int
}

func (c counted) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	return c.Tx.Range(from, to, func(k, v []byte) (bool, error) { *c.n++; return f(k, v) })
}

func TestAConversionCopiesEveryBatch(t *testing.T) {
	t.Parallel()
	from, to := filepath.Join(t.TempDir(), "old"), filepath.Join(t.TempDir(), "new")
	db, err := bbolt.Open(from, 0o600, &bbolt.Options{NoSync: true})
	must(t, err)
	want := map[string]string{string(key(9)): ""}
	for i := range 3 {
		want[string(key(i))] = string(bytes.Repeat([]byte{byte(i)}, batchBytes/2))
	}
	must(t, errors.Join(db.Update(func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucket([]byte(space))
		for k, v := range want {
			err = errors.Join(err, b.Put([]byte(k), []byte(v)))
		}
		return err
	}), db.Close(), Convert(from, to, func(path string, _ ...string) (Spaces, error) { return open(path) }, func() error { return nil })))
	if !Plain(from) || Plain(to) {
		t.Errorf("without checksums: the original %v, the copy %v", Plain(from), Plain(to))
	}
	f, err := open(to)
	must(t, err)
	defer f.Close()
	must(t, f.View(space, func(tx machine.Tx) error { return sameRange(tx, nil, nil, slices.Sorted(maps.Keys(want)), want) }))
}

func FuzzCheckPages(f *testing.F) {
	f.Add(newSample(f).bytes)
	f.Fuzz(func(t *testing.T, file []byte) {
		_, _ = checkPages(bytes.NewReader(file), int64(len(file)), os.Getpagesize(), len(file)%2 == 1) // any verdict, but no panic
	})
}

// A smaller count in a page hides a record, or the whole root.
func TestAPageThatHasLostRecordsIsDamage(t *testing.T) {
	t.Parallel()
	s := newSample(t)
	for page := 2 * os.Getpagesize(); page < len(s.bytes); page += os.Getpagesize() {
		for _, count := range []byte{0, s.bytes[page+10] - 1} {
			must(t, os.WriteFile(s.path, s.bytes, 0o600))
			f, err := Open(s.path, bbolt.Options{NoSync: true})
			must(t, err)
			s.change(t, page+10, count)
			_, wrong := s.read(f)
			must(t, errors.Join(wrong, f.Close(), os.WriteFile(s.path, s.bytes, 0o600)))
			s.change(t, page+10, count)
			if f, err := open(s.path); !errors.Is(err, ErrDamaged) {
				must(t, err)
				_, wrong := s.read(f)
				must(t, errors.Join(wrong, f.Close()))
			}
		}
	}
}

// bbolt finds a child in its parent by the child's first key when it writes it.
func TestABranchKeyThatStillSortsRightIsDamage(t *testing.T) {
	t.Parallel()
	s, found := newSample(t), 0
	for _, at := range s.pointers() {
		end := at - 8 + int(native.Uint32(s.bytes[at-8:])) + len(key(0)) - 1
		must(t, os.WriteFile(s.path, s.bytes, 0o600))
		if s.change(t, end, s.bytes[end]-1); errors.Is(Verify(s.path), ErrDamaged) {
			found++
		}
	}
	if found == 0 {
		t.Error("no changed branch key was found")
	}
}
