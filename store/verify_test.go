package store

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/packed/packedtest"
	"github.com/deliberd/deliberd/machine"
)

func TestADamagedFileIsAnErrorAndNoPanic(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	err = s.Update(func(tx machine.Tx) (err error) {
		for i := range 1000 {
			err = errors.Join(err, tx.Put(fmt.Appendf(nil, "key-%04d", i), fmt.Appendf(nil, "%x", sha256.Sum256([]byte{byte(i)}))))
		}
		return err
	})
	path := filepath.Join(dir, stateName)
	if err := errors.Join(err, s.Close(), Verify(path)); err != nil {
		t.Fatal(err)
	}
	sound, _ := os.ReadFile(path)
	sound = sound[:min(len(sound), 1<<20)] // the rest is room to grow
	key := packedtest.Offsets(t, sound, "key-0500")[0]
	page := key - key%(16<<10)
	flipped := func(at int) []byte { return slices.Concat(sound[:at], []byte{sound[at] ^ 0x40}, sound[at+1:]) }
	for what, content := range map[string][]byte{
		"a torn tail": sound[:key], "a page's number": flipped(page), "a block": flipped(key), "a key's place": flipped(page + 23), "no database": bytes.Repeat([]byte("x"), 1<<17),
	} {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(dir); !errors.Is(err, ErrDamaged) {
			t.Fatalf("%s: %v", what, err)
		}
	}
}
