//go:build byzantine

package virtual

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/raftpath"
)

// sabotage is a fault that the checkers do not hear of, or a false observation.
type sabotage func(r *run)

func (s sabotage) strike(r *run) { s(r) }

// isolate breaks a voter's links for good.
func isolate(r *run, i int) {
	for _, other := range r.voters {
		r.network.Break(r.voters[i].host, other.host)
		r.network.Break(other.host, r.voters[i].host)
	}
}

// misdate shows the checker the last entry again, with another time.
func misdate(by time.Duration) sabotage {
	return func(r *run) {
		r.checks.stamps.check(r.checks, r.checks.ledger.last(), machine.Stamp(time.Now().Add(by).UnixMilli()))
	}
}

func TestEachCheckerNoticesItsViolation(t *testing.T) {
	for name, c := range map[string]struct {
		broken Promise
		by     sabotage
	}{
		"another log": {Agreement, func(r *run) {
			r.checks.ledger.entries[r.checks.ledger.last()-1].end.Root[0]++
			clear(r.checks.ledger.checked)
		}},
		"disks that ignore syncs": {Durability, func(r *run) {
			for _, v := range r.voters[1:] {
				v.drive.mu.Lock()
				v.drive.lies = true
				v.drive.mu.Unlock()
			}
		}},
		"a node that is cut off":  {Timeliness, func(r *run) { isolate(r, 4) }},
		"a timestamp that is old": {Timestamps, misdate(-15 * second)},
		"a timestamp ahead":       {Timestamps, misdate(6 * second)},
		"a second run": {Once, func(r *run) {
			for e, leaf := range r.checks.once.events {
				r.checks.once.ran(r.checks, fsm.Record{Type: e.kind, Subject: e.subject, Index: leaf + 1})
			}
		}},
		"a charge without an action": {Once, func(r *run) {
			paid := r.checks.once.account(r.voters[1].agent.id).ordered
			for id := range paid {
				delete(paid, id)
				break
			}
		}},
		"a replaced leader": {Blame, func(r *run) { isolate(r, 0) }},
		"a cut-off": {Blame, func(r *run) {
			r.voters[1].running.Load().Parts().Host.Exceeded(r.voters[2].id, errors.New("for nothing"))
		}},
		"a halted node":       {Recovery, func(r *run) { r.voters[1].running.Load().Parts().Path.Halt(errors.New("for nothing")) }},
		"an unsigned removal": {Attestation, removeUnsigned},
		"a read that hangs": {Reads, func(r *run) {
			r.clients.pause.Store(0)
			isolate(r, 4)
		}},
		"a read that is stale": {Reads, func(r *run) {
			var rs reads
			rs.attested.Store(1 << 20)
			r.complete(func() { rs.read(r, r.voters[1]) })
		}},
		"a deadline without a quorum": {Deadlines, func(r *run) {
			Round{Window: 2 * second}.strike(r)
			r.pass(second)
			isolate(r, 3)
			isolate(r, 4)
		}},
		"a voter that runs ahead": {Generations, func(r *run) {
			for stop := range uint64(3) {
				r.statuses.add(r.voters[1], views.Status{View: attest.View{Epoch: 1}, Promised: 1, Stop: stop})
			}
		}},
		"a proof of another log": {Proofs, func(r *run) { r.checks.verifier.accepted = []accepted{{head: attest.Head{Size: 1}}} }},
		"a state that is given up": {State, func(r *run) {
			r.voters[1].running.Load().Parts().Store.MarkDamaged(errors.New("for nothing"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			plan := planOf(5, nil, Episode{Pause: 2 * second, Length: time.Minute, Faults: []Timed{{3 * second, c.by}}})
			plan.only = c.broken
			play(t, plan, c.broken)
		})
	}
}

// removeUnsigned has all operators remove one of two voters that are down, without signatures.
func removeUnsigned(r *run) {
	via, gone := r.voters[0], r.voters[4]
	var answer membership.RemoveAnswer
	do := func(v *voter, kind string, body any) {
		r.complete(func() { _ = r.do(r.ctx, via, r.sign(v.operator, kind, body), &answer) }) // the last is never attested
	}
	do(via, string(membership.KindRemove), membership.Remove{Node: gone.id, Unsigned: true})
	approval := membership.Approve{Change: answer.Change, Unsigned: true}
	do(r.voters[1], string(membership.KindApprove), approval)
	do(r.voters[2], string(membership.KindApprove), approval)
	PowerCut{Whom: []int{3, 4}, For: Forever}.strike(r)
	do(r.voters[3], string(membership.KindApprove), approval)
}

// The checkers cannot read a voter that has stopped, so they must have read all that it told its agent.
func TestAVoterMayStopAfterAResponseThatNoOtherCouldGiveYet(t *testing.T) {
	stopTheFirst := sabotage(func(r *run) {
		for range time.Minute / step {
			open := slices.Clone(r.checks.waits.open)
			r.pass(step)
			for _, o := range open {
				if o.answer.Load() > attestedByOthers(r, o.via) {
					Restart{Whom: o.via.index, For: second}.strike(r)
					return
				}
			}
		}
		t.Error("no voter has responded before the others had attested the entry")
	})
	plan := planOf(4, nil, Episode{Pause: second / 2, Faults: []Timed{{0, stopTheFirst}}})
	plan.Latency = 40 * ms
	play(t, plan, "")
}

// attestedByOthers is the last entry that any voter but v has attested.
func attestedByOthers(r *run, v *voter) (last uint64) {
	for _, other := range r.voters {
		if other != v {
			_, final := other.running.Load().Parts().Path.Positions()
			last = max(last, final)
		}
	}
	return last
}

func TestOnlyHonestFaultsExplainALongerDeadline(t *testing.T) {
	var g growth
	var h health
	if g.begun(raftpath.Group{Epoch: 1, Generation: 4}, &h); g.deadline(1) != patience {
		t.Errorf("without a fault the deadline may be %v", g.deadline(1))
	}
	g = growth{}
	h.impair(&voter{})
	if g.begun(raftpath.Group{Epoch: 1, Generation: 5}, &h); g.deadline(1) != 4*patience {
		t.Errorf("after five generations with a fault the deadline may be %v", g.deadline(1))
	}
}

func TestAPowerCutLosesWhatWasNotSynced(t *testing.T) {
	var all drives
	d := all.add(t.TempDir(), func() time.Duration { return 0 })
	disk.Watch(all.change)
	defer disk.Watch(nil)
	f, err := disk.Create(filepath.Join(d.dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	image := t.TempDir()
	err = errors.Join(disk.WriteAt(f, []byte("synced"), 0), disk.Datasync(f),
		disk.WriteAt(f, []byte("lost"), 4), disk.WriteAt(f, []byte("too"), 20), d.image(image, ""))
	if text, _ := os.ReadFile(filepath.Join(image, "log")); err != nil || string(text) != "synced" {
		t.Errorf("the file has %q: %v", text, err)
	}
}

func TestASeedFixesItsPlanAndTheSeedsUseEveryMoveAndFault(t *testing.T) {
	kinds := map[string]bool{}
	for seed := range uint64(200) {
		plan := Generate(seed)
		if again := Generate(seed); plan.String() != again.String() {
			t.Fatalf("two plans:\n%v\n%v", plan, again)
		}
		kinds[fmt.Sprint(plan.Voters, " voters")] = true
		for _, e := range plan.Episodes {
			for _, m := range e.Moves {
				kinds[fmt.Sprintf("%T", m)] = true
			}
			for _, f := range e.Faults {
				kinds[fmt.Sprintf("%T", f.Fault)] = true
			}
		}
	}
	if sizes, moves, faults := 3, 15, 6; len(kinds) != sizes+moves+faults {
		t.Errorf("the plans have %v", kinds)
	}
}
