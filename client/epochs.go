package client

import (
	"context"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/proof"
)

// ProveCurrent is [Client.Prove] for a proof that is passed on. If the user's clients remember a change of the voters,
// it verifies the proof's checkpoint, and passes over nodes as [Proven] does. A proof under a wanted checkpoint is not checked.
func (c *Client) ProveCurrent(ctx context.Context, want api.Wanted) (*proof.Proof, error) {
	want.Epoch = 0 // with all links
	if want.Note != "" {
		return c.Prove(ctx, want)
	}
	p, err := c.proveChecked(ctx, want, func(p *proof.Proof) error { return c.checkRemembered(ctx, p) })
	if err != nil {
		return nil, err
	}
	return p, nil
}

// proveChecked gets a proof and checks it, and returns one that fails the check together with the error. It passes
// over only the nodes that answer for other voters, because the caller may have the wanted leaf from a lying node.
func (c *Client) proveChecked(ctx context.Context, want api.Wanted, check func(*proof.Proof) error) (*proof.Proof, error) {
	p, _, err := canvass(ctx, c, 1, func(ctx context.Context, to *route) (*proof.Proof, bool, error) {
		p, err := c.prove(ctx, to, want)
		if err != nil {
			return nil, false, err
		}
		err = check(p)
		return p, err == nil, err
	})
	return p, err
}

func (c *Client) checkRemembered(ctx context.Context, p *proof.Proof) error {
	cluster, err := c.Cluster(ctx)
	if err != nil || knownvoters.Of(cluster).Empty() {
		return err
	}
	genesis, err := c.genesis(ctx)
	if err != nil {
		return err
	}
	return fromRefusal(knownvoters.Of(cluster).Check(*genesis, p.Links, p.Leaf.Note))
}

// ofOtherVoters reports whether a proof was refused because the client knows later or other voters.
func ofOtherVoters(err error) bool {
	code := CodeOf(err)
	return code == proof.CodeEpochEnded || code == proof.CodeEpochConflict
}
