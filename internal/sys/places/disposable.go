package places

import (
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
// usual output or cache of a build in the repository. Only its name and place count.
func (p *Project) Disposable(file string) bool {
	if p.holdsWorktree(file) {
		return false
	}
	if IsDevice(file) || len(p.TempDirs(file)) > 0 {
		return true
	}
	names, _ := below(file, p.Worktree(file))
	if len(names) == 0 {
		return false
	}
	last := names[len(names)-1]
	if slices.Contains(names, ".git") {
		return strings.HasSuffix(last, ".lock")
	}
	for i, name := range names {
		if slices.Contains(dependencyDirs, name) || slices.Contains(cacheDirs, name) ||
			slices.Contains(outputDirs, name) && !hasAny(names[:i], sourceDirs) {
			return true
		}
	}
	return slices.Contains(disposableNames, last) || slices.Contains(disposableEndings, filepath.Ext(last))
}

// holdsWorktree reports whether the project, or one of the repository's working trees, is in a directory.
func (p *Project) holdsWorktree(dir string) bool {
	inside := func(root string) bool { return protect.Within(root, dir) }
	return inside(p.dir) || slices.ContainsFunc(p.worktrees(), inside)
}
