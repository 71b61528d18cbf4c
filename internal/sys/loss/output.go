package loss

// Git ignores a build's output and the only copy of some data alike, and a name such as out is used for both.
// So a directory counts as output only by what is in it, and a file of data never does.

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/places"
)

const (
	productEndings = ".js .mjs .cjs .map .css .html .wasm .o .a .class .jar .dll .exe .whl .py .cmake .ninja .info"
	dataEndings    = `.csv .tsv .jsonl .ndjson .parquet .db .sqlite .sqlite3 .duckdb .sql .dump .bak .xls .xlsx .docx .ipynb
		.npy .npz .h5 .pkl .pt .pth .ckpt .safetensors`
	documentEndings = ".json .md .txt .yaml .yml .pdf"
	maxSampled      = 2000 // entries of a directory among which a product is looked for
)

// isCache also believes the tag that Cargo and other tools leave for backup programs.
func isCache(root, dir string) bool {
	return places.Cached(namesIn(root, dir)) || exists(filepath.Join(dir, "CACHEDIR.TAG"))
}

// built reports whether an ignored file is part of a build's output.
func (s *stock) built(root, file string) bool {
	names := places.OutputDir(namesIn(root, file))
	if names == nil || filepath.Base(file) == ".git" {
		return false
	}
	dir := filepath.Join(root, filepath.Join(names...))
	return !isData(dir, file) && s.isBuild(dir)
}

// isData doubts documents too where programs put their results. A site's builder puts each beside its page.
func isData(dir, file string) bool {
	ending := filepath.Ext(file)
	results := filepath.Base(dir) == "out" && !strings.HasPrefix(nameIn(dir, file), "_") // as in _next
	return among(strings.ToLower(ending), dataEndings) ||
		results && among(strings.ToLower(ending), documentEndings) && !exists(strings.TrimSuffix(file, ending)+".html")
}

// isBuild reports whether a directory has something that only a build would put there.
func (s *stock) isBuild(dir string) bool {
	if _, known := s.builds[dir]; !known {
		seen := 0
		_ = filepath.WalkDir(dir, func(file string, _ fs.DirEntry, _ error) error {
			s.builds[dir] = among(filepath.Ext(file), productEndings) || isCompiled(file)
			if seen++; s.builds[dir] || seen > maxSampled {
				return fs.SkipAll
			}
			return nil
		})
	}
	return s.builds[dir]
}

// isCompiled reports whether a file begins as ELF, Mach-O, a Java class or WebAssembly does.
func isCompiled(file string) bool {
	return slices.Contains([]string{"\x7fELF", "\xcf\xfa\xed\xfe", "\xca\xfe\xba\xbe", "\x00asm"}, startOf(file, 4))
}
