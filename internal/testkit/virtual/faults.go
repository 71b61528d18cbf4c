//go:build byzantine

package virtual

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// A Fault happens to honest voters. It names them by their numbers, and ends by itself.
type Fault interface{ strike(r *run) }

// Moment is when the adversary would like the power to fail.
type Moment string

// The moments.
const (
	Now       Moment = ""
	Syncing   Moment = "syncing"   // a write of the first voter waits for its sync
	Attesting Moment = "attesting" // an entry is attested at some voter, and not yet at the first one
	Resetting Moment = "resetting" // the voters are in different Raft groups
)

// momentWait is how long a power cut waits for its moment.
const momentWait = 5 * time.Second

// PowerCut stops voters at one instant. They lose what they have not synced.
type PowerCut struct {
	Whom []int
	When Moment
	For  time.Duration
}

func (p PowerCut) strike(r *run) {
	voters := r.up(p.Whom)
	if len(voters) == 0 {
		return
	}
	r.await(momentWait, time.Millisecond, func() bool { return r.isMoment(p.When, voters[0]) })
	r.trace.notef("the power fails")
	for _, v := range voters {
		end := r.health.impair(v)
		r.cutPower(v)
		r.after(p.For, func() { r.restart(v, end) })
	}
}

func (r *run) isMoment(m Moment, v *voter) bool {
	if m == Now || m == Syncing {
		return m == Now || v.drive.syncing()
	}
	own := v.running.Load().Parts().Path
	return slices.ContainsFunc(r.voters, func(other *voter) bool {
		p := other.running.Load()
		if p == nil {
			return false
		}
		path := p.Parts().Path
		if m == Resetting {
			return path.Group().Generation != own.Group().Generation
		}
		_, final := path.Positions()
		_, ownFinal := own.Positions()
		return final > ownFinal
	})
}

// Restart stops a voter in order, and starts it again.
type Restart struct {
	Whom int
	For  time.Duration
}

func (s Restart) strike(r *run) {
	for _, v := range r.up([]int{s.Whom}) {
		end := r.health.impair(v)
		r.complete(func() {
			if err := r.stop(v); err != nil {
				r.violated(Recovery, "%v did not stop in order: %v", v, err)
			}
		})
		r.after(s.For, func() { r.restart(v, end) })
	}
}

// Break holds back what some voters send to others, and unless OneWay also the reverse.
type Break struct {
	From, To []int
	OneWay   bool
	For      time.Duration
}

func (b Break) strike(r *run) {
	for _, i := range b.From {
		from := r.voters[i]
		r.after(b.For, r.health.impair(from))
		for _, j := range b.To {
			if r.after(b.For, r.network.Break(from.host, r.voters[j].host)); !b.OneWay {
				r.after(b.For, r.network.Break(r.voters[j].host, from.host))
			}
		}
	}
}

// Slow adds a delay to a voter's syncs and to its links.
type Slow struct {
	Whom       int
	Disk, Link time.Duration
	For        time.Duration
}

func (s Slow) strike(r *run) {
	v := r.voters[s.Whom]
	v.slowDisk.Add(int64(s.Disk))
	v.slowLink.Add(int64(s.Link))
	r.after(s.For+s.Disk+s.Link, r.health.impair(v)) // what is under way stays slow
	r.after(s.For, func() {
		v.slowDisk.Add(-int64(s.Disk))
		v.slowLink.Add(-int64(s.Link))
	})
}

// ClockStep moves a voter's clock, and later moves it back.
type ClockStep struct {
	Whom int
	By   time.Duration
	For  time.Duration
}

// rightClock is how far a clock may be off without counting as a fault.
const rightClock = time.Second

func (s ClockStep) strike(r *run) {
	v, clock := r.voters[s.Whom], func() time.Time { return time.Now().Add(s.By) }
	v.clock.Store(&clock)
	r.after(s.For, func() { v.clock.CompareAndSwap(&clock, nil) })
	if s.By.Abs() > rightClock {
		r.after(s.For, r.health.impair(v))
	}
}

// Removal has the honest operators remove a voter in the ordinary way. With Down, its power fails
// first and returns after that time.
type Removal struct {
	Whom int
	Down time.Duration
}

func (m Removal) strike(r *run) {
	if m.Down > 0 {
		PowerCut{Whom: []int{m.Whom}, For: m.Down}.strike(r)
	}
	gone := r.voters[m.Whom]
	gone.removed.Store(true)
	r.health.impair(gone) // for good: the others are one voter short until the epoch ends
	r.pending.Add(1)
	r.work.Go(func() {
		defer r.pending.Add(-1)
		if err := r.remove(gone); err != nil && r.ctx.Err() == nil {
			r.violated(Recovery, "the operators could not remove %v: %v", gone, err)
		}
	})
}

// remove has one honest operator propose a removal, and all approve it until it is done.
func (r *run) remove(gone *voter) error {
	honest := r.honest()
	via := honest[slices.IndexFunc(honest, func(v *voter) bool { return v != gone })]
	var answer membership.RemoveAnswer
	err := r.insist(via, via.operator, string(membership.KindRemove), membership.Remove{Node: gone.id}, &answer)
	refusal, refused := machine.IsRefusal(err)
	proposed := refused && refusal.Code == membership.CodeChangePending // by a Byzantine voter's operator
	if proposed {
		answer.Change, _ = refusal.Data["change"].(string)
		err = nil
	}
	for _, v := range honest {
		if err == nil && !answer.Done && (v != via || proposed) {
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
