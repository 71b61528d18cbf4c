package node

import (
	"context"
	"fmt"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// aheadBound is how far cluster time may be ahead of the clocks. Up to there it just stands
// still until they have caught up.
const aheadBound = 30 * time.Second

// firstPlausible is before the first release. A clock that says less has never been set.
var firstPlausible = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

// timeAhead is how far cluster time is ahead of both this node's clock and the median of the
// voters' clocks, or 0 within [aheadBound].
func (n *Node) timeAhead() time.Duration {
	_, stamp := n.path.Applied()
	ahead := time.UnixMilli(int64(stamp)).Sub(n.cfg.Clock().Add(max(0, -n.standings.clockAhead())))
	if ahead <= aheadBound {
		return 0
	}
	return ahead.Round(time.Second)
}

// correctTime has this voter report its clock while cluster time is ahead, until ctx ends.
func (n *Node) correctTime(ctx context.Context) {
	for idle.Pause(ctx, time.Second) == nil {
		var obstacle string
		if n.timeAhead() > 0 && !n.repairing() {
			n.idle.Wake()
			obstacle = n.reportClock(ctx)
		}
		n.timeObstacle.Store(obstacle)
	}
}

// reportClock asks for cluster time to be set back, or says why that cannot be.
func (n *Node) reportClock(ctx context.Context) (obstacle string) {
	var head fsm.Head
	var version uint64
	err := n.store.ViewOrdered(func(tx machine.Tx) (err error) {
		if head, err = fsm.ReadHead(tx); err == nil {
			version, err = n.fsm.Version(tx)
		}
		return err
	})
	now := n.cfg.now()
	switch {
	case err != nil:
	case n.cfg.Clock().Before(firstPlausible):
		return "set the clocks of the nodes"
	case version < clock.Since || now <= head.Forgotten:
		return "if the clocks are right now, wait, or take a backup and restore it (`deliberd help recovery#a-clock-that-was-ahead`)"
	case n.peers.Load().self == membership.RoleVoter:
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		n.log.Warn("cluster time is ahead of the clocks, so this voter asks to set it back", "ahead", n.timeAhead())
		err = n.act(ctx, string(clock.KindReport), clock.Report{Cluster: head.Stamp, Clock: now})
	}
	if err != nil && ctx.Err() == nil {
		n.log.Info("reporting the clock failed, and will be tried again", "err", err)
	}
	return ""
}

// clockProblems reports cluster time that is ahead.
func (n *Node) clockProblems() []api.Problem {
	ahead := n.timeAhead()
	if ahead == 0 {
		return nil
	}
	p := api.Problem{Code: "cluster_time_ahead", Message: fmt.Sprintf("cluster time is %v ahead of the nodes' clocks, so deadlines wait", ahead),
		Fix: "wait: it is set back within a minute, if a quorum of the voters runs with right clocks"}
	if obstacle, _ := n.timeObstacle.Load().(string); obstacle != "" {
		p.Fix = obstacle
	}
	if p.Unready = ahead.Milliseconds() > n.genesis.Params.IDWindowMS; p.Unready {
		p.Message += " and writes are refused"
	}
	return []api.Problem{p}
}

// explainOldID replaces the advice of id_too_old where cluster time is at fault, and not the sender.
func (n *Node) explainOldID(err error) error {
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeIDTooOld {
		for _, p := range n.clockProblems() {
			explained := *r
			explained.Message, explained.Fix = p.Message, p.Fix+"; then send the same action again"
			return &explained
		}
	}
	return err
}

// newID dates an action of the node's own by cluster time, if that is ahead.
func (n *Node) newID() string {
	at := n.cfg.now()
	if _, stamp := n.path.Applied(); stamp > at+machine.Stamp(aheadBound.Milliseconds()) {
		at = stamp
	}
	n.idMu.Lock()
	defer n.idMu.Unlock()
	return ulid.MustNew(uint64(at), n.ids).String()
}
