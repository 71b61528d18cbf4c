//go:build byzantine

package virtual

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
)

// step is the virtual time between two checks.
const step = 25 * time.Millisecond

// Result is what a run came to.
type Result struct {
	Violation *Violation     // the first; nil: the run has passed
	Duration  time.Duration  // virtual
	Entries   int            // that are attested
	Actions   int            // of honest agents, with an attested response
	Resets    int            // that no leader had planned
	Wait      time.Duration  // the longest of an action, in the time that counts toward its bound
	Age       time.Duration  // of the oldest timestamp when it was attested, in such time
	Read      time.Duration  // the longest of a read, in such time
	Overdue   time.Duration  // the longest of a deadline of the state, in such time
	Peaks     map[string]int // the episode in which each of those four was longest
	States    []string       // the kinds that were reached
	Trace     string         `json:"-"`
}

func (r *Result) waits() map[string]time.Duration {
	return map[string]time.Duration{"write": r.Wait, "timestamp": r.Age, "read": r.Read, "deadline": r.Overdue}
}

func (r *Result) notePeaks(before map[string]time.Duration, episode int) {
	for kind, wait := range r.waits() {
		if wait > before[kind] {
			r.Peaks[kind] = episode
		}
	}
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

	twin      *twin // nil unless the cluster has grown
	growing   bool
	upgraded  bool
	operating atomic.Bool // a change of the cluster is under way
}

// Run plays a plan until its end or its first violation. Call it in a [bubble.Test].
func Run(t *testing.T, network *memnet.Network, plan Plan) Result {
	trace := newTrace()
	ctx, cancel := context.WithCancel(context.Background())
	r := &run{cluster: found(t, network, plan, trace), ctx: ctx}
	defer r.close()
	defer cancel()
	r.health = &health{}
	r.clients = &clients{cluster: r.cluster, sent: make(chan *request, 4*plan.Voters)}
	r.checks = newChecks(r)
	r.boot()
	for i, e := range plan.Episodes {
		if r.first.Load() == nil {
			trace.notef("episode %d", i+1)
			before := r.checks.result.waits()
			r.play(e)
			r.checks.result.notePeaks(before, i)
		}
	}
	if r.first.Load() == nil {
		r.recover()
	}
	result := r.checks.result
	result.Violation, result.Duration, result.Trace = r.first.Load(), time.Since(trace.began), trace.String()
	result.States = trace.states()
	return result
}

func (r *run) close() {
	if r.cluster.close(); r.twin != nil {
		_ = r.stop(r.twin.voter) // nothing of it counts
	}
}

// violated records a broken promise, which ends the run. It is safe for concurrent use.
func (r *run) violated(p Promise, format string, args ...any) {
	if r.plan.only != "" && r.plan.only != p {
		return
	}
	v := &Violation{p, fmt.Sprintf(format, args...)}
	if r.first.CompareAndSwap(nil, v) {
		r.trace.notef("VIOLATION of %v", v)
	}
}

// await lets time pass in steps, and checks after each, until done is true or a promise is broken.
// It reports false if the limit comes first. It always ends with a check, because a fault may
// stop a voter next, and the checkers read only voters that run.
func (r *run) await(limit, step time.Duration, done func() bool) bool {
	for end := time.Now().Add(limit); ; time.Sleep(step) {
		synctest.Wait()
		if r.checks.all(); r.first.Load() != nil || done() {
			return true
		}
		if !time.Now().Before(end) {
			return false
		}
	}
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

// until waits in the background for a condition, or for the end of the run.
func (r *run) until(done func() bool) {
	for !done() && sleep.For(r.ctx, retryAfter) == nil {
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
	early := slices.DeleteFunc(slices.Clone(e.Faults), func(f Timed) bool { return f.At >= 0 })
	if len(early) > 0 {
		zero := time.Now().Add(-early[0].At)
		r.strike(zero, early)
		r.pass(time.Until(zero))
	}
	began := time.Now()
	r.trace.notef("the moves begin, and %v leads", r.leader())
	for _, t := range r.traitors {
		t.begin(ctx, e.Moves)
	}
	r.clients.pause.Store(int64(e.Pause))
	r.strike(began, e.Faults[len(early):])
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

func (r *run) strike(began time.Time, faults []Timed) {
	for _, f := range faults {
		if r.pass(time.Until(began.Add(f.At))); r.first.Load() == nil {
			r.trace.notef("%s", describe(f.Fault))
			f.Fault.strike(r)
		}
	}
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
		r.violated(Recovery, "a start, a repair, a round or a change of the cluster has not ended in %v", recoveryLimit)
	}
	r.trace.notef("all faults have ended")
	entries, behind := r.checks.ledger.last(), r.honest()
	r.await(recoveryLimit, step, func() bool {
		behind = slices.DeleteFunc(behind, func(v *voter) bool { return !v.member.Load() || v.removed.Load() || r.checks.served[v] > entries })
		return len(behind) == 0
	})
	if len(behind) > 0 {
		r.violated(Recovery, "%v after the last fault, %v has served no write", recoveryLimit, behind[0])
	}
}
