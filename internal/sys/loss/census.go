package loss

// Editors, formatters and git stash replace a file by a new one, which then looks as if a program of the run had made
// it. So the ledger is told from time to time which untracked files are there already. It also
// notices when one of them is gone, as after gzip.

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const maxCounted = 5000 // files

// named lists the project's files and directories that are words of the call, as pathspecs.
func (f *Findings) named() (pathspecs []string) {
	root := f.stock.place.RootOf(f.stock.place.Root())
	for _, p := range f.call.Parts {
		for _, dir := range agentcall.About(p).Dirs {
			for _, word := range p.Words {
				file := protect.Resolve(dir, word)[0]
				if len(pathspecs) < maxMoved && file != root && exists(file) && f.stock.place.RootOf(file) == root {
					pathspecs = append(pathspecs, ":(literal)"+file)
				}
			}
		}
	}
	return pathspecs
}

// census lists the uncommitted files that a call names, and with all the project's untracked files too. It leaves out
// build directories, the run's files and those that the ledger watches.
func (s *stock) census(ctx context.Context, named []string, all bool) (files []string) {
	t := &tree{root: s.place.RootOf(s.place.Root())}
	if t.root == "" || named == nil && !all {
		return nil
	}
	t.git, t.err = git.Open(ctx, t.root)
	var names []string
	list := func(args ...string) {
		names = append(names, t.ask(ctx, "", "ls-files", append([]string{"-z", "--others"}, args...)...)...)
	}
	if named != nil {
		list(append([]string{"--modified", "--directory", "--"}, named...)...)
	}
	if all {
		list("--exclude-standard")
		list("--directory") // with the ignored ones
	}
	seen := map[string]bool{}
	for paths := t.files(names); len(paths) > 0 && len(seen) < maxCounted; paths = paths[1:] {
		file := paths[0]
		info, err := os.Lstat(file)
		if err != nil || seen[file] || info.Name() == ".git" || places.Cached(namesIn(t.root, file)) {
			continue
		}
		seen[file] = true
		if info.IsDir() && len(paths) < maxCounted && !isCache(t.root, file) && !s.built(t.root, filepath.Join(file, "any")) {
			paths = append(paths, someEntries(file)...) // last, so that a large directory crowds out no other file
		} else if info.Mode().IsRegular() && !s.run.Watches(file) && !s.run.Generated(file, info) && !s.owns(file) {
			files = append(files, file)
		}
	}
	return files
}

func someEntries(dir string) (paths []string) {
	f, err := os.Open(dir)
	if err != nil {
		return nil
	}
	defer f.Close()
	names, _ := f.Readdirnames(maxCounted) // those that could be read
	for _, name := range names {
		paths = append(paths, filepath.Join(dir, name))
	}
	return paths
}

// unstaged lists the work of others that git add may put into the index.
func (s *stock) unstaged(ctx context.Context, dir string, args []string) []string {
	root := s.place.RootOf(dir)
	if root == "" {
		return nil
	}
	t := s.tree(ctx, root)
	paths := t.files(t.ask(ctx, "", "ls-files", "-z", "--modified", "--others", "--exclude-standard"))
	if slices.Contains(args, "-f") || slices.Contains(args, "--force") {
		for _, word := range operands(args) {
			paths = append(paths, entryAt(dir, word))
		}
	}
	files := slices.Sorted(maps.Keys(s.survey(ctx, target{paths: slices.DeleteFunc(paths, s.run.Staged)}).lost))
	return files[:min(len(files), maxCounted)]
}
