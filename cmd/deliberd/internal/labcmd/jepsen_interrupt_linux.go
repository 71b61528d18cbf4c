package labcmd

import (
	"context"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/report"
)

// Run is [jepsen.Harness.Run], with the time that it needs to clean up after a signal.
func (h *harness) Run(ctx context.Context, s jepsen.Schedule, dir string) (*report.Run, error) {
	defer interrupt.CleansUp("healing the faults and saving the history")()
	return h.Harness.Run(ctx, s, dir)
}
