package archivefile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// MovedFile is in the archive directory, and lists the files that may be absent: numbers and
// ranges such as 1-120, separated by white space or commas.
const MovedFile = "moved"

// Moved is the text of [MovedFile], as ranges.
type Moved [][2]uint64

// parseMoved skips what is no number or range, so that it excuses no file.
func parseMoved(raw []byte) (m Moved) {
	file, _ := input.Decode(MovedFile, raw)
	for word := range strings.FieldsSeq(strings.ReplaceAll(string(file.Text), ",", " ")) {
		first, last, isRange := strings.Cut(word, "-")
		if !isRange {
			last = first
		}
		from, notFrom := strconv.ParseUint(first, 10, 64)
		to, notTo := strconv.ParseUint(last, 10, 64)
		if notFrom == nil && notTo == nil {
			m = append(m, [2]uint64{from, to})
		}
	}
	return m
}

// Has reports whether a file may be absent.
func (m Moved) Has(number uint64) bool {
	return slices.ContainsFunc(m, func(r [2]uint64) bool { return r[0] <= number && number <= r[1] })
}

// Survey is what a sweep has found.
type Survey struct {
	// Waiting has the [archive.Archived.Key] of each segment that has a file, and is true if that
	// has yet to move to the archive directory.
	Waiting map[string]bool
	Staged  []uint64 // segments that are still in memory
	Moved   Moved
	Exists  bool // the archive directory

	Unreachable error // why the archive directory cannot be listed
	Unreadable  error // the first file that is damaged, and so may hold erased text
	Unclean     error // the first file that holds erased text and cannot be rewritten
}

// Err is nil if no file holds erased text.
func (s Survey) Err() error { return errors.Join(s.Unreachable, s.Unreadable, s.Unclean) }

// Sweep removes erased text from all files, also from those of other histories, and deletes what
// interrupted writes have left. It reads only files that are new to it, unless erasures has grown.
func (d *Dir) Sweep(ctx context.Context, erasures []archive.Erasure) Survey {
	s := Survey{Waiting: map[string]bool{}}
	s.Staged = d.staged.Keys() // first, because a segment moves from here to the spool
	all := func(string, examined) bool { return true }
	copiedFromSpool := func(name string, e examined) bool { return !e.proven && len(name) == len(PlainName(0)) }
	s.Unreachable = cmp.Or(
		s.visit(ctx, d.spool, "", all, erasures),
		s.visit(ctx, d.archive, UnprovenDir, all, erasures),
		s.visit(ctx, d.archive, "", copiedFromSpool, erasures),
	)
	s.Exists = d.archive.do(func() error { _, err := os.Stat(d.archive.path); return err }) == nil
	moved, _ := bounded(d.archive, func() ([]byte, error) { return os.ReadFile(filepath.Join(d.archive.path, MovedFile)) })
	s.Moved = parseMoved(moved)
	return s
}

// visit examines the files of a directory. waits says which of them have yet to move.
func (s *Survey) visit(ctx context.Context, f *folder, sub string, waits func(string, examined) bool, erasures []archive.Erasure) error {
	listed := time.Now()
	names, err := f.list(sub)
	if err == nil {
		f.forgetAbsent(sub, names, listed)
	}
	for _, name := range names {
		if ctx.Err() != nil {
			return ctx.Err()
		} else if strings.HasSuffix(name, Extension+".new") {
			s.Unclean = cmp.Or(s.Unclean, f.remove(name))
			continue
		} else if !strings.Contains(name, Extension) {
			continue
		}
		switch e := f.examine(name, erasures); {
		case e.key != "":
			s.Waiting[e.key] = s.Waiting[e.key] || waits(name, e)
			if e.err != nil && s.Unclean == nil {
				s.Unclean = fmt.Errorf("erased text remains in %w", e.err)
			}
		case !errors.Is(e.err, fs.ErrNotExist) && strings.HasSuffix(name, Extension):
			s.Unreadable = cmp.Or(s.Unreadable, e.err)
		}
	}
	return cmp.Or(err, f.reach())
}
