package loss

// git stash pop brings work into files that are clean today, and drops git's copy of it.
// git stash drop loses the work that an earlier part has stashed.

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
)

// ofStash follows a command of git stash, and returns what it loses of the work that the call has stashed.
func (d discard) ofStash(args []string, opaque bool) (found survey) {
	switch {
	case len(args) == 0, strings.HasPrefix(args[0], "-"), among(args[0], "push save"):
		d.stashes = append(d.stashes, func() survey { return d.stashed(args, opaque) })
	case among(args[0], "drop clear"):
		for _, stashed := range d.stashes {
			found.add(stashed())
		}
	case among(args[0], "pop apply branch"):
		words := operands(args)
		stash := namedStash(words)
		if last := len(d.stashes) - 1; last >= 0 && among(stash, newestStash) {
			d.stashes = d.stashes[:last] // that work is in the files again
		}
		if words[0] != "apply" {
			d.followStash(stash)
		}
	}
	return found
}

func stashFlags() *pflag.FlagSet {
	flags := switches("all,a include-untracked,u no-include-untracked keep-index,k no-keep-index patch,p staged,S quiet,q")
	flags.StringP("message", "m", "", "")
	return flags
}

// stashed is the work that git stash push takes out of the files. An unknown option may reach any of them.
// The operands of an opaque command narrow nothing, because they are only known when it runs.
func (d discard) stashed(args []string, opaque bool) (found survey) {
	if !d.open() {
		return survey{}
	}
	flags, pathspecs := stashFlags(), []string{everything}
	known := flags.Parse(args) == nil
	words := flags.Args()
	if slices.Index(args, "push") == 0 {
		words = words[1:]
	}
	if known && !opaque && len(words) > 0 && args[0] != "save" { // the operands of save are a message
		pathspecs = words
	}
	found.add(d.restored("", pathspecs, true))
	if all := !known || flags.Changed("all"); all || flags.Changed("include-untracked") {
		_ = d.flags.Set("d", "1") // both flags are declared
		if all {
			_ = d.flags.Set("x", "1")
		}
		found.add(d.cleaned(pathspecs))
	}
	return found
}

// followStash notes the files of a stash that is applied and dropped, so that a later part is seen to lose them.
func (d discard) followStash(stash string) {
	if !d.open() {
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
				d.stock.moved[file] = movedWork{toolcall.Loss{State: state, Bytes: blob.bytes}, []string{file}}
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

const newestStash = "refs/stash stash stash@{0}"

// namedStash is the revision that the operands of git stash pop, apply or branch name.
func namedStash(words []string) string {
	at := 1
	if words[0] == "branch" {
		at = 2
	}
	if len(words) <= at {
		return "refs/stash"
	}
	if _, err := strconv.Atoi(words[at]); err == nil {
		return "stash@{" + words[at] + "}"
	}
	return words[at]
}
