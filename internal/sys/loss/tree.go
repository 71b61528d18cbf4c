package loss

// A tree is what git knows of one working tree. Each question is asked when it is first needed, and only once.

import (
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/places"
)

type tree struct {
	root string
	git  *git.Repository
	err  error // of the first question that has failed; no answer counts after it

	index     map[string]indexed // by name
	names     []string           // of the index, which git sorts
	staged    blobs
	committed blobs
	merged    blobs           // what the last merge wrote, with its conflict markers
	changed   map[string]bool // the files that differ from the index
	unsaved   []string        // see [tree.differing]
}

type indexed struct {
	blob string
	// watched is false for a file in conflict, and for one that git has been told not to compare.
	watched  bool
	conflict bool
}

// blobs is a set of git's object ids.
type blobs map[string]bool

func (b blobs) has(content string) bool {
	old, current := sha1.New(), sha256.New() // a repository uses either
	fmt.Fprintf(io.MultiWriter(old, current), "blob %d\x00%s", len(content), content)
	return content != "" && (b[fmt.Sprintf("%x", old.Sum(nil))] || b[fmt.Sprintf("%x", current.Sum(nil))])
}

func openTree(ctx context.Context, root string) *tree {
	t := &tree{root: root, index: map[string]indexed{}, staged: blobs{}}
	t.git, t.err = git.Open(ctx, root)
	for _, line := range t.ask(ctx, "", "ls-files", "-z", "--stage", "-v") {
		about, name, _ := strings.Cut(line, "\t")
		if fields := strings.Fields(about); len(fields) == 4 {
			t.index[name], t.staged[fields[2]] = indexed{fields[2], fields[0] == "H", fields[3] != "0"}, true
			t.names = append(t.names, name)
		}
	}
	return t
}

// ask takes the status 1 for an empty answer, as check-ignore and rev-parse mean it.
func (t *tree) ask(ctx context.Context, input, command string, args ...string) []string {
	if t.err != nil {
		return nil
	}
	out, err := t.git.Feed(ctx, input, command, args...)
	if exit, ok := errors.AsType[*git.ExitError](err); !ok || exit.Status != 1 {
		t.err = err
	}
	return git.Fields(out)
}

// nameIn is git's name for a file in the working tree at root.
func nameIn(root, file string) string {
	return strings.TrimPrefix(filepath.ToSlash(file[len(root):]), "/")
}

func (t *tree) tracks(file string) bool { return t.index[nameIn(t.root, file)].blob != "" }

func (t *tree) tracksBelow(dir string) bool {
	prefix := nameIn(t.root, dir) + "/"
	at, _ := slices.BinarySearch(t.names, prefix)
	return at < len(t.names) && strings.HasPrefix(t.names[at], prefix)
}

// unchanged reports whether a file is as the index has it.
func (t *tree) unchanged(ctx context.Context, file string) bool {
	name := nameIn(t.root, file)
	if !t.index[name].watched {
		return false
	}
	if t.changed == nil {
		t.changed = map[string]bool{}
		for _, name := range t.ask(ctx, "", "ls-files", "-z", "--modified") {
			t.changed[name] = true
		}
	}
	return !t.changed[name]
}

// differing lists the files that are changed or untracked, without ignored files, dependencies and caches.
func (t *tree) differing(ctx context.Context) []string {
	if t.unsaved == nil {
		names := t.ask(ctx, "", "ls-files", "-z", "--modified", "--others", "--exclude-standard")
		t.unsaved = slices.DeleteFunc(append([]string{}, t.files(names)...), func(file string) bool {
			return !t.tracks(file) && places.Cached(namesIn(t.root, file))
		})
	}
	return t.unsaved
}

// head returns the content of the current commit, and what an unfinished merge has taken or made from other commits.
func (t *tree) head(ctx context.Context) blobs {
	if t.committed == nil {
		revisions := []string{"HEAD"}
		if t.hasState(ctx, "MERGE_MSG") { // git stash pop leaves an AUTO_MERGE too, which has uncommitted work
			revisions = append(revisions, "AUTO_MERGE", "MERGE_HEAD", "REBASE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD^")
		}
		t.committed = t.contentOf(ctx, revisions...)
	}
	return t.committed
}

// contentOf skips the revisions that do not exist.
func (t *tree) contentOf(ctx context.Context, revisions ...string) blobs {
	content := blobs{}
	for _, revision := range revisions {
		if t.ask(ctx, "", "rev-parse", "--quiet", "--verify", revision) == nil {
			continue
		}
		for _, line := range t.ask(ctx, "", "ls-tree", "-z", "-r", revision) {
			if fields := strings.Fields(line); len(fields) > 2 {
				content[fields[2]] = true
			}
		}
	}
	return content
}

// hasState reports whether git's directory has one of the files that mark an unfinished command.
func (t *tree) hasState(ctx context.Context, names ...string) bool {
	dir := t.ask(ctx, "", "rev-parse", "--absolute-git-dir")
	return dir != nil && slices.ContainsFunc(names, func(name string) bool {
		return exists(filepath.Join(strings.TrimSuffix(dir[0], "\n"), name))
	})
}

// freshConflict reports whether a file in conflict is still as git wrote it.
func (t *tree) freshConflict(ctx context.Context, file string) bool {
	if !t.index[nameIn(t.root, file)].conflict {
		return false
	}
	if t.merged == nil {
		t.merged = t.contentOf(ctx, "AUTO_MERGE")
	}
	return t.merged.has(startOf(file, maxContent))
}

// files turns git's names into paths.
func (t *tree) files(names []string) (files []string) {
	for _, name := range names {
		files = append(files, filepath.Join(t.root, name))
	}
	return files
}

// onlyStaged reports whether the index has content for a file that the current commit lacks.
func (t *tree) onlyStaged(ctx context.Context, file string) bool {
	return t.tracks(file) && !t.head(ctx)[t.index[nameIn(t.root, file)].blob]
}

// ignored returns those of some files whose names git ignores.
func (t *tree) ignored(ctx context.Context, files ...string) map[string]bool {
	if len(files) == 0 {
		return nil
	}
	var input strings.Builder
	for _, file := range files {
		input.WriteString("./" + nameIn(t.root, file) + "\x00") // a leading colon would have a meaning
	}
	ignored := map[string]bool{}
	for _, name := range t.ask(ctx, input.String(), "check-ignore", "-z", "--stdin", "--no-index") {
		ignored[filepath.Join(t.root, name)] = true
	}
	return ignored
}
