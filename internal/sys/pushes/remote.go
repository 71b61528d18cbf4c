package pushes

// The remote itself says where its refs are, and which branch is its default. A clone's copies of both can be stale.

import (
	"context"
	"crypto/rand"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/git"
)

// remote is one address to which a clone pushes, after pushurl and insteadOf.
type remote struct {
	name string // empty if it is not configured
	url  string // it may have credentials
}

var (
	networkAddress = lazyregexp.New(`^[^/]*:`)
	addressUser    = lazyregexp.New(`^(?:([\w+.-]+://)[^/]*@|[^/:]*@([^/]*:))`)
	// printedUser is the part of addressUser that git leaves out when it prints an address.
	printedUser = lazyregexp.New(`^(?:([\w+.-]+://)[^/@]*@|[^/:@]*@([^/]*:))`)
)

// Address is the form in which a push has its URL: without a user or a password, and absolute if it is a path. root
// is the directory in which git runs its hooks.
func Address(root, url string) string {
	switch {
	case filepath.IsAbs(url):
		return filepath.Clean(url)
	case networkAddress.MatchString(url):
		return addressUser.ReplaceAllString(url, "$1$2")
	}
	return filepath.Join(root, url)
}

func (r clone) remotes(ctx context.Context) (found []remote, _ error) {
	urls, err := r.RemoteURLs(ctx)
	for _, u := range urls {
		if u.Push {
			found = append(found, remote{u.Name, u.URL})
		}
	}
	return found, err
}

// RemoteName is what the clone in root calls an [Address], or else that address.
func RemoteName(ctx context.Context, root, address string) string {
	opened, err := git.Open(ctx, root)
	if err != nil {
		return address
	}
	remotes, _ := clone{opened, root}.remotes(ctx) // the address works too
	for _, r := range remotes {
		if Address(root, r.url) == address {
			return r.name
		}
	}
	return address
}

func (c *command) names(r remote) bool {
	return len(c.operands) > 0 && (c.operands[0] == r.name || c.operands[0] == r.url)
}

// namesAddress reports whether the command may lead to an address that the clone's configuration does not have.
func (c *command) namesAddress(remotes []remote) bool {
	return len(c.operands) > 0 && !slices.ContainsFunc(remotes, c.names) ||
		slices.ContainsFunc(c.settings, func(s git.Setting) bool { return addressSetting.MatchString(s.Key) })
}

// remoteAt finds the remote for an address that a dry run has printed.
func (c *command) remoteAt(address string, remotes []remote) remote {
	found := remote{url: address}
	for _, r := range remotes {
		if printedUser.ReplaceAllString(r.url, "$1$2") == address && (found.name == "" || c.names(r)) {
			found = r
		}
	}
	return found
}

// listing is what a remote has.
type listing struct {
	ids           map[string]string // by ref
	defaultBranch string            // empty if it does not say
}

// list asks a remote for its branches, and for the refs that a push moves.
func (r clone) list(ctx context.Context, at remote, moves []move) (l listing, _ error) {
	// Git rewrites an address once. This one has been rewritten, so it is reached through a name that nothing else fits.
	name := rand.Text()
	exact, err := git.Open(ctx, r.root, git.Setting{Key: "url." + at.url + ".insteadof", Value: name})
	if err != nil {
		return l, err
	}
	args := []string{"--symref", name, "HEAD", "refs/heads/*"}
	for _, m := range moves {
		args = append(args, m.ref)
	}
	out, err := exact.Remote(ctx, "ls-remote", args...)
	if err != nil {
		return l, unreachable
	}
	l.ids = map[string]string{}
	for _, text := range lines(out) {
		value, ref, _ := strings.Cut(text, "\t")
		switch target, symbolic := strings.CutPrefix(value, "ref: "); {
		case !symbolic:
			l.ids[ref] = value
		case ref == "HEAD":
			l.defaultBranch = target
		case slices.ContainsFunc(moves, func(m move) bool { return m.ref == ref }):
			return l, unknown("the remote has the branch as another name for a different one")
		}
	}
	return l, nil
}

// shares is true for any ref but a branch that is surely not the default. A server may act on others, as on refs/for/main.
func (l listing) shares(ref string) bool {
	return l.defaultBranch == "" || ref == l.defaultBranch || !strings.HasPrefix(ref, "refs/heads/")
}
