// Package outdated tells the refusals that an upgrade of the cluster would mend from all others.
package outdated

import (
	"context"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

// Refusal reports whether err is the refusal of a cluster that is below a state-machine version.
// The error's code only shows that the question is worth asking, because one node could make it up.
func Refusal(ctx context.Context, c *client.Client, err error, version uint64) bool {
	switch client.CodeOf(err) {
	case machine.CodeUnknownKind, machine.CodeMalformed, "method_not_found":
		supported, err := c.Supports(ctx, version)
		return err == nil && !supported
	}
	return false
}
