package main

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

// documented holds the names that the user docs show, as patterns of [path.Match]. Its keys are
// the packages' directories.
type documented map[string][]string

// readDocumented reads a file whose lines have a package and then its names. A # begins a comment.
func readDocumented(file string) (documented, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("%w; run the command from the module's root", err)
	}
	d := documented{}
	for i, line := range strings.Split(string(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		switch words := strings.Fields(line); len(words) {
		case 0:
		case 1:
			return nil, fmt.Errorf("%s:%d: want a package and its names, or * for all", file, i+1)
		default:
			d[words[0]] = append(d[words[0]], words[1:]...)
		}
	}
	return d, nil
}

// has reports whether the docs show a name of the package in dir.
func (d documented) has(dir, name string) bool {
	return slices.ContainsFunc(d[dir], func(pattern string) bool { return matches(pattern, name) })
}

// missing lists the patterns that match no name of the module, sorted by package.
func (d documented) missing(m *module) (patterns []string) {
	for _, dir := range slices.Sorted(maps.Keys(d)) {
		var names []string
		if p := m.loaded[path.Join(m.path, dir)]; p != nil {
			names = p.Scope().Names()
		}
		for _, pattern := range d[dir] {
			if !slices.ContainsFunc(names, func(name string) bool { return matches(pattern, name) }) {
				patterns = append(patterns, dir+"."+pattern)
			}
		}
	}
	return patterns
}

// matches is false for a malformed pattern, which [documented.missing] therefore reports.
func matches(pattern, name string) bool {
	ok, _ := path.Match(pattern, name)
	return ok
}
