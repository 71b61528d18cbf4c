package clustercmd

import (
	"context"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/keyrequest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// readRequest reads a request that c can use for the principal id.
func (a *app) readRequest(ctx context.Context, c *client.Client, path, id string) (keyrequest.Request, error) {
	r, err := cli.ReadWith(a.Source(), path, keyrequest.Parse)
	if err != nil {
		return r, err
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return r, err
	}
	again := "have its holder run `deliberd agent new " + id + " --cluster " + cluster + " --operator " + c.Me().ID + " --out FILE`"
	switch {
	case r.ID != id:
		return r, cli.Usage("%s is the request of %.128q, not of %s", path, r.ID, id)
	case r.Cluster != registry.Any && r.Cluster != cluster:
		return r, machine.Refuse(machine.CodeWrongCluster, again, "%s is for cluster %.12q", path, r.Cluster)
	case r.Operator != registry.Any && r.Operator != c.Me().ID:
		return r, machine.Refuse(machine.CodeNotAuthorized, again, "%s is for the operator %.128q", path, r.Operator)
	}
	return r, nil
}
