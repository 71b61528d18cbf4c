package dumps

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/checked"
	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/store"
)

// Dumps are seldom read, so they are checked regularly to find damage before a peer needs them.

// Scrub checks the dumps, at once and then again and again, and deletes a damaged one.
// Nothing is read from a dump here, and whoever fetches one checks its signatures.
func (d *Set) Scrub() {
	pass := func() error {
		d.mu.Lock()
		list := slices.Clone(d.list)
		d.mu.Unlock()
		for _, one := range list {
			if err := d.Verify(one); err != nil && d.Tasks.Ctx.Err() == nil {
				d.drop(one, err)
			}
		}
		return nil
	}
	_ = errors.Join(pass(), checked.Repeat(d.Tasks.Ctx, checked.ScrubRest, pass)) // until the Path is closed
}

// Verify checks a dump's file against the hash in its name.
func (d *Set) Verify(one Dump) error {
	f, err := d.Read(one)
	if err != nil {
		return nil // a newer one has replaced it, or descriptors are short
	}
	defer f.Close()
	return ReadStream(f, func(state io.Reader, size int64) error {
		var pace checked.Pace
		counted := &countingWriter{Writer: io.Discard}
		sum, err := store.ReadStream(io.TeeReader(state, counted), func(k, v []byte) error {
			return pace.Wait(d.Tasks.Ctx, len(k)+len(v))
		})
		if err == nil && (sum != one.sum || int64(counted.n) != size) {
			err = fmt.Errorf("its hash is %x after %d of %d bytes", sum, counted.n, size)
		}
		return err
	})
}

func (d *Set) drop(one Dump, why error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	path := filepath.Join(d.Dir, one.Name())
	d.list = slices.DeleteFunc(d.list, func(other Dump) bool { return other == one })
	d.Log.Error("a signed snapshot is damaged and is deleted: other nodes serve it", "file", path, "err",
		errors.Join(why, files.Remove(path)))
}
