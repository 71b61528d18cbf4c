// A Coalition can start from a goal in plain words.

package node

import (
	"context"
	"net/http"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

// goalRoutes start Coalitions from a goal, for those whom [Config.CoalitionStart] admits.
func goalRoutes(m mount, c coalitionServices, members *coalitions.Node, admin adminOnly) map[string]http.Handler {
	access := m.cfg.CoalitionStart
	if access == coalitionstart.Local && m.cfg.Rooms.StandingGoal != "" { // a host with a standing room is public
		access = coalitionstart.Admin
	}
	return coalitionstart.Routes(coalitionstart.Config{
		Access: access, Room: c.rooms, Host: c.host.service, Seat: members.Join, Operator: admin, OnCall: m.onCall,
		Log: m.log,
		Packs: func(ctx context.Context) (all []*pack.Definition, err error) {
			if err := c.host.core.CatchUpAttested(ctx); err != nil {
				return nil, err
			}
			err = c.host.read(func(r host.Reader) (err error) { all, err = pack.Installed(r); return err })
			return all, err
		},
	})
}
