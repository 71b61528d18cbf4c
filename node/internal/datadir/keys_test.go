// A crash must not leave half an identity.

package datadir

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/disk/disktest"
)

func TestACrashLeavesANodesKeysWholeOrNone(t *testing.T) {
	for _, loss := range disktest.Losses {
		kept := 0
		for crashed, changes := true, 0; crashed; changes++ {
			d := disktest.New(t)
			d.CrashAfter(changes)
			made, err := EnsureKeys(d.Dir(), rand.Reader)
			crashed = d.Crashed()
			if crashed != (err != nil) {
				t.Fatalf("after %d changes: %v", changes, err)
			}
			d.Restart(loss)
			found, err := LoadKeys(d.Dir())
			whole := err == nil
			switch {
			case whole:
				kept++
			case !crashed || !errors.Is(err, fs.ErrNotExist):
				t.Errorf("%s, after %d changes: %v", loss, changes, err)
			}
			again, err := EnsureKeys(d.Dir(), rand.Reader)
			if err != nil || !crashed && again.ID() != made.ID() || whole && again.ID() != found.ID() {
				t.Errorf("%s, after %d changes: the keys of %s, were %s (%v)", loss, changes, again.ID(), found.ID(), err)
			}
		}
		if kept == 0 {
			t.Errorf("%s: no keys were ever kept", loss)
		}
	}
}
