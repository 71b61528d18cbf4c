// Package packdir reads the directory of a Discipline Pack, and creates a new one.
package packdir

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"

	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// Load reads and checks the pack in a directory. The error is [pack.Problems], or an
// [*fs.PathError] if the directory cannot be read.
func Load(dir string) (*pack.Source, error) {
	files, err := Read(dir)
	if err != nil {
		return nil, err
	}
	return pack.Load(files)
}

// maxEntries bounds the walk through a directory that holds mostly directories.
const maxEntries = 20 * pack.MaxFiles

// Read reads each file once. It follows no link, leaves out .git, and stops when the
// directory is larger than a pack can be; [pack.Load] reports links and sizes.
func Read(dir string) (pack.Files, error) {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return nil, &fs.PathError{Op: "open", Path: dir, Err: errors.New("not a directory")}
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	files, total, entries := pack.Files{}, 0, 0
	err = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch entries++; {
		case err != nil:
			return err
		case entries > maxEntries:
			return &fs.PathError{Op: "read", Path: dir, Err: errors.New("too many directories for a pack")}
		case len(files) > pack.MaxFiles || total > pack.MaxTotalSize:
			return fs.SkipAll
		case name == ".git" && entry.IsDir():
			return fs.SkipDir
		case entry.Type().IsRegular():
			files[name], err = readFile(root, name)
			total += files[name].Size
		case !entry.IsDir():
			files[name] = pack.File{Special: true}
		}
		return err
	})
	return files, err
}

func readFile(root *os.Root, name string) (pack.File, error) {
	f, err := root.Open(name)
	if err != nil {
		return pack.File{}, err
	}
	defer f.Close()
	const most = 4 * (pack.MaxFileSize + 1) // the size limit is for UTF-8, whatever the file's encoding
	raw, err := io.ReadAll(io.LimitReader(f, most+1))
	if len(raw) > most {
		return pack.File{Size: pack.MaxFileSize + 1}, err
	}
	return File(raw), err
}

// File decodes the bytes of one file, in any encoding that package input reads.
func File(raw []byte) pack.File {
	sum := sha256.Sum256(raw)
	f := pack.File{SHA256: hex.EncodeToString(sum[:]), Size: len(raw)}
	decoded, err := input.Decode("", raw)
	if wrong := (&input.Error{Cause: "it is not text"}); err != nil {
		errors.As(err, &wrong)
		f.NotText = wrong.Cause
		return f
	}
	f.Text, f.Size = string(decoded.Text), len(decoded.Text)
	return f
}
