package client

// The cluster's state-machine version decides which actions and fields it takes. No proof shows the current
// one, so the client relies on the genesis, which is a lower bound, and on the agreement of several nodes.

import (
	"context"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/membership"
)

// opinionTime bounds the wait for a node that is only asked to confirm what another has said.
const opinionTime = 2 * time.Second

// Supports reports whether the cluster has this state-machine version or a later one. A version never falls, so
// it calls [Client.Version] only if neither the genesis nor an earlier call has shown that.
func (c *Client) Supports(ctx context.Context, version uint64, options ...ReadOption) (bool, error) {
	genesis, err := c.genesis(ctx)
	switch {
	case api.Unavailable(CodeOf(err)):
		return false, err
	case err == nil && max(genesis.FSMVersion(), c.version.Load()) >= version:
		return true, nil
	}
	current, err := c.Version(ctx, options...)
	if err != nil || current >= version {
		return err == nil, err
	}
	// A no makes callers use weaker forms, so the genesis must allow it. Nodes that did not know the caller
	// have refused it above, and have caught up since.
	genesis, err = c.genesis(ctx)
	return err == nil && genesis.FSMVersion() >= version, err
}

// Version is the cluster's state-machine version. The client asks nodes until more of them agree than may be
// Byzantine among those that it knows. If too few agree, it takes the highest claim, because a version that
// is too high only gets an action refused.
func (c *Client) Version(ctx context.Context, options ...ReadOption) (uint64, error) {
	var claims []uint64
	votes := map[uint64]int{}
	version, agreed, err := canvass(ctx, c, c.witnesses(), func(ctx context.Context, to *route) (uint64, bool, error) {
		if !to.once {
			clear(votes) // a new round asks the same nodes again
		}
		claim, err := c.claimedVersion(ctx, to, options)
		if err != nil {
			return 0, false, err
		}
		claims = append(claims, claim)
		votes[claim]++
		return claim, votes[claim] == c.witnesses(), nil
	})
	switch {
	case len(claims) == 0:
		return 0, err
	case !agreed:
		version = slices.Max(claims)
	case version > c.version.Load():
		c.version.Store(version)
	}
	return version, nil
}

// claimedVersion is what one node says.
func (c *Client) claimedVersion(ctx context.Context, to *route, options []ReadOption) (uint64, error) {
	if to.once {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, opinionTime)
		defer cancel()
	}
	members, err := queryAt(ctx, c, to, membership.QueryMembers, options...)
	return members.FSMVersion, err
}
