package client

// The genesis is the root of all that the client verifies. It never changes, so the client fetches it once.

import (
	"context"

	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// genesis is the cluster's genesis. Its hash is the cluster's id, so any node may show it.
func (c *Client) genesis(ctx context.Context) (*membership.Genesis, error) {
	if known := c.founded.Load(); known != nil {
		return known, nil
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	show := func(ctx context.Context, to *route) (membership.Genesis, bool, error) {
		answer, err := queryAt(ctx, c, to, membership.QueryGenesis, Stale())
		if err == nil {
			err = checkGenesis(answer.Genesis, cluster)
		}
		return answer.Genesis, err == nil, err
	}
	genesis, _, err := canvass(ctx, c, c.witnesses(), show)
	if err != nil {
		return nil, err
	}
	c.founded.Store(&genesis)
	return &genesis, nil
}

// checkGenesis also checks what the hash does not cover, such as the signatures, because the client keeps the result.
func checkGenesis(genesis membership.Genesis, cluster string) error {
	if _, err := proof.NewTrust(genesis); err != nil {
		return unproven("the node shows an invalid genesis: %v", err)
	}
	if genesis.Hash() != cluster {
		return unproven("the node shows the genesis of another cluster")
	}
	return nil
}
