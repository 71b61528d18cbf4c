package loss

// git stash pop brings work into files that are clean today, and drops git's copy of it.

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
)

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
