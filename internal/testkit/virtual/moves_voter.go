//go:build byzantine

package virtual

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/raftpath"
)

// The moves in this file need no leadership. They name voters by their numbers.

// Forever is a delay until the episode ends.
const Forever = time.Hour

// Withhold delays the statements of some kinds, its own and those that it relays.
type Withhold struct {
	Kinds []attest.Kind
	From  []int
	For   time.Duration
}

func (w Withhold) play(t *turn) {
	t.messages = append(t.messages, func(to *voter, m *views.Message) bool {
		if m.Attest == nil || !slices.Contains(w.From, to.index) {
			return true
		}
		held := &attest.Message{View: m.Attest.View}
		m.Attest.Statements = slices.DeleteFunc(m.Attest.Statements, func(s attest.Signed) bool {
			chosen := slices.Contains(w.Kinds, s.Kind)
			if chosen {
				held.Statements = append(held.Statements, s)
			}
			return chosen
		})
		if len(held.Statements) > 0 {
			t.sendLater(w.For, to, views.Message{Attest: held})
		}
		return len(m.Attest.Statements) > 0 || m.Attest.Ask || m.Attest.Told
	})
}

// HoldReset delays its reports, and the start that it owes as coordinator.
type HoldReset struct {
	From []int
	For  time.Duration
}

func (h HoldReset) play(t *turn) {
	t.messages = append(t.messages, func(to *voter, m *views.Message) bool {
		held := (m.Start != nil || m.Report != nil) && slices.Contains(h.From, to.index)
		if held {
			t.sendLater(h.For, to, *m)
		}
		return !held
	})
}

// Lie changes its statuses.
type Lie struct {
	To            []int
	Busy, Cramped bool
	Mute          bool         // it says that it cannot sign
	Content       bool         // it asks for no reset
	Accuse        views.Ground // it always asks for one, on this ground
	Attested      int          // added to its attested size
}

func (l Lie) play(t *turn) {
	t.messages = append(t.messages, func(to *voter, m *views.Message) bool {
		s := m.Status
		if s == nil || !slices.Contains(l.To, to.index) {
			return true
		}
		s.Busy, s.Cramped = s.Busy || l.Busy, s.Cramped || l.Cramped
		s.Mute = s.Mute || l.Mute
		s.Attested = uint64(max(0, int(s.Attested)+l.Attested))
		if l.Content {
			s.Stop, s.Ground = 0, views.NoGround
		} else if l.Accuse != views.NoGround {
			s.Stop, s.Ground = s.View.Generation+1, l.Accuse
		}
		return true
	})
}

// Falsify signs another hash than the true one in its statements of some kinds. All Byzantine voters sign the same.
type Falsify struct {
	Kinds []attest.Kind
	To    []int
}

func (f Falsify) play(t *turn) {
	t.messages = append(t.messages, func(to *voter, m *views.Message) bool {
		if m.Attest == nil || !slices.Contains(f.To, to.index) {
			return true
		}
		for i, s := range m.Attest.Statements {
			if !slices.Contains(f.Kinds, s.Kind) {
				continue
			}
			_, lies := t.keyring.sign(s.View, falsified(s.Statement))
			if at := slices.IndexFunc(lies, func(lie attest.Signed) bool { return lie.Voter == s.Voter }); at >= 0 {
				m.Attest.Statements[i] = lies[at]
			}
		}
		return true
	})
}

// Stutter holds back all that it sends or relays to some voters, again and again.
type Stutter struct {
	To           []int
	For, Between time.Duration
}

func (s Stutter) play(t *turn) {
	for _, i := range s.To {
		t.every(s.Between, func() {
			defer t.network.Break(t.self.host, t.voters[i].host)()
			_ = sleep.For(t.ctx, s.For)
		})
	}
}

// Lag delays all that it sends on one protocol, such as entries or its sync stream.
type Lag struct {
	Protocol string
	To       []int
	By       time.Duration
}

func (l Lag) play(t *turn) {
	t.streams = append(t.streams, func(to *voter, proto string) time.Duration {
		if to == nil || proto != l.Protocol || !slices.Contains(l.To, to.index) {
			return 0
		}
		return l.By
	})
}

// Starve sends nothing on one protocol.
type Starve struct {
	Protocol string
	Whom     []int
}

func (s Starve) play(t *turn) { Lag{s.Protocol, s.Whom, -1}.play(t) }

// Rebuff refuses every request that some nodes forward, with a code of its choice.
type Rebuff struct {
	Whom []int
	Code string
}

func (r Rebuff) play(t *turn) {
	t.self.rebuff.Store(&r)
	context.AfterFunc(t.ctx, func() { t.self.rebuff.CompareAndSwap(&r, nil) })
}

// screen prepares a Byzantine voter's new process for that move.
func (c *cluster) screen(v *voter, p *process) {
	raftpath.Hostile{Path: p.Parts().Path}.Screen(func(from string) error {
		if r := v.rebuff.Load(); r != nil && slices.Contains(r.Whom, c.byID(from).index) {
			return machine.Refuse(r.Code, "", "the voter says so")
		}
		return nil
	})
}

// Vanish signs nothing from some moment on, and then leaves the network.
type Vanish struct {
	After      time.Duration
	AtEpochEnd bool // instead: once it has applied an entry that changes the voters
}

// lastWords is how long a voter that vanishes still passes on entries.
const lastWords = 300 * time.Millisecond

func (v Vanish) play(t *turn) {
	began, epoch := time.Now(), appliedEpoch(t.Parts)
	due := func() bool {
		if v.AtEpochEnd {
			return appliedEpoch(t.Parts) > epoch
		}
		return time.Since(began) >= v.After
	}
	t.messages = append(t.messages, func(*voter, *views.Message) bool { return !due() })
	leave := sync.OnceFunc(func() {
		_ = sleep.For(t.ctx, lastWords)
		for _, other := range t.honest() {
			context.AfterFunc(t.ctx, t.network.Break(t.self.host, other.host))
		}
	})
	t.every(step, func() {
		if due() {
			leave()
		}
	})
}

// appliedEpoch is that of the applied state, or 0 if the node has stopped.
func appliedEpoch(parts node.Parts) (epoch uint64) {
	_ = parts.Store.View(func(tx machine.Tx) (err error) {
		epoch, err = parts.FSM.Epoch(tx)
		return err
	})
	return epoch
}

// Witness has each of some voters time another action of its own principals.
type Witness struct {
	At    []int
	Load  Load
	Every time.Duration
}

func (w Witness) play(t *turn) {
	for _, i := range w.At {
		t.every(w.Every, func() { t.Witness(t.ctx, t.voters[i].id, t.load(w.Load).text) })
	}
}

// Flood has its own principals send actions to a voter, without waiting for the responses.
type Flood struct {
	Via   int
	Load  Load
	Every time.Duration
	Count int
}

func (f Flood) play(t *turn) {
	left := f.Count
	t.every(f.Every, func() {
		if left--; left >= 0 {
			a := t.load(f.Load)
			t.work.Go(func() { _, _ = t.submit(t.ctx, t.voters[f.Via], a) })
		}
	})
}

// Load is a kind of action of a Byzantine voter's operator or agent.
type Load string

// The loads.
const (
	Cheap      Load = "cheap"
	Expensive  Load = "expensive"   // takes a sixth of an entry's work, and is refused
	Future     Load = "future"      // its id is an hour ahead
	BulkFuture Load = "bulk future" // the same, and nearly as large as an action can be
	Soon       Load = "soon"        // its id is just too far ahead, and becomes valid
	Delegated  Load = "delegated"   // needs the operator's primary key, and is signed by another
	Unsigned   Load = "unsigned"    // asks to remove some voter without signatures
	Repeated   Load = "repeated"    // is always the same action: an unsigned removal of its own voter
)

func (t *traitor) load(l Load) action {
	kind, body := observation("")
	at, who := time.Now(), t.self.agent
	switch l {
	case Expensive:
		who, kind, body = t.self.operator, "deliberatic.ratify", object{"text": strings.Repeat("@", 30_000)}
	case Future:
		at = at.Add(time.Hour)
	case BulkFuture:
		at = at.Add(time.Hour)
		kind, body = observation(strings.Repeat("#", 900<<10))
	case Soon:
		at = at.Add(time.Duration(membership.DefaultParameters().IDFutureMS)*time.Millisecond + time.Second)
	case Delegated:
		who, kind, body = t.delegate, "acp.configure", object{"hypotheses": "auto"}
	case Repeated:
		return t.repeated
	case Unsigned:
		who, kind, body = t.self.operator, "membership.remove", object{"node": pick(t.dice, t.voters...).id, "unsigned": true}
	}
	return t.signAt(at, who, kind, body)
}
