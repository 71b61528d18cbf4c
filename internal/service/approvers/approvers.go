// Package approvers lets a client apply the rule of package approval, to what one node says about
// principals and grants. Nothing that it returns is verified.
package approvers

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Registry reads the registry through a client, with one query for each principal. It is not
// safe for concurrent use.
func Registry(ctx context.Context, c *client.Client) approval.Registry {
	return &remote{ctx: ctx, client: c}
}

type remote struct {
	ctx    context.Context
	client *client.Client
	last   registry.View
}

func (r *remote) Principal(id string) (_ machine.Principal, found bool, err error) {
	if r.last.ID != id {
		r.last, err = client.Query(r.ctx, r.client, registry.QueryGet, registry.GetParams{ID: id})
	}
	if client.CodeOf(err) == machine.CodeNotFound {
		err = nil
	}
	return r.last.Principal, r.last.ID == id, err
}

func (r *remote) Grant(id, domain string) (closest machine.Grant, found bool, err error) {
	_, _, err = r.Principal(id)
	for _, g := range r.last.Grants {
		if domain != "" && registry.Covers(g.Pattern, domain) && (!found || closer(g.Pattern, closest.Pattern)) {
			closest, found = g, true
		}
	}
	return closest, found, err
}

// closer reports whether one pattern covers a domain more closely than another that covers it.
func closer(a, b string) bool {
	return strings.HasSuffix(b, "*") && (!strings.HasSuffix(a, "*") || len(a) > len(b))
}
