package protect

import (
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// Inside reports whether a clean path is dir or below it. Nothing is inside "".
func Inside(path, dir string) bool {
	const separator = string(filepath.Separator)
	return dir != "" && strings.HasPrefix(path+separator, strings.TrimSuffix(dir, separator)+separator)
}

// Within is [Inside], but ignores case and normalization, as some file systems do.
func Within(path, dir string) bool { return Inside(Fold(path), Fold(dir)) }

// Identities compares existing files by what they are, and not by their names. It looks at each only once.
type Identities map[string]os.FileInfo

// Reaches is [Within], but also knows dir by its other names: a hard link, a second mount, or a Mac's
// /System/Volumes/Data.
func (known Identities) Reaches(path, dir string) bool {
	if Within(path, dir) {
		return true
	}
	for target := known.of(dir); target != nil; path = filepath.Dir(path) {
		if os.SameFile(known.of(path), target) {
			return true
		}
		if path == filepath.Dir(path) {
			break
		}
	}
	return false
}

func (known Identities) of(path string) os.FileInfo {
	info, seen := known[path]
	if !seen {
		info = identify(path)
		known[path] = info
	}
	return info
}

// Same reports whether two paths are equal, or name one existing file. "" names none.
func Same(a, b string) bool {
	return a != "" && b != "" && (a == b || os.SameFile(identify(a), identify(b)))
}

// identify returns nil for a file that is missing, or on a network share, since a look would contact its host.
func identify(path string) os.FileInfo {
	if len(filepath.VolumeName(path)) > len("C:") {
		return nil
	}
	info, _ := os.Stat(path)
	return info
}

// Fold returns one spelling for all the names that a file system may take for the same. APFS folds
// case fully, so that ß is ss.
func Fold(path string) string {
	if !strings.ContainsFunc(path, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(path)
	}
	// Folding leaves İ as i with a dot above, which some file systems take for i.
	folded := cases.Fold().String(norm.NFD.String(path))
	return norm.NFC.String(strings.ReplaceAll(folded, "i\u0307", "i"))
}
