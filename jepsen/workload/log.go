package workload

import (
	"context"
	"encoding/hex"
	"slices"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/proof"
)

var observation = acp.SubmitBody{Type: acp.Observation, Domain: domain, Payload: payload}

// observe adds an item to the log that needs no decision.
func (w *worker) observe(ctx context.Context) history.Op {
	a := w.sign(ctx, w.agent, "acp.submit", observation)
	return submit(ctx, w, a, history.Op{Key: a.ID}, proposalStanding)
}

// burst is how many writes follow each other without a pause.
const burst = 10

func writeBurst(ctx context.Context, w *worker) {
	for i := 0; i < burst && ctx.Err() == nil; i++ {
		w.insist(ctx, w.sign(ctx, w.agent, "acp.submit", observation))
	}
}

// insist sends an action to correct nodes until one responds, which shows how long it has waited.
func (w *worker) insist(ctx context.Context, a client.Action) {
	for ctx.Err() == nil {
		w.avoidFaulty()
		op := submit(ctx, w, a, history.Op{Key: a.ID}, proposalStanding)
		if op.Outcome == history.Acknowledged || op.Outcome == history.Refused {
			return
		}
	}
}

// speculator follows the ordered log in pieces, each at another node, and undoes what is
// revoked. It records the events that it still holds once a later one is attested, so a
// revocation that it was not told of makes them differ from the log.
type speculator struct {
	after uint64          // the last event that was recorded
	held  []history.Event // those behind it
	last  client.Record
}

// lookAhead is how long a speculator goes on reading behind its own write.
const lookAhead = 50 * time.Millisecond

func (s *speculator) step(ctx context.Context, w *worker) {
	w.avoidFaulty()
	a := w.sign(ctx, w.agent, "acp.submit", observation)
	item := submit(ctx, w, a, history.Op{Key: a.ID, Revocable: true}, proposalStanding)
	if item.Outcome != history.Acknowledged {
		return
	}
	w.moveOn()
	w.avoidFaulty()
	w.record(ctx, history.Op{Method: "events", Actor: w.agent.ID, After: s.after}, func(limited context.Context, op *history.Op) error {
		ctx, cancel := context.WithCancel(limited)
		defer cancel()
		for record, err := range w.as(w.agent).OrderedEvents(ctx, &s.last, false) {
			if err != nil {
				return err
			}
			if op.Events = append(op.Events, s.take(record)...); record.Seq >= item.Seq {
				time.AfterFunc(lookAhead, cancel)
			}
		}
		return limited.Err()
	})
}

// take returns the events that a record shows to be attested.
func (s *speculator) take(r client.Record) (attested []history.Event) {
	s.last = r
	switch {
	case r.Type == api.Revoked:
		s.held = slices.DeleteFunc(s.held, func(e history.Event) bool { return e.Index > r.Index })
	case r.Finality == api.Attested:
		attested, s.held, s.after = append(s.held, eventOf(r)), nil, r.Index
	default:
		s.held = append(s.held, eventOf(r))
	}
	return attested
}

// consumer produces items, and follows the whole log in pieces, each at another node.
type consumer struct{ after uint64 }

func (c *consumer) step(ctx context.Context, w *worker) {
	item := w.observe(ctx)
	if item.Outcome != history.Acknowledged || w.random.IntN(2) == 0 {
		return
	}
	w.moveOn()
	most := pick(w, 1, 10, 1000, 1000)
	w.record(ctx, history.Op{Method: "events", Actor: w.agent.ID, After: c.after}, func(ctx context.Context, op *history.Op) error {
		for record, err := range w.as(w.agent).Events(ctx, c.after, false) {
			if err != nil {
				return err
			}
			c.after, op.Events = record.Index, append(op.Events, eventOf(record))
			if record.Seq >= item.Seq || len(op.Events) == most {
				return nil
			}
		}
		return ctx.Err()
	})
}

// auditor has its answers proven. It also asks for the last leaf of the log under which
// the answer before was proven, since that leaf's path shows whether the log only grew.
type auditor struct{ size uint64 }

func (a *auditor) step(ctx context.Context, w *worker) {
	item := w.observe(ctx)
	if item.Outcome != history.Acknowledged {
		return
	}
	op := w.prove(ctx, api.Wanted{Action: item.ActionID}, func(_ *proof.Proof, got *proof.Checked) bool {
		return got.Answer != nil && got.Answer.Seq == item.Seq
	})
	if op.Proof == nil || op.Proof.Head.Size <= a.size { // a log that was cut is asked once it has grown again
		return
	}
	if w.moveOn(); a.size > 0 {
		last := a.size - 1
		w.prove(ctx, api.Wanted{Leaf: &last}, func(p *proof.Proof, _ *proof.Checked) bool { return p.Leaf.Index == last })
	}
	a.size = op.Proof.Head.Size
}

// prove records a proof, and verifies its signatures from the genesis on.
func (w *worker) prove(ctx context.Context, want api.Wanted, fits func(*proof.Proof, *proof.Checked) bool) history.Op {
	return w.record(ctx, history.Op{Method: "node.proof", Key: want.Action, Actor: w.agent.ID}, func(ctx context.Context, op *history.Op) error {
		p, err := w.as(w.agent).Prove(ctx, want)
		if err != nil {
			return err
		}
		if got, err := must(proof.NewTrust(w.genesis)).Check(p); err != nil {
			op.Invalid = err.Error()
		} else if !fits(p, got) {
			op.Invalid = "it proves something else than was asked for"
		}
		if _, head, err := attest.ReadHead(p.Leaf.Note); err == nil {
			op.Proof = &history.Proof{Index: p.Leaf.Index, Leaf: p.Leaf.Hash[:], Path: attest.Raw(p.Leaf.Path), Head: history.Head{Size: head.Size, Root: hex.EncodeToString(head.Root[:])}}
		}
		return nil
	})
}
