package clustercmd

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// PredatesScope reports whether a local node's browsers lack a scope, such as [ScopePeople], because it was set up
// before there were scopes. If its operator's key was deleted then, nobody can give them one.
func PredatesScope(ctx context.Context, c *client.Client, scope string) (bool, error) {
	founded, err := client.Query(ctx, c, membership.QueryGenesis, membership.None{})
	if err != nil || founded.Genesis.FSMVersion() >= feature.Authority {
		return false, err
	}
	hasScope := func(k registry.SecondaryKey) bool { return slices.Contains(k.Scope, scope) }
	people, err := client.Query(ctx, c, registry.QueryList, registry.ListParams{Kind: machine.Human})
	if err != nil {
		return false, err
	}
	for _, person := range people.Principals {
		list, err := client.Query(ctx, c, registry.QueryKeys, registry.GetParams{ID: person.ID})
		if err != nil || slices.ContainsFunc(list.Keys, hasScope) {
			return false, err
		}
	}
	return true, nil
}
