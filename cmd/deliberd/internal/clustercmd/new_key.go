package clustercmd

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
)

// readAsNewKey runs a client's first read under a key that the cluster has just accepted. A node checks a
// token against its own state, so one that is behind refuses the key. The read waits for that node
// first, because the caller may trust it most, and then moves on to the next one.
// It must not be used to find out whether a key was accepted, because then any one node could say yes.
func readAsNewKey(ctx context.Context, c *client.Client, read func() error) error {
	const attempts, perNode, pause = 40, 8, 250 * time.Millisecond
	err := read()
	for i := 1; i < attempts && client.CodeOf(err) == machine.CodeBadSignature && sleep.For(ctx, pause) == nil; i++ {
		if i%perNode == 0 {
			c.Failover()
		}
		err = read()
	}
	return err
}
