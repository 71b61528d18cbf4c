package protect

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Paths are protected files and directories, and where a server looks for relative paths.
// All are absolute.
type Paths struct {
	Protected []string
	Workdir   string
	Served    []string // the directories that the server was given
	Except    []string // files that a call may name, although they are protected
}

var (
	wordStart = lazyregexp.New(`([a-z0-9])([A-Z])`)
	// treeTool matches the names of tools that move a directory or work through all below it.
	treeTool = lazyregexp.New(`(?i)(^|[^a-z])(move|mv|rename|copy|cp|link|symlink|delete|remove|rm|chmod|chown|tree|walk|search|find|grep|glob|zip|tar|archive|compress|pack|sync|upload|recursive|recursively)($|[^a-z])`)
)

// Reached returns a protected path that a string in some JSON leads into, or "". If the tool
// or the arguments work on whole trees, a directory above a protected path reaches it too.
func (p Paths) Reached(tool string, arguments []byte) string {
	if len(p.Protected) == 0 {
		return ""
	}
	texts, recursive := stringsOf(arguments)
	tree := recursive || treeTool.MatchString(wordStart.ReplaceAllString(tool, "${1}_$2"))
	s := p.search()
	for _, text := range texts {
		for _, path := range readings(text) {
			if found := s.reached(path, tree); found != "" {
				return found
			}
		}
	}
	return ""
}

// stringsOf lists the strings and field names, also those of duplicate fields. recursive
// reports a field such as "recursive": true.
func stringsOf(text []byte) (all []string, recursive bool) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	for last := ""; ; {
		token, err := d.Token()
		if err != nil {
			slices.Sort(all)
			return slices.Compact(all), recursive
		}
		recursive = recursive || token == true && strings.Contains(strings.ToLower(last), "recurs")
		if last, _ = token.(string); last != "" {
			all = append(all, last)
		}
	}
}

// search is [Paths] as the file system is now.
type search struct {
	targets []string // the protected paths, as named and without links
	bases   []string // without links; the working directory is the last
	except  []string // without links
	files   Identities
}

func (p Paths) search() (s search) {
	s.files = Identities{}
	for _, path := range p.Except {
		s.except = append(s.except, realPath(path))
	}
	for _, path := range p.Protected {
		s.targets = append(s.targets, path, realPath(path))
	}
	for _, dir := range slices.Concat(p.Served, []string{p.Workdir}) {
		s.bases = append(s.bases, realPath(dir))
	}
	s.targets = slices.Compact(s.targets)
	return s
}

func (s search) reached(path string, tree bool) string {
	bases := s.bases
	if filepath.IsAbs(path) {
		bases = bases[:1]
	}
	for i, base := range bases {
		visited, end, exists := follow(base, path)
		if slices.Contains(s.except, end) {
			continue
		}
		for _, target := range s.targets {
			inside := func(path string) bool { return Within(path, target) }
			switch {
			case !exists && !filepath.IsAbs(path) && s.files.Reaches(base, target): // or every word would be a path into it
			case s.files.Reaches(end, target), slices.ContainsFunc(visited, inside):
				return target
			case tree && s.files.Reaches(target, end) && (i == 0 || i < len(bases)-1 || filepath.Clean(path) != "."): // "." is a served directory, if there is one
				return target
			}
		}
	}
	return s.endsLike(path)
}

// endsLike finds a protected directory whose name and one of whose files end the path. That
// holds wherever the server starts a relative path, or a container has mounted the directory.
func (s search) endsLike(path string) string {
	if path = filepath.Clean(path); len(path) > maxPath {
		return ""
	}
	parts := split(path)
	for _, target := range s.targets {
		for i, part := range parts[:max(len(parts)-1, 0)] {
			if Fold(part) != Fold(filepath.Base(target)) {
				continue
			}
			file := filepath.Join(target, filepath.Join(parts[i+1:]...))
			if info, err := os.Stat(file); err == nil && !info.IsDir() && !slices.Contains(s.except, realPath(file)) {
				return target
			}
		}
	}
	return ""
}
