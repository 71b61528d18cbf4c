package raftpath

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
)

// answerAll has every node, whenever it leads, answer actions with r and order none.
func (d *driven) answerAll(r result) (end func()) {
	lie := func() *result { return &r }
	for _, x := range d.nodes {
		x.path.tamper.Store(&lie)
	}
	return func() {
		for _, x := range d.nodes {
			x.path.tamper.Store(nil)
		}
	}
}

func TestALeadersWordAnswersNoActionAndAllVotersSeeItWait(t *testing.T) {
	t.Parallel()
	for name, lie := range map[string]result{
		"an answer":      {answer: []byte("approved"), seq: 1},
		"a refusal":      {err: machine.Refuse("revoked", "", "invented")},
		"a full disk":    {err: noRoom()},
		"a full overlay": {err: machine.Refuse(machine.CodeBusy, "", "invented")},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDriven(t, 4, patient)
			d.order("one", d.nodes...)
			followers, end := d.followers(), d.answerAll(lie)
			answered := make(chan string, 1)
			go func() {
				answer, _, err := followers[0].path.Submit(t.Context(), []byte("censored"))
				answered <- string(answer) + codeOf(err)
			}()
			for _, x := range followers {
				eventually(t, "each follower to time the action", func() bool {
					followers[0].path.waits.age(time.Hour)
					return x.path.Observe().Waiting > 0 || len(answered) > 0
				})
			}
			end()
			if got := <-answered; got != followers[0].get("a/censored") || got == "" {
				t.Errorf("the client is told %q, the state says %q", got, followers[0].get("a/censored"))
			}
			for _, x := range followers {
				eventually(t, "the wait to end", func() bool { return x.path.Observe().Waiting == 0 })
			}
		})
	}
}

func TestAnActionWhoseEntryOnlyItsOwnNodeGotIsPassedToTheVoters(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x, other := d.followers()[0], d.followers()[1]
	s := &x.path.waits
	defer s.remove(s.add([]byte("stranded"), false))
	x.forge("stranded")
	eventually(t, "another voter to get the action ordered", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.finalAt = time.Now().Add(-time.Hour)
		return other.get("a/stranded") != ""
	})
}

// age makes all offered actions older.
func (s *waits) age(by time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.each(func(w *waiter) {
		if !w.offered.IsZero() {
			w.offered = time.Now().Add(-by)
		}
	})
}

func TestAnActionThatOthersSubmitTooIsNeverSaidNotToBeOrdered(t *testing.T) {
	d := newDriven(t, 4, quick)
	x := d.followers()[0]
	d.answerAll(result{err: notLeader("")})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		for other := &d.without(x)[0].path.waits; ctx.Err() == nil; time.Sleep(time.Millisecond) {
			if other.mu.Lock(); len(other.byAction["shared"]) > 0 {
				cancel()
			}
			other.mu.Unlock()
		}
	}()
	if _, _, err := x.path.Submit(ctx, []byte("shared")); code(err) != CodeUnavailable {
		t.Error(err)
	}
}

func TestAVoterTimesNoActionThatItWouldRefuseOrHasAnswered(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	head := d.order("one", x)
	for _, action := range []string{"junk", "one"} {
		if x.path.submitFor([]byte(action)); x.head() != head {
			t.Errorf("%s was ordered", action)
		}
	}
}

func TestANewLeaderGetsItsOwnTimeButLeadersGainNothingByTakingTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s waits
		s.offer(s.add([]byte("x"), false))
		for i, step := range []struct {
			do   func()
			want time.Duration
		}{{func() { s.newLeader("a") }, 0}, {func() { s.newLeader("b") }, time.Second}, {func() { s.newLeader("a") }, 2 * time.Second}, {s.restart, 0}} {
			time.Sleep(time.Second)
			step.do()
			if got, _ := s.observe(); got != step.want {
				t.Errorf("step %d: the action has waited %v, want %v", i, got, step.want)
			}
		}
	})
}

func TestLoadIsTheShareOfTimeSpentWorkingAndNoMinorityRaisesTheCost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g gauges
		voters := []string{"a", "b", "c"}
		read := func() (o Observation) {
			g.read(&o, voters)
			return o
		}
		g.roundTrip("a", time.Millisecond)
		g.roundTrip("b", 2*time.Millisecond)
		g.roundTrip("c", time.Hour)
		g.roundTrip("an observer", time.Hour)
		if o := read(); o.Cost != 2*time.Millisecond || o.Busy {
			t.Errorf("idle: %+v", o)
		}
		for _, c := range []struct {
			work, rest time.Duration
			busy       bool
		}{{400, 600, false}, {600, 400, true}, {0, 1000, false}, {0, 3000, true}} {
			end := g.work()
			time.Sleep(c.work * time.Millisecond)
			end()
			if time.Sleep(c.rest * time.Millisecond); read().Busy != c.busy {
				t.Errorf("after %d ms of work and %d ms without an observation: busy is %v", c.work, c.rest, !c.busy)
			}
		}
		for _, c := range []struct{ before, after, want machine.Stamp }{{0, 9000, 8000}, {9000, 9000, 0}, {400, 400, -600}} {
			if g.stamped(c.before, c.after, 1000); read().Skew != millis(c.want) {
				t.Errorf("from %d to %d at 1000: the skew is not %d ms", c.before, c.after, c.want)
			}
		}
	})
}

func TestAnActionThatSeveralNodesOfferTakesOnePlaceInTheLog(t *testing.T) {
	d := newDriven(t, 1, patient)
	x := d.nodes[0]
	before := d.order("one", x)
	offers := []*pending{newPending([]byte("two")), newPending([]byte("other")), newPending([]byte("two"))}
	if err := x.path.running().lead.add(offers...); err != nil {
		t.Fatal(err)
	}
	if first, twin := <-offers[0].done, <-offers[2].done; string(first.answer) != "two at 2" || string(twin.answer) != "two at 2" {
		t.Errorf("answers %q and %q", first.answer, twin.answer)
	}
	entries, err := x.path.Tail(before.size + 1)
	if err != nil || len(entries) != 1 || len(x.path.inspector.Actions(entries[0])) != 2 {
		t.Errorf("the entries are %q (%v), want one with two actions", entries, err)
	}
	d.order("two", x) // once it is answered, it is ordered like any other
}

func TestALeaderThatAnswersNoReadsIsNoticed(t *testing.T) {
	d := newDriven(t, 4, quick)
	d.order("one", d.nodes...)
	var withholds atomic.Bool
	withholds.Store(true)
	for _, x := range d.nodes {
		serve := x.path.serveForward
		x.host.Handle(p2p.Forward, func(ctx context.Context, from string, request []byte) ([]byte, error) {
			if request[0] == askRead && withholds.Load() {
				return be(1 << 40), nil
			}
			return serve(ctx, from, request)
		})
	}
	x := d.followers()[0]
	for _, y := range d.without(x) { // streams from before
		x.host.Cut(y.id)
		x.host.Heal(y.id)
	}
	eventually(t, "a read to wait", func() bool { return x.path.Observe().Waiting > 0 || d.leader() == x })
	withholds.Store(false)
	eventually(t, "the wait to end", func() bool { return x.path.Observe().Waiting == 0 })
}

func TestALeaderOrdersWhatTheVotersWouldNotBelieveToBeOverQuota(t *testing.T) {
	d := newDriven(t, 1, patient)
	p, overQuota := d.nodes[0].path, machine.Refuse(machine.CodeOverQuota, "", "by the leader's own count")
	if p.mustOrder("peer", []byte("junk"), overQuota) || p.mustOrder("peer", []byte("good"), errStopped) {
		t.Error("it orders what its own state refuses, or what is refused for another reason")
	}
	excepted := 0
	for p.mustOrder("flooding", []byte("good"), overQuota) {
		excepted++
	}
	if excepted < peerwork.Exceptions.PerSecond || !p.mustOrder("peer", []byte("good"), overQuota) {
		t.Errorf("after %d exceptions for one peer there is none for another", excepted)
	}
}

func TestLoadExcusesAWaitOnlyWhileEntriesAreFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s waits
		deliver := func(actions, bytes int) {
			for range passedBy + 1 {
				s.delivered(actions, bytes)
			}
		}
		deliver(0, 0) // before it was offered
		s.offer(s.add([]byte("x"), false))
		time.Sleep(2 * time.Second)
		deliver(MaxBatch, 0)
		if deliver(1, MaxBatchBytes); s.passedOver(time.Second) {
			t.Error("full entries pass an action over")
		}
		if deliver(1, 100); !s.passedOver(time.Second) || s.passedOver(time.Minute) {
			t.Error("empty entries do not pass an action over, or do so at once")
		}
	})
}
