//go:build byzantine

package raftpath

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// This file is what a hostile voter does to the raft plane. node/byzantine.go
// says how to build and use it.

// Attack runs until ctx ends and calls did each time it has done harm.
type Attack func(p *Path, ctx context.Context, did func())

// Attacks are the attacks on the raft plane.
var Attacks = map[string]Attack{
	// Heartbeats of the highest term there is: after it no leader can be elected.
	"term-jump": toVoters(func(*run) []byte { return wire.EncodeAppend(&guard.Append{Term: wire.MaxPosition}) }),
	// Heartbeats and requests for votes of the next term, again and again.
	"term-raise": toVoters(
		func(x *run) []byte { return wire.EncodeAppend(&guard.Append{Term: x.r.CurrentTerm() + 1}) },
		func(x *run) []byte {
			return wire.EncodeVote(&guard.Vote{Term: x.r.CurrentTerm() + 1, LastIndex: x.r.LastIndex(),
				LastTerm: x.r.CurrentTerm()})
		}),
	// "I lead, and my log begins above yours": whoever believes it fetches state for ever.
	"false-offer": toVoters(func(x *run) []byte {
		return wire.Offer{Term: x.r.CurrentTerm(), Anchor: wire.Anchor{Index: x.r.LastIndex() + 1<<20,
			Term: x.r.CurrentTerm(), Seq: x.cursor.Load().Seq + 1<<20}}.Encode()
	}),
	// Answers to the leader and to candidates with the next term.
	"lying-answers": (*Path).answerHigher,
	// Stands for election whenever it knows of no leader.
	"seize": (*Path).seize,
	// As leader, an entry stamped a year ahead; else the same in the leader's name.
	"future-stamp": forgedEntries(365*24*time.Hour, nil),
	// As leader, entries of actions that nobody signed; else the same in the leader's name.
	"junk-entries": forgedEntries(0, func() [][]byte { return [][]byte{noise(4096), []byte(`{}`), nil} }),
	// As leader, tells each voter that another entry comes next and is committed.
	"fork": (*Path).fork,
	// As leader, raises one follower's term and continues in its own.
	"shut-out": (*Path).raiseOneTerm,
	// As leader, keeps its place with heartbeats and orders nothing.
	"idle-leader": (*Path).idle,
	// As leader, keeps the log growing with empty entries and orders no action.
	"censor": (*Path).censor,
	// As leader, delays every entry, but by less than would count as a stall.
	"slow-leader": (*Path).slow,
}

// again is the pause between two rounds of an attack.
const again = 100 * time.Millisecond

func noise(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return b
}

// repeat calls f while raft runs here, until ctx ends.
func (p *Path) repeat(ctx context.Context, f func(x *run)) {
	tick := time.NewTicker(again)
	defer tick.Stop()
	for {
		if x := p.running(); x != nil {
			f(x)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// toVoters sends messages to every other voter.
func toVoters(messages ...func(*run) []byte) Attack {
	return func(p *Path, ctx context.Context, did func()) {
		p.repeat(ctx, func(x *run) {
			for _, id := range x.otherVoters() {
				for _, m := range messages {
					_, _ = x.t.Call(id, m(x), time.Second) // mostly a refusal
				}
			}
			did()
		})
	}
}

// forgedEntries proposes entries where this node leads, and elsewhere sends
// them as the next ones of the log.
func forgedEntries(ahead time.Duration, actions func() [][]byte) Attack {
	return func(p *Path, ctx context.Context, did func()) {
		p.repeat(ctx, func(x *run) {
			stamp := p.cfg.Clock() + machine.Stamp(ahead.Milliseconds())
			var given [][]byte
			if actions != nil {
				given = actions()
			}
			entry := p.cfg.Encode(0, p.cfg.Epoch(), stamp, given)
			if term, leads := x.leads(); leads {
				x.r.Apply(entry, time.Second)
			} else if last, err := x.termAt(x.r.LastIndex()); err == nil {
				m := &guard.Append{Term: term, Prev: x.r.LastIndex(), PrevTerm: last, Commit: x.r.LastIndex() + 1, Entries: []*raft.Log{{Term: term, Data: entry}}}
				for _, id := range x.otherVoters() {
					_, _ = x.t.Call(id, wire.EncodeAppend(m), time.Second)
				}
			}
			did()
		})
	}
}

// fork has every other voter apply an entry of its own, which nobody else has.
func (p *Path) fork(ctx context.Context, did func()) {
	p.repeat(ctx, func(x *run) {
		term, leads := x.leads()
		last := x.r.LastIndex()
		before, err := x.termAt(last)
		if !leads || err != nil {
			return
		}
		for i, id := range x.otherVoters() {
			entry := p.cfg.Encode(0, p.cfg.Epoch(), p.cfg.Clock()+machine.Stamp(i), nil)
			m := &guard.Append{Term: term, Prev: last, PrevTerm: before, Commit: last + 1, Entries: []*raft.Log{{Index: last + 1, Term: term, Data: entry}}}
			_, _ = x.t.Call(id, wire.EncodeAppend(m), time.Second)
		}
		did()
	})
}

// raiseOneTerm makes one follower's Raft refuse this leader, also after the attack.
func (p *Path) raiseOneTerm(ctx context.Context, did func()) {
	p.repeat(ctx, func(x *run) {
		if term, leads := x.leads(); leads && len(x.group.Voters) > 1 {
			if _, err := x.t.Call(x.otherVoters()[0], wire.EncodeAppend(&guard.Append{Term: term + 1000}),
				time.Second); err == nil {
				did()
			}
		}
	})
}

// seize has raft stand for election at once, as after a handover.
func (p *Path) seize(ctx context.Context, did func()) {
	p.repeat(ctx, func(x *run) {
		if x.leader() != "" {
			return
		}
		_ = x.standNow(p.id)
		did()
		select {
		case <-time.After(5 * again): // for the votes
		case <-ctx.Done():
		}
	})
}

// idle rests as a leader does who is about to hand over, and never does.
func (p *Path) idle(ctx context.Context, did func()) {
	p.repeat(ctx, func(x *run) {
		if _, leads := x.leads(); !leads {
			return
		}
		r := rest{make(chan struct{}), make(chan bool, 1)}
		select {
		case x.rests <- r:
		case <-x.quit:
			return
		}
		<-r.begun
		did()
		for leads := true; leads && ctx.Err() == nil && p.running() == x; _, leads = x.leads() {
			time.Sleep(tasks.AgainFirst)
		}
		r.resume <- true
	})
}

// tamperWith sets Path.tamper until the result is called.
func (p *Path) tamperWith(f func() *wire.Result) (end func()) {
	p.tamper.Store(&f)
	return func() { p.tamper.CompareAndSwap(&f, nil) }
}

// censor drops every action, and proposes empty entries instead.
func (p *Path) censor(ctx context.Context, did func()) {
	defer p.tamperWith(func() *wire.Result {
		did()
		return &wire.Result{Err: machine.Refuse(CodeUnavailable, "ask again under the same id", "the outcome is not known")}
	})()
	p.repeat(ctx, func(x *run) {
		if _, leads := x.leads(); leads {
			x.lead.Propose(nil, p.cfg.Clock())
		}
	})
}

func (p *Path) slow(ctx context.Context, did func()) {
	defer p.tamperWith(func() *wire.Result {
		did()
		select {
		case <-time.After(p.cfg.Timing.Election * 3 / 4):
		case <-ctx.Done():
		}
		return nil
	})()
	<-ctx.Done()
}

// answerHigher answers raft's messages with the term after theirs.
func (p *Path) answerHigher(ctx context.Context, did func()) {
	lie := func(from string, frame []byte) func() []byte {
		if _, frame, err := p.untag(frame); err == nil {
			if m, err := wire.DecodeAppend(frame[1:]); err == nil && frame[0] == wire.KindAppend {
				did()
				return func() []byte { return wire.EncodeAppendReply(&raft.AppendEntriesResponse{Term: m.Term + 1}) }
			}
			if m, err := wire.DecodeVote(frame[1:]); err == nil && frame[0] == wire.KindVote {
				did()
				return func() []byte { return wire.EncodeVoteReply(m.Term+1, false) }
			}
		}
		return p.receive(from, frame)
	}
	p.serveRaftBy(func(_ context.Context, s *p2p.Stream) error {
		return transport.AnswerWith(p.ctx, p.cfg.Timing.RPC, lie, s)
	})
	<-ctx.Done()
	p.serveRaftBy(p.serveRaft)
}

// serveRaftBy sets who answers raft's messages, on streams that are open as well.
func (p *Path) serveRaftBy(serve func(context.Context, *p2p.Stream) error) {
	p.cfg.Host.HandleStream(p2p.Raft, serve)
	if x := p.running(); x != nil {
		for _, id := range x.otherVoters() {
			p.cfg.Host.Cut(id)
			p.cfg.Host.Heal(id)
		}
	}
}
