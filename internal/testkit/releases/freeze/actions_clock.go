package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
)

// recordClock has the only node's clock run two minutes ahead, and corrects it. The node then
// reports its clock, which sets cluster time back. Shifting a clock needs Linux, and the right to
// trace the process.
func (c *cluster) recordClock() recorded {
	tool := filepath.Join(c.tools, "shiftclock")
	run(exec.CommandContext(c.Ctx, "go", "build", "-C", c.source, "-trimpath", "-o", tool, "./web/tests/testdata/shiftclock"))
	c.found()
	c.register()
	shift := func(seconds string) {
		run(exec.CommandContext(c.Ctx, tool, fmt.Sprint(c.nodes[0].PID()), seconds))
	}

	shift("120")
	c.propose("ada", object{"timeoutMs": tenYearsMS})
	shift("0")
	for event, err := range c.Stream("operator") {
		check(err)
		if event.Type == "clock.set_back" {
			break
		}
	}
	c.propose("ada", nil) // an entry of the new time
	return c.finish()
}
