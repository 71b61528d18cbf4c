package cli

import (
	"context"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// TooFewVoters is a verifier's warning that it relies on an epoch which tolerates no fault.
const TooFewVoters = "the cluster had fewer than four voters on the way: one of them could have lied"

// ProveCurrent fetches a proof for a command that passes it on. Unless the proof is wanted under a given
// checkpoint, it leaves the nodes that answer for voters which the user's clients know to be replaced.
func (a *App) ProveCurrent(ctx context.Context, c *client.Client, want api.Wanted) (*proof.Proof, error) {
	for left := len(a.Cfg.Node); ; left-- {
		p, err := c.Prove(ctx, want)
		if err != nil || want.Note != "" {
			return p, err
		}
		if err = checkRemembered(ctx, c, p); err == nil || left <= 1 {
			return p, err
		}
		c.Failover()
	}
}

func checkRemembered(ctx context.Context, c *client.Client, p *proof.Proof) error {
	cluster, err := c.Cluster(ctx)
	if err != nil || knownvoters.Of(cluster).Empty() {
		return err
	}
	shown, err := client.Query(ctx, c, membership.QueryGenesis, membership.None{}, client.Stale())
	if err != nil {
		return err
	}
	if shown.Genesis.Check() != nil || shown.Genesis.Hash() != cluster {
		return machine.Refuse(client.CodeUnproven, "ask another node", "the node shows the genesis of another cluster")
	}
	return knownvoters.Of(cluster).Objects(shown.Genesis, p.Links, p.Leaf.Note)
}
