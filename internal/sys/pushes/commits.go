package pushes

// An update's two ids are what is approved. Its commits and their files tell a person what the ids mean.

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
)

// The bounds on what is listed. The rest is counted.
const (
	maxCommits     = 20 // of one update
	maxPushCommits = 40 // of all updates of a push
	maxFiles       = 20 // of one commit
	maxText        = 200
)

// describe completes what a dry run has said about one remote.
func (r clone) describe(ctx context.Context, at remote, moves []move, listed func(string) bool) (toolcall.Push, error) {
	push := toolcall.Push{Remote: at.name, URL: Address(r.root, at.url)}
	has, err := r.list(ctx, at, moves)
	if err != nil {
		return push, err
	}
	h := history{clone: r, most: min(maxCommits, maxPushCommits/len(moves))}
	if h.tips, err = r.tips(ctx, at, has); err != nil {
		return push, err
	}
	slices.SortFunc(moves, func(a, b move) int { return strings.Compare(a.ref, b.ref) })
	for _, m := range moves {
		u := toolcall.Update{Ref: m.ref, Old: has.ids[m.ref], Forced: m.forced, Shared: has.shares(m.ref) || listed(m.ref)}
		if m.source != "" {
			id, err := r.Run(ctx, "rev-parse", "--verify", "--end-of-options", m.source)
			if u.New = strings.TrimSpace(id); err != nil {
				return push, err
			}
		}
		none := strings.Repeat("0", max(len(u.Old), len(u.New)))
		if none == "" {
			return push, r.rejected("the remote has no " + m.ref + " to delete")
		}
		u.Old, u.New = cmp.Or(u.Old, none), cmp.Or(u.New, none)
		if err := h.explain(ctx, &u); err != nil {
			return push, err
		}
		push.Updates = append(push.Updates, u)
	}
	return push, nil
}

// tips has a revision for each of a remote's refs. For a branch whose commit was never fetched, it is the last that was.
func (r clone) tips(ctx context.Context, at remote, has listing) (map[string]string, error) {
	tips := maps.Clone(has.ids)
	delete(tips, "HEAD")
	var questions strings.Builder
	for ref, id := range tips {
		fmt.Fprintln(&questions, id)
		if branch, ok := strings.CutPrefix(ref, "refs/heads/"); ok {
			tips[ref] = "refs/remotes/" + at.name + "/" + branch
		}
	}
	out, err := r.Feed(ctx, questions.String(), "rev-list", "--ignore-missing", "--missing=allow-any", "--no-walk", "--stdin")
	fetched := slices.Sorted(slices.Values(lines(out)))
	for ref := range tips {
		if _, found := slices.BinarySearch(fetched, has.ids[ref]); found {
			tips[ref] = has.ids[ref]
		}
	}
	return tips, err
}

// history lists the commits of a push's updates.
type history struct {
	clone
	tips map[string]string
	most int // commits in one list
}

// explain compares a ref that is created or deleted with the remote's other branches, and any other with itself.
func (h history) explain(ctx context.Context, u *toolcall.Update) (err error) {
	before, after := []string{h.tips[u.Ref]}, []string{u.New}
	others := maps.Clone(h.tips)
	delete(others, u.Ref)
	if u.Creates() {
		before = slices.Collect(maps.Values(others))
	}
	if u.Deletes() {
		after = slices.Collect(maps.Values(others))
	} else if u.Commits, u.MoreCommits, err = h.commits(ctx, u.New, before); err != nil {
		return err
	}
	if !u.Deletes() && u.Commits == nil && u.MoreCommits == 0 { // as for a tag on a commit that the remote has
		if u.PointsTo, _, err = h.commits(ctx, u.New+"^!", nil); err != nil {
			return err
		}
	}
	if u.Forced || u.Deletes() {
		u.Dropped, u.MoreDropped, err = h.commits(ctx, h.tips[u.Ref], after)
	}
	return err
}

// commits lists the newest commits that one revision has and some others lack, and counts the rest.
func (h history) commits(ctx context.Context, tip string, without []string) (found []toolcall.Commit, more uint64, _ error) {
	revisions := strings.Join(append([]string{tip}, without...), "\n^") + "\n"
	count, err := h.Feed(ctx, revisions, "rev-list", "--ignore-missing", "--count", "--stdin")
	if more, _ = strconv.ParseUint(strings.TrimSpace(count), 10, 64); more == 0 || h.most == 0 {
		return nil, more, err
	}
	out, err := h.Feed(ctx, revisions, "rev-list", "--ignore-missing", "--topo-order", "--encoding=UTF-8",
		fmt.Sprint("--max-count=", h.most), "--format=%H%x00%P%x00%an%x00%s", "--stdin")
	for _, text := range lines(out) {
		if fields := strings.SplitN(text, "\x00", 4); len(fields) == 4 && err == nil {
			c := toolcall.Commit{ID: fields[0], Author: shown(fields[2]), Subject: shown(fields[3])}
			err = h.addFiles(ctx, &c, strings.Fields(fields[1]))
			found = append(found, c)
		}
	}
	return found, more - min(more, uint64(len(found))), err
}

// addFiles compares a merge with its first parent, so that it cannot hide a change.
func (h history) addFiles(ctx context.Context, c *toolcall.Commit, parents []string) error {
	options := []string{"-r", "-z", "--root", "--name-only", "--no-renames", "--no-commit-id"}
	out, err := h.Run(ctx, "diff-tree", slices.Concat(options, parents[:min(1, len(parents))], []string{c.ID, "--"})...)
	for _, file := range git.Fields(out) {
		if len(c.Files) < maxFiles {
			c.Files = append(c.Files, shown(file))
		} else {
			c.MoreFiles++
		}
	}
	return err
}

// shown makes any bytes a text that a request can have.
func shown(text string) string {
	if strings.HasPrefix(text, toolcall.HiddenPrefix) { // the gate would refuse it as a forged secret
		text = strconv.Quote(text)
	}
	return toolcall.Cut(strings.ToValidUTF8(text, "?"), maxText)
}
