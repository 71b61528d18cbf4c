package places

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// The bounds of all the searches of one call. Directories are listed level by level, so a tree that
// is too large loses its deepest files. A file that is too large counts as a match.
const (
	maxDirs     = 4000
	maxEntries  = 40_000
	maxVisits   = 10 * maxEntries // by searches that list other files; a search beyond that may print any
	maxContent  = 256 << 10       // bytes of one file
	maxContents = 4 << 20
	maxPattern  = 1 << 10
)

// Query is what a recursive search, such as `grep -r`, looks for.
type Query struct {
	Roots   []string // files and directories
	Pattern string   // in Go's syntax; if it is empty or not valid, any line matches
	Include []string // globs for the names of the files that it reads; empty: all
	Hidden  bool     // it also reads files whose names begin with a dot
	Ignored bool     // it also reads the files that git ignores
	Tracked bool     // it reads a tracked file even if git ignores its name
	Follow  bool     // it follows links
	// PathPattern is like Pattern, for the paths of the files that it reads.
	PathPattern string
}

// Search foresees which files a recursive search would print.
type Search struct {
	project *Project
	query   Query
	pattern func() *regexp.Regexp // nil if any line matches
	paths   func() *regexp.Regexp // nil if any path matches
	*walk
}

// walk is what a search lists.
type walk struct {
	files   []entry
	links   []string
	skipped bool // the call has had too many others
}

// entry is a file or directory that a search comes to.
type entry struct {
	path string // without links
	root string // where the search has started, or the last link has led
}

// Search lists the files that a query reads, apart from those in .git and in directories of dependencies.
func (p *Project) Search(q Query) *Search {
	key := fmt.Sprintf("%q %q %t %t", q.Roots, q.Include, q.Hidden, q.Follow)
	s := &Search{project: p, query: q, pattern: compiled(q.Pattern), paths: compiled(q.PathPattern), walk: p.walks[key]}
	if s.walk != nil {
		return s
	}
	s.walk = &walk{skipped: p.spent.visits >= maxVisits}
	if p.walks[key] = s.walk; s.skipped {
		return s
	}
	var queue []entry
	for _, root := range q.Roots {
		if protect.Inside(p.home(), root) { // the bounds must not hide the credentials there
			queue = append(queue, entry{p.home(), root})
		}
		queue = append(queue, entry{root, root})
	}
	for seen := map[string]bool{}; len(queue) > 0; queue = queue[1:] {
		if dir := queue[0]; !seen[dir.path] {
			seen[dir.path] = true
			queue = append(queue, s.visit(dir)...)
		}
	}
	return s
}

func compiled(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp {
		if pattern == "" || len(pattern) > maxPattern {
			return nil
		}
		re, _ := regexp.Compile("(?m)" + pattern)
		return re
	})
}

// IsDir reports whether a path is an existing directory.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// visit notes the files of a directory, and returns the directories to go on with.
func (s *Search) visit(dir entry) (next []entry) {
	prefix := strings.TrimSuffix(dir.path, string(filepath.Separator)) + string(filepath.Separator)
	for _, item := range s.project.list(dir.path) {
		s.project.spent.visits++
		name := item.Name()
		if name == ".git" || name[0] == '.' && !s.query.Hidden && !s.asksFor(name) {
			continue
		}
		e, kind := entry{prefix + name, dir.root}, item.Type()
		if kind&fs.ModeSymlink != 0 && s.query.Follow && s.project.spent.dirs < maxDirs {
			s.project.spent.dirs++ // a link costs about as much
			e.path = resolved(e.path)
			info, err := os.Stat(e.path)
			if err != nil {
				continue
			}
			if kind = info.Mode().Type(); !protect.Inside(e.path, dir.root) {
				s.links = append(s.links, e.path)
			}
			e.root = e.path
		}
		switch {
		case kind.IsDir() && !slices.Contains(dependencyDirs, name) && e.path != "/proc" && e.path != "/sys":
			next = append(next, e)
		case kind.IsRegular() && (len(s.query.Include) == 0 || s.asksFor(name)):
			s.files = append(s.files, e)
		}
	}
	return next
}

// list returns nothing for what is no directory, or is beyond the bounds.
func (p *Project) list(dir string) []fs.DirEntry {
	entries, known := p.listings[dir]
	if p.spent.dirs >= maxDirs || p.spent.entries >= maxEntries || known {
		return entries
	}
	// With the dot, only a directory opens. A pipe would block.
	if f, err := os.Open(dir + string(filepath.Separator) + "."); err == nil {
		entries, _ = f.ReadDir(maxEntries - p.spent.entries) // what cannot be listed cannot be searched
		f.Close()
	}
	p.listings[dir] = entries
	p.spent.dirs++
	p.spent.entries += len(entries)
	return entries
}

// asksFor reports whether one of the query's globs may match a file of this name. For ripgrep, such
// a glob outweighs both the dot and the ignore files.
func (s *Search) asksFor(name string) bool {
	return slices.ContainsFunc(s.query.Include, func(glob string) bool { return mayMatch(glob, name) })
}

// mayMatch compares a name with the last element of a glob. What it does not understand matches.
func mayMatch(glob, name string) bool {
	before, rest, braced := strings.Cut(glob, "{")
	choices, after, _ := strings.Cut(rest, "}")
	switch {
	case strings.ContainsAny(glob, `[(\`), strings.HasPrefix(glob, "!"), strings.Contains(rest, "{"), len(glob) > maxPattern:
		return true
	case braced:
		return slices.ContainsFunc(strings.Split(choices, ","), func(c string) bool { return mayMatch(before+c+after, name) })
	}
	last := glob[strings.LastIndex(glob, "/")+1:]
	return last == "" || matches(protect.Fold(last), protect.Fold(name))
}

// Links lists where the links lead that the search follows out of its directories.
func (s *Search) Links() []string { return s.links }

// Prints reports whether the search would print a line of a file that passes a test. A nil search prints none.
func (s *Search) Prints(test func(file string) bool) bool {
	return s != nil && (s.skipped || slices.ContainsFunc(s.files, func(e entry) bool {
		return test(e.path) && (s.paths() == nil || s.paths().MatchString(e.path)) && !s.skips(e) && s.matchesIn(e.path)
	}))
}

func (s *Search) skips(e entry) bool {
	if s.query.Ignored {
		return false
	}
	tree := s.project.RootOf(e.root)
	if tree == "" || s.project.RootOf(filepath.Dir(e.path)) != tree { // another repository has other rules
		return false
	}
	for path := range upward(e.path) {
		if path == e.root || path == tree {
			break
		}
		if !s.asksFor(filepath.Base(path)) && s.project.ignores(tree, path, path != e.path) {
			if !s.query.Tracked {
				return true
			}
			tracked, sure := s.project.tracks(tree, e.path)
			return sure && !tracked
		}
	}
	return false
}

func (s *Search) matchesIn(file string) bool {
	spent := &s.project.spent.bytes
	if *spent >= maxContents {
		return true
	}
	text, readable := readStart(file, maxContent)
	*spent += len(text)
	if !readable || len(text) == 0 {
		return false
	}
	return s.pattern() == nil || len(text) == maxContent || s.pattern().Match(text)
}
