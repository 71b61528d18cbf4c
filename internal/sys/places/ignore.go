package places

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"
)

const (
	maxIgnoreFile = 64 << 10 // bytes
	maxIndex      = 16 << 20
)

// otherIgnoreFiles outweigh .gitignore for the programs that read them, so they can take a file back.
var otherIgnoreFiles = []string{".ignore", ".rgignore", ".geminiignore"}

// ignoreRule is one line of an ignore file.
type ignoreRule struct {
	pattern  []string // by element
	keeps    bool     // it begins with !
	onlyDirs bool
}

// ignores reports whether the .gitignore files of a working tree surely exclude a path by its own name.
// It knows neither git's other sources of patterns, nor whether a directory above is excluded.
func (p *Project) ignores(tree, path string, isDir bool) bool {
	for dir := range upward(filepath.Dir(path)) {
		for _, name := range otherIgnoreFiles {
			if slices.ContainsFunc(p.ignoreRules(filepath.Join(dir, name)), func(r ignoreRule) bool { return r.keeps }) {
				return false
			}
		}
	}
	for dir := range upward(filepath.Dir(path)) {
		names, _ := below(path, dir)
		for _, r := range slices.Backward(p.ignoreRules(filepath.Join(dir, ".gitignore"))) {
			if (isDir || !r.onlyDirs) && matchesPath(r.pattern, names) {
				return !r.keeps
			}
		}
		if dir == tree {
			break
		}
	}
	return false
}

func (p *Project) ignoreRules(file string) []ignoreRule {
	rules, known := p.ignoring[file]
	if !known {
		if text, _ := readStart(file, maxIgnoreFile); len(text) < maxIgnoreFile {
			rules = parseIgnore(string(text))
		} else {
			rules = []ignoreRule{keepAll()}
		}
		p.ignoring[file] = rules
	}
	return rules
}

func keepAll() ignoreRule { return ignoreRule{pattern: []string{"**"}, keeps: true} }

// parseIgnore errs towards keeping files: a line that it does not understand excludes none, or keeps all.
func parseIgnore(text string) (rules []ignoreRule) {
	for line := range strings.Lines(text) {
		var r ignoreRule
		line, r.keeps = strings.CutPrefix(strings.TrimRight(line, " \r\n"), "!")
		line, r.onlyDirs = strings.CutSuffix(line, "/")
		if line == "" || line[0] == '#' && !r.keeps {
			continue
		}
		if !strings.Contains(line, "/") {
			line = "**/" + line
		}
		r.pattern = strings.Split(strings.TrimPrefix(line, "/"), "/")
		if !strings.ContainsAny(line, `[{\`) && strings.Count(line, "**") <= 2 {
			rules = append(rules, r)
		} else if r.keeps {
			rules = append(rules, keepAll())
		}
	}
	return rules
}

func matchesPath(pattern, names []string) bool {
	switch {
	case len(pattern) == 0 || len(names) == 0:
		return len(pattern) == len(names)
	case pattern[0] == "**":
		return len(pattern) == 1 || matchesPath(pattern[1:], names) || matchesPath(pattern, names[1:])
	}
	return matches(pattern[0], names[0]) && matchesPath(pattern[1:], names[1:])
}

// tracks reports whether git's index has a file, or any below it. It is sure only of an index with whole paths.
func (p *Project) tracks(tree, file string) (tracked, sure bool) {
	index, known := p.indexes[tree]
	if !known {
		dir := filepath.Join(tree, ".git")
		if private := pointee(dir, "gitdir: "); private != "" {
			dir = private
		}
		index, _ = readStart(filepath.Join(dir, "index"), maxIndex)
		if shared, _ := filepath.Glob(filepath.Join(dir, "sharedindex.*")); len(shared) > 0 {
			index = nil
		}
		p.indexes[tree] = index
	}
	const header = "DIRC\x00\x00\x00" // and then the version; the fourth shortens paths
	if len(index) <= len(header) || len(index) == maxIndex || !bytes.HasPrefix(index, []byte(header)) || index[len(header)] > 3 {
		return false, false
	}
	names, _ := below(file, tree)
	path := []byte(strings.Join(names, "/"))
	for at := len(header); ; {
		n := bytes.Index(index[at+1:], path)
		if at += n + 1; n < 0 || len(path) == 0 || bytes.IndexByte(path, 0) >= 0 {
			return false, true
		}
		// An entry's path follows the low byte of its length, or that of further flags, which is zero.
		entry, _, _ := bytes.Cut(index[at:], []byte{0})
		begins := index[at-1] == byte(len(entry)) || index[at-1] == 0
		if begins && (len(entry) == len(path) || entry[len(path)] == '/') {
			return true, true
		}
	}
}
