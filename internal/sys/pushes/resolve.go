package pushes

// A dry run says which refs a push moves, and at which addresses.

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/machine"
)

const maxUpdates = 256 // of one push

const unreachable unknown = "the remote cannot be reached, or needs a password or the repository's own settings"

// clone is the repository in which a push runs.
type clone struct {
	*git.Repository
	root string // against which git resolves a remote's relative path
}

// clones lists the repositories in which a command may run. After `cd DIR;` it has two directories, since cd can fail.
func (c *command) clones(ctx context.Context) (found []clone) {
	for _, dir := range c.dirs {
		r, err := c.open(ctx, dir)
		if err != nil {
			continue
		}
		root, err := r.Run(ctx, "rev-parse", "--show-toplevel")
		if err != nil {
			root, err = r.Run(ctx, "rev-parse", "--absolute-git-dir")
		}
		root = strings.TrimSuffix(root, "\n")
		if err == nil && !slices.ContainsFunc(found, func(other clone) bool { return other.root == root }) {
			found = append(found, clone{r, root})
		}
	}
	return found
}

// state is [toolcall.Push.State], with the ids of those refs.
func (c *command) state(ctx context.Context) (state string, tips []string) {
	hash := sha256.New()
	for _, r := range c.clones(ctx) {
		refs, _ := r.Run(ctx, "show-ref", "--head", "--heads", "--tags") // it fails if there are none
		branch, _ := r.Run(ctx, "symbolic-ref", "HEAD")                  // likewise
		hash.Write([]byte(refs + branch))
		for _, ref := range lines(refs) {
			id, _, _ := strings.Cut(ref, " ")
			tips = append(tips, id)
		}
	}
	return fmt.Sprintf("%x", hash.Sum(nil)), tips
}

// resolve returns one push for each address at which something changes.
func (c *command) resolve(ctx context.Context, listed func(string) bool) (found []toolcall.Push, _ error) {
	if c.unknown != "" {
		return nil, c.unknown
	}
	clones := c.clones(ctx)
	if len(clones) == 0 {
		return nil, unknown("the command's directory is in no repository, or git 2.31 or later is not installed")
	} else if len(clones) > 1 {
		return nil, separately("this one may run in more than one repository")
	}
	r := clones[0]
	remotes, err := r.remotes(ctx)
	if err != nil {
		return nil, err
	}
	plans, err := c.try(ctx, r, remotes)
	if err != nil {
		return nil, err
	}
	instructs := c.instructs || r.Config("push.pushoption") != nil
	for _, p := range plans {
		push, err := r.describe(ctx, c.remoteAt(p.address, remotes), p.moves, func(ref string) bool {
			return instructs || listed(ref)
		})
		if err != nil {
			return nil, err
		}
		found = append(found, push)
	}
	return found, nil
}

var refusedTransport = lazyregexp.New(`(?m)^fatal: transport '(.*)' not allowed$`)

var noRepository = lazyregexp.New(`(?m)^fatal: '(.+)' does not appear to be a git repository$`)

// noSuchRemote reports whether git has found no repository at a path that is no remote's. In a clone that has remotes,
// it is a mistyped name.
func noSuchRemote(stderr string, remotes []remote) bool {
	path := noRepository.FindStringSubmatch(stderr)
	return path != nil && len(remotes) > 0 &&
		!slices.ContainsFunc(remotes, func(r remote) bool { return strings.TrimPrefix(r.url, "file://") == path[1] })
}

// try makes the dry run. A first one without any transport tells a mistake, such as a branch without an upstream,
// from a remote that does not answer.
func (c *command) try(ctx context.Context, r clone, remotes []remote) ([]plan, error) {
	args := slices.Concat([]string{"--porcelain"}, c.options, []string{"--"}, c.operands)
	_, err := r.Run(ctx, "push", args...)
	exit, failed := errors.AsType[*git.ExitError](err)
	if !failed {
		return nil, fmt.Errorf("a push without a transport has not been refused: %v", err)
	}
	transport := refusedTransport.FindStringSubmatch(exit.Stderr)
	if transport == nil {
		return nil, r.rejected(exit.Stderr)
	} else if transport[1] != "file" && c.namesAddress(remotes) {
		// To contact it would let a model send data out of its sandbox unasked.
		return nil, unknown("the command names an address of its own, which is not contacted before the approval")
	}
	out, err := r.Remote(ctx, "push", args...)
	if exit, failed = errors.AsType[*git.ExitError](err); failed && exit.Status == 1 {
		return nil, r.rejected(strings.Join(rejectedRef.FindAllString(out, 10), "") + exit.Stderr)
	} else if failed && transport[1] == "file" && noSuchRemote(exit.Stderr, remotes) {
		return nil, r.rejected(exit.Stderr)
	} else if err != nil {
		return nil, unreachable
	}
	return readPlans(out)
}

var (
	rejectedRef = lazyregexp.New(`(?m)^!\t.*\n`)
	credentials = lazyregexp.New(`://[^/\s]*@`)
)

func (r clone) rejected(why string) error {
	why = strings.Join(strings.Fields(credentials.ReplaceAllString(why, "://")), " ")
	return machine.Refuse(CodeRejected,
		"do what git advises, and push again; for another repository, use `git -C DIRECTORY push`",
		"git would not make this push in %s: %s", r.root, toolcall.Escape(toolcall.Cut(why, 800)))
}

// plan is what a dry run prints for one address.
type plan struct {
	address string // without the user's name
	moves   []move
}

type move struct {
	source string // a revision; empty for a deletion
	ref    string
	forced bool
}

var movedRef = lazyregexp.New(`^([ +*-])\t([^\t]*):(refs/[^\t:]+)\t[^\t]*$`)

// readPlans reads the output of --porcelain, without what is up to date.
func readPlans(out string) (plans []plan, _ error) {
	for _, text := range lines(out) {
		address, begins := strings.CutPrefix(text, "To ")
		switch m := movedRef.FindStringSubmatch(text); {
		case begins:
			plans = append(plans, plan{address: address})
		case m != nil && plans != nil:
			last := &plans[len(plans)-1]
			if last.moves = append(last.moves, move{m[2], m[3], m[1] == "+"}); len(last.moves) > maxUpdates {
				return nil, unknown(fmt.Sprintf("the push moves more than %d refs", maxUpdates))
			}
		case strings.Contains(text, "\t") && !strings.HasPrefix(text, "=\t"):
			return nil, errors.New("the dry run has a line that is not understood")
		}
	}
	return slices.DeleteFunc(plans, func(p plan) bool { return p.moves == nil }), nil
}

func lines(out string) []string {
	return strings.FieldsFunc(out, func(r rune) bool { return r == '\n' })
}
