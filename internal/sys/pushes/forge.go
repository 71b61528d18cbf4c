package pushes

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/git"
)

// OwnBranch reports whether a branch of a forge's repository, such as acme/shop, is surely not shared. It asks those
// remotes of the clone in dir that have this name, and is false without an answer.
func OwnBranch(ctx context.Context, dir, repository, branch string, listed func(ref string) bool) (own bool) {
	ctx, cancel := context.WithTimeout(ctx, lineTimeout)
	defer cancel()
	ref := "refs/heads/" + branch
	opened, err := git.Open(ctx, dir)
	if err != nil || listed(ref) {
		return false
	}
	r := clone{opened, dir}
	remotes, err := r.remotes(ctx)
	if err != nil {
		return false
	}
	for _, at := range remotes {
		path := strings.ReplaceAll(strings.TrimSuffix(strings.ToLower(at.url), ".git"), ":", "/")
		if !strings.HasSuffix(path, "/"+strings.ToLower(repository)) {
			continue
		}
		// The branch must exist, because a forge may read another name, such as HEAD, as the default branch.
		has, err := r.list(ctx, at, []move{{ref: ref}})
		if own = err == nil && has.ids[ref] != "" && !has.shares(ref); !own {
			return false
		}
	}
	return own
}
