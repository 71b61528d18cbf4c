package workload

import (
	"context"
	"encoding/hex"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/proof"
)

var observation = acp.SubmitBody{Type: acp.Observation, Domain: domain, Payload: payload}

// observe adds an item to the log that needs no decision.
func (w *worker) observe(ctx context.Context) history.Op {
	a := w.sign(ctx, w.agent, "acp.submit", observation)
	return submit(ctx, w, a, history.Op{Key: a.ID}, proposalStanding)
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
