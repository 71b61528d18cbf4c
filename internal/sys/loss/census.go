package loss

// Editors, formatters and git stash replace a file by a new one, which then looks as if a program of the run had made
// it. So the ledger is told from time to time which untracked files are there already.

import (
	"context"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/places"
)

const maxCounted = 5000 // files

// census lists the project's untracked files that are not the run's, apart from those in ignored directories and
// those that the ledger has.
func (s *stock) census(ctx context.Context) (files []string) {
	t := &tree{root: s.place.RootOf(s.place.Root())}
	if t.root == "" {
		return nil
	}
	t.git, t.err = git.Open(ctx, t.root)
	names := t.ask(ctx, "", "ls-files", "-z", "--others", "--exclude-standard")
	names = append(names, t.ask(ctx, "", "ls-files", "-z", "--others", "--directory")...) // with the ignored ones
	seen := map[string]bool{}
	for _, name := range names[:min(len(names), maxCounted)] {
		file := filepath.Join(t.root, name)
		if seen[file] || s.run.Found(file) || places.Cached(namesIn(t.root, file)) {
			continue
		}
		if info, err := os.Lstat(file); err == nil && !info.IsDir() && !s.run.Generated(file, info) && !s.owns(file) {
			files, seen[file] = append(files, file), true
		}
	}
	return files
}
