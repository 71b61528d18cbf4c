package gate

// Events wake a waiting call. This file says when it reads its decision without one.

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/changes"
	"github.com/deliberd/deliberd/membership"
)

// hasSingleNode reports whether the cluster has one member. In any other, a silent stream may come
// from a node that is cut off, which only a read reveals.
func (g *Gate) hasSingleNode(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, pollInterval)
	defer cancel()
	roster, err := client.Query(ctx, g.cfg.Client, membership.QueryMembers, membership.None{})
	return err == nil && len(roster.Members) == 1
}

// polling spaces out the reads of a decision while the event stream is silent, so that a waiting
// call does not keep a single node busy. The reads never stop, because a stream may be held up.
type polling struct {
	news  uint64
	pause time.Duration
	last  time.Time
}

// due reports whether to read the decision now, given the present count of [changes.Stream.News].
func (p *polling) due(news uint64, now time.Time) bool {
	switch {
	case news != p.news || p.last.IsZero():
		p.pause = pollInterval
	case now.Sub(p.last) >= p.pause:
		p.pause = min(2*p.pause, changes.LongestPoll)
	default:
		return false
	}
	p.news, p.last = news, now
	return true
}
