package labcmd

import "github.com/deliberd/deliberd/internal/sys/agentcall"

// inTestBuild is the command line that runs deliberd with its attacks, in a clone.
func inTestBuild(args ...string) string {
	return "go run -tags byzantine ./cmd/deliberd " + agentcall.Quote(args...)
}
