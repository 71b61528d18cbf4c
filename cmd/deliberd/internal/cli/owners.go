package cli

import (
	"context"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/membership"
)

// HasOwners reports whether the cluster's version has owners, origins and the scopes of devices.
func HasOwners(ctx context.Context, c *client.Client) (bool, error) {
	members, err := client.Query(ctx, c, membership.QueryMembers, membership.None{})
	return members.FSMVersion >= feature.Authority, err
}
