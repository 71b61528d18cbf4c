package packdir

import (
	"bytes"
	"embed"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/deliberd/deliberd/internal/rules/pack"
)

//go:embed starter
var embedded embed.FS

// Starter returns the files of a small pack that passes its own evals and journey.
func Starter(name string) map[string][]byte {
	files := map[string][]byte{}
	_ = fs.WalkDir(embedded, "starter", func(at string, entry fs.DirEntry, _ error) error { // embedded files can always be read
		if text, err := embedded.ReadFile(at); err == nil {
			files[at[len("starter/"):]] = text
		}
		return nil
	})
	files[pack.ManifestFile] = bytes.Replace(files[pack.ManifestFile], []byte("NAME"), []byte(strconv.Quote(name)), 1)
	return files
}

// New writes the [Starter] into a directory that is missing or empty. The error matches
// [fs.ErrExist] if it is neither, and is [pack.Problems] if a pack cannot have the name.
func New(dir, name string) error {
	starter, files := Starter(name), pack.Files{}
	for at, text := range starter {
		files[at] = File(text)
	}
	if _, err := pack.Load(files); err != nil {
		return err
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return &fs.PathError{Op: "create", Path: dir, Err: fs.ErrExist}
	}
	for at, text := range starter {
		at = filepath.Join(dir, filepath.FromSlash(at))
		if err := os.MkdirAll(filepath.Dir(at), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(at, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}
