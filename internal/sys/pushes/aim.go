package pushes

// Without a dry run, the clone still knows where a push is likely to go. That is enough to spare people an approval
// that a server could not use, but never to let a push pass.

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/gittool"
)

// Aim is an address at which a push with an unknown target seems to move a shared ref.
type Aim struct {
	URL    string
	Why    string // the target is unknown
	Remedy string
}

const byTool unknown = "an MCP tool makes the push"

// AimsOfTool is [Found.Aims] for an MCP tool.
func AimsOfTool(ctx context.Context, call agentcall.Call, listed func(ref string) bool) []Aim {
	dir, words := gittool.Command(call)
	if slices.Index(words, "push") != 0 {
		return nil
	}
	c := &command{dirs: []string{dir}}
	c.readPushOptions(words[1:])
	return c.aims(ctx, byTool, listed)
}

func (c *command) aims(ctx context.Context, why unknown, listed func(string) bool) (found []Aim) {
	if why == indirect { // it may run in another repository
		return nil
	}
	remedy := "run a plain `git push` in the shell, as a command of its own, with the remote's and the branch's names"
	if why == unreachable {
		remedy = "check that the remote answers without a prompt; if .git/config has a credential helper, an SSH " +
			"command or http settings, ask the user to move them to `git config --global`; then push again"
	}
	for _, r := range c.clones(ctx) {
		name, refspecs := c.destination(ctx, r)
		remotes, _ := r.remotes(ctx) // without them, the name counts as an address
		remotes = slices.DeleteFunc(remotes, func(at remote) bool { return at.name != name && at.url != name })
		if len(remotes) == 0 {
			remotes = []remote{{url: name}}
		}
		for _, at := range remotes {
			shared := func(refspec string) bool { return r.seemsShared(ctx, at, refspec, listed) }
			if slices.ContainsFunc(c.options, choosesAll) || slices.ContainsFunc(refspecs, shared) {
				found = append(found, Aim{Address(r.root, at.url), string(why), remedy})
			}
		}
	}
	return found
}

func choosesAll(option string) bool {
	return slices.Contains([]string{"--all", "--branches", "--mirror", "--tags"}, option)
}

// destination fills in the remote and the refspec that a command leaves out.
func (c *command) destination(ctx context.Context, r clone) (name string, refspecs []string) {
	if len(c.operands) > 1 {
		return c.operands[0], c.operands[1:]
	}
	branch := cmp.Or(r.fullName(ctx, "HEAD"), "HEAD")
	out, _ := r.Run(ctx, "for-each-ref", "--format=%(push:remotename) %(push)", branch) // or git's defaults apply
	name, tracking, _ := strings.Cut(strings.TrimSuffix(out, "\n"), " ")
	name = cmp.Or(name, "origin")
	branch = cmp.Or(strings.TrimPrefix(tracking, "refs/remotes/"+name+"/"), branch)
	return cmp.Or(cmp.Or(c.operands...), name), []string{branch}
}

func (r clone) seemsShared(ctx context.Context, at remote, refspec string, listed func(string) bool) bool {
	ref := strings.TrimPrefix(refspec[strings.LastIndexByte(refspec, ':')+1:], "+")
	if ref = cmp.Or(r.fullName(ctx, ref), ref); !strings.HasPrefix(ref, "refs/") {
		ref = "refs/heads/" + ref
	}
	copies, defaults := "refs/remotes/"+at.name+"/", []string{"refs/heads/main", "refs/heads/master"}
	if branch, noted := strings.CutPrefix(r.fullName(ctx, copies+"HEAD"), copies); noted {
		defaults = []string{"refs/heads/" + branch}
	}
	return listed(ref) || slices.Contains(defaults, ref)
}

// fullName is empty unless the clone has such a ref.
func (r clone) fullName(ctx context.Context, name string) string {
	out, _ := r.Run(ctx, "rev-parse", "--quiet", "--verify", "--symbolic-full-name", "--end-of-options", name)
	return strings.TrimSpace(out)
}
