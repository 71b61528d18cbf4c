package checked

import (
	"bytes"
	"errors"
	"math"
	"os"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/deliberd/deliberd/machine"
)

// lockWait bounds the wait for a file that another process holds.
const lockWait = 200 * time.Millisecond

// inspect runs do on a file that exists and that nobody has open for writing.
func inspect(path string, do func(f *File, size int64) error) (err error) {
	info, err := os.Stat(path)
	if err != nil || info.Size() == 0 {
		return nil
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if why := recover(); why != nil {
			err = damaged(path, why)
		}
	}()
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: lockWait})
	if errors.Is(err, bolterrors.ErrTimeout) || errors.As(err, new(syscall.Errno)) {
		return nil // no damage: whoever opens it next is told why
	} else if err != nil {
		return damaged(path, err)
	}
	defer db.Close()
	return do(&File{DB: db, path: path}, info.Size())
}

// Verify checks the structure of a bbolt file and, if it has checksums, every record.
// It passes a file that is missing or in use.
func Verify(path string) error {
	_, err := verify(path, math.MaxInt64)
	return err
}

// verify leaves the leaves of a file unread if it has checksums and more than limit bytes.
func verify(path string, limit int64) (unread bool, err error) {
	err = inspect(path, func(f *File, size int64) error {
		raw, err := os.Open(path)
		if err != nil {
			return err
		}
		defer raw.Close()
		check := func(skipLeaves bool) (err error) {
			if unread, err = checkPages(raw, size, f.Info().PageSize, skipLeaves); err == nil || errors.As(err, new(*os.PathError)) {
				return err
			}
			return damaged(path, err)
		}
		if err := check(size > limit); err != nil {
			return err
		}
		spaces, plain, err := f.spaces()
		if err == nil && plain && unread {
			return check(false)
		}
		for _, name := range spaces {
			if err == nil && !plain && !unread {
				err = f.View(name, func(tx machine.Tx) error { return tx.(*Tx).verify() })
			}
		}
		return err
	})
	return unread, err
}

// Walk verifies a file like [Verify], and passes each record of the given spaces to do.
// The file must have them all, unless it is new.
func Walk(path string, spaces []string, do func(space string, k, v []byte) error) error {
	if err := Verify(path); err != nil {
		return err
	}
	return inspect(path, func(f *File, _ int64) error {
		var id int
		err := f.DB.View(func(tx *bbolt.Tx) error { id = tx.ID(); return nil })
		if err != nil || id < firstTransaction {
			return err
		}
		for _, space := range spaces {
			err := f.View(space, func(tx machine.Tx) error {
				return tx.Range(nil, nil, func(k, v []byte) (bool, error) { return true, do(space, k, v) })
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// spaces lists what the root bucket names.
func (f *File) spaces() (names []string, plain bool, err error) {
	err = f.DB.View(func(tx *bbolt.Tx) error {
		plain = isPlain(tx)
		return root(tx).ForEach(func(k, _ []byte) error {
			name := strings.TrimSuffix(string(k), suffix)
			if len(names) == 0 || names[len(names)-1] != name {
				names = append(names, name)
			}
			return nil
		})
	})
	return names, plain, err
}

// isPlain reports whether the root has neither a head nor a bucket with checksums.
func isPlain(tx *bbolt.Tx) bool {
	c := tx.Cursor()
	for k, v := c.First(); k != nil; k, v = c.Next() {
		if v != nil || bytes.HasSuffix(k, []byte(suffix)) {
			return false
		}
	}
	return true
}

func (t *Tx) verify() error {
	var total uint64
	s := scan{t: t, c: t.cursor}
	for ; ; total += s.at.rec.weight() {
		if k, _, err := s.next(); err != nil {
			return err
		} else if k == nil {
			break
		}
	}
	if total != t.head.total {
		return t.fail("some of its records are out of date")
	}
	return nil
}
