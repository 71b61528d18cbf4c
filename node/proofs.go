package node

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/proof"
)

// Attest implements api.Backend. The response is taken from its proof, since a reset
// may have replaced an ordered one.
func (n *Node) Attest(ctx context.Context, actor string, answer api.Answer) api.Answer {
	if n = n.current(); n.cfg.Unsigned {
		return answer
	}
	p, err := n.prover().proveAnswer(ctx, actor, answer.ActionID, "")
	if err != nil {
		return answer
	}
	if answer.Finality != api.Attested {
		var kept fsm.Kept
		if json.Unmarshal([]byte(p.Answer.Text), &kept) != nil || kept.Code != "" {
			return answer
		}
		answer.Seq, answer.StampMS, answer.Result = kept.Seq, kept.Stamp, kept.Result
	}
	answer.Finality, answer.Proof = api.Attested, p
	return answer
}

// Prove implements api.Backend.
func (n *Node) Prove(ctx context.Context, principal string, want api.Wanted) (p *proof.Proof, err error) {
	n = n.current()
	if err := n.whole(); err != nil {
		return nil, err
	}
	if want.Type != "" {
		if want.Leaf, err = n.findEvent(ctx, principal, want); err != nil {
			return nil, err
		}
	}
	if want.Leaf != nil {
		if err = n.attestation.awaitLeaves(ctx, *want.Leaf+1); err == nil {
			p, err = n.finality.Prove(principal, *want.Leaf, want.Note)
		}
	} else {
		p, err = n.prover().proveAnswer(ctx, principal, want.Action, want.Note)
	}
	if err == nil {
		p.Genesis = n.restoredGenesis()
		p.Links, err = n.finality.Links(want.Epoch)
	}
	return p, err
}

// prover makes proofs of what is attested.
type prover struct {
	*attestation
	finality *finality.Service
}

func (n *Node) prover() *prover { return &prover{n.attestation, n.finality} }

// proveAnswer waits until the entry that holds an answer is attested.
func (p *prover) proveAnswer(ctx context.Context, actor, id, note string) (*proof.Proof, error) {
	for {
		revocations := p.feed.revocations.Load()
		size, err := p.finality.AnsweredAt(actor, id)
		if err == nil {
			err = p.awaitLeaves(ctx, size)
		}
		if err != nil {
			return nil, err
		}
		if p.feed.revocations.Load() == revocations {
			return p.finality.ProveAnswer(actor, id, note)
		}
	}
}
