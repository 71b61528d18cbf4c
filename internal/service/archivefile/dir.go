package archivefile

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/membership"
)

// Extension ends the name of an archive file.
const Extension = ".archive"

// The directories in a node's data directory.
const (
	DirName   = "archive"       // may be a link to another disk
	SpoolName = "archive-spool" // holds files until they have their proof and that disk takes them
)

// UnprovenDir is where releases up to 0.5.0 may have left files without a proof, in the archive directory.
const UnprovenDir = "unproven"

// patience is how long the archive disk may take for one operation.
const patience = 10 * time.Second

// Name is the name of a segment's file in the cluster of a genesis. After the number comes a
// hash of the cluster that archived it and of its root, so that no two histories share a name.
func Name(g membership.Genesis, logged retention.Logged) string {
	cluster := g.Hash()
	if i := slices.IndexFunc(g.Restores, func(r membership.Restore) bool { return logged.Seq <= r.Seq }); i >= 0 {
		cluster = g.Restores[i].Cluster
	}
	sum := sha256.Sum256(append([]byte(cluster), logged.Root...))
	return fmt.Sprintf("%010d-%x%s", logged.Segment, sum[:8], Extension)
}

// PlainName is the name of a file in the spool. Stored archive directories can have such names too.
func PlainName(number uint64) string { return fmt.Sprintf("%010d%s", number, Extension) }

// GenesisName is the name under which an archive directory holds the genesis of an earlier cluster.
func GenesisName(cluster string) string { return fmt.Sprintf("genesis-%.16s.json", cluster) }

// Dir is a node's archive files. Its methods are safe for concurrent use. Those that take
// erasures want all that are attested, and apply them to each file that they meet.
type Dir struct {
	genesis        membership.Genesis
	spool, archive *folder

	staged keyed.Map[uint64, []byte] // by number, the encoded segments whose entries are not stored yet
}

// In is the archive of a data directory. Its directories are made with their first files.
func In(data string, g membership.Genesis) *Dir {
	return &Dir{
		genesis: g,
		spool:   &folder{path: filepath.Join(data, SpoolName), known: map[string]examined{}},
		archive: &folder{path: filepath.Join(data, DirName), known: map[string]examined{}, patience: patience},
	}
}

// Stage keeps an encoded segment readable that has just left the state. It returns what
// writes it to the spool, which must succeed before the state without it is stored.
func (d *Dir) Stage(segment []byte) (write func() error) {
	d.staged.Store(archive.NumberOf(segment), segment)
	return func() error {
		err := d.Spool(segment)
		if err == nil {
			d.staged.Delete(archive.NumberOf(segment))
		}
		return err
	}
}

// Spool writes an encoded segment that has no proof yet. It does not depend on the archive disk.
func (d *Dir) Spool(segment []byte) error {
	text, err := encode(nil, segment)
	if err != nil {
		return err
	}
	d.spool.mu.Lock()
	defer d.spool.mu.Unlock()
	return d.spool.write(PlainName(archive.NumberOf(segment)), text)
}

// Spooled reports whether a segment has not reached the archive directory yet.
func (d *Dir) Spooled(logged retention.Logged) bool {
	_, staged := d.staged.Load(logged.Segment) // first, because it moves from here to the spool
	return staged || d.spool.examine(PlainName(logged.Segment), nil).key == logged.Key()
}

// find calls use with the file that holds a logged segment, whatever its name. It errs with
// [fs.ErrNotExist] only if the archive disk is there and has no such file, sound or damaged.
func (d *Dir) find(logged retention.Logged, erasures []archive.Erasure, use func(f *folder, name string) error) (failure error) {
	try := func(f *folder, names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool {
			e := f.examine(name, erasures)
			if e.key == logged.Key() {
				if e.err = use(f, name); e.err == nil {
					return true
				}
				f.forget(name) // it may be damaged in place, which the next sweep then finds
			}
			if !errors.Is(e.err, fs.ErrNotExist) {
				failure = cmp.Or(failure, e.err)
			}
			return false
		})
	}
	plain := PlainName(logged.Segment)
	if try(d.spool, plain) || // first, because a file moves from here to there
		try(d.archive, filepath.Join(UnprovenDir, plain), Name(d.genesis, logged), plain) ||
		try(d.archive, d.archive.holding(logged.Key())...) {
		return nil
	}
	return cmp.Or(failure, d.archive.reach(), fs.ErrNotExist)
}

// Load reads the file of a logged segment, without erased text. It errs with [fs.ErrNotExist],
// with bad_archive, or as the disk does.
func (d *Dir) Load(logged retention.Logged, erasures []archive.Erasure) (file *File, err error) {
	if staged, ok := d.staged.Load(logged.Segment); ok {
		if s, err := archive.DecodeSegment(staged); err == nil && logged.Matches(s) { // a reset may have revoked it
			file = &File{Segment: s}
		}
	}
	if file == nil {
		err = d.find(logged, erasures, func(f *folder, name string) (err error) {
			if file, err = f.read(name); err == nil && !logged.Matches(file.Segment) {
				return bad(errOtherSegment)
			}
			return err
		})
	}
	if err != nil {
		return nil, err
	}
	file.Erase(erasures) // the disk may have refused the cleaned file
	return file, nil
}

// Piece reads up to n bytes of a segment's file from an offset. It errs as [Dir.Load] does.
func (d *Dir) Piece(logged retention.Logged, erasures []archive.Erasure, offset int64, n int) (piece []byte, err error) {
	err = d.find(logged, erasures, func(f *folder, name string) (err error) {
		piece, err = bounded(f, func() ([]byte, error) {
			file, err := os.Open(filepath.Join(f.path, name))
			if err != nil {
				return nil, err
			}
			defer file.Close()
			return io.ReadAll(io.NewSectionReader(file, offset, int64(n)))
		})
		return err
	})
	return piece, err
}

// Keep writes a logged segment's file to the archive directory, unless it is there, and
// deletes the copy that waited for this. It replaces no sound file.
func (d *Dir) Keep(logged retention.Logged, file *File) (err error) {
	name, plain := Name(d.genesis, logged), PlainName(logged.Segment)
	switch d.archive.examine(name, nil).key {
	case logged.Key():
	case "":
		d.archive.mu.Lock()
		err = d.archive.put(name, file)
		d.archive.mu.Unlock()
	default:
		err = fmt.Errorf("%s holds another segment; rename it", filepath.Join(d.archive.path, name))
	}
	for _, waited := range []string{filepath.Join(UnprovenDir, plain), plain} {
		if e := d.archive.examine(waited, nil); err == nil && e.key == logged.Key() && (!e.proven || waited != plain) {
			err = d.archive.remove(waited)
		}
	}
	if err != nil {
		return err
	}
	return d.spool.remove(plain)
}

// Prepare makes the archive directory, and tests that it takes files. A restored cluster leaves
// its first genesis there, with which the files of earlier releases verify.
func (d *Dir) Prepare(origin membership.Genesis) error {
	const probe = ".probe"
	d.archive.mu.Lock()
	err := d.archive.write(probe, []byte("\n"))
	if err == nil && len(d.genesis.Restores) > 0 {
		err = d.archive.write(GenesisName(origin.Hash()), origin.Encode())
	}
	d.archive.mu.Unlock()
	return cmp.Or(err, d.archive.remove(probe))
}
