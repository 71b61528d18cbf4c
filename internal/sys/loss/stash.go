package loss

// git stash pop brings work into files that are clean today, and drops git's copy of it.
// git stash drop loses the work that an earlier part has stashed.

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
)

// ofStash follows a command of git stash, and returns what it loses of the work that the call has stashed.
func (d discard) ofStash(args []string) (found survey) {
	switch {
	case len(args) == 0, strings.HasPrefix(args[0], "-"), among(args[0], "push save"):
		d.stashes = append(d.stashes, func() survey { return d.stashed(args) })
	case among(args[0], "drop clear"):
		for _, stashed := range d.stashes {
			found.add(stashed())
		}
	case among(args[0], "pop apply branch"):
		d.stashes = d.stashes[:max(0, len(d.stashes)-1)] // that work is in the files again
		d.followStash(operands(args))
	}
	return found
}

// stashed is the work that git stash push takes out of the files. Only the pathspecs after -- narrow it.
func (d discard) stashed(args []string) (found survey) {
	if !d.open() {
		return survey{}
	}
	pathspecs := []string{everything}
	if end := slices.Index(args, "--"); end >= 0 && end+1 < len(args) {
		args, pathspecs = args[:end], args[end+1:]
	}
	has := func(letter, name string) bool {
		return slices.ContainsFunc(args, func(word string) bool {
			return word == name || strings.HasPrefix(word, "-") && !strings.HasPrefix(word, "--") && strings.Contains(word, letter)
		})
	}
	found.add(d.restored("", pathspecs, true))
	if all := has("a", "--all"); all || has("u", "--include-untracked") {
		_ = d.flags.Set("d", "1") // both flags are declared
		if all {
			_ = d.flags.Set("x", "1")
		}
		found.add(d.cleaned(pathspecs))
	}
	return found
}

// followStash notes the files of a stash that is applied and dropped, so that a later part is seen to lose them.
func (d discard) followStash(words []string) {
	stash := droppedStash(words)
	if stash == "" || !d.open() {
		return
	}
	stashes := []string{stash}
	if d.stashDropped { // the numbers have shifted, so it may be any
		out, _ := d.git.Run(d.ctx, "rev-list", "--walk-reflogs", "refs/stash", "--")
		stashes = strings.Fields(out)
	}
	d.stashDropped = true
	for _, stash := range stashes {
		d.noteStashed(stash)
	}
}

func (d discard) noteStashed(stash string) {
	before := d.filesOf(stash + "^")
	for state, revision := range map[string]string{"modified": stash, "untracked": stash + "^3"} {
		for name, blob := range d.filesOf(revision) {
			if file := filepath.Join(d.root, name); blob != before[name] {
				d.stock.moved[file] = movedWork{toolcall.Loss{State: state, Bytes: blob.bytes}, file}
			}
		}
	}
}

type sizedBlob struct {
	id    string
	bytes uint64
}

// filesOf is empty for a revision that does not exist. Most stashes have none for untracked files.
func (d discard) filesOf(revision string) map[string]sizedBlob {
	out, _ := d.git.Run(d.ctx, "ls-tree", "-z", "-r", "--long", "--full-tree", revision)
	files := map[string]sizedBlob{}
	for _, line := range git.Fields(out) {
		about, name, _ := strings.Cut(line, "\t")
		var blob sizedBlob
		if _, err := fmt.Sscanf(about, "%d blob %s %d", new(int), &blob.id, &blob.bytes); err == nil {
			files[name] = blob
		}
	}
	return files
}

// droppedStash is the revision that the operands of git stash apply and drop, if they do.
func droppedStash(words []string) string {
	switch {
	case len(words) > 0 && words[0] == "pop":
		words = words[1:]
	case len(words) > 1 && words[0] == "branch":
		words = words[2:]
	default:
		return ""
	}
	if len(words) == 0 {
		return "refs/stash"
	}
	if _, err := strconv.Atoi(words[0]); err == nil {
		return "stash@{" + words[0] + "}"
	}
	return words[0]
}
