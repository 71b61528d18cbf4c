package node

import (
	"context"
	"net/http"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

// goalRoutes start Coalitions from a goal, for those whom [Config.CoalitionStart] admits.
func (n *Node) goalRoutes(admin func(http.HandlerFunc) http.Handler) map[string]http.Handler {
	access := n.cfg.CoalitionStart
	if access == coalitionstart.Local && n.cfg.Rooms.StandingGoal != "" { // a host with a standing room is public
		access = coalitionstart.Admin
	}
	return coalitionstart.Routes(coalitionstart.Config{
		Access: access, Room: n.rooms.Load(), Host: n.coalitions.Load(), Seat: n.hosted.Join, Operator: admin, OnCall: n.metrics.Call, Log: n.log,
		Packs: func(ctx context.Context) (all []*pack.Definition, err error) {
			if err := n.catchUpAttested(ctx); err != nil {
				return nil, err
			}
			err = n.readCoalitions(func(r host.Reader) (err error) { all, err = pack.Installed(r); return err })
			return all, err
		},
	})
}
