// Package approvers lets a client apply the rule of package approval, to what one node says about
// principals and grants. Nothing that it returns is verified.
package approvers

import (
	"context"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/registry"
)

// Registry reads the registry through a client, with queries for each principal. It is not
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

// Grant asks the node, which knows which grant is closest and whether a claim excludes it.
func (r *remote) Grant(id, domain string) (machine.Grant, bool, error) {
	if !schema.Domain.Match(domain) {
		return machine.Grant{}, false, nil
	}
	list, err := client.Query(r.ctx, r.client, registry.QueryGrants, registry.GrantsParams{Principal: id, Domain: domain})
	if client.CodeOf(err) == machine.CodeNotFound {
		err = nil
	}
	if err != nil || len(list.Grants) == 0 {
		return machine.Grant{}, false, err
	}
	return list.Grants[0], true, nil
}
