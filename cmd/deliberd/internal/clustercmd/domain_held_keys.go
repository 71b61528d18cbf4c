// A pin protects a member from their operator only if the operator has no copy of the pinned key.

package clustercmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/registry"
)

// heldKeyWarnings names the pinned members whose keys date from when `agent register` needed the private key.
func heldKeyWarnings(ctx context.Context, c *client.Client, r registry.DomainRecord) (warnings []string, _ error) {
	for _, pin := range r.Pins() {
		v, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: pin.ID})
		if err != nil {
			return nil, err
		}
		if v.EarlyKey && v.Origin == pin.Origin {
			warnings = append(warnings, fmt.Sprintf("%s may have a copy of the key of %s, which is from before state-machine version 4; "+
				"have %[2]s run `deliberd agent rotate`, which keeps the pin", v.Operator, pin.ID))
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings), nil
}
