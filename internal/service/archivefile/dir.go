package archivefile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// Extension ends the name of an archive file.
const Extension = ".archive"

// unprovenDir holds the files that wait for their proof.
const unprovenDir = "unproven"

// Dir is a node's archive directory. Its methods are safe for concurrent use.
type Dir struct {
	path string

	writing sync.Mutex // one change of the files at a time

	mu     sync.Mutex
	staged map[uint64][]byte // segments whose entries are not stored yet
}

// At is the directory at a path, which is made with its first file.
func At(path string) *Dir { return &Dir{path: path, staged: map[uint64][]byte{}} }

func (d *Dir) file(number uint64, proven bool) string {
	name := fmt.Sprintf("%010d%s", number, Extension)
	if proven {
		return filepath.Join(d.path, name)
	}
	return filepath.Join(d.path, unprovenDir, name)
}

// Stage keeps an encoded segment readable that has just left the state. It returns what
// writes it to disk, which must succeed before the state without it is stored.
func (d *Dir) Stage(segment []byte) (write func() error) {
	number := archive.NumberOf(segment)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.staged[number] = segment
	return func() error {
		d.writing.Lock()
		defer d.writing.Unlock()
		if err := d.write(number, nil, segment); err != nil {
			return err
		}
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.staged, number)
		return nil
	}
}

func (d *Dir) write(number uint64, proof, segment []byte) error {
	text, err := encode(proof, segment)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(d.path, unprovenDir)); err != nil {
		err = errors.Join(disk.MkdirAll(filepath.Join(d.path, unprovenDir)), disk.SyncDir(d.path), disk.SyncDir(filepath.Dir(d.path)))
		if err != nil {
			return err
		}
	}
	return disk.Replace(d.file(number, len(proof) > 0), text)
}

// Add writes a segment that came from another node, without that node's proof.
func (d *Dir) Add(s *archive.Segment) error {
	d.writing.Lock()
	defer d.writing.Unlock()
	return d.write(s.Number, nil, s.Encode())
}

// Bytes reads a segment's file. It errs with [fs.ErrNotExist] if there is none.
func (d *Dir) Bytes(number uint64) ([]byte, error) {
	text, err := os.ReadFile(d.file(number, false)) // first, because a file moves from here to there
	if errors.Is(err, fs.ErrNotExist) {
		return os.ReadFile(d.file(number, true))
	}
	return text, err
}

// Piece reads up to n bytes of a segment's file from an offset. It errs as [Dir.Bytes] does.
func (d *Dir) Piece(number uint64, offset int64, n int) ([]byte, error) {
	f, err := os.Open(d.file(number, false))
	if errors.Is(err, fs.ErrNotExist) {
		f, err = os.Open(d.file(number, true))
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.NewSectionReader(f, offset, int64(n)))
}

// Has reports whether a segment has a file.
func (d *Dir) Has(number uint64) bool {
	exists := func(proven bool) bool { _, err := os.Stat(d.file(number, proven)); return err == nil }
	return exists(false) || exists(true)
}

// Load reads the segment that was logged, encoded. It errs with [fs.ErrNotExist], or
// refuses with bad_archive.
func (d *Dir) Load(logged archive.Archived) (segment []byte, err error) {
	d.mu.Lock()
	staged := d.staged[logged.Segment]
	d.mu.Unlock()
	if s, err := archive.DecodeSegment(staged); err == nil && logged.Matches(s) { // a reset may have revoked it
		return staged, nil
	}
	s, err := d.read(logged.Segment)
	if err != nil {
		return nil, err
	} else if !logged.Matches(s) {
		return nil, bad(errOtherSegment)
	}
	return s.Encode(), nil
}

func (d *Dir) read(number uint64) (*archive.Segment, error) {
	text, err := d.Bytes(number)
	if err != nil {
		return nil, err
	}
	f, err := Read(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	return f.Segment, nil
}

// Unproven lists the segments that wait for their proof, ascending.
func (d *Dir) Unproven() ([]uint64, error) { return numbersIn(filepath.Join(d.path, unprovenDir)) }

func numbersIn(dir string) (numbers []uint64, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		name, is := strings.CutSuffix(e.Name(), Extension)
		if n, err := strconv.ParseUint(name, 10, 64); is && err == nil {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return numbers, err
}

// Prove completes a segment's file with the proof of the event that logged it.
func (d *Dir) Prove(logged archive.Archived, proof []byte) error {
	d.writing.Lock()
	defer d.writing.Unlock()
	segment, err := d.Load(logged)
	if err == nil {
		err = d.write(logged.Segment, proof, segment)
	}
	if err != nil {
		return err
	}
	return disk.Remove(d.file(logged.Segment, false))
}

// Erase rewrites the files that hold texts which erasures cover, and deletes what
// interrupted writes have left. It stops at a file that it cannot read.
func (d *Dir) Erase(erasures []archive.Erasure) error {
	for _, dir := range []string{filepath.Join(d.path, unprovenDir), d.path} {
		entries, err := os.ReadDir(dir)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		for i := 0; i < len(entries) && err == nil; i++ {
			err = d.eraseIn(filepath.Join(dir, entries[i].Name()), erasures)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// EraseIn is [Dir.Erase] for one segment.
func (d *Dir) EraseIn(number uint64, erasures []archive.Erasure) error {
	for _, proven := range []bool{false, true} {
		if err := d.eraseIn(d.file(number, proven), erasures); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (d *Dir) eraseIn(path string, erasures []archive.Erasure) error {
	d.writing.Lock()
	defer d.writing.Unlock()
	if !strings.HasSuffix(path, Extension) {
		if strings.Contains(filepath.Base(path), Extension+".") {
			return os.RemoveAll(path)
		}
		return nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	f, err := Read(bytes.NewReader(text))
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if !f.Erase(erasures) {
		return nil
	}
	if text, err = f.Encode(); err != nil {
		return err
	}
	return disk.Replace(path, text)
}
