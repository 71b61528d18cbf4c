//go:build byzantine

package virtual

import (
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/deliberd/deliberd/store"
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

// FullDisk leaves a voter's disk so many free bytes. With none, writes fail.
type FullDisk struct {
	Whom int
	Free uint64
	For  time.Duration
}

func (f FullDisk) strike(r *run) {
	for _, v := range r.up([]int{f.Whom}) {
		r.after(f.For, r.health.impair(v))
		d := v.drive
		d.full.Store(f.Free == 0)
		r.after(f.For, store.PretendFree(d.dir, f.Free))
		r.after(f.For, func() { d.full.Store(false) })
	}
}

// LostState has a voter start without its state, so that it must repair itself. It strikes once in a run.
type LostState struct{ Whom int }

func (l LostState) strike(r *run) {
	if slices.ContainsFunc(r.voters, func(v *voter) bool { return v.lost.Load() > 0 }) {
		return
	}
	for _, v := range r.up([]int{l.Whom}) {
		end := r.health.impair(v)
		applied, _ := v.running.Load().Parts().Path.Positions()
		v.lost.Store(applied)
		r.cutPower(v)
		r.must(os.Remove(filepath.Join(v.drive.dir, "state.db")))
		r.after(second, func() {
			defer end()
			r.restart(v, func() {})
			r.until(func() bool {
				p := v.running.Load()
				return v.removed.Load() || p != nil && !p.Parts().Repairing
			})
		})
	}
}
