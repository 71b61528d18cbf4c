package raftpath

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that a leader waits only when that saves work.

// gatherer leads four voters. Its one entry is not attested, and one action waits.
func gatherer() (*proposer, *fakeNode) {
	p := &fakeNode{applied: 1}
	q := p.newProposer()
	q.launched = time.Now()
	q.queue.push(newPending([]byte("action")))
	return q, p
}

const longTrip = 90 * time.Millisecond

func (q *proposer) hearAfter(trips ...time.Duration) {
	for i, trip := range trips {
		q.Raft.(*fakeNode).trips.Note(fmt.Sprint(i), trip)
	}
}

func TestALeaderGathersActionsUnlessThatWouldAddARoundTrip(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*proposer, *fakeNode)
		want   time.Duration
	}{
		"not attested":  {func(*proposer, *fakeNode) {}, gatherMost},
		"attested":      {func(_ *proposer, p *fakeNode) { p.final = 1 }, 0},
		"not committed": {func(q *proposer, p *fakeNode) { q.flights = 1; p.final = 1 }, gatherMost},
		"nobody waits":  {func(_ *proposer, p *fakeNode) { p.unhurried = true }, 0},
		"only a tick":   {func(q *proposer, _ *fakeNode) { q.queue.drain() }, 0},
		"many actions":  {func(q *proposer, _ *fakeNode) { q.queue.length = wire.MaxBatch / 2 }, 0},
		"large actions": {func(q *proposer, _ *fakeNode) {
			for _, from := range []string{"a", "b"} {
				q.queue.push(&pending{from: from, action: make([]byte, wire.MaxBatchBytes/4)})
			}
		}, 0},
		"after the wait":    {func(*proposer, *fakeNode) { time.Sleep(gatherMost) }, 0},
		"voters far behind": {func(_ *proposer, p *fakeNode) { p.applied = 100 }, gatherLimit},
		"eight voters":      {func(q *proposer, _ *fakeNode) { q.Voters = 8 }, 2 * gatherMost},
		"a hundred voters":  {func(q *proposer, _ *fakeNode) { q.Voters = 100 }, gatherLimit},
		"the first action after a pause": {func(q *proposer, _ *fakeNode) {
			time.Sleep(time.Second)
			q.filling = time.Now()
		}, gatherMost},
		"a slow node": {func(_ *proposer, p *fakeNode) {
			p.cost = time.Minute
			p.applied = 100
		}, gatherCeiling},
		"a feigned distance": {func(q *proposer, _ *fakeNode) {
			q.hearAfter(time.Millisecond, time.Minute, time.Millisecond)
		}, gatherMost},
		"one follower is known": {func(q *proposer, _ *fakeNode) { q.hearAfter(time.Minute) }, gatherMost},
		"long links": {func(q *proposer, _ *fakeNode) {
			q.hearAfter(time.Minute, time.Millisecond, longTrip)
		}, longTrip / 2},
		"a single voter":  {func(q *proposer, _ *fakeNode) { q.Voters = 1 }, gatherMost},
		"very long links": {func(q *proposer, _ *fakeNode) { q.hearAfter(time.Minute, time.Minute) }, gatherLimit},
		"long links, and nobody waits": {func(q *proposer, p *fakeNode) {
			q.hearAfter(longTrip, longTrip)
			p.unhurried, q.flights = true, 1
		}, longTrip / maxFlights},
		"long links and busy voters": {func(q *proposer, p *fakeNode) {
			q.hearAfter(longTrip, longTrip)
			p.applied = 2*maxFlights + 1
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
