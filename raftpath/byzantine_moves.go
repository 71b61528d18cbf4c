//go:build byzantine

package raftpath

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Hostile is a Path's voter as the adversary of internal/testkit/virtual drives it. Each method
// is one legal message or choice. None reports an error: a peer's refusal is the expected result.
type Hostile struct{ Path *Path }

// Leads reports whether the voter leads its Raft group.
func (h Hostile) Leads() bool { return h.leading() != nil }

func (h Hostile) leading() *run {
	if x := h.Path.running(); x != nil {
		if _, leads := x.leads(); leads {
			return x
		}
	}
	return nil
}

// Intercept shows f every action that another node forwards or asks to be watched. An error is
// the voter's response. f may wait until ctx ends. Call it once, while the Path is idle.
func (h Hostile) Intercept(f func(ctx context.Context, action []byte) error) {
	cfg := &h.Path.cfg
	admit, check := h.Path.admission.Admit, cfg.Check
	h.Path.admission.Admit = func(ctx context.Context, action []byte) ([]byte, uint64, error) {
		if err := f(ctx, action); err != nil {
			return nil, 0, err
		}
		return admit(ctx, action)
	}
	ended, end := context.WithCancel(context.Background())
	end() // Check must not wait
	cfg.Check = func(action []byte, refusal error) ([]byte, uint64, error) {
		if err := f(ended, action); err != nil {
			return nil, 0, err
		}
		return check(action, refusal)
	}
}

// BeforeProposing has the leader call f before each entry with actions, until end is called.
func (h Hostile) BeforeProposing(f func()) (end func()) {
	return h.Path.tamperWith(func() *wire.Result {
		f()
		return nil
	})
}

// Propose orders actions as one entry, if the voter leads.
func (h Hostile) Propose(actions [][]byte) {
	if x, cfg := h.leading(), &h.Path.cfg; x != nil {
		x.r.Apply(cfg.Encode(0, cfg.Epoch(), cfg.Clock(), actions), time.Second)
	}
}

// Offer tells a follower that the leader's log continues at a far index, after the entry that is
// so many ahead of the leader's last one. It returns when the follower has responded.
func (h Hostile) Offer(to string, ahead uint64) {
	if x := h.leading(); x != nil {
		term := x.r.CurrentTerm()
		m := wire.Offer{Term: term, Anchor: wire.Anchor{Index: x.r.LastIndex() + 1000, Term: term,
			Seq: x.cursor.Load().Seq + ahead}}
		_, _ = x.t.Call(to, m.Encode(), h.Path.cfg.Timing.CatchUp)
	}
}

// RaiseTerm gives a follower a term that the leader's later messages contradict.
func (h Hostile) RaiseTerm(of string) {
	if x := h.leading(); x != nil {
		_, _ = x.t.Call(of, wire.EncodeAppend(&guard.Append{Term: x.r.CurrentTerm() + 1000}), time.Second)
	}
}

// Witness asks a voter to time an action, as if it had waited here.
func (h Hostile) Witness(ctx context.Context, voter string, action []byte) {
	_, _ = h.Path.cfg.Host.Call(ctx, voter, p2p.Forward, append([]byte{wire.AskWitness}, action...))
}

// Branch is a continuation of a leader's log that its own Raft does not know.
type Branch struct {
	run  *run
	last uint64
}

// Extend sends some followers the next entry of a branch, as committed. The state machine skips an entry
// that names another generation than 0. With noop, an entry of Raft's own follows.
func (h Hostile) Extend(b *Branch, to []string, generation uint64, noop bool) {
	x, cfg := h.leading(), &h.Path.cfg
	if x == nil {
		return
	}
	if b.run != x {
		*b = Branch{run: x}
	}
	term := x.r.CurrentTerm()
	logs := []*raft.Log{{Term: term, Data: cfg.Encode(generation, cfg.Epoch(), cfg.Clock(), nil)}}
	if noop {
		logs = append(logs, &raft.Log{Term: term, Type: raft.LogNoop})
	}
	before := max(b.last, x.r.LastIndex())
	b.last = before + uint64(len(logs))
	message := wire.EncodeAppend(&guard.Append{Term: term, Prev: before, PrevTerm: term, Commit: b.last, Entries: logs})
	for _, id := range to {
		h.Path.tasks.Spawn(func() { _, _ = x.t.Call(id, message, time.Second) })
	}
}

// ServeLogOf answers new requests for the attested log from a Path, which may be the voter's own.
func (h Hostile) ServeLogOf(other *Path) {
	h.Path.cfg.Host.HandleStream(p2p.Sync, other.feeder.Serve)
}

// ProveWith replaces the source of the proofs that the voter sends. Call it while the Path is idle.
func (h Hostile) ProveWith(p Prover) {
	h.Path.cfg.Prover = p
	h.Path.dumps.Prover = p
	h.Path.fetcher.Prover = p
	h.Path.feeder.Prover = p
}

// Screen lets f refuse any request of the forward protocol. Call it before peers have opened streams.
func (h Hostile) Screen(f func(from string) error) {
	h.Path.cfg.Host.Handle(p2p.Forward, func(ctx context.Context, from string, request []byte) ([]byte, error) {
		if err := f(from); err != nil {
			return nil, err
		}
		return h.Path.serveForward(ctx, from, request)
	})
}
