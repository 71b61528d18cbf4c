package places

import (
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// GitDirs lists the git directories that a file is in: each .git, and each directory that has a
// HEAD file or would get one. An edit there can make git run a command.
func (p *Project) GitDirs(file string) (dirs []string) {
	if protect.Fold(filepath.Base(file)) == "head" {
		if info, err := os.Lstat(file); err != nil || !info.IsDir() {
			dirs = append(dirs, filepath.Dir(file))
		}
	}
	base := p.Base(file) // a worktree may lie in its bare repository
	for dir := range upward(file) {
		if _, known := p.heads[dir]; !known {
			p.heads[dir] = hasHead(dir)
		}
		if protect.Fold(filepath.Base(dir)) == ".git" || p.heads[dir] {
			dirs = append(dirs, dir)
		}
		if dir == base {
			break
		}
	}
	return dirs
}

func hasHead(dir string) bool {
	info, err := os.Lstat(filepath.Join(dir, "HEAD"))
	return err == nil && !info.IsDir()
}

// InBare reports whether git, started in a directory, finds a git directory there or above before it
// finds a working tree. Such a directory can be a tracked fixture, whose config names a program to run.
func InBare(dir string) bool {
	for dir := range upward(dir) {
		if readCheckout(dir).shared != "" {
			return false
		}
		if hasHead(dir) && (exists(filepath.Join(dir, "objects")) || exists(filepath.Join(dir, "commondir"))) {
			return true
		}
		if pointee(filepath.Join(dir, ".git"), "gitdir: ") != "" {
			return false
		}
	}
	return false
}
