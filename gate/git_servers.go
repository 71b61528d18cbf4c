package gate

// A push to a repository that the policy lists names its server. The cluster then keeps the approval for that server,
// which finds it by the updates, so the push needs no option.

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func nameServers(pushes []toolcall.Push, servers []policy.GitServer) {
	for i, push := range pushes {
		isRemote := func(address string) bool { return push.URL != "" && hostAndPath(address) == hostAndPath(push.URL) }
		at := slices.IndexFunc(servers, func(s policy.GitServer) bool {
			return isRemote(s.Repository) || slices.ContainsFunc(s.URLs, isRemote)
		})
		if at >= 0 {
			pushes[i].Server, pushes[i].Repository = servers[at].ID, servers[at].Repository
		}
	}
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
