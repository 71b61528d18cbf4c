package raftpath

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// capture turns a follower into a hostile voter: its raft is gone, its
// connections and its seat remain. answer is what it says to raft messages;
// nil: nothing. It ends the stream where answer returns nil.
func (c *cluster) capture(answer func(frame []byte) []byte) *node {
	c.t.Helper()
	x := c.followers()[0]
	if err := errors.Join(x.path.Close(), x.store.Close()); err != nil {
		c.t.Fatal(err)
	}
	x.path, x.store = nil, nil
	x.host.HandleStream(p2p.Raft, func(_ context.Context, s *p2p.Stream) error {
		for {
			frame, err := s.Recv()
			if err != nil {
				return err
			}
			if answer == nil {
				continue
			}
			reply := answer(frame)
			if reply == nil {
				return wire.ErrStopped
			}
			if err := s.Send(reply); err != nil {
				return err
			}
		}
	})
	x.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) { return nil, wire.ErrStopped })
	return x
}

// running are the nodes whose raft is up.
func (c *cluster) running() (out []*node) {
	for _, x := range c.nodes {
		if x.path != nil {
			out = append(out, x)
		}
	}
	return out
}

// goesOnFor is how often goesOn writes through a node, and attacks at least.
const goesOnFor = 20

// goesOn writes through every honest node while attack runs again and again.
func (c *cluster) goesOn(attack func(to *node)) {
	c.t.Helper()
	var rounds atomic.Int64
	stop, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		for {
			for _, to := range c.running() {
				attack(to)
			}
			rounds.Add(1)
			select {
			case <-stop:
				return
			case <-time.After(5 * time.Millisecond):
			}
		}
	}()
	defer func() {
		close(stop)
		<-done
	}()
	for i := range goesOnFor {
		for _, x := range c.running() {
			x.submit(fmt.Sprint("honest ", i, " ", x.i))
		}
		eventually(c.t, "another attack", func() bool { return rounds.Load() >= int64(5*i) })
	}
}

// TestOneVoterCannotEndOrdering plays what one of four voters did to a cluster
// that took raft's messages at their word.
func TestOneVoterCannotEndOrdering(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	term := func(x *node) uint64 { return x.path.Status().Term }
	for name, attack := range map[string]func(evil, to *node){
		"a heartbeat of a term beyond all others": func(evil, to *node) {
			_ = evil.ask(to, wire.EncodeAppend(&guard.Append{Term: wire.MaxPosition - 1}))
		},
		"heartbeats of the next term": func(evil, to *node) {
			_ = evil.ask(to, wire.EncodeAppend(&guard.Append{Term: term(to) + 1}))
		},
		"heartbeats of this term": func(evil, to *node) {
			_ = evil.ask(to, wire.EncodeAppend(&guard.Append{Term: term(to)}))
		},
		"votes of the next term": func(evil, to *node) {
			_ = evil.ask(to, wire.EncodeVote(&guard.Vote{Term: term(to) + 1, LastIndex: 1, LastTerm: 1}))
		},
		"votes of a term beyond all others": func(evil, to *node) {
			_ = evil.ask(to, wire.EncodeVote(&guard.Vote{Term: wire.MaxPosition - 1, LastIndex: 1 << 40,
				LastTerm: 1 << 40}))
		},
		"offers of a log that begins above": func(evil, to *node) {
			_ = evil.ask(to, wire.Offer{Term: term(to),
				Anchor: wire.Anchor{Index: 1 << 40, Term: 1, Seq: 1 << 40}}.Encode())
		},
		"notices of a commit beyond the log": func(evil, to *node) {
			m := wire.EncodeAppend(&guard.Append{Term: term(to), Prev: 1 << 40, PrevTerm: term(to), Commit: 1 << 40})
			_ = evil.host.Send(to.id, p2p.Notice, to.path.running().t.Tagged(m))
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 4, quick)
			c.leader().submit("before")
			evil := c.capture(nil)
			c.leader()
			before := term(c.running()[0])
			c.goesOn(func(to *node) { attack(evil, to) })
			c.same(c.running()...)
			if now := term(c.running()[0]); now > before+goesOnFor { // a busy machine has elections of its own
				t.Errorf("the term went from %d to %d", before, now)
			}
			for _, x := range c.running() {
				eventually(t, fmt.Sprintf("node %d to say that it is level", x.i), func() bool { return x.path.Status().CaughtUp })
			}
		})
	}
}

func TestAnswersWithHigherTermsDoNotUnseatTheLeader(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 4, quick)
	c.leader().submit("before")
	for name, higher := range map[string]func(term uint64) uint64{
		"the next term":            func(term uint64) uint64 { return term + 1 },
		"a term beyond all others": func(uint64) uint64 { return wire.MaxPosition - 1 },
	} {
		var answers atomic.Int64
		var repents atomic.Bool
		evil := c.capture(func(frame []byte) []byte {
			if answers.Add(1); repents.Load() {
				return nil
			}
			term := higher(binary.BigEndian.Uint64(frame[1:]))
			if frame[0] == wire.KindVote {
				return wire.EncodeVoteReply(term, false)
			}
			return wire.EncodeAppendReply(&raft.AppendEntriesResponse{Term: term})
		})
		c.leader()
		eventually(t, "many answers with "+name, func() bool { return answers.Load() > 10 })
		l := c.leader()
		term := l.path.Status().Term
		const actions = 50
		for i := range actions {
			l.submit(fmt.Sprint(name, i))
		}
		if now := c.leader().path.Status().Term; now > term+actions { // a busy machine has elections of its own
			t.Errorf("%s: the term went from %d to %d", name, term, now)
		}
		repents.Store(true)
		evil.start()
		c.same(c.nodes...)
	}
}

func TestAnEntryFromTheFutureIsNotTaken(t *testing.T) {
	testmode.E2E(t)
	clocks := make([]atomic.Int64, 4)
	c := newClusterWith(t, 4, quick, func(x *node, cfg *Config) {
		cfg.Clock = func() machine.Stamp { return machine.Stamp(time.Now().UnixMilli() + clocks[x.i].Load()) }
	})
	l := c.leader()
	const year = 365 * 24 * 3_600_000
	clocks[l.i].Store(year)
	c.followers()[0].submit("under another leader")
	c.same(c.nodes...)
	if _, stamp := l.path.Applied(); stamp > machine.Stamp(time.Now().UnixMilli())+guard.MaxAhead {
		t.Errorf("an entry stamped %d was applied", stamp)
	}
	clocks[l.i].Store(0)

	// Clocks that were all ahead, and have been corrected, do not stop the log.
	for i := range clocks {
		clocks[i].Store(year)
	}
	c.leader().submit("a year ahead")
	c.same(c.nodes...) // who lacks the entry would refuse it from now on
	for i := range clocks {
		clocks[i].Store(0)
	}
	c.leader().submit("on time again")
	c.same(c.nodes...)
}

func TestTheLeaderOrdersOnlyWhatItAdmits(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	first, at := c.leader().submit("known")
	c.same(c.nodes...)
	c.underOneLeader(func(l *node, _ uint64) error {
		f := c.without(l)[0]
		before := l.entries()
		if answer, seq := f.submit("known"); answer != first || seq != at || l.entries() != before {
			return fmt.Errorf("an action that was ordered before: %q in entry %d, and %d new entries", answer, seq, l.entries()-before)
		}
		return nil
	})
	attempt := 0
	c.underOneLeader(func(l *node, _ uint64) error {
		attempt++ // a follower that is elected orders its own junk, so each attempt needs new actions
		f, junk, good := c.without(l)[0], fmt.Sprint("junk", attempt), fmt.Sprint("good", attempt)
		answers := make(chan error, 8)
		for i := range 8 { // in one batch or several
			go func() {
				_, _, err := f.path.Submit(t.Context(), []byte([]string{junk, good}[i%2]))
				answers <- err
			}()
		}
		codes := map[string]int{}
		for range 8 {
			codes[code(<-answers)]++
		}
		if codes["junk"] != 4 || codes[code(nil)] != 4 {
			return fmt.Errorf("got %v, want 4 refusals and 4 answers", codes)
		}
		c.same(c.nodes...)
		for action, ordered := range map[string]bool{junk: false, good: true} {
			if got := f.get("a/" + action); (got != "") != ordered {
				return fmt.Errorf("%s: the log says %q", action, got)
			}
		}
		return nil
	})
}

// A node that has not heard of the leader yet grants every such request, and its term then outruns the leader's.
func TestACandidateThatNeverLeadsDoesNotKeepTheOthersFromElecting(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 4, quick)
	c.leader().submit("before")
	evil := c.capture(nil)
	attack := func(to *node) {
		term := to.path.Status().Term
		_ = evil.ask(to, wire.EncodeVote(&guard.Vote{Term: term + 1, LastIndex: 1 << 40, LastTerm: term}))
	}
	honest := c.running()
	for _, x := range honest {
		x.kill()
	}
	for _, x := range honest {
		x.start()
		attack(x)
	}
	c.goesOn(attack)
	c.same(honest...)
}
