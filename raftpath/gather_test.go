package raftpath

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
)

// gatherer leads four voters. Its one entry is not attested, and one action waits.
func gatherer() (*proposer, *Path) {
	p := &Path{cfg: Config{Hurried: func() bool { return true }}}
	p.pos.set(position{seq: 1})
	q := &proposer{x: &run{p: p, t: &transport{}, group: Group{Voters: make([]string, 4)}}, launched: time.Now()}
	q.queue.push(newPending([]byte("action")))
	return q, p
}

const longTrip = 90 * time.Millisecond

func (q *proposer) hearAfter(trips ...time.Duration) {
	for i, trip := range trips {
		q.x.t.trips.note(fmt.Sprint(i), trip)
	}
}

func TestALeaderGathersActionsUnlessThatWouldAddARoundTrip(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*proposer, *Path)
		want   time.Duration
	}{
		"not attested":  {func(*proposer, *Path) {}, gatherMost},
		"attested":      {func(_ *proposer, p *Path) { p.pos.setFinal(1) }, 0},
		"not committed": {func(q *proposer, p *Path) { q.flights = 1; p.pos.setFinal(1) }, gatherMost},
		"nobody waits":  {func(_ *proposer, p *Path) { p.cfg.Hurried = nil }, 0},
		"only a tick":   {func(q *proposer, _ *Path) { q.queue.drain() }, 0},
		"many actions":  {func(q *proposer, _ *Path) { q.queue.length = MaxBatch / 2 }, 0},
		"large actions": {func(q *proposer, _ *Path) {
			for _, from := range []string{"a", "b"} {
				q.queue.push(&pending{from: from, action: make([]byte, MaxBatchBytes/4)})
			}
		}, 0},
		"after the wait":    {func(*proposer, *Path) { time.Sleep(gatherMost) }, 0},
		"voters far behind": {func(_ *proposer, p *Path) { p.pos.set(position{seq: 100}) }, gatherLimit},
		"eight voters":      {func(q *proposer, _ *Path) { q.x.group.Voters = make([]string, 8) }, 2 * gatherMost},
		"a hundred voters":  {func(q *proposer, _ *Path) { q.x.group.Voters = make([]string, 100) }, gatherLimit},
		"the first action after a pause": {func(q *proposer, _ *Path) {
			time.Sleep(time.Second)
			q.filling = time.Now()
		}, gatherMost},
		"a slow node": {func(_ *proposer, p *Path) {
			p.gauges.cost = time.Minute
			p.pos.set(position{seq: 100})
		}, gatherCeiling},
		"a feigned distance":    {func(q *proposer, _ *Path) { q.hearAfter(time.Millisecond, time.Minute, time.Millisecond) }, gatherMost},
		"one follower is known": {func(q *proposer, _ *Path) { q.hearAfter(time.Minute) }, gatherMost},
		"long links":            {func(q *proposer, _ *Path) { q.hearAfter(time.Minute, time.Millisecond, longTrip) }, longTrip / 2},
		"a single voter":        {func(q *proposer, _ *Path) { q.x.group.Voters = make([]string, 1) }, gatherMost},
		"very long links":       {func(q *proposer, _ *Path) { q.hearAfter(time.Minute, time.Minute) }, gatherLimit},
		"long links, and nobody waits": {func(q *proposer, p *Path) {
			q.hearAfter(longTrip, longTrip)
			p.cfg.Hurried, q.flights = nil, 1
		}, longTrip / maxFlights},
		"long links and busy voters": {func(q *proposer, p *Path) {
			q.hearAfter(longTrip, longTrip)
			p.pos.set(position{seq: 2*maxFlights + 1})
		}, gatherMost},
	} {
		synctest.Test(t, func(t *testing.T) {
			q, p := gatherer()
			if c.change(q, p); q.gathering() != c.want {
				t.Errorf("%s: it waits %v, want %v", name, q.gathering(), c.want)
			}
		})
	}
}

func TestOnlyALastingDelayCountsAsDistance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var heard trips
		for i, period := range []struct{ took, want time.Duration }{
			{longTrip, longTrip}, {time.Second, longTrip}, {time.Second, time.Second}, {longTrip, longTrip},
		} {
			heard.note("follower", period.took)
			heard.note("follower", 2*period.took)
			if got := heard.toReach(1); got != period.want {
				t.Errorf("period %d: the round trip is %v, want %v", i, got, period.want)
			}
			time.Sleep(tripPeriod)
		}
		if heard.note("another", time.Second); heard.toReach(1) != longTrip {
			t.Error("a follower is forgotten as a period begins")
		}
	})
}

func TestAFollowerSpacesSmallBatchesOverALongRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lane{flights: maxForwards, launched: time.Now()}
		if _, ok := l.next(); ok {
			t.Error("a short link gets more batches")
		}
		for range 100 {
			l.returned(time.Minute, nil)
		}
		if wait, ok := l.next(); !ok || wait.Round(time.Millisecond) != mostForwardGap {
			t.Errorf("on a long link: %v, %t", wait, ok)
		}
		l.returned(0, &machine.Refusal{Code: CodeBusy})
		if _, ok := l.next(); ok {
			t.Error("a leader that has refused gets more batches")
		}
		time.Sleep(unpacedFor)
		l.flights = maxPacedForwards
		if _, ok := l.next(); ok {
			t.Error("it sends more batches than a leader takes")
		}
		l.flights = maxForwards
		l.queue.push(newPending(make([]byte, maxPacedBytes+1)))
		if _, ok := l.next(); ok {
			t.Error("a further batch is large")
		}
	})
}

func TestAPipelineLeavesOutMostAppendsThatSayNothingNew(t *testing.T) {
	p := &pipeline{t: &transport{commit: func(index uint64) uint64 { return index }}}
	entry := &raft.AppendEntriesRequest{PrevLogEntry: 4, LeaderCommitIndex: 4, Entries: make([]*raft.Log, 1)}
	commit := &raft.AppendEntriesRequest{PrevLogEntry: 5, LeaderCommitIndex: 5}
	for i, a := range []*raft.AppendEntriesRequest{entry, entry, commit} {
		if p.repeats(a) {
			t.Errorf("append %d is left out", i)
		}
	}
	sent := 0
	for range 3 * (maxSkipped + 1) {
		if !p.repeats(commit) {
			sent++
		}
	}
	if sent != 3 {
		t.Errorf("%d repetitions are sent, want 3", sent)
	}
}

func TestAGatheringLeaderOrdersAlthoughNothingIsAttested(t *testing.T) {
	d := newFixed(t, 4, patient, func(cfg *Config) { cfg.Hurried = func() bool { return true } })
	_, first := d.nodes[0].submit("first")
	if _, second := d.nodes[0].submit("second"); second != first+1 {
		t.Errorf("entry %d follows entry %d", second, first)
	}
}

func TestACheckpointWakesAGatheringLeader(t *testing.T) {
	d := newFixed(t, 4, patient)
	head, p := d.order("first", d.nodes...), d.nodes[1].path
	q := &p.running().lead // of a follower, where nothing else takes the signal
	q.mu.Lock()
	q.enqueue(newPending([]byte("second")))
	q.mu.Unlock()
	eventually(t, "the proposer to be woken", func() bool { p.Finalize(head.size); return len(q.wake) > 0 })
}
