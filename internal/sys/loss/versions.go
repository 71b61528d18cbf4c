package loss

// A request does not show all that its call would lose. The rest is noted, so that the approval ends if it changes.

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/sys/git"
)

// versions has the state of each file or set of refs that a call would lose.
type versions map[string]string

// noteFile notes a file's modification time, because an edit may keep the size. Of a repository it notes the
// refs, because even git status changes the directory's time.
func (v versions) noteFile(ctx context.Context, file string) {
	switch info, err := os.Lstat(file); {
	case err != nil:
	case info.Mode().IsRegular():
		v[file] = fmt.Sprint(info.ModTime().UnixNano())
	case info.Name() == ".git":
		v.noteAnswer(ctx, filepath.Dir(file), "rev-parse", "--branches", "--tags", "--glob=refs/stash*", "HEAD")
	}
}

// noteAnswer notes what a command of git prints. A failure counts as an empty answer, as when a ref does not exist.
func (v versions) noteAnswer(ctx context.Context, dir, command string, args ...string) {
	if repository, err := git.Open(ctx, dir); err == nil {
		v[fmt.Sprint(dir, " ", command, args)], _ = repository.Run(ctx, command, args...)
	}
}

// noteDropped notes the commits to which a destructive command of git may remove the last ref.
func (d discard) noteDropped(command string, args []string) {
	switch command {
	case "stash":
		d.versions.noteAnswer(d.ctx, d.dir, "rev-list", "--walk-reflogs", "refs/stash", "--")
	case "reset":
		d.versions.noteAnswer(d.ctx, d.dir, "rev-parse", "HEAD")
	case "branch", "tag":
		var refs []string
		for _, name := range operands(args) {
			refs = append(refs, "refs/heads/"+name, "refs/tags/"+name)
		}
		d.versions.noteAnswer(d.ctx, d.dir, "for-each-ref", refs...)
	}
}
