package pack

import (
	"path"
	"strings"
)

// The files with fixed names.
const (
	ManifestFile  = "pack.yaml"
	SignatureFile = "pack.sig"
)

// Limits of a pack's directory.
const (
	MaxFiles     = 500
	MaxFileSize  = 256 << 10
	MaxTotalSize = 8 << 20
)

// Files are the files of a pack by their paths, which are relative and use slashes.
type Files map[string]File

// File is one entry of a pack's directory.
type File struct {
	Text    string // UTF-8 without a byte order mark; lines end in \n
	NotText string // why the file has no Text; "" if it has
	Size    int    // of Text, or of the bytes of a file without one
	SHA256  string // of the bytes as they are stored, hexadecimal
	Special bool   // a link, a device or the like, which was not read
}

// Check reports links, unportable paths and files that are too large.
func (files Files) Check() (all Problems) {
	l := loader{files: files}
	l.checkFiles()
	return l.problems
}

// checkFiles is false if the listing may be incomplete.
func (l *loader) checkFiles() bool {
	total := 0
	for _, name := range sortedKeys(l.files) {
		f := l.files[name]
		total += f.Size
		switch {
		case f.Special:
			l.add(RulePathEscape, name, 1, "is a link or a special file; replace it with a regular file")
		case badPath(name) != "":
			l.add(RulePathEscape, name, 1, "the path %s", badPath(name))
		case f.Size > MaxFileSize:
			l.add(RuleFileTooLarge, name, 1, "is larger than %d KiB", MaxFileSize>>10)
		}
	}
	if len(l.files) > MaxFiles || total > MaxTotalSize {
		l.add(RuleFileTooLarge, ".", 1, "a pack has at most %d files and %d MiB in total", MaxFiles, MaxTotalSize>>20)
		return false
	}
	return true
}

// badPath says why a path cannot name a file of a pack; "" if it can.
func badPath(name string) string {
	switch {
	case strings.HasPrefix(name, "/"), strings.Contains("/"+name+"/", "/../"):
		return "must stay inside the pack's directory: no leading / and no .."
	case strings.ContainsAny(name, `\:`), strings.ContainsFunc(name, func(r rune) bool { return r < ' ' }):
		return `must not contain \, : or control characters; separate directories with /`
	}
	return ""
}

// text returns the file that a document names at a place, or reports why it cannot.
func (l *loader) text(from *document, at pointer, name string) (text string, ok bool) {
	if why := badPath(name); why != "" {
		from.report(RulePathEscape, at, "%.256q %s", name, why)
		return "", false
	}
	name = path.Clean(name)
	f, found := l.files[name]
	switch {
	case !found:
		from.report(RuleMissingFile, at, "the pack has no file %.256q", name)
	case f.Special || f.Size > MaxFileSize: // checkFiles has reported it
	case f.NotText != "":
		l.add(RuleEncoding, name, 1, "%s; save it as UTF-8", f.NotText)
	default:
		return f.Text, true
	}
	return "", false
}
