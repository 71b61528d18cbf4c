package store

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime/debug"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/deliberd/deliberd/internal/resident"
)

// ErrDamaged is a bbolt file whose structure is broken.
var ErrDamaged = errors.New("damaged")

// Verify walks all keys of a bbolt file, if it exists and nobody has it open, and errs
// with [ErrDamaged]. bbolt does the same on opening, but panics in a goroutine of its
// own. Values have no checksum: a changed one shows when the node computes another log.
func Verify(path string) (err error) {
	info, err := os.Stat(path)
	if err != nil || info.Size() == 0 {
		return nil
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if why := recover(); why != nil {
			err = fmt.Errorf("%.200s", fmt.Sprint(why))
		}
		if err != nil {
			err = fmt.Errorf("%s is %w: %v", path, ErrDamaged, err)
		}
	}()
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: lockWait})
	if errors.Is(err, bolterrors.ErrInvalid) || errors.Is(err, bolterrors.ErrChecksum) {
		return err
	} else if err != nil {
		return nil // no damage: whoever opens it next is told why
	}
	defer db.Close()
	return db.View(func(tx *bbolt.Tx) error {
		if tx.Size() > info.Size() {
			return fmt.Errorf("it ends after %d of %d bytes", info.Size(), tx.Size())
		}
		return tx.ForEach(func(name []byte, _ *bbolt.Bucket) error { return ascending(newTx(tx, name, new(resident.Gauge))) })
	})
}

func ascending(t boltTx) error {
	var last []byte
	return t.Range(nil, nil, func(key, value []byte) (bool, error) {
		if bytes.Compare(last, key) >= 0 || len(key) > MaxKey || len(value) > MaxValue {
			return false, errors.New("a key is out of order, or of an impossible size")
		}
		last = key
		return true, nil
	})
}
