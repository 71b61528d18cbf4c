package doctor

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/health"
)

// Bundle returns a ZIP archive for a bug report. It copies no file of the node: it holds the
// report, a listing of the data directory, what a running node has reported, and the
// caller's documents, which become NAME.json and must hold no secret.
func (r *Report) Bundle(documents map[string]any) ([]byte, error) {
	all := map[string]any{"report": r, "files": listing(r.data)}
	if r.status != nil {
		all["status"] = r.status
	}
	if r.peers != nil {
		all["peers"] = r.peers
	}
	maps.Copy(all, documents)
	files := map[string][]byte{}
	if r.metrics != nil {
		files["metrics.txt"] = r.metrics
	}
	for name, document := range all {
		var text bytes.Buffer
		enc := json.NewEncoder(&text)
		enc.SetEscapeHTML(false)
		enc.SetIndent("", "  ")
		if err := enc.Encode(document); err != nil {
			return nil, fmt.Errorf("%s of the bundle: %w", name, err)
		}
		files[name+".json"] = text.Bytes()
	}
	return archive(files)
}

func archive(files map[string][]byte) ([]byte, error) {
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		w, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()})
		if err == nil {
			_, err = w.Write(originsOnly(files[name]))
		}
		if err != nil {
			return nil, err
		}
	}
	err := z.Close()
	return out.Bytes(), err
}

// urlParts matches a URL's scheme, its credentials, its host and all that follows, in JSON or text.
var urlParts = lazyregexp.New(`([A-Za-z][A-Za-z0-9+.-]*://)(?:[^\s"\\/?#]*@)?([^\s"\\/?#]*)[^\s"\\]*`)

// originsOnly cuts each URL down to its origin: credentials, paths and queries often hold secrets.
func originsOnly(text []byte) []byte { return urlParts.ReplaceAll(text, []byte("$1$2")) }

// listed is an entry of the data directory. Subdirectories are summed up, because their
// file names may identify tokens.
type listed struct {
	Name     string    `json:"name"`
	Mode     string    `json:"mode"`
	Modified time.Time `json:"modified"`
	Files    int       `json:"files"`
	Bytes    int64     `json:"bytes"`
}

func listing(dir string) []listed {
	out := []listed{}
	for _, path := range health.FilesIn(dir, "*") {
		info, err := os.Lstat(path)
		if err != nil {
			continue // a running node has removed it
		}
		entry := listed{Name: info.Name(), Mode: info.Mode().String(), Modified: info.ModTime().UTC()}
		_ = filepath.WalkDir(path, func(_ string, d fs.DirEntry, err error) error { // never fails
			if err == nil && !d.IsDir() {
				if info, err := d.Info(); err == nil {
					entry.Files, entry.Bytes = entry.Files+1, entry.Bytes+info.Size()
				}
			}
			return nil
		})
		out = append(out, entry)
	}
	return out
}
