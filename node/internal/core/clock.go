// A leader with a wrong clock can push cluster time ahead. Each voter then reports its own clock, until a quorum sets
// the time back.

package core

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// timekeeper compares cluster time with the clocks.
type timekeeper struct {
	cfg        Config
	idWindowMS int64
	log        *slog.Logger
	idle       *idle.Monitor
	store      *store.Store
	fsm        *fsm.FSM
	repair     *datadir.Repair
	path       *raftpath.Path
	peers      *peerBook
	standings  *peers.Standings
	act        actFunc

	timeObstacle atomic.Value // why cluster time cannot be set back, as advice
	stampAhead   atomic.Int64 // of the last entry when it was applied, in nanoseconds
	warned       time.Time    // only for watchClock
}

// aheadBound is how far cluster time may be ahead of the clocks. Up to there it just stands
// still until they have caught up.
const aheadBound = 30 * time.Second

// firstPlausible is before the first release. A clock that says less has never been set.
var firstPlausible = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

// timeAhead is how far cluster time is ahead of both this node's clock and the median of the
// voters' clocks, or 0 within [aheadBound].
func (t *timekeeper) timeAhead() time.Duration {
	_, stamp := t.path.Applied()
	ahead := time.UnixMilli(int64(stamp)).Sub(t.cfg.Clock().Add(max(0, -t.standings.ClockAhead())))
	if ahead <= aheadBound {
		return 0
	}
	return ahead.Round(time.Second)
}

// correctTime has this voter report its clock while cluster time is ahead, until ctx ends.
func (t *timekeeper) correctTime(ctx context.Context) {
	for idle.Pause(ctx, time.Second) == nil {
		var obstacle string
		if t.timeAhead() > 0 && !t.repair.Repairing() {
			t.idle.Wake()
			obstacle = t.reportClock(ctx)
		}
		t.timeObstacle.Store(obstacle)
	}
}

// reportClock asks for cluster time to be set back, or says why that cannot be.
func (t *timekeeper) reportClock(ctx context.Context) (obstacle string) {
	var head fsm.Head
	err := t.store.ViewOrdered(func(tx machine.Tx) (err error) {
		head, err = fsm.ReadHead(tx)
		return err
	})
	now := t.cfg.now()
	switch {
	case err != nil:
	case t.cfg.Clock().Before(firstPlausible):
		return "set the clocks of the nodes"
	case now <= head.Forgotten:
		return "if the clocks are right now, wait, or take a backup and restore it (`deliberd help recovery#a-clock-that-was-ahead`)"
	case t.peers.current().Self == membership.RoleVoter:
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		t.log.Warn("cluster time is ahead of the clocks, so this voter asks to set it back", "ahead", t.timeAhead())
		err = t.act(ctx, string(clock.KindReport), clock.Report{Cluster: head.Stamp, Clock: now})
	}
	if err != nil && ctx.Err() == nil {
		t.log.Info("reporting the clock failed, and will be tried again", "err", err)
	}
	return ""
}

// clockProblems reports cluster time that is ahead.
func (t *timekeeper) clockProblems() []api.Problem {
	ahead := t.timeAhead()
	if ahead == 0 {
		return nil
	}
	p := api.Problem{Code: "cluster_time_ahead", Message: fmt.Sprintf("cluster time is %v ahead of the nodes' clocks, so deadlines wait", ahead),
		Fix: "wait: it is set back within a minute, if a quorum of the voters runs with right clocks"}
	if obstacle, _ := t.timeObstacle.Load().(string); obstacle != "" {
		p.Fix = obstacle
	}
	if p.Unready = ahead.Milliseconds() > t.idWindowMS; p.Unready {
		p.Message += " and writes are refused"
	}
	return []api.Problem{p}
}

// explainOldID replaces the advice of id_too_old where cluster time is at fault, and not the sender.
func (t *timekeeper) explainOldID(err error) error {
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeIDTooOld {
		for _, p := range t.clockProblems() {
			explained := *r
			explained.Message, explained.Fix = p.Message, p.Fix+"; then send the same action again"
			return &explained
		}
	}
	return err
}

// clockBound is how far ahead of this node's clock a stamp passes unremarked.
const clockBound = 5 * time.Second

// watchClock warns, once a minute, of stamps from a clock ahead of this one.
func (t *timekeeper) watchClock(outcomes []raftpath.Outcome) {
	if len(outcomes) == 0 {
		return
	}
	ahead := time.UnixMilli(int64(outcomes[len(outcomes)-1].Stamp)).Sub(t.cfg.Clock())
	t.stampAhead.Store(int64(ahead))
	if ahead > clockBound && time.Since(t.warned) > time.Minute {
		t.warned = time.Now()
		t.log.Warn("the cluster's time is ahead of this node's clock: compare the clocks of the nodes", "ahead",
			ahead.Round(time.Second))
	}
}
