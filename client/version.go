package client

// The cluster's state-machine version decides which actions and fields it takes. No proof shows the current
// one, so the client relies on the genesis, which is a lower bound, and on the agreement of several nodes.

import (
	"context"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/membership"
)

// Supports reports whether the cluster has this state-machine version or a later one. A version never falls, so
// it asks the nodes, as [Client.Version] does, only if neither the genesis nor an earlier call has shown that.
func (c *Client) Supports(ctx context.Context, version uint64, options ...ReadOption) (bool, error) {
	least, err := c.leastVersion(ctx)
	switch {
	case least >= version:
		return true, nil
	case api.Unavailable(CodeOf(err)):
		return false, err
	}
	current, err := c.namedVersion(ctx, options)
	if err != nil || current >= version {
		return err == nil, err
	}
	// A no makes callers use weaker forms, so the genesis must allow it. Nodes that did not know the caller
	// have refused it above, and have caught up since.
	least, err = c.leastVersion(ctx)
	return least >= version, err
}

// Version is the cluster's state-machine version. The client asks nodes until more of them agree than may be
// Byzantine among those that it knows. If too few agree, it is the word of the first that has responded,
// unless the genesis or an earlier call has shown a later version.
func (c *Client) Version(ctx context.Context, options ...ReadOption) (uint64, error) {
	named, err := c.namedVersion(ctx, options)
	if err != nil {
		return 0, err
	}
	least, _ := c.leastVersion(ctx) // a node that withholds the genesis leaves only the claims
	return max(named, least), nil
}

// leastVersion is the version that the genesis or an earlier call has shown.
func (c *Client) leastVersion(ctx context.Context) (uint64, error) {
	genesis, err := c.genesis(ctx)
	if err != nil {
		return c.version.Load(), err
	}
	return max(genesis.FSMVersion(), c.version.Load()), nil
}

// namedVersion is the version on which enough nodes agree, or else the first that any has named.
func (c *Client) namedVersion(ctx context.Context, options []ReadOption) (uint64, error) {
	t := tally[uint64]{c: c, read: func(ctx context.Context, to *route) (uint64, error) {
		members, err := queryAt(ctx, c, to, membership.QueryMembers, options...)
		return members.FSMVersion, err
	}}
	version, agreed, err := canvass(ctx, c, c.witnesses(), t.ask)
	if len(t.claims) == 0 {
		return 0, err
	}
	if !agreed { // a Byzantine leader can hold up the reads of all other nodes, but not their stale ones
		options = []ReadOption{Stale()}
		version, agreed, _ = canvass(ctx, c, c.witnesses(), t.ask)
	}
	if !agreed {
		return t.claims[0], nil
	}
	if c.witnesses() > 1 && version > c.version.Load() { // a single address may lead to another node next time
		c.version.Store(version)
	}
	return version, nil
}
