package raftpath

import (
	"context"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// Resign has the voters replace this node by a reset that revokes nothing, if it leads. It
// proposes nothing more, waits until all that it has proposed is final, and sets
// [Observation].Resigned until the group ends. It errs when too few voters are connected or
// ctx ends, and this node then continues to lead. It is for a node that stays as a follower.
func (p *Path) Resign(ctx context.Context) error {
	return p.stepAside(ctx, func(x *run, _ uint64) error { return x.resign(ctx, true) })
}

// resign waits for the end of the group. Nothing that this node has proposed is under way.
func (x *run) resign(ctx context.Context, stays bool) error {
	defer x.setResigned(false)
	poll := time.NewTicker(2 * time.Millisecond)
	defer poll.Stop()
	for x.replaceable(stays) {
		if last, err := x.seqAt(x.r.LastIndex()); err == nil && last <= x.state.Final() {
			x.setResigned(true)
		}
		select {
		case <-poll.C:
		case <-x.quit:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return machine.Refuse(CodeNoLeader, "", "too few other voters are connected to continue without this one")
}

func (x *run) setResigned(on bool) {
	x.led.mu.Lock()
	defer x.led.mu.Unlock()
	x.led.resigned = on
}

// replaceable reports whether the connected voters can reset the log with this node, and
// order without it unless it stays.
func (x *run) replaceable(stays bool) bool {
	connected, n := x.cfg.Host.Connected(), len(x.group.Voters)
	others := len(slices.DeleteFunc(x.otherVoters(), func(id string) bool { return !slices.Contains(connected, id) }))
	return others+1 >= quorum.Q(n) && (stays || 2*others > n)
}
