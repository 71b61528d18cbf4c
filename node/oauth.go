// MCP clients get their tokens through OAuth.

package node

import (
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/node/internal/oauth"
)

// oauthKeyFile holds the key that encrypts OAuth tokens, in the data directory.
const oauthKeyFile = "oauth.key"

// mountOAuth makes the authorization server.
func mountOAuth(
	m mount, backend api.Backend, tokens *hosted.Store, c coalitionServices, members *coalitions.Node,
) *oauth.Server {
	return oauth.New(oauth.Config{
		Cluster: m.cluster, Backend: backend, Tokens: tokens, KeyFile: m.cfg.path(oauthKeyFile),
		PublicURL: m.cfg.PublicURL, Log: m.log,
		Coalitions: oauth.Coalitions{
			Host: c.host.service, Seats: c.seats, Rooms: c.rooms, Join: members.TakeSeat,
			Read: c.host.read, CatchUp: c.host.core.CatchUpAttested,
		},
	})
}
