package places

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

const maxWorktrees = 1024 // that are listed

// agentDirs are the directories in which agents keep a project's settings, and below them its worktrees.
var agentDirs = []string{".claude", ".codex", ".gemini"}

// checkout is a working tree of git.
type checkout struct {
	root string
	// shared is the git directory that it has in common with other worktrees. It is empty if that
	// directory does not confirm the claim, as for a submodule or an edited .git file.
	shared string
}

// checkoutAt returns the working tree whose root is dir. The home directory, one above it and a
// directory for everybody's scratch files are none.
func (p *Project) checkoutAt(dir string) checkout {
	c, known := p.checkouts[dir]
	if !known {
		c = readCheckout(dir)
		if c.root != "" && (protect.Within(p.home(), dir) || slices.Contains(p.tempRoots(), dir)) {
			c = checkout{}
		}
		p.checkouts[dir] = c
	}
	return c
}

func readCheckout(dir string) checkout {
	link := filepath.Join(dir, ".git")
	switch info, err := os.Lstat(link); {
	case err != nil:
		return checkout{}
	case info.IsDir() && hasHead(link):
		return checkout{root: dir, shared: link}
	case info.IsDir():
		return checkout{}
	case !info.Mode().IsRegular():
		return checkout{root: dir}
	}
	private := pointee(link, "gitdir: ")
	if list := filepath.Dir(private); filepath.Base(list) == "worktrees" {
		if back := pointee(filepath.Join(private, "gitdir"), ""); protect.Same(filepath.Dir(back), dir) && back != "" {
			return checkout{root: dir, shared: filepath.Dir(list)}
		}
	}
	return checkout{root: dir}
}

// nearest returns the working tree that git uses in a directory.
func (p *Project) nearest(dir string) checkout {
	for dir := range upward(dir) {
		if c := p.checkoutAt(dir); c.root != "" {
			return c
		}
	}
	return checkout{}
}

func (p *Project) findOwn() checkout {
	if p.dir == "" {
		return checkout{}
	}
	return cmp.Or(p.nearest(p.dir), checkout{root: p.dir})
}

// RootOf returns the root of the working tree that git uses in a directory, or "".
func (p *Project) RootOf(dir string) string { return p.nearest(dir).root }

// Root returns the root of the project's own working tree, or the project if it is in no repository.
func (p *Project) Root() string { return p.own().root }

// MainRoot returns the root of the repository's main working tree, or "" if it has none.
func (p *Project) MainRoot() string {
	if shared := p.own().shared; filepath.Base(shared) == ".git" {
		return filepath.Dir(shared)
	}
	return ""
}

// Worktree returns the root of the innermost of the repository's working trees that has a file, or "".
func (p *Project) Worktree(file string) string {
	own := p.own()
	for dir := range upward(file) {
		if dir == own.root || own.shared != "" && protect.Same(p.checkoutAt(dir).shared, own.shared) {
			return dir
		}
	}
	return ""
}

// InRepository reports whether a file is in any of the repository's working trees.
func (p *Project) InRepository(file string) bool {
	return protect.Inside(file, p.Root()) || p.Worktree(file) != ""
}

// findWorktrees lists the roots of all the repository's working trees.
func (p *Project) findWorktrees() []string {
	own := p.own()
	roots := []string{own.root}
	if own.shared == "" {
		return roots
	}
	claimed := []string{filepath.Dir(own.shared)}
	entries, _ := os.ReadDir(filepath.Join(own.shared, "worktrees")) // most repositories have none
	for _, entry := range entries[:min(len(entries), maxWorktrees)] {
		if link := pointee(filepath.Join(own.shared, "worktrees", entry.Name(), "gitdir"), ""); link != "" {
			claimed = append(claimed, filepath.Dir(link))
		}
	}
	for _, root := range claimed {
		if root != own.root && protect.Same(p.checkoutAt(root).shared, own.shared) {
			roots = append(roots, root)
		}
	}
	return roots
}

// Base returns the directory from which the names in a file's path count, since the project itself
// may lie below a name such as .claude. It is the project, a worktree that an agent has made in it,
// or another of the repository's working trees. For any other file it is "".
func (p *Project) Base(file string) string {
	names, inProject := below(file, p.dir)
	if !inProject {
		return p.Worktree(file)
	}
	if !slices.Contains(names, "worktrees") {
		return p.dir
	}
	root := p.Worktree(file)
	way, _ := below(root, p.dir)
	if len(way) > 2 && slices.Contains(agentDirs, way[0]) && way[1] == "worktrees" {
		return root
	}
	return p.dir
}

// Names lists the names in a file's path, from its [Project.Base] on.
func (p *Project) Names(file string) []string {
	return split(file[min(len(p.Base(file)), len(file)):])
}
