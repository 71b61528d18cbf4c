package raftpath

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestALeaderGathersActionsOnlyWhileItsLastEntryIsBeingAttested(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*proposer, *Path)
		want   time.Duration
	}{
		"not attested":  {func(*proposer, *Path) {}, gatherLeast},
		"attested":      {func(_ *proposer, p *Path) { p.pos.setFinal(1) }, 0},
		"not committed": {func(q *proposer, p *Path) { q.flights = 1; p.pos.setFinal(1) }, gatherLeast},
		"nobody waits":  {func(_ *proposer, p *Path) { p.cfg.Hurried = func() bool { return false } }, 0},
		"only a tick":   {func(q *proposer, _ *Path) { q.queue.drain() }, 0},
		"many actions":  {func(q *proposer, _ *Path) { q.queue.length = MaxBatch / 2 }, 0},
		"large actions": {func(q *proposer, _ *Path) {
			for _, from := range []string{"a", "b"} {
				q.queue.push(&pending{from: from, action: make([]byte, MaxBatchBytes/4)})
			}
		}, 0},
		"a slow network":    {func(*proposer, *Path) { time.Sleep(gatherLeast) }, 0},
		"expensive entries": {func(_ *proposer, p *Path) { p.gauges.cost = time.Second }, gatherMost},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := &Path{cfg: Config{Hurried: func() bool { return true }}}
			p.pos.set(position{seq: 1})
			q := &proposer{x: &run{p: p}, launched: time.Now()}
			q.queue.push(newPending([]byte("action")))
			if c.change(q, p); q.gathering() != c.want {
				t.Errorf("%s: it waits %v, want %v", name, q.gathering(), c.want)
			}
		})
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
