package places

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

var (
	// dependencyDirs hold what a package manager can fetch again.
	dependencyDirs = []string{"node_modules", "bower_components", ".venv", "venv", ".tox", ".nox", ".pnpm-store", "site-packages"}
	// cacheDirs hold only what tools generate.
	cacheDirs = []string{
		"__pycache__", ".pytest_cache", ".mypy_cache", ".ruff_cache", ".hypothesis", ".ipynb_checkpoints", "htmlcov",
		".cache", ".next", ".nuxt", ".output", ".svelte-kit", ".astro", ".angular", ".docusaurus", ".turbo", ".vite",
		".parcel-cache", ".nyc_output", ".gradle", ".build", "_build", "_site", ".dart_tool", ".zig-cache", "zig-out",
		"DerivedData", "CMakeFiles", "playwright-report", "test-results", "storybook-static", ".gocache",
	}
	// outputDirs usually hold a build's output, but below one of sourceDirs they are packages of that name.
	outputDirs = []string{"dist", "build", "target", "out", "obj", "coverage"}
	sourceDirs = []string{"src", "lib", "internal", "pkg", "cmd"}

	disposableNames = []string{".DS_Store", ".coverage", ".eslintcache", "coverage.out", "cover.out", "coverage.xml", "nohup.out"}
	// A .bak file is not listed: it may be the only copy.
	disposableEndings = []string{
		".log", ".tmp", ".pyc", ".pyo", ".o", ".class", ".tsbuildinfo", ".egg-info", ".prof", ".pprof", ".orig", ".rej", ".pid",
	}
)

// Disposable reports whether deleting a file or directory loses no work: it is a scratch file, or the
// usual output or cache of a build in the repository.
func (p *Project) Disposable(file string) bool {
	if p.holdsWorktree(file) {
		return false
	}
	if IsDevice(file) {
		return true
	} else if len(p.TempDirs(file)) > 0 {
		return !p.holdsCheckout(file, checkoutDepth)
	}
	names, _ := below(file, p.Worktree(file))
	if len(names) == 0 {
		return false
	}
	last := names[len(names)-1]
	if slices.Contains(names, ".git") {
		return strings.HasSuffix(last, ".lock")
	}
	return Cached(names) || OutputDir(names) != nil && p.generated(file)
}

// Cached reports whether the names on the way from a working tree to a file mark it as a dependency, a cache or a log.
func Cached(names []string) bool {
	last := names[len(names)-1]
	return hasAny(names, dependencyDirs) || hasAny(names, cacheDirs) ||
		slices.Contains(disposableNames, last) || slices.Contains(disposableEndings, filepath.Ext(last))
}

// OutputDir returns the first of such names, up to one that is usual for a build's output, or else nil.
func OutputDir(names []string) []string {
	i := slices.IndexFunc(names, func(name string) bool { return slices.Contains(outputDirs, name) })
	if i < 0 || hasAny(names[:i], sourceDirs) {
		return nil
	}
	return names[:i+1]
}

// holdsWorktree reports whether the project, or one of the repository's working trees, is in a directory.
func (p *Project) holdsWorktree(dir string) bool {
	inside := func(root string) bool { return protect.Within(root, dir) }
	return inside(p.dir) || slices.ContainsFunc(p.worktrees(), inside)
}

// generated reports whether git confirms that a file in an output directory is no source: it ignores the file, and
// tracks nothing of it. What is missing, or in no repository, goes by its name.
func (p *Project) generated(file string) bool {
	tree := p.RootOf(file)
	if tree == "" || !exists(file) {
		return true
	}
	for path := range upward(file) {
		if path == tree {
			break
		}
		if p.ignores(tree, path, IsDir(path)) {
			tracked, _ := p.tracks(tree, file)
			return !tracked
		}
	}
	return false
}

// checkoutDepth is the number of levels below a scratch directory at which a checkout is looked for.
const checkoutDepth = 2

func (p *Project) holdsCheckout(dir string, depth int) bool {
	return depth > 0 && slices.ContainsFunc(p.list(dir), func(item fs.DirEntry) bool {
		inner := filepath.Join(dir, item.Name())
		return item.IsDir() && (p.checkoutAt(inner).root != "" || p.holdsCheckout(inner, depth-1))
	})
}
