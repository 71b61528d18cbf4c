package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// CodeUnproven is an answer that a node gave without proving it, though the
// client wants proofs ([Proven]).
const CodeUnproven = "unproven"

// Proven makes the client believe no node: each write waits until the log that
// holds it is attested, and its answer has to come with a proof that leads to
// the genesis which the identity's cluster id names. A refusal is final only with
// such a proof, of its code and data: see [UnknownOutcome].
//
// The client remembers the latest voters whose checkpoint it has verified, if possible also in
// deliberd/epochs in the user's data directory. It passes over nodes that answer for earlier or other
// voters, and errs with epoch_ended or epoch_conflict if all do. It logs a conflict with [log/slog].
func Proven() Option { return func(c *Client) { c.wait, c.trust = api.Attested, &trust{} } }

// AcceptRecovery makes a [Proven] client follow the recoveries with these hashes. At any
// other [proof.Recovery] its writes and proofs fail with recovery_not_accepted.
func AcceptRecovery(hashes ...string) Option {
	return func(c *Client) { c.accepted = append(c.accepted, hashes...) }
}

// Ordered makes writes, queries and the inbox return without waiting for attestation.
// A reset can revoke what they report. For events, see [Client.OrderedEvents].
func Ordered() Option { return func(c *Client) { c.wait = api.Ordered } }

// trust is what a client believes of its cluster.
type trust struct {
	mu      sync.Mutex
	base    *proof.Trust // nil before the first proof
	memory  knownvoters.Memory
	epoch   uint64 // of the latest verified proof
	learned int    // how many of the process's pins base has
}

// check verifies a proof, and remembers its voters if they are new. The caller holds the lock.
func (t *trust) check(p *proof.Proof) (*proof.Checked, error) {
	if pins := t.memory.Learned(); len(pins) > t.learned {
		if err := t.base.Pin(pins); err != nil {
			return nil, t.forget(err)
		}
		t.learned = len(pins)
	}
	got, err := t.base.Check(p)
	if err != nil || got.Epoch <= t.epoch {
		return got, fromRefusal(err)
	}
	if err := t.memory.Advance(t.base); err != nil {
		return nil, t.forget(err)
	}
	t.epoch = got.Epoch
	if _, err := t.base.Open(p.Leaf.Note); err != nil { // another process may have stored later voters
		return nil, fromRefusal(err)
	}
	return got, nil
}

// forget has the next proof start from the memory, with which base is in conflict.
func (t *trust) forget(conflict error) error {
	t.base, t.epoch, t.learned = nil, 0, 0
	return fromRefusal(conflict)
}

// Prove gets the proof of a leaf or of an answer, with its links. [proof.Trust]
// checks it.
func (c *Client) Prove(ctx context.Context, want api.Wanted) (*proof.Proof, error) {
	return c.prove(ctx, c.route(), want)
}

func (c *Client) prove(ctx context.Context, to *route, want api.Wanted) (*proof.Proof, error) {
	params, err := canon.Marshal(want)
	if err != nil {
		return nil, err
	}
	p := &proof.Proof{}
	return p, c.call(ctx, to, "node.proof", params, true, p)
}

// ProveEvent gets the proof of the event with this index and checks it from the
// genesis on. The record is what the voters have signed, whatever a stream said.
// It needs a [Proven] client. It errs with unproven, or as [proof.Trust.Check].
func (c *Client) ProveEvent(ctx context.Context, index uint64) (*fsm.Record, *proof.Proof, error) {
	if c.trust == nil {
		return nil, nil, checksNoProofs()
	}
	var record *fsm.Record
	p, err := c.proveChecked(ctx, api.Wanted{Leaf: &index}, func(p *proof.Proof) (err error) {
		record, err = c.checkEvent(ctx, index, p)
		return err
	})
	return record, p, err
}

func checksNoProofs() error {
	return failure(CodeUnproven, "make it with client.Proven", "this client checks no proofs")
}

// check verifies a proof from the genesis on.
func (c *Client) check(ctx context.Context, p *proof.Proof) (*proof.Checked, error) {
	c.trust.mu.Lock()
	defer c.trust.mu.Unlock()
	if err := c.loadTrust(ctx, c.trust); err != nil {
		return nil, err
	}
	return c.trust.check(p)
}

func (c *Client) checkEvent(ctx context.Context, index uint64, p *proof.Proof) (*fsm.Record, error) {
	got, err := c.check(ctx, p)
	if err != nil {
		return nil, err
	}
	if got.Record == nil || got.Record.Index != index {
		return nil, unproven("the proof does not show event %d", index)
	}
	return got.Record, nil
}

// loadTrust reads the genesis before the first proof. The caller holds the trust's lock.
func (c *Client) loadTrust(ctx context.Context, t *trust) error {
	if t.base != nil {
		return nil
	}
	genesis, err := c.genesis(ctx)
	if err != nil {
		return err
	}
	base, err := proof.NewTrust(*genesis)
	if err != nil {
		return fromRefusal(err)
	}
	base.AcceptRecoveries(func(hash string) bool { return slices.Contains(c.accepted, hash) })
	t.memory = knownvoters.Of(genesis.Hash())
	if err := t.memory.Recall(base); err != nil {
		return fromRefusal(err)
	}
	t.base = base
	return nil
}

// checkAnswer verifies the proof of an answer. It returns the proof that it has verified, which
// is another one if the voters have changed. The answer is nil if the proof shows none.
func (c *Client) checkAnswer(ctx context.Context, from *route, t *trust, action string,
	p *proof.Proof) (*fsm.Kept, *proof.Proof, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := c.loadTrust(ctx, t); err != nil {
		return nil, nil, err
	}
	got, err := t.check(p)
	// A response has no links. They lead to signers that the client does not know, or show a conflict.
	if code := CodeOf(err); code == attest.CodeUntrusted || code == pbft.CodeBadCertificate {
		if p, err = c.withLinks(ctx, from, action, p); err != nil {
			return nil, nil, err
		}
		got, err = t.check(p)
	}
	if err != nil {
		return nil, nil, err
	}
	return got.Answer, p, nil
}

// withLinks gets the proof of an answer again. If an erasure has removed the answer meanwhile, it gets that
// of its entry. Only the node that named the entry is asked for it, because others would wait for a false one.
func (c *Client) withLinks(ctx context.Context, from *route, action string, offered *proof.Proof) (*proof.Proof, error) {
	p, err := c.prove(ctx, from.followUp(), api.Wanted{Action: action})
	if CodeOf(err) != machine.CodeNotFound {
		return p, err
	}
	p, failed := c.prove(ctx, &route{at: from.at, once: true}, api.Wanted{Leaf: &offered.Leaf.Index})
	if failed != nil {
		return nil, err
	}
	p.Answer = offered.Answer
	return p, nil
}

func sameJSON(a, b json.RawMessage) bool {
	x, errX := canon.Canonicalize(a)
	y, errY := canon.Canonicalize(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}

func unproven(format string, args ...any) error {
	r := &Error{Code: CodeUnproven, Fix: "do not act on it; ask another node, and look into this one's with `deliberd status`"}
	r.Message = fmt.Sprintf(format, args...)
	return r
}
