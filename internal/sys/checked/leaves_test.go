package checked

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// useAsLarge changes a byte of the closed file, and opens it as if it were large. It then
// reads everything, writes, and reads again, and reports whether any of that found damage.
func (s *sample) useAsLarge(t *testing.T, at int, to byte) (detected bool) {
	t.Helper()
	must(t, os.WriteFile(s.path, s.bytes, 0o600))
	s.change(t, at, to)
	f, err := openAbove(0, s.path, bbolt.Options{NoSync: true}, space)
	if errors.Is(err, ErrDamaged) {
		return true
	}
	must(t, err)
	defer f.Close()
	if !f.Unread() {
		t.Fatal("the whole file was read")
	}
	_, wrong := s.read(f)
	for i := 2; i < sampleKeys && wrong == nil; i += 50 {
		err := f.Update(space, func(tx machine.Tx) error {
			return errors.Join(tx.Delete(key(i)), tx.Put(key(i), []byte(s.want[string(key(i))])))
		})
		if !errors.Is(err, ErrDamaged) {
			wrong = err
		}
	}
	detected, later := s.read(f)
	if wrong = errors.Join(wrong, later); wrong != nil {
		t.Errorf("byte %d set to %d: %v", at, to, wrong)
	}
	return detected
}

func TestNoChangedByteOfALargeFileLeadsToAWrongResult(t *testing.T) {
	t.Parallel()
	s, random := newSample(t), rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 4))
	structural, detected, changes := s.structural(), 0, testmode.Size(80, 3000)
	for n := range changes {
		at := random.IntN(len(s.bytes))
		if n%2 == 0 {
			at = structural[random.IntN(len(structural))]
		}
		if s.useAsLarge(t, at, s.bytes[at]^byte(1+random.IntN(255))) {
			detected++
		}
	}
	t.Logf("%d changes: %d detected", changes, detected)
}

// The outdated pages of the sample have the same keys at the same offsets as the present ones.
func TestNoPointerOrOffsetOfALargeFileLeadsToAnOutdatedRecord(t *testing.T) {
	t.Parallel()
	s, size := newSample(t), os.Getpagesize()
	pages, pointers := len(s.bytes)/size, s.pointers()
	for page := range pages {
		for i := 0; i < len(pointers); i += testmode.Size(3, 1) {
			s.useAsLarge(t, pointers[i], byte(page))
		}
		for other := page + 1; other < pages && native.Uint16(s.bytes[page*size+8:]) == leafPage; other++ {
			if first := page*size + pageHeader; string(s.bytes[first:first+2*elementSize]) == string(s.bytes[other*size+pageHeader:][:2*elementSize]) {
				at := first + 5 // the second byte of the first record's offset
				s.useAsLarge(t, at, s.bytes[at]+byte((other-page)*size>>8))
			}
		}
	}
}

func TestAListOfFreePagesThatNamesAPageInUseIsDamage(t *testing.T) {
	t.Parallel()
	s, size := newSample(t), os.Getpagesize()
	meta, err := newestMeta(s.reader(), size)
	must(t, err)
	first := int(native.Uint64(meta[32:]))*size + pageHeader
	for page := range len(s.bytes)/size + 1 {
		if byte(page) != s.bytes[first] && !s.useAsLarge(t, first, byte(page)) {
			t.Errorf("page %d passes for free", page)
		}
	}
}

// Reads would be right, but a write would duplicate the leaf in its parent, or free a page in use.
func TestALeafWithAnotherFirstKeyOrMoreOverflowIsDamage(t *testing.T) {
	t.Parallel()
	s, size := newSample(t), os.Getpagesize()
	var branch int
	for _, at := range s.pointers() { // the present branch is the one where a change counts
		if s.useAsLarge(t, at, 0) {
			branch = at // its last pointer
		}
	}
	keyEnd := branch - 8 + int(native.Uint32(s.bytes[branch-8:])) + len(key(0)) - 1
	overflow := int(native.Uint64(s.bytes[branch:]))*size + 12
	if !s.useAsLarge(t, keyEnd, s.bytes[keyEnd]-1) || !s.useAsLarge(t, overflow, 1) {
		t.Error("a change went unnoticed")
	}
}

func TestOpeningALargeFileReadsOneLeaf(t *testing.T) {
	t.Parallel()
	s := newSample(t)
	file := &countedReads{ReaderAt: s.reader()}
	_, err := checkPages(file, int64(len(s.bytes)), os.Getpagesize(), true)
	if must(t, err); file.reads != 6 { // two meta pages, the free pages, the root, a branch and a leaf
		t.Errorf("got %d reads, want 6", file.reads)
	}
}

func (s *sample) reader() io.ReaderAt { return bytes.NewReader(s.bytes) }

type countedReads struct {
	io.ReaderAt
	reads int
}

func (c *countedReads) ReadAt(p []byte, at int64) (int, error) {
	c.reads++
	return c.ReaderAt.ReadAt(p, at)
}
