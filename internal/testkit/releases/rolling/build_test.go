package rolling_test

import (
	"os/exec"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// latest is the release from which the upgrade of every test run starts.
const latest = "09c0903"

// versions are the highest state-machine versions that the releases support.
var versions = map[string]string{releases.Third: "2", releases.Fourth: "3", latest: "4"}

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
func buildRelease(t testing.TB, commit string) build {
	b := newBuild(t, commit, releases.Program(t, commit))
	if b.version != versions[commit] {
		t.Fatalf("%s supports state-machine version %s, want %s", b, b.version, versions[commit])
	}
	return b
}
