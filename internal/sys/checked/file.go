package checked

import (
	"errors"
	"fmt"
	"runtime/debug"
	"sync/atomic"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/limits"
	"github.com/deliberd/deliberd/machine"
)

// ErrDamaged is a file that does not hold what was written to it.
var ErrDamaged = errors.New("damaged")

func damaged(path string, why any) error {
	return fmt.Errorf("%s is %w: %.200s", path, ErrDamaged, fmt.Sprint(why))
}

// File is an open bbolt file.
type File struct {
	*bbolt.DB
	path      string
	gauge     limits.Gauge
	committed atomic.Int64 // id of the last transaction
	unread    bool
	arena     arena // only the one write transaction uses it

	prefetched [4096]atomic.Uint64 // ids of pages
}

// verifiedAtOpen is the size up to which [Open] verifies a whole file.
const verifiedAtOpen = 64 << 20

// Open opens a file, or creates it with the given spaces. It verifies all of a small
// file, and only the branch pages and the list of free pages of a large one. Without that
// list (NoFreelistSync) both this package and bbolt read every page.
func Open(path string, options bbolt.Options, spaces ...string) (*File, error) {
	return openAbove(verifiedAtOpen, path, options, spaces...)
}

func openAbove(limit int64, path string, options bbolt.Options, spaces ...string) (*File, error) {
	unread, err := verify(path, limit)
	if err != nil {
		return nil, err
	}
	options.FreelistType = bbolt.FreelistMapType
	db, err := bbolt.Open(path, 0o600, &options)
	if err != nil {
		return nil, fmt.Errorf("opening %s: %w", path, err)
	}
	f := &File{DB: db, path: path, unread: unread}
	if err := f.prepare(spaces); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return f, nil
}

// Unread reports whether [Open] has left the records to their readers and to [Scrub].
func (f *File) Unread() bool { return f.unread }

// firstTransaction is the id of the transaction that creates a file's buckets. A later
// file without buckets has lost them.
const firstTransaction = 2

// prepare creates the spaces in a new file, and finds them in any other.
func (f *File) prepare(spaces []string) error {
	err := f.DB.Update(func(tx *bbolt.Tx) error {
		f.committed.Store(int64(tx.ID()))
		if first, _ := tx.Cursor().First(); first != nil || tx.ID() > firstTransaction {
			return nil
		}
		for _, name := range spaces {
			_, err := tx.CreateBucket([]byte(name + suffix))
			if err := errors.Join(err, root(tx).Put([]byte(name), head{}.encode())); err != nil {
				return err
			}
		}
		return nil
	})
	for _, name := range spaces {
		if err == nil {
			err = f.View(name, func(machine.Tx) error { return nil })
		}
	}
	return err
}

func root(tx *bbolt.Tx) *bbolt.Bucket { return tx.Cursor().Bucket() }

// Begin starts a transaction on one space. The caller ends it with Commit or Rollback.
func (f *File) Begin(space string, writable bool) (*Tx, error) {
	t := &Tx{file: f, space: space}
	if err := t.begin(writable); err != nil {
		t.Rollback()
		return nil, err
	}
	return t, nil
}

// View runs do on one moment of a space.
func (f *File) View(space string, do func(machine.Tx) error) error {
	t, err := f.Begin(space, false)
	if err != nil {
		return err
	}
	defer t.Rollback()
	return t.Do(do)
}

// Update runs do in one transaction, and commits unless do fails or has met damage.
func (f *File) Update(space string, do func(machine.Tx) error) error {
	t, err := f.Begin(space, true)
	if err != nil {
		return err
	}
	defer t.Rollback()
	if err := t.Do(do); err != nil {
		return err
	}
	return t.Commit()
}

func (t *Tx) begin(writable bool) (err error) {
	defer t.guard(&err, debug.SetPanicOnFault(true))
	committed := t.file.committed.Load()
	if t.tx, err = t.file.DB.Begin(writable); err != nil {
		return err
	}
	if writable {
		committed++
		t.file.arena.reset()
	}
	if int64(t.tx.ID()) < committed { // bbolt falls back to the older meta page
		return t.fail("its last transaction is lost")
	}
	return t.enter()
}

// Sibling is another space in the same transaction. Do, Commit and Rollback of t cover it.
func (t *Tx) Sibling(space string) (_ *Tx, err error) {
	defer t.guard(&err, debug.SetPanicOnFault(true))
	s := &Tx{file: t.file, space: space, tx: t.tx, parent: t}
	t.siblings = append(t.siblings, s)
	return s, s.enter()
}

// enter finds the transaction's space.
func (t *Tx) enter() error {
	if t.b = t.tx.Bucket([]byte(t.space + suffix)); t.b != nil {
		var ok bool
		if t.head, ok = decodeHead(root(t.tx).Get([]byte(t.space))); !ok {
			return t.fail("the head of " + t.space + " fails its checksum")
		}
	} else if t.b, t.plain = t.tx.Bucket([]byte(t.space)), true; t.b == nil || !isPlain(t.tx) {
		return t.fail(t.space + " is missing")
	}
	t.b.FillPercent, t.cursor = fill, t.b.Cursor()
	t.findMapping()
	return nil
}

// Do runs do in the transaction. It reports damage even if do has ignored it.
func (t *Tx) Do(do func(machine.Tx) error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		why := recover()
		if _, fault := why.(interface{ Addr() uintptr }); fault { // in a value that do was given
			_ = t.fail(why) // returned below
		} else if why != nil {
			panic(why)
		}
		if t.damage != nil {
			err = t.damage
		}
	}()
	return do(t)
}

// Commit makes the writes durable.
func (t *Tx) Commit() (err error) {
	defer t.guard(&err, debug.SetPanicOnFault(true))
	if t.damage != nil {
		return t.damage
	}
	for _, s := range append(t.siblings, t) {
		if s.plain {
			continue
		}
		if err := root(t.tx).Put([]byte(s.space), s.head.encode()); err != nil {
			return err
		}
	}
	defer disk.Begin(t.file.path)()
	id := t.tx.ID()
	if err := t.tx.Commit(); err != nil {
		return err
	}
	t.file.committed.Store(int64(id))
	return nil
}

// Rollback ends the transaction, if it has not ended.
func (t *Tx) Rollback() {
	if t.tx != nil {
		_ = t.tx.Rollback() // fails only if it has
	}
}

// Size is the size of the file as the transaction sees it.
func (t *Tx) Size() int64 { return t.tx.Size() }

// guard, when deferred, turns a panic of bbolt or a fault in its mapping into damage.
func (t *Tx) guard(err *error, panicOnFault bool) {
	debug.SetPanicOnFault(panicOnFault)
	if why := recover(); why != nil {
		*err = t.fail(why)
	}
}

// Fail records damage that a higher layer has found in a record, and returns it.
func (t *Tx) Fail(why error) error { return t.fail(why) }

func (t *Tx) fail(why any) error {
	if t.parent != nil {
		return t.parent.fail(why)
	}
	if t.damage == nil {
		t.damage = damaged(t.file.path, why)
	}
	return t.damage
}

// Damaged reports whether the transaction has met damage.
func (t *Tx) Damaged() bool { return t.damage != nil }
