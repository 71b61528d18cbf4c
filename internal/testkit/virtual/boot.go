//go:build byzantine

package virtual

import (
	"context"
	"errors"
	"sync"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/membership"
)

// boot starts the voters, the adversary and the clients.
func (r *run) boot() {
	r.growing = r.plan.Grown
	var all sync.WaitGroup
	errs := make([]error, len(r.voters))
	for i, v := range r.founders() {
		all.Go(func() { errs[i] = r.start(v) })
	}
	all.Wait()
	r.must(errors.Join(errs...))
	for _, i := range r.plan.Byzantine {
		r.work.Go(func() { r.keyring.collect(r.ctx, r.voters[i]) })
	}
	r.prepare(func(ctx context.Context) (err error) {
		r.clients.round, err = r.enroll(ctx)
		return err
	})
	if r.plan.Grown {
		r.grow()
	}
	if r.first.Load() != nil {
		return
	}
	synctest.Wait()
	for _, i := range r.plan.Byzantine {
		t := corrupt(r.cluster, r.voters[i])
		if i == 0 {
			t.twin = r.twin
		}
		r.traitors = append(r.traitors, t)
		r.prepare(t.addDelegate)
	}
	r.unlink()
	for _, v := range r.honest() {
		r.work.Go(func() { r.clients.run(r.ctx, v) })
		r.work.Go(func() { r.checks.reads.run(r, v) })
	}
}

// prepare runs a step that must succeed before the episodes.
func (r *run) prepare(f func(context.Context) error) {
	r.complete(func() {
		ctx, cancel := context.WithTimeout(r.ctx, time.Minute)
		defer cancel()
		if err := f(ctx); err != nil {
			r.violated(Recovery, "the cluster did not start: %v", err)
		}
	})
}

// grow has the other voters join the founder. The Byzantine ones wait with their moves until they are at most f.
func (r *run) grow() {
	r.pass(second) // the founder writes its state
	synctest.Wait()
	r.twin = r.copyFounder()
	for range r.plan.Voters - 1 {
		if (Join{membership.RoleVoter}).strike(r); !r.mayOperate() {
			r.violated(Recovery, "the cluster has not grown")
			return
		}
	}
	r.pass(reconnect)
	r.growing = false
	r.checks.verifier.start(r)
}

// unlink breaks the direct link of the plan's pair for good, and gives it time to find a relay.
func (r *run) unlink() {
	if len(r.plan.Unlinked) == 0 {
		return
	}
	a, b := r.voters[r.plan.Unlinked[0]], r.voters[r.plan.Unlinked[1]]
	r.network.Break(a.host, b.host)
	r.network.Break(b.host, a.host)
	const searching = 5 * second
	for _, other := range r.honest() {
		if other != a && len(r.traitors) > 0 { // so that a Byzantine voter becomes the relay
			r.after(searching, r.network.Break(a.host, other.host))
		}
	}
	r.after(searching, r.health.impair(a))
	r.after(searching, r.health.impair(b))
	r.pass(searching + reconnect)
	via, _ := a.running.Load().Parts().Host.Relayed(b.id)
	r.trace.notef("%v reaches %v through %s", a, b, via)
}
