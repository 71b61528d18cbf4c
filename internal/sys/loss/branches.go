package loss

// Work with branches loses content without any force: git overwrites ignored files silently, and resets the working
// tree to abandon a merge.

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/places"
)

// deletesSpareBranches reports whether git branch deletes only branches whose commits another ref has.
func (d discard) deletesSpareBranches() bool {
	if !slices.ContainsFunc([]string{"D", "d", "delete"}, d.flags.Changed) || d.flags.Changed("r") {
		return false
	}
	deleted, others := []string{"--max-count=1"}, []string{"--not", "--tags", "--remotes"}
	for _, name := range d.flags.Args() {
		deleted, others = append(deleted, "refs/heads/"+name), append(others, "--exclude="+name)
	}
	out, err := d.git.Run(d.ctx, "rev-list", slices.Concat(deleted, others, []string{"--branches", "--"})...)
	return err == nil && out == ""
}

// abandoned is what --abort or --skip loses. A rebase resets all files, the others those that are staged or in conflict.
func (d discard) abandoned(command string) survey {
	if !d.open() {
		return survey{}
	}
	t := d.stock.tree(d.ctx, d.root)
	if !t.hasState(d.ctx, "rebase-merge", "rebase-apply", "sequencer", "MERGE_MSG") {
		return survey{}
	} else if command == "rebase" {
		return d.restored("", []string{everything}, true)
	}
	staged := t.files(t.ask(d.ctx, "", "diff-index", "-z", "--cached", "--name-only", "HEAD", "--"))
	return d.stock.survey(d.ctx, target{paths: staged, index: true})
}

// overwritten finds the ignored files in whose place a command's commits have something else.
func (d discard) overwritten(command string, args []string) survey {
	if slices.Contains(args, "--continue") || slices.Contains(args, "--no-overwrite-ignore") || !d.open() {
		return survey{}
	}
	var t target
	for _, commit := range d.destinations(command, operands(args)) {
		if !among(command, "switch checkout") {
			if _, err := d.git.Run(d.ctx, "merge-base", "--is-ancestor", commit, "HEAD"); err == nil {
				continue
			}
		}
		out, _ := d.git.Run(d.ctx, "diff-index", "-z", "--cached", "--diff-filter=D", commit, "--") // or the words decide
		for fields := git.Fields(out); len(fields) > 1; fields = fields[2:] {
			file, brought := filepath.Join(d.root, fields[1]), blobs{strings.Fields(fields[0])[2]: true}
			obstacle := file
			for !exists(obstacle) {
				obstacle = filepath.Dir(obstacle)
			}
			if (obstacle == file || !places.IsDir(obstacle)) && d.stock.place.RootOf(obstacle) == d.root &&
				!brought.has(d.stock.content(obstacle)) {
				t.paths = append(t.paths, obstacle)
			}
		}
	}
	found := d.stock.survey(d.ctx, t)
	maps.DeleteFunc(found.lost, func(_ string, l toolcall.Loss) bool { return l.State != "ignored" }) // git stops at those
	return found
}

// changesIgnored reports whether a part may change a .gitignore, by its name or by bringing that of a commit.
func (d discard) changesIgnored(p agentcall.Part) bool {
	hasRules := func(file string) bool { return filepath.Base(file) == ".gitignore" }
	if agentcall.Does(p)&effects.Read == 0 && slices.ContainsFunc(slices.Concat(p.Words, p.Paths), hasRules) {
		return true
	}
	_, words := subcommand(d.dir, p)
	if len(words) == 0 || !among(words[0], "switch checkout reset restore stash merge rebase pull cherry-pick revert") {
		return false
	}
	namesSource := func(word string) bool { return strings.HasPrefix(word, "--source=") }
	if among(words[0], "pull revert") || slices.ContainsFunc(words, namesSource) { // no operand has the rules to come
		return true
	}
	return slices.ContainsFunc(append(d.destinations(words[0], operands(words[1:])), "HEAD"), func(commit string) bool {
		_, err := d.git.Run(d.ctx, "diff", "--quiet", commit, "--", ":(top,glob)**/.gitignore")
		return err != nil
	})
}

// destinations lists the commits that a command may bring into the working tree, as far as they are fetched.
func (d discard) destinations(command string, words []string) (commits []string) {
	for i, word := range words {
		if word == "-" {
			word = "@{-1}"
		} else if command == "stash" && among(word, "pop apply") {
			word = "refs/stash"
		} else if command == "pull" && i == 0 {
			continue
		} else if command == "pull" && words[0] != "." {
			word = words[0] + "/" + word
		}
		if d.isCommit(word) {
			commits = append(commits, word)
		} else if among(command, "switch checkout") { // they make a branch from a remote's
			out, _ := d.git.Run(d.ctx, "for-each-ref", "--format=%(objectname)", "refs/remotes/*/"+word)
			commits = append(commits, strings.Fields(out)...)
		}
	}
	if commits == nil && among(command, "merge rebase pull") {
		return []string{"@{upstream}"}
	}
	return commits
}
