//go:build e2e

package lifecycle

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/zstd"
)

// eachFile reads the files under dir, and skips those that the node deletes meanwhile. It follows no link.
func (w *world) eachFile(dir string, f func(path string, content []byte)) {
	w.must(filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && e.Name() != "reserve" { // 32 MiB of zeros
			var content []byte
			if content, err = os.ReadFile(path); err == nil {
				f(path, content)
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}))
}

// copyFiles is cp -r: it replaces files of the same name.
func (w *world) copyFiles(from, to string) {
	w.must(os.MkdirAll(to, 0o700))
	w.eachFile(from, func(path string, content []byte) {
		target := filepath.Join(to, path[len(from):])
		w.must(os.MkdirAll(filepath.Dir(target), 0o700))
		w.writeFile(target, content)
	})
}

func (w *world) readFile(path string) []byte {
	content, err := os.ReadFile(path)
	w.must(err)
	return content
}

func (w *world) writeFile(path string, content []byte) string {
	w.must(os.WriteFile(path, content, 0o600))
	return path
}

// compress is gzip FILE.
func (w *world) compress(path string) string {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, err := z.Write(w.readFile(path))
	w.must(errors.Join(err, z.Close(), os.Remove(path)))
	return w.writeFile(path+".gz", packed.Bytes())
}

// filesWith lists the files of a machine that hold the text of one of the decisions, plainly or compressed.
func (w *world) filesWith(m *machine, decisions ...decision) (found []string) {
	if len(decisions) == 0 {
		return nil
	}
	search := func(path string, content []byte) {
		unpacked := w.unpack(content)
		for _, d := range decisions {
			if text := []byte(d.text()); bytes.Contains(content, text) || bytes.Contains(unpacked, text) {
				found = append(found, d.name()+" in "+path)
			}
		}
	}
	w.eachFile(m.Data(), search)
	w.eachFile(m.archive.dir, search)
	return found
}

// unpack decodes every Zstandard frame in content, wherever it begins and as far as it goes.
func (w *world) unpack(content []byte) (unpacked []byte) {
	for {
		at := bytes.Index(content, []byte("\x28\xb5\x2f\xfd"))
		if at < 0 {
			return unpacked
		}
		z, err := zstd.NewReader(bytes.NewReader(content[at:]), zstd.WithDecoderConcurrency(1))
		w.must(err)
		frame, _ := io.ReadAll(z) // what follows the frame is an error
		z.Close()
		unpacked, content = append(unpacked, frame...), content[at+1:]
	}
}
