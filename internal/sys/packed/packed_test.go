package packed

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/checked"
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

func open(t testing.TB, path string) *File {
	f, err := Open(path, bbolt.Options{NoSync: true}, space)
	must(t, err)
	t.Cleanup(func() { _ = f.Close() })
	return f
}

func newFile(t testing.TB) *File { return open(t, filepath.Join(t.TempDir(), "db")) }

// model is what a space should hold.
type model map[string]string

func (m model) compare(t *testing.T, tx machine.Tx, from, to []byte) {
	t.Helper()
	var got []string
	must(t, tx.Range(from, to, func(k, v []byte) (bool, error) {
		if got = append(got, string(k)); string(v) != m[string(k)] {
			t.Fatalf("%q has a wrong value", k)
		}
		return true, nil
	}))
	want := slices.DeleteFunc(slices.Sorted(maps.Keys(m)), func(k string) bool { return k < string(from) || to != nil && k >= string(to) })
	if !slices.Equal(got, want) {
		t.Fatalf("from %q to %q: got %d keys, want %d", from, to, len(got), len(want))
	}
	v, err := tx.Get(from)
	if value, there := m[string(from)]; err != nil || string(v) != value || there != (v != nil) {
		t.Fatalf("%q is %.20q, %v; want %.20q", from, v, err, value)
	}
}

// keyOf spreads numbers over keys that begin and end with the lowest and the highest byte too.
func keyOf(n int) []byte {
	n = min(max(n, 0), 1023)
	return append([]byte{byte(n / 4)}, []string{"", "\x00", "\x00\x00", "\xff"}[n%4]...)
}

// run makes writes with keys at equal distances.
func (m model) run(t *testing.T, tx machine.Tx, random *rand.Rand) {
	at, step, deletions := random.IntN(1024), []int{1, 1, -1, 7, 0}[random.IntN(5)], random.IntN(3)
	for range random.IntN(250) {
		k := keyOf(at)
		if at += step; random.IntN(2) < deletions {
			delete(m, string(k))
			must(t, tx.Delete(k))
			continue
		}
		size := random.IntN(400)
		if random.IntN(40) == 0 {
			size = random.IntN(3 * blockSize)
		}
		m[string(k)] = string(bytes.Repeat([]byte{byte(random.Int())}, size))
		must(t, tx.Put(k, []byte(m[string(k)])))
	}
}

func TestAnyWritesReadBackAsFromAMap(t *testing.T) {
	t.Parallel()
	path, random, want := filepath.Join(t.TempDir(), "db"), rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 1)), model{}
	f, dropped := open(t, path), errors.New("dropped")
	for round := range testmode.Size(120, 3000) {
		next := maps.Clone(want)
		err := f.Update(space, func(tx machine.Tx) error {
			for range 1 + random.IntN(3) {
				if next.run(t, tx, random); random.IntN(2) == 0 {
					next.compare(t, tx, keyOf(random.IntN(1024)), keyOf(random.IntN(1024)))
				}
			}
			return []error{nil, nil, nil, dropped}[random.IntN(4)]
		})
		if err != dropped {
			must(t, err)
			want = next
		}
		if round%20 == 0 {
			must(t, f.Close())
			f = open(t, path)
		}
		for _, from := range [][]byte{keyOf(random.IntN(1024)), keyOf(random.IntN(1024)), nil} {
			must(t, f.View(space, func(tx machine.Tx) error { want.compare(t, tx, from, nil); return nil }))
		}
	}
}

func TestTheLargestKeyAndValueFit(t *testing.T) {
	t.Parallel()
	f, key := newFile(t), bytes.Repeat([]byte{0xff}, MaxKey)
	want := model{string(key): string(make([]byte, testmode.Size(1<<20, MaxValue))), "a": ""}
	must(t, f.Update(space, func(tx machine.Tx) error {
		if tx.Put(nil, nil) == nil || tx.Put(append(key, 0), nil) == nil {
			t.Error("an impossible key was accepted")
		}
		return errors.Join(tx.Put([]byte("a"), nil), tx.Put(key, []byte(want[string(key)])))
	}))
	must(t, f.View(space, func(tx machine.Tx) error {
		if want.compare(t, tx, []byte("a"), nil); tx.Put(key, nil) == nil || tx.Delete(key) == nil {
			t.Error("a reader has written")
		}
		return nil
	}))
}

// blocksWritten counts the blocks that a transaction stores.
func blocksWritten(t *testing.T, f *File, do func(machine.Tx) error) uint64 {
	before := f.stamp
	must(t, f.Update(space, do))
	return f.stamp - before
}

func TestAWriteStoresOnlyTheBlocksThatItChanges(t *testing.T) {
	t.Parallel()
	f := newFile(t)
	if n := blocksWritten(t, f, func(tx machine.Tx) (err error) {
		for i := range 1000 {
			err = errors.Join(err, tx.Put(fmt.Appendf(nil, "a%04d", i), make([]byte, blockSize/100)))
		}
		return errors.Join(err, tx.Put([]byte("large"), make([]byte, 2*blockSize)), tx.Put([]byte("z"), nil))
	}); n < 10 || n > 14 {
		t.Errorf("got %d blocks, want about 13", n)
	}
	for _, key := range []string{"a0500x", "b", "m", "zz"} {
		if n := blocksWritten(t, f, func(tx machine.Tx) error { return tx.Delete([]byte(key)) }); n != 0 {
			t.Errorf("deleting the absent key %s stores %d blocks", key, n)
		}
		if n := blocksWritten(t, f, func(tx machine.Tx) error { return tx.Put([]byte(key), nil) }); n != 1 {
			t.Errorf("inserting %s stores %d blocks, want 1", key, n)
		}
	}
}

func TestAReaderSeesEveryCommitThatHasEnded(t *testing.T) {
	t.Parallel()
	f, key := newFile(t), []byte("n")
	read := func() (n int) {
		if err := f.View(space, func(tx machine.Tx) error {
			v, err := tx.Get(key)
			n, _ = strconv.Atoi(string(v))
			return err
		}); err != nil {
			t.Error(err)
		}
		return n
	}
	write := func(n int) {
		must(t, f.Update(space, func(tx machine.Tx) error { return tx.Put(key, []byte(strconv.Itoa(n))) }))
	}
	const last = 300
	var others sync.WaitGroup
	defer others.Wait()
	defer write(last)
	for range 2 {
		others.Go(func() {
			for range 20 * last {
				read()
			}
		})
	}
	for n := 1; n < last; n++ {
		if write(n); read() != n {
			t.Fatalf("a reader misses commit %d", n)
		}
	}
}

func TestATransactionThatOverlapsACommitIsNotReused(t *testing.T) {
	t.Parallel()
	f := newFile(t)
	tx, commits := f.takeIdle(space)
	if f.beforeCommit(); f.keepIdle(tx, commits) {
		t.Error("it was kept during the commit")
	}
	if f.afterCommit(); f.keepIdle(tx, commits) {
		t.Error("it was kept after the commit")
	}
	f.idle = nil
}

func TestRepeatedReadsAllocateNothing(t *testing.T) {
	f, present, absent := newFile(t), []byte("a"), []byte("b")
	must(t, f.Update(space, func(tx machine.Tx) error { return tx.Put(present, present) }))
	read := func(tx machine.Tx) error {
		_, _ = tx.Get(absent)
		_, err := tx.Get(present)
		return err
	}
	if n := testing.AllocsPerRun(100, func() { must(t, f.View(space, read)) }); n > 0 {
		t.Errorf("got %v allocations, want none", n)
	}
}

func TestARecordThatIsNoBlockIsDamage(t *testing.T) {
	t.Parallel()
	f := newFile(t)
	must(t, f.Records.Update(space, func(tx machine.Tx) error { return tx.Put([]byte("z"), []byte("not a block at all")) }))
	err := f.View(space, func(tx machine.Tx) error { _, _ = tx.Get([]byte("a")); return nil })
	if !errors.Is(err, checked.ErrDamaged) {
		t.Errorf("got %v, want damage", err)
	}
}

func TestTheCacheIsBoundedAndKeepsWhatIsRead(t *testing.T) {
	t.Parallel()
	var c cache
	b := &block{data: make([]byte, blockSize)}
	for stamp := range uint64(4 * cacheBytes / blockSize) {
		if c.put(stamp, b); c.get(0) != b {
			t.Fatalf("the block in use is lost after %d others", stamp)
		}
	}
	if n := len(c.newer) + len(c.older); n > cacheBytes/blockSize {
		t.Errorf("it holds %d blocks", n)
	}
}

func FuzzDecodeBlock(f *testing.F) {
	f.Add([]byte("\x01\x02kvv\x01\x00l"))
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, record := range [][]byte{text, encode(nil, 1, text)} {
			var b block
			if b.decode(record) == nil {
				for i := range b.len() {
					b.pair(i) // any verdict, but no panic
				}
			}
		}
	})
}

func TestAReaderLoadsAKnownBlockAgainOnceTheCacheHasDroppedIt(t *testing.T) {
	t.Parallel()
	f := newFile(t)
	must(t, f.Update(space, func(tx machine.Tx) error { return tx.Put([]byte("k"), []byte("v")) }))
	tx, err := f.Begin(space, false)
	must(t, err)
	defer tx.Rollback()
	for range 2 {
		if v, err := tx.Get([]byte("k")); err != nil || string(v) != "v" || len(tx.known) != 1 {
			t.Fatalf("read %q, %v, with %d known spans", v, err, len(tx.known))
		}
		f.cache = cache{}
	}
}
