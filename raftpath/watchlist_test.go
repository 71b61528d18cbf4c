//go:build e2e

package raftpath

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/submit"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// answerAll has every node, whenever it leads, answer actions with r and order none.
func (d *driven) answerAll(r wire.Result) (end func()) {
	lie := func() *wire.Result { return &r }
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
	for name, lie := range map[string]wire.Result{
		"an answer":      {Answer: []byte("approved"), Seq: 1},
		"a refusal":      {Err: machine.Refuse("revoked", "", "invented")},
		"a full disk":    {Err: store.DiskFull(0)},
		"a full overlay": {Err: machine.Refuse(machine.CodeBusy, "", "invented")},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDriven(t, 4, patient)
			d.attest("one", d.nodes...)
			followers, end := d.followers(), d.answerAll(lie)
			answered := make(chan string, 1)
			go func() {
				answer, _, err := followers[0].path.Submit(t.Context(), []byte("censored"))
				answered <- string(answer) + wire.CodeOf(err)
			}()
			for _, x := range followers {
				eventually(t, "each follower to time the action", func() bool {
					followers[0].path.submitter.Waits.Age(time.Hour)
					return x.path.watches("censored") || len(answered) > 0
				})
			}
			end()
			if got := <-answered; got != followers[0].get("a/censored") || got == "" {
				t.Errorf("the client is told %q, the state says %q", got, followers[0].get("a/censored"))
			}
			d.same(d.nodes...)
			for _, x := range followers {
				if !x.path.watches("censored") {
					t.Error("the action is not watched until it is attested")
				}
			}
			for _, x := range followers {
				x.path.Finalize(x.head().Size)
				eventually(t, "the wait to end", func() bool { return x.path.Observe().Waiting == 0 })
			}
		})
	}
}

func TestAnActionWhoseEntryOnlyItsOwnNodeGotIsPassedToTheVoters(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x, other := d.followers()[0], d.followers()[1]
	s := &x.path.submitter.Waits
	defer s.End(s.Add([]byte("stranded"), &submit.Sender{}))
	x.forge("stranded")
	eventually(t, "another voter to get the action ordered", func() bool {
		s.Age(time.Hour)
		return other.get("a/stranded") != ""
	})
}

func (p *Path) watches(action string) bool { return p.watched.Times(action) }

func TestAnActionThatOthersSubmitTooIsNeverSaidNotToBeOrdered(t *testing.T) {
	d := newDriven(t, 4, quick)
	x := d.followers()[0]
	d.answerAll(wire.Result{Err: wire.NotLeader("")})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		for other := &d.without(x)[0].path.submitter.Waits; ctx.Err() == nil; time.Sleep(time.Millisecond) {
			if other.Has("shared") {
				cancel()
			}
		}
	}()
	if _, _, err := x.path.Submit(ctx, []byte("shared")); code(err) != CodeUnavailable {
		t.Error(err)
	}
}

func TestAVoterWatchesOneActionOfEachNodeUntilItsFinalStateAnswersIt(t *testing.T) {
	d := newDriven(t, 4, patient)
	head := d.order("one", d.nodes...)
	x := d.followers()[0]
	l := x.path.watched
	if err := l.Serve("refused", []byte("junk")); err == nil || x.path.watches("junk") {
		t.Errorf("an action that it refuses: %v", err)
	}
	voter := d.leader().id
	if err := l.Serve(voter, []byte("one")); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the action to be timed", func() bool { return x.path.watches("one") })
	if same, other := l.Serve(voter, []byte("one")), l.Serve(voter, []byte("two")); same != nil ||
		wire.CodeOf(other) != CodeBusy {
		t.Errorf("the same action gets %v, and another %v", same, other)
	}
	x.path.Finalize(head.Size)
	eventually(t, "the items to end", func() bool { return l.Oldest() == 0 })
	if x.head() != head {
		t.Error("something was ordered")
	}
}

func TestObserversTakeTurnsInOneTimedSlot(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x := d.followers()[0]
	for _, observer := range []string{"a", "b"} {
		if err := x.path.watched.Serve(observer, []byte(observer)); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the first action to be ordered", func() bool { return x.get("a/a") != "" })
	}
	if time.Sleep(tasks.AgainMost); x.path.watches("b") {
		t.Error("two observers' actions are timed")
	}
	x.path.Finalize(x.head().Size)
	eventually(t, "the second action to be timed", func() bool { return x.path.watches("b") })
}

func TestAnObserverBelievesNoRefusalThatTheVotersCanJudge(t *testing.T) {
	d := newDriven(t, 4, patient)
	observer := &Path{cfg: d.nodes[0].path.cfg, id: "observer", group: d.nodes[0].path.Group()}
	observer.connect()
	for _, resets := range []bool{true, false} {
		if !resets {
			observer.group.Voters = observer.group.Voters[:3]
		}
		if observer.submitter.Plausible(store.DiskFull(0)) == resets || observer.submitter.Plausible(errWindowFull) == resets {
			t.Errorf("with %d voters", len(observer.group.Voters))
		}
	}
}

func TestAnActionThatIsRefusedOnlyForNowIsSharedLater(t *testing.T) {
	var refuses atomic.Bool
	var checks atomic.Int64
	refuses.Store(true)
	d := newDriven(t, 4, patient, func(cfg *Config) {
		check := cfg.Check
		cfg.Check = func(action []byte, refusal error) ([]byte, uint64, error) {
			if string(action) == "early" && refuses.Load() {
				checks.Add(1)
				return nil, 0, machine.Refuse(machine.CodeOverQuota, "", "for now")
			}
			return check(action, refusal)
		}
	})
	d.attest("one", d.nodes...)
	x := d.followers()[0]
	d.answerAll(wire.Result{Err: wire.NotLeader("")})
	x.path.submitter.Waits.Add([]byte("early"), &submit.Sender{})
	eventually(t, "the action to be refused", func() bool {
		x.path.submitter.Waits.Age(time.Hour)
		return checks.Load() > 0
	})
	refuses.Store(false)
	eventually(t, "it to be timed", func() bool { x.path.submitter.Waits.Age(time.Hour); return x.path.watches("early") })
}

func TestAWatchedActionOutlastsTheRevocationOfItsEntry(t *testing.T) {
	d := newDriven(t, 4, patient)
	base := d.attest("one", d.nodes...)
	x := d.followers()[0]
	if err := x.path.watched.Serve("a", []byte("two")); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the action to be ordered", func() bool { return x.get("a/two") != "" })
	end := d.answerAll(wire.Result{Err: wire.NotLeader("")})
	d.begin(d.group(1, 1, base), d.nodes...)
	other := x.forge("other") // under the number that the action's entry had
	x.path.Finalize(other.Size)
	if time.Sleep(3 * tasks.AgainMost); !x.path.watches("two") {
		t.Error("the action is no longer watched")
	}
	end()
}

func TestAnActionThatSeveralNodesOfferTakesOnePlaceInTheLog(t *testing.T) {
	d := newDriven(t, 1, patient)
	x := d.nodes[0]
	before := d.order("one", x)
	offers := []*propose.Pending{propose.NewPending([]byte("two")), propose.NewPending([]byte("other")),
		propose.NewPending([]byte("two"))}
	if err := x.path.running().lead.Add(offers...); err != nil {
		t.Fatal(err)
	}
	if first, twin := <-offers[0].Done, <-offers[2].Done; string(first.Answer) != "two at 2" ||
		string(twin.Answer) != "two at 2" {
		t.Errorf("answers %q and %q", first.Answer, twin.Answer)
	}
	entries, err := x.path.Tail(before.Size + 1)
	if err != nil || len(entries) != 1 || len(x.path.inspector.Actions(entries[0])) != 2 {
		t.Errorf("the entries are %q (%v), want one with two actions", entries, err)
	}
	d.order("two", x) // once it is answered, it is ordered like any other
}

func TestALeaderThatAnswersNoReadsIsNoticed(t *testing.T) {
	d := newDriven(t, 4, quick)
	d.attest("one", d.nodes...)
	var withholds atomic.Bool
	withholds.Store(true)
	for _, x := range d.nodes {
		serve := x.path.serveForward
		x.host.Handle(p2p.Forward, func(ctx context.Context, from string, request []byte) ([]byte, error) {
			if request[0] == wire.AskRead && withholds.Load() {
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

func TestOnlyAVoterCanUseTheLaneForWatchedActions(t *testing.T) {
	d := newDriven(t, 4, patient, func(cfg *Config) {
		cfg.Admit = func(context.Context, []byte) ([]byte, uint64, error) {
			return nil, 0, machine.Refuse(machine.CodeBusy, "", "by the leader's own ration").Passing()
		}
	})
	leader := d.leader()
	leader.submit("one")
	for from, want := range map[string]string{"observer": machine.CodeBusy, d.followers()[0].id: ""} {
		results := make([]wire.Result, 1)
		reply, err := leader.path.serveForward(t.Context(), from, wire.AppendBytes([]byte{wire.AskUrgent, 1}, []byte(from)))
		if err == nil {
			err = wire.DecodeResults(reply, results)
		}
		if err != nil || wire.CodeOf(results[0].Err) != want {
			t.Errorf("%s gets %v, %v", from, results[0].Err, err)
		}
	}
}

func TestAWatchedActionOutlastsAnAttemptThatFails(t *testing.T) {
	timing := patient
	timing.RPC = 100 * time.Millisecond
	var checks atomic.Int64
	d := newDriven(t, 1, timing, func(cfg *Config) {
		cfg.Check = func([]byte, error) ([]byte, uint64, error) { checks.Add(1); return nil, 0, nil }
	})
	x := d.nodes[0]
	d.attest("one", x)
	d.answerAll(wire.Result{Err: wire.NotLeader("")})
	if err := x.path.watched.Serve("a", []byte("two")); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a third attempt", func() bool { return checks.Load() > 3 })
}
