package gate

// A push to a repository that the policy lists names its server. The cluster then keeps the approval for that server,
// which finds it by the updates, so the push needs no option.

import (
	"context"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/pushes"
	"github.com/deliberd/deliberd/machine"
)

const codePushUnresolved = "push_unresolved"

// checkWorthAsking refuses a held push whose approval would be wasted.
func (c *call) checkWorthAsking(ctx context.Context, f findings) error {
	if !c.movesShared(f.call.Parts) || agentcall.Recorded(f.call) {
		return nil
	}
	if slices.ContainsFunc(f.call.Parts, pushesThroughExec) {
		return machine.Refuse(pushes.CodeSeparately, "run the same `git push` without `deliberd exec --`",
			"nothing in this line has run: your pushes are already put to the approvers, and exec would ask them again")
	}
	for _, aim := range slices.Concat(f.pushes.Aims, pushes.AimsOfTool(ctx, f.call, c.book.Git.Shares)) {
		if server, named := serverAt(aim.URL, c.book.Git.Servers); named {
			return machine.Refuse(codePushUnresolved, aim.Remedy,
				"nobody was asked: the server of %s needs an approval of the exact commits, which are unknown because %s",
				server.Repository, aim.Why)
		}
	}
	return nil
}

// pushesThroughExec is false if exec has options, since another policy may ask other people.
func pushesThroughExec(p agentcall.Part) bool {
	return len(p.Words) > 4 && agentcall.IsDeliberd(p.Words[0]) &&
		slices.Equal(p.Words[1:4], []string{"exec", "--", "git"}) && slices.Contains(p.Words, "push")
}

func nameServers(found []toolcall.Push, servers []policy.GitServer) {
	for i, push := range found {
		if server, named := serverAt(push.URL, servers); named {
			found[i].Server, found[i].Repository = server.ID, server.Repository
		}
	}
}

func serverAt(remote string, servers []policy.GitServer) (policy.GitServer, bool) {
	isRemote := func(address string) bool { return remote != "" && hostAndPath(address) == hostAndPath(remote) }
	for _, s := range servers {
		if isRemote(s.Repository) || slices.ContainsFunc(s.URLs, isRemote) {
			return s, true
		}
	}
	return policy.GitServer{}, false
}

// hostAndPath is what the addresses of one repository have in common, whichever protocol each person uses.
func hostAndPath(address string) string {
	host, rest := "", address
	if u, err := url.Parse(address); err == nil && strings.Contains(address, "://") {
		host, rest = u.Hostname(), u.Path
	} else if end := strings.IndexAny(address, ":/"); end > 0 {
		host, rest = address[strings.LastIndexByte(address[:end], '@')+1:end], address[end+1:]
	}
	return path.Clean(strings.TrimSuffix(path.Join(strings.ToLower(host), rest), ".git"))
}
