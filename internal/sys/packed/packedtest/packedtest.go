// Package packedtest finds a text in a database file, so that a test can damage it.
package packedtest

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/packed"
)

// Offsets lists a position in each compressed block of a bbolt file that holds a text.
func Offsets(t testing.TB, file []byte, text string) (offsets []int) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "copy") // the original may be locked
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	const trailer = 8 // of package checked
	find := func(_, record []byte) error {
		if len(record) < trailer || !packed.Contains(record[:len(record)-trailer], []byte(text)) {
			return nil
		}
		for from := 0; ; { // outdated pages may have it too
			at := bytes.Index(file[from:], record)
			if at < 0 {
				return nil
			}
			from += at + len(record)
			offsets = append(offsets, from-len(record)/2)
		}
	}
	err = db.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(_ []byte, b *bbolt.Bucket) error {
			if b == nil {
				return nil
			}
			return b.ForEach(find)
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	return offsets
}
