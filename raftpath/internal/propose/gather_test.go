package propose

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that a leader waits only when that saves work.

// gatherer leads four voters. Its one entry is not attested, and one action waits.
func gatherer() (*Proposer, *fakeNode) {
	p := &fakeNode{applied: 1}
	q := p.newProposer()
	q.launched = time.Now()
	q.queue.Push(NewPending([]byte("action")))
	return q, p
}

const longTrip = 90 * time.Millisecond

func (q *Proposer) hearAfter(trips ...time.Duration) {
	for i, trip := range trips {
		q.Raft.(*fakeNode).trips.Note(fmt.Sprint(i), trip)
	}
}

func TestALeaderGathersActionsUnlessThatWouldAddARoundTrip(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Proposer, *fakeNode)
		want   time.Duration
	}{
		"not attested":  {func(*Proposer, *fakeNode) {}, gatherMost},
		"attested":      {func(_ *Proposer, p *fakeNode) { p.final = 1 }, 0},
		"not committed": {func(q *Proposer, p *fakeNode) { q.flights = 1; p.final = 1 }, gatherMost},
		"nobody waits":  {func(_ *Proposer, p *fakeNode) { p.unhurried = true }, 0},
		"only a tick":   {func(q *Proposer, _ *fakeNode) { q.queue.drain() }, 0},
		"many actions":  {func(q *Proposer, _ *fakeNode) { q.queue.Length = wire.MaxBatch / 2 }, 0},
		"large actions": {func(q *Proposer, _ *fakeNode) {
			for _, from := range []string{"a", "b"} {
				q.queue.Push(&Pending{From: from, Action: make([]byte, wire.MaxBatchBytes/4)})
			}
		}, 0},
		"after the wait":    {func(*Proposer, *fakeNode) { time.Sleep(gatherMost) }, 0},
		"voters far behind": {func(_ *Proposer, p *fakeNode) { p.applied = 100 }, gatherLimit},
		"eight voters":      {func(q *Proposer, _ *fakeNode) { q.Voters = 8 }, 2 * gatherMost},
		"a hundred voters":  {func(q *Proposer, _ *fakeNode) { q.Voters = 100 }, gatherLimit},
		"the first action after a pause": {func(q *Proposer, _ *fakeNode) {
			time.Sleep(time.Second)
			q.filling = time.Now()
		}, gatherMost},
		"a slow node": {func(_ *Proposer, p *fakeNode) {
			p.cost = time.Minute
			p.applied = 100
		}, gatherCeiling},
		"a feigned distance": {func(q *Proposer, _ *fakeNode) {
			q.hearAfter(time.Millisecond, time.Minute, time.Millisecond)
		}, gatherMost},
		"one follower is known": {func(q *Proposer, _ *fakeNode) { q.hearAfter(time.Minute) }, gatherMost},
		"long links": {func(q *Proposer, _ *fakeNode) {
			q.hearAfter(time.Minute, time.Millisecond, longTrip)
		}, longTrip / 2},
		"a single voter":  {func(q *Proposer, _ *fakeNode) { q.Voters = 1 }, gatherMost},
		"very long links": {func(q *Proposer, _ *fakeNode) { q.hearAfter(time.Minute, time.Minute) }, gatherLimit},
		"long links, and nobody waits": {func(q *Proposer, p *fakeNode) {
			q.hearAfter(longTrip, longTrip)
			p.unhurried, q.flights = true, 1
		}, longTrip / maxFlights},
		"long links and busy voters": {func(q *Proposer, p *fakeNode) {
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
