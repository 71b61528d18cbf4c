package loss

// A request does not show all that its call would lose. The rest is noted, so that the approval ends if it changes.

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/git"
)

// versions has the state of each file or set of refs that a call would lose, and of each script that is not listed.
type versions map[string]string

// Version is a digest of what a request does not show, with which a later process can tell whether that has changed.
// It must stay on this machine, because a secret could be guessed from it. It is empty if there is nothing, or f is nil.
func (f *Findings) Version() string {
	if f == nil || len(f.versions) == 0 {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", f.versions))) // fmt sorts the keys
}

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
		answer, _ := repository.Run(ctx, command, args...)
		v[fmt.Sprint(dir, " ", command, args)] = strings.Join(strings.Fields(answer), " ") // empty lines do not count
	}
}

// noteDropped notes the commits to which a destructive command of git may remove the last ref.
// computed says that some of its words are only known when it runs.
func (d discard) noteDropped(command string, args []string, computed bool) {
	switch command {
	case "stash":
		d.versions.noteAnswer(d.ctx, d.dir, "rev-list", "--walk-reflogs", "refs/stash", "--")
	case "reset":
		d.versions.noteAnswer(d.ctx, d.dir, "rev-parse", "HEAD")
	case "branch":
		d.noteRefs("refs/heads/", operands(args), computed)
	case "tag":
		d.noteRefs("refs/tags/", operands(args), computed)
	}
}

// noteRefs notes the named refs under a prefix, or all of them.
func (d discard) noteRefs(prefix string, names []string, all bool) {
	var args []string
	if all && !d.followsChange { // git deletes no branch that is checked out, so work on those may continue
		args = []string{"--format=%(if)%(worktreepath)%(then)%(else)%(objectname) %(refname)%(end)"}
	}
	if all {
		names = []string{""}
	}
	for _, name := range names {
		args = append(args, prefix+name)
	}
	d.versions.noteAnswer(d.ctx, d.dir, "for-each-ref", args...)
}
