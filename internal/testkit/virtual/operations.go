//go:build byzantine

package virtual

import (
	"cmp"
	"encoding/base64"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// The faults in this file are what operators do in a cluster's ordinary life.

// operate runs a change of the cluster in the background. It must succeed.
func (r *run) operate(what Fault, f func() error) {
	r.operating.Store(true)
	r.after(0, func() {
		defer r.operating.Store(false)
		if err := f(); err != nil && r.ctx.Err() == nil {
			r.violated(Recovery, "%s has failed: %v", describe(what), err)
		}
	})
}

// mayOperate waits for a while for the last change to end, because operators make one at a time.
func (r *run) mayOperate() bool {
	return r.await(20*second, step, func() bool { return !r.operating.Load() }) && r.first.Load() == nil
}

// Removal has the honest operators remove a voter in the ordinary way, if the fault model holds without it.
// With Down, an honest one's power fails first and returns after that time.
type Removal struct {
	Whom int
	Down time.Duration
}

func (m Removal) strike(r *run) {
	gone := r.voters[m.Whom]
	if !r.mayOperate() || !r.mayLose(gone) {
		return
	}
	r.giveUp(gone, m.Down)
	r.operate(m, func() error {
		return r.change(r.gateway(), string(membership.KindRemove), membership.Remove{Node: gone.id})
	})
}

// giveUp stops counting on a voter that is about to leave.
func (r *run) giveUp(gone *voter, down time.Duration) {
	if !gone.byzantine {
		if down > 0 {
			PowerCut{Whom: []int{gone.index}, For: down}.strike(r)
		}
		r.health.impair(gone) // for good: the others are one voter short until the epoch ends
	}
	gone.removed.Store(true)
}

// Upgrade has the operators of an outdated cluster go over to this build's state-machine version.
type Upgrade struct{}

func (u Upgrade) strike(r *run) {
	if r.upgraded || !r.plan.Outdated || !r.mayOperate() {
		return
	}
	r.upgraded = true
	r.operate(u, func() error {
		return r.change(r.gateway(), string(membership.KindUpgrade), membership.Upgrade{Version: fsm.Version})
	})
}

// Join adds the next machine, if one is left.
type Join struct{ Role membership.Role }

func (j Join) strike(r *run) {
	if !r.mayOperate() {
		return
	}
	if next := r.unusedMachine(); next != nil {
		r.operate(j, func() error { return r.join(next, j.Role, "") })
	}
}

// Replacement gives a voter's seat to the next machine, if one is left. With Down, the voter's power fails first.
type Replacement struct {
	Whom int
	Down time.Duration
}

func (m Replacement) strike(r *run) {
	if r.plan.Outdated || !r.mayOperate() {
		return
	}
	gone, next := r.voters[m.Whom], r.unusedMachine()
	if next != nil && gone.votes.Load() && !gone.removed.Load() {
		r.giveUp(gone, m.Down)
		r.operate(m, func() error { return r.join(next, membership.RoleVoter, gone.id) })
	}
}

// unusedMachine is the next one that is no member, or nil.
func (r *run) unusedMachine() *voter {
	for _, v := range r.voters {
		if !v.member.Load() {
			return v
		}
	}
	return nil
}

// join returns once a machine serves in its role.
func (r *run) join(v *voter, role membership.Role, replaces string) error {
	defer r.health.impair(v)()
	key := r.newPrincipal("").key
	invite := membership.Invite{Key: key.Public().X(), Role: role, ExpiresInMS: time.Hour.Milliseconds()}
	if replaces != "" {
		invite.Replaces, invite.Operator = replaces, v.operator.id
	}
	if err := r.change(v, string(membership.KindInvite), invite); err != nil {
		return err
	}
	invitation := membership.Invitation{Genesis: r.id, Seed: base64.RawURLEncoding.EncodeToString(key.Seed()), Role: role}
	for _, other := range r.voters {
		if other.votes.Load() {
			invitation.Addrs = append(invitation.Addrs, other.address()+"/p2p/"+other.id)
		}
	}
	r.until(func() bool { // as an operator would while members are down
		err := node.Join(r.ctx, r.config(v), invitation)
		if err != nil {
			r.trace.notef("%v could not join: %v", v, err)
			_ = sleep.For(r.ctx, second)
		}
		return err == nil
	})
	if err := cmp.Or(r.ctx.Err(), r.start(v)); err != nil {
		return err
	}
	r.until(func() bool { return (v.votes.Load() || role == membership.RoleObserver) && r.checks.reads.read(r, v) })
	return nil
}

// change has one machine's operator propose a change, and the others approve it until it is done.
// Byzantine operators take part only while the cluster grows.
func (r *run) change(by *voter, kind string, body any) error {
	var answer struct {
		Change string
		Done   bool
	}
	via := r.gateway()
	err := r.insist(via, by.operator, kind, body, &answer)
	if refusal, ok := machine.IsRefusal(err); ok && refusal.Code == membership.CodeChangePending { // by a Byzantine voter's operator
		answer.Change, _ = refusal.Data["change"].(string)
		err, by = nil, nil
	}
	for _, v := range r.voters {
		if err == nil && !answer.Done && v != by && v.votes.Load() && (!v.byzantine || len(r.traitors) == 0) {
			err = r.insist(via, v.operator, string(membership.KindApprove), membership.Approve{Change: answer.Change}, &answer)
		}
	}
	return err
}

// insist is [cluster.do] for an operator that tries again while too few voters sign.
func (r *run) insist(via *voter, who *principal, kind string, body, into any) error {
	a := r.sign(who, kind, body)
	for {
		err := r.do(r.ctx, via, a, into)
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != node.CodeTooFewSigners || sleep.For(r.ctx, time.Second) != nil {
			return err
		}
	}
}
