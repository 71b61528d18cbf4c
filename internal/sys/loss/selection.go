package loss

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// selection is what a find may select, by its starting points, its depth, and the names and the type that it tests.
type selection struct {
	*effects.Found
	starts []startingPoint
}

// startingPoint is where find begins, as the line spells it and as it resolves.
type startingPoint struct {
	word, path string
}

func selectionOf(find agentcall.Part) selection {
	about := agentcall.About(find)
	s := selection{Found: about.Command.Found}
	for _, dir := range about.Dirs {
		for _, root := range s.Roots {
			s.starts = append(s.starts, startingPoint{word: root, path: protect.Resolve(dir, root)[0]})
		}
	}
	return s
}

func (s selection) paths() (paths []string) {
	for _, start := range s.starts {
		paths = append(paths, start.path)
	}
	return paths
}

func (s selection) named(name string) bool { return len(s.Names) == 0 || mayMatch(s.Names, name) }

// has reports whether find may select a file itself.
func (s selection) has(file string) bool {
	reaches := func(start startingPoint) bool {
		return file == start.path || protect.Inside(file, start.path) && s.descends(len(namesIn(start.path, file)))
	}
	return !s.Directories && s.named(filepath.Base(file)) && slices.ContainsFunc(s.starts, reaches)
}

func (s selection) descends(levels int) bool { return s.MaxDepth < 0 || levels <= s.MaxDepth }

// entriesOf lists what find may select that is a file or contains it, from the inside out.
func (s selection) entriesOf(file string) []string {
	entries := s.directoriesOf(file)
	if s.has(file) {
		entries = append(entries, file)
	}
	slices.Reverse(entries)
	return entries
}

// directoriesOf lists the directories that find may select on its way to a file.
func (s selection) directoriesOf(file string) (dirs []string) {
	for _, start := range s.starts {
		if file == start.path || !protect.Inside(file, start.path) {
			continue
		}
		first := filepath.Base(start.word)
		if among(first, ". ..") { // a glob for hidden files matches these, but nothing deletes them
			first = ""
		}
		if s.named(first) {
			dirs = append(dirs, start.path)
		}
		dir, below := start.path, namesIn(start.path, file)
		for i, name := range below[:len(below)-1] {
			if dir = filepath.Join(dir, name); s.named(name) && s.descends(i+1) {
				dirs = append(dirs, dir)
			}
		}
	}
	if filepath.Base(file) == ".git" && s.named(".git") { // a survey visits a repository's history as one file
		dirs = append(dirs, file)
	}
	return dirs
}

func mayMatch(globs []string, name string) bool {
	return slices.ContainsFunc(globs, func(glob string) bool {
		matches, _ := filepath.Match(strings.ToLower(strings.ReplaceAll(glob, "[!", "[^")), strings.ToLower(name))
		return matches
	})
}
