package rolling_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const (
	release = "7a5c163"
	// releaseVersion is the highest state-machine version that the release supports.
	releaseVersion = "2"
	// binaryVariable names a program that was built from the release.
	binaryVariable = "DELIBERD_RELEASE_BINARY"
)

// build is one of the two programs.
type build struct {
	name, path string
	version    string // the highest state-machine version that it supports
}

func newBuild(t testing.TB, name, path string) build {
	report := output(t, exec.Command(path, "version", "--json"))
	return build{name, path, session.Field([]byte(report), "state_machine_version")}
}

func (b build) String() string { return b.name }

func buildCurrent(t testing.TB) build {
	return newBuild(t, "the current build", releases.CurrentProgram(t))
}

// buildRelease skips the test if there is neither a ready program nor the commit.
func buildRelease(t testing.TB) build {
	if ready := os.Getenv(binaryVariable); ready != "" {
		if !filepath.IsAbs(ready) {
			t.Fatalf("%s is %q; set it to an absolute path", binaryVariable, ready)
		}
		return newBuild(t, release, ready)
	}
	return newBuild(t, release, releases.Program(t, release))
}

// output returns what a command prints. The command must succeed.
func output(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}
