package decidecmd

import (
	"context"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// renewProof gives a stored proof a path to a checkpoint, or with "" to the latest. It keeps the proof's
// text and response, which the node may no longer have, or may not show to this caller.
func (a *app) renewProof(ctx context.Context, c *client.Client, file, note string) (*proof.Proof, error) {
	stored, err := cli.ReadWith(a.Source(), file, proof.Parse)
	if err != nil {
		return nil, err
	}
	p, err := c.ProveCurrent(ctx, api.Wanted{Leaf: &stored.Leaf.Index, Note: note})
	if err != nil {
		return nil, cli.IfEpochEnded(err, "ask an up-to-date node with --node")
	}
	if p.Cluster != stored.Cluster && (p.Genesis == nil || !p.Genesis.Succeeds(stored.Cluster)) {
		return nil, machine.Refuse(attest.CodeWrongCluster, "ask a node of that cluster",
			"%s is a proof of cluster %.12s…", file, stored.Cluster)
	}
	if p.Leaf.Hash != stored.Leaf.Hash && p.Cluster != stored.Cluster {
		return nil, machine.Refuse(attest.CodeContradicted, "verify it with the earlier cluster's trust file",
			"the cluster was restored from a backup that lacks leaf %d of %s", stored.Leaf.Index, file)
	}
	if p.Leaf.Hash != stored.Leaf.Hash {
		return nil, machine.Refuse(attest.CodeContradicted, "do not rely on the proof, and give it to the cluster's operators",
			"the node's log has another leaf %d than %s", stored.Leaf.Index, file)
	}
	p.Leaf.Text, p.Answer = stored.Leaf.Text, stored.Answer
	_, err = proof.CheckUnder(p.Leaf.Note, p)
	return p, err
}
