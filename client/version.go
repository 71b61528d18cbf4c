package client

// The cluster's state-machine version decides which actions and fields it takes. No proof shows the current
// one, so the client relies on the genesis, which is a lower bound, and on the agreement of several nodes.

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/membership"
)

// opinionTime bounds the wait for a node that is only asked to confirm what another has said.
const opinionTime = 2 * time.Second

// Supports reports whether the cluster has this state-machine version or a later one. A version never falls, so
// it asks the nodes, as [Client.Version] does, only if neither the genesis nor an earlier call has shown that.
// If too few agree, one yes is enough: a false yes gets an action refused, but a false no gets a weaker one sent.
func (c *Client) Supports(ctx context.Context, version uint64, options ...ReadOption) (bool, error) {
	genesis, err := c.genesis(ctx)
	switch {
	case api.Unavailable(CodeOf(err)):
		return false, err
	case err == nil && max(genesis.FSMVersion(), c.version.Load()) >= version:
		return true, nil
	}
	claims, err := c.versions(ctx, options)
	if err != nil || slices.Max(claims) >= version {
		return err == nil, err
	}
	// A no makes callers use weaker forms, so the genesis must allow it. Nodes that did not know the caller
	// have refused it above, and have caught up since.
	genesis, err = c.genesis(ctx)
	return err == nil && genesis.FSMVersion() >= version, err
}

// Version is the cluster's state-machine version. The client asks nodes until more of them agree than may be
// Byzantine among those that it knows. If too few agree, it is the lowest version that any has named.
func (c *Client) Version(ctx context.Context, options ...ReadOption) (uint64, error) {
	claims, err := c.versions(ctx, options)
	if err != nil {
		return 0, err
	}
	return max(slices.Min(claims), c.version.Load()), nil
}

// versions returns the version on which enough nodes agree, or else all that they have named.
func (c *Client) versions(ctx context.Context, options []ReadOption) ([]uint64, error) {
	namedBy := map[uint64][]*endpoint{}
	version, agreed, err := canvass(ctx, c, c.witnesses(), func(ctx context.Context, to *route) (uint64, bool, error) {
		if len(namedBy) > 0 {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, opinionTime)
			defer cancel()
		}
		members, err := queryAt(ctx, c, to, membership.QueryMembers, options...)
		if err != nil {
			return 0, false, err
		}
		claim, node := members.FSMVersion, c.endpoint(to.at)
		if !slices.Contains(namedBy[claim], node) { // it may have been asked in an earlier round
			namedBy[claim] = append(namedBy[claim], node)
		}
		return claim, len(namedBy[claim]) == c.witnesses(), nil
	})
	switch {
	case len(namedBy) == 0:
		return nil, err
	case !agreed:
		return slices.Collect(maps.Keys(namedBy)), nil
	case version > c.version.Load():
		c.version.Store(version)
	}
	return []uint64{version}, nil
}
