package client

// The result of a query has no proof. This file has the two ways to read one although a node may lie: check it, or
// hear the same from enough nodes.

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// opinionTime bounds the wait for a node that is only asked to confirm what another has said.
const opinionTime = 2 * time.Second

// firstValid runs a query at one node after the other, until a result passes the check.
func firstValid[P, R any](ctx context.Context, c *Client, query machine.QueryOf[P, R], params P, check func(R) error) (R, error) {
	result, _, err := canvass(ctx, c, len(c.endpoints), func(ctx context.Context, to *route) (result R, _ bool, err error) {
		if err = c.query(ctx, to, string(query), params, &result, nil); err == nil {
			err = check(result)
		}
		return result, err == nil, err
	})
	return result, err
}

// claims returns the result of a query on which enough nodes agree, or else that of each node. R has only the fields
// that matter, and its zero value stands for not_found.
func claims[R any](ctx context.Context, c *Client, query string, params any) ([]R, error) {
	t := tally[R]{c: c, read: func(ctx context.Context, to *route) (claim R, err error) {
		err = c.query(ctx, to, query, params, &claim, nil)
		if CodeOf(err) == machine.CodeNotFound {
			return claim, nil
		}
		if to.once && !to.served { // so that later reads ask this node last
			c.leave(to.at - 1)
		}
		return claim, err
	}}
	claim, agreed, err := canvass(ctx, c, c.witnesses(), t.ask)
	switch {
	case agreed:
		return []R{claim}, nil
	case len(t.claims) == 0:
		return nil, err
	}
	return t.claims, ctx.Err()
}

// tally counts the nodes that make each claim.
type tally[T any] struct {
	c      *Client
	read   func(context.Context, *route) (T, error)
	claims []T // in the order of their arrival
	heard  []*endpoint
}

// ask is the [question] that enough equal claims settle.
func (t *tally[T]) ask(ctx context.Context, to *route) (claim T, agreed bool, err error) {
	if len(t.claims) > 0 { // from here on, no node can hold up the others or vote twice
		to.once = true
		if slices.Contains(t.heard, t.c.endpoint(to.at)) {
			return claim, false, nil
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, opinionTime)
		defer cancel()
	}
	if claim, err = t.read(ctx, to); err != nil {
		return claim, false, err
	}
	t.heard, t.claims = append(t.heard, t.c.endpoint(to.at)), append(t.claims, claim)
	votes := 0
	for _, other := range t.claims {
		if reflect.DeepEqual(other, claim) {
			votes++
		}
	}
	return claim, votes == t.c.witnesses(), nil
}
