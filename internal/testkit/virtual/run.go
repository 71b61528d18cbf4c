//go:build byzantine

package virtual

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// step is the virtual time between two checks.
const step = 25 * time.Millisecond

// Result is what a run came to.
type Result struct {
	Violation *Violation    // the first; nil: the run has passed
	Duration  time.Duration // virtual
	Entries   int           // that are attested
	Actions   int           // of honest agents, with an attested response
	Resets    int           // that no leader had planned
	Wait      time.Duration // the longest of an action, in the time that counts toward its bound
	Age       time.Duration // of the oldest timestamp when it was attested, in such time
	Trace     string        `json:"-"`
}

// run plays one plan. Its methods belong to the test's goroutine, unless they say otherwise.
type run struct {
	*cluster
	ctx      context.Context
	health   *health
	clients  *clients
	traitors []*traitor
	checks   *checks
	pending  atomic.Int64 // faults that have not ended
	first    atomic.Pointer[Violation]
}

// Run plays a plan until its end or its first violation. Call it in a [bubble.Test].
func Run(t *testing.T, network *memnet.Network, plan Plan) Result {
	trace := newTrace()
	ctx, cancel := context.WithCancel(context.Background())
	r := &run{cluster: found(t, network, plan, trace), ctx: ctx}
	defer r.close()
	defer cancel()
	r.health = &health{spare: quorum.F(plan.Voters) - len(plan.Byzantine)}
	r.clients = &clients{cluster: r.cluster, sent: make(chan *request, 4*plan.Voters)}
	r.checks = newChecks(r)
	r.boot()
	for i, e := range plan.Episodes {
		if r.first.Load() == nil {
			trace.notef("episode %d", i+1)
			r.play(e)
		}
	}
	if r.first.Load() == nil {
		r.recover()
	}
	result := r.checks.result
	result.Violation, result.Duration, result.Trace = r.first.Load(), time.Since(trace.began), trace.String()
	return result
}

// violated records a broken promise, which ends the run. It is safe for concurrent use.
func (r *run) violated(p Promise, format string, args ...any) {
	v := &Violation{p, fmt.Sprintf(format, args...)}
	if r.first.CompareAndSwap(nil, v) {
		r.trace.notef("VIOLATION of %v", v)
	}
}

// await lets time pass in steps, and checks after each, until done is true or a promise is broken.
// It reports false if the limit comes first.
func (r *run) await(limit, step time.Duration, done func() bool) bool {
	for end := time.Now().Add(limit); time.Now().Before(end); time.Sleep(step) {
		synctest.Wait()
		if r.checks.all(); r.first.Load() != nil || done() {
			return true
		}
	}
	return false
}

func (r *run) pass(d time.Duration) { r.await(d, step, func() bool { return false }) }

// complete runs f in the background, and checks until it has returned.
func (r *run) complete(f func()) {
	var done atomic.Bool
	r.work.Go(func() {
		defer done.Store(true)
		f()
	})
	r.await(Forever, step, done.Load)
}

// after calls f later, unless the run ends first. It is safe for concurrent use.
func (r *run) after(d time.Duration, f func()) {
	r.pending.Add(1)
	r.work.Go(func() {
		defer r.pending.Add(-1)
		if sleep.For(r.ctx, d) == nil {
			f()
		}
	})
}

// boot starts the voters, the adversary and the clients.
func (r *run) boot() {
	var all sync.WaitGroup
	errs := make([]error, len(r.voters))
	for i, v := range r.voters {
		all.Go(func() { errs[i] = r.start(v) })
	}
	all.Wait()
	r.must(errors.Join(errs...))
	synctest.Wait()
	for _, i := range r.plan.Byzantine {
		r.traitors = append(r.traitors, corrupt(r.cluster, r.voters[i]))
	}
	r.complete(func() {
		ctx, cancel := context.WithTimeout(r.ctx, time.Minute)
		defer cancel()
		round, err := r.enroll(ctx)
		for _, t := range r.traitors {
			err = errors.Join(err, t.addDelegate(ctx))
		}
		if r.clients.round = round; err != nil {
			r.violated(Recovery, "the cluster did not start: %v", err)
		}
	})
	for _, v := range r.honest() {
		r.work.Go(func() { r.clients.run(r.ctx, v) })
	}
}

// The lengths of an episode.
const (
	shortestEpisode = 6 * time.Second
	aftermath       = 2 * time.Second // after the last Byzantine leader
)

// play runs an episode. It goes on while the adversary leads and might yet break a bound.
func (r *run) play(e Episode) {
	if e.Lead {
		r.handToTraitor()
	}
	if e.Lull > 0 {
		r.clients.pause.Store(0)
		r.pass(e.Lull)
	}
	ctx, end := context.WithCancel(r.ctx)
	defer end()
	began := time.Now()
	r.trace.notef("the moves begin, and %v leads", r.leader())
	for _, t := range r.traitors {
		t.begin(ctx, e.Moves)
	}
	r.clients.pause.Store(int64(e.Pause))
	for _, f := range e.Faults {
		if r.pass(time.Until(began.Add(f.At))); r.first.Load() == nil {
			r.trace.notef("%s", describe(f.Fault))
			f.Fault.strike(r)
		}
	}
	r.pass(time.Until(began.Add(max(e.Length, shortestEpisode))))
	led := time.Now()
	r.await(2*r.checks.bound(), step, func() bool {
		if leader := r.leader(); leader == nil || leader.byzantine {
			led = time.Now()
		}
		return time.Since(led) >= aftermath || !r.checks.behind()
	})
	r.trace.notef("the moves end")
}

// handToTraitor has honest leaders resign, as before a stop, until a Byzantine voter leads.
func (r *run) handToTraitor() {
	for range 2 * len(r.voters) {
		var leader *voter
		if !r.await(10*time.Second, step, func() bool { leader = r.leader(); return leader != nil }) || leader == nil || leader.byzantine {
			return
		}
		p := leader.running.Load()
		r.complete(func() {
			ctx, cancel := context.WithTimeout(p.ctx, patience/2)
			defer cancel()
			if err := p.Parts().Path.Resign(ctx); err != nil {
				r.trace.notef("%v could not resign: %v", leader, err)
			}
		})
	}
}

// up lists those of some voters that run.
func (r *run) up(numbers []int) (voters []*voter) {
	for _, i := range numbers {
		if v := r.voters[i]; v.running.Load() != nil && !v.removed.Load() {
			voters = append(voters, v)
		}
	}
	return voters
}

// restart starts a voter, and then calls up. It is safe for concurrent use.
func (r *run) restart(v *voter, up func()) {
	r.trace.notef("%v starts", v)
	if err := r.start(v); err != nil && !v.removed.Load() {
		r.violated(Recovery, "%v did not start: %v", v, err)
	}
	up()
}

// recoveryLimit is how long a cluster may take to work again once all faults and moves have ended.
const recoveryLimit = 90 * time.Second

// recover checks that every honest voter serves its agent again, and has the whole attested log.
func (r *run) recover() {
	r.clients.pause.Store(int64(time.Second))
	if !r.await(recoveryLimit, step, func() bool { return r.pending.Load() == 0 }) {
		r.violated(Recovery, "a start or a removal has not ended in %v", recoveryLimit)
	}
	r.trace.notef("all faults have ended")
	entries, behind := r.checks.ledger.last(), r.honest()
	r.await(recoveryLimit, step, func() bool {
		behind = slices.DeleteFunc(behind, func(v *voter) bool { return v.removed.Load() || r.checks.served[v] > entries })
		return len(behind) == 0
	})
	if len(behind) > 0 {
		r.violated(Recovery, "%v after the last fault, %v has served no write", recoveryLimit, behind[0])
	}
}
