//go:build e2e

package rolling_test

import (
	"os/exec"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// latest is the release from which the upgrade starts. Clusters cannot mix the current build with earlier ones.
const latest = releases.Sixth

// build is one of the two programs.
type build struct {
	name, path string
	version    string // the highest state-machine version that it supports
}

func newBuild(t testing.TB, name, path string) build {
	report := harness.MustOutput(t, exec.Command(path, "version", "--json"))
	return build{name, path, session.Field([]byte(report), "state_machine_version")}
}

func (b build) String() string { return b.name }

func buildCurrent(t testing.TB) build {
	return newBuild(t, "the current build", releases.CurrentProgram(t))
}

// buildRelease skips the test if there is neither a ready program nor the commit.
func buildRelease(t testing.TB) build {
	return newBuild(t, "the release "+latest, releases.Program(t, latest))
}
