package policy

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// Keywords in [Rule.Paths]. All but the last two may have a relative path after them.
const (
	inProject    = "project"
	inRepository = "repository"
	inTemp       = "temp"
	inGit        = "git"
	ofAgent      = "agent"
	anywhere     = "**" // before the name of a file or directory, or a pattern for it
)

// literalInName keeps * and ? as the only wildcards of a name, so that **/[id] is that directory.
var literalInName = strings.NewReplacer(`\`, `\\`, "[", `\[`)

func (r *Rule) preparePaths() error {
	for _, entry := range r.Paths {
		if !validPath(entry) {
			return fmt.Errorf("`paths` has %q, which is not project, repository, temp or git (each also as in "+
				"project/PATH), agent, **/NAME or an absolute path; only NAME can have * and ?", entry)
		}
	}
	return nil
}

func validPath(entry string) bool {
	switch keyword, rest, _ := strings.Cut(entry, "/"); {
	case keyword == anywhere:
		return rest != "" && !strings.Contains(rest, "/") && !strings.Contains(rest, anywhere)
	case strings.ContainsAny(entry, "*?"):
		return false
	case keyword == inRepository, keyword == inTemp, keyword == inGit:
		return rest == "" || filepath.IsLocal(rest)
	}
	return entry == ofAgent || strings.HasPrefix(entry+"/", inProject+"/") || filepath.IsAbs(protect.Home(entry))
}

// pathMatcher compares files with the paths of one rule in one project.
type pathMatcher struct {
	root  string
	place *places.Project
	files protect.Identities
	// wide is set for a rule that holds or denies. It ignores case, and knows a file by any of its names.
	wide bool
}

// holdsPath makes the test of whether a file is in the rule's paths.
func (r *Rule) holdsPath(root string) func(file string) bool {
	m := pathMatcher{root: root, place: places.Of(root), files: protect.Identities{}, wide: r.Then == "" || r.Then == Deny}
	var tests []func(string) bool
	for _, entry := range r.Paths {
		tests = append(tests, m.test(entry))
	}
	// A rule keeps HEAD from being written so that no repository appears. One that is there is as dangerous.
	if m.wide && slices.Contains(r.Paths, anywhere+"/HEAD") && slices.Contains(r.Tools, agentcall.Edit) {
		tests = append(tests, m.test(inGit))
	}
	return func(file string) bool {
		return slices.ContainsFunc(tests, func(test func(string) bool) bool { return test(file) })
	}
}

// test makes the test for one entry of [Rule.Paths].
func (m pathMatcher) test(entry string) func(file string) bool {
	keyword, rest, _ := strings.Cut(entry, "/")
	tests := map[string]func(string) bool{} // for rest, by the directory in which it starts
	below := func(file string, dirs ...string) bool {
		return slices.ContainsFunc(dirs, func(dir string) bool {
			if tests[dir] == nil {
				tests[dir] = m.directory(dir, rest)
			}
			return tests[dir](file)
		})
	}
	switch keyword {
	case anywhere:
		return m.named(rest)
	case ofAgent:
		return m.place.OfAgent
	case inGit:
		return func(file string) bool { return below(file, m.place.GitDirs(file)...) }
	case inTemp:
		return func(file string) bool {
			return rest == "" && places.IsDevice(file) || below(file, m.place.TempDirs(file)...)
		}
	case inRepository:
		return func(file string) bool { return below(file, m.place.Root()) || below(file, m.place.Worktree(file)) }
	case inProject:
		return func(file string) bool { // an agent's worktree has the project's files once more
			return below(file, m.root) || m.wide && protect.Inside(file, m.root) && below(file, m.place.Base(file))
		}
	}
	dir := protect.Resolve("", protect.Home(entry))[0]
	return func(file string) bool { return m.inside(file, dir) }
}

// directory makes the test for a relative path in root. Without a root, no file passes.
func (m pathMatcher) directory(root, relative string) func(file string) bool {
	if root == "" {
		return func(string) bool { return false }
	}
	dir := protect.Resolve(root, "./"+relative)[0]
	return func(file string) bool { return m.inside(file, dir) }
}

func (m pathMatcher) inside(file, dir string) bool {
	return protect.Inside(file, dir) || m.wide && m.files.Reaches(file, dir)
}

// named makes the test for a name or its pattern. It also covers where such a link in the project's root leads.
func (m pathMatcher) named(name string) func(file string) bool {
	spell := func(text string) string { return text }
	if m.wide {
		spell = protect.Fold
	}
	pattern := literalInName.Replace(spell(name))
	matches := func(name string) bool {
		matched, _ := path.Match(pattern, spell(name)) // the pattern is valid
		return matched
	}
	targets := sync.OnceValue(func() []string { return m.linkTargets(name, matches) })
	return func(file string) bool {
		return slices.ContainsFunc(m.place.Names(file), matches) ||
			slices.ContainsFunc(targets(), func(target string) bool { return m.inside(file, target) })
	}
}

// linkTargets lists where the links in the project's root lead that have a name, or match it as a pattern.
func (m pathMatcher) linkTargets(name string, matches func(string) bool) (targets []string) {
	if m.root == "" {
		return nil
	}
	names := []string{name}
	if strings.ContainsAny(name, "*?") {
		if !m.wide { // any link could be given such a name
			return nil
		}
		entries, _ := os.ReadDir(m.root) // one that cannot be listed has no known links
		for _, entry := range entries {
			if entry.Type()&os.ModeSymlink != 0 && matches(entry.Name()) {
				names = append(names, entry.Name())
			}
		}
	}
	for _, name := range names {
		if _, err := os.Readlink(filepath.Join(m.root, name)); err == nil {
			targets = append(targets, protect.Resolve(m.root, "./"+name)[0])
		}
	}
	return targets
}
