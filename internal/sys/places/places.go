package places

import (
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// maxPointer bounds a file that only names another place, such as the .git of a worktree.
const maxPointer = 8 << 10

// Project answers for the project in one directory. It remembers what it has read, so it serves
// one judgement of one call. It is not safe for concurrent use.
type Project struct {
	dir string // empty if there is no project

	home         func() string
	own          func() checkout
	worktrees    func() []string
	tempRoots    func() []string
	secretPlaces func() []string

	checkouts map[string]checkout // by directory; the zero value where there is none
	heads     map[string]bool     // whether a directory has a HEAD file
	listings  map[string][]fs.DirEntry
	ignoring  map[string][]ignoreRule                    // by file
	indexes   map[string][]byte                          // by working tree
	secrets   map[string]bool                            // by file
	walks     map[string]*walk                           // by what a query lists
	spent     struct{ dirs, entries, visits, bytes int } // by all searches
}

// Of returns the project in a directory, which is empty if there is none. It reads nothing yet.
func Of(dir string) *Project {
	p := &Project{
		dir: dir, checkouts: map[string]checkout{}, heads: map[string]bool{}, listings: map[string][]fs.DirEntry{},
		ignoring: map[string][]ignoreRule{}, indexes: map[string][]byte{}, secrets: map[string]bool{},
		walks: map[string]*walk{},
	}
	p.home = sync.OnceValue(func() string { return resolved(protect.Home("~")) })
	p.own = sync.OnceValue(p.findOwn)
	p.worktrees = sync.OnceValue(p.findWorktrees)
	p.tempRoots = sync.OnceValue(p.findTempRoots)
	p.secretPlaces = sync.OnceValue(p.findSecretPlaces)
	return p
}

func resolved(path string) string { return protect.Resolve("", path)[0] }

// upward yields a path and each directory above it.
func upward(path string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for yield(path) && path != filepath.Dir(path) {
			path = filepath.Dir(path)
		}
	}
}

// below lists the names on the way from a directory to a file. inside is false if there is no such way.
func below(file, dir string) (names []string, inside bool) {
	if !protect.Inside(file, dir) {
		return nil, false
	}
	return split(file[min(len(dir), len(file)):]), true
}

func split(path string) []string {
	return strings.FieldsFunc(filepath.ToSlash(path), func(r rune) bool { return r == '/' })
}

// readStart returns at most limit bytes of a regular file. It opens nothing else, since a pipe would block.
func readStart(file string, limit int64) (text []byte, ok bool) {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return nil, false
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, false
	}
	defer f.Close()
	text, err = io.ReadAll(io.LimitReader(f, limit))
	return text, err == nil
}

// pointee returns the place that a file names after a prefix, or "". A relative one starts beside the file.
func pointee(file, prefix string) string {
	text, _ := readStart(file, maxPointer)
	path, ok := strings.CutPrefix(strings.TrimRight(string(text), "\r\n"), prefix)
	if !ok || path == "" {
		return ""
	}
	return protect.Resolve(filepath.Dir(file), filepath.FromSlash(path))[0]
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}
