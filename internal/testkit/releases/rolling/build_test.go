package rolling_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const (
	release       = "7a5c163"
	releaseCommit = "7a5c1630b70e555de91ca1d4f85d7aad52a032a2"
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

func newBuild(t *testing.T, name, path string) build {
	report := output(t, exec.Command(path, "version", "--json"))
	return build{name, path, session.Field([]byte(report), "state_machine_version")}
}

func (b build) String() string { return b.name }

func buildCurrent(t *testing.T) build {
	return newBuild(t, "the current build", compile(t, moduleRoot(t)))
}

// buildRelease skips the test if there is neither a ready program nor the commit.
func buildRelease(t *testing.T) build {
	if ready := os.Getenv(binaryVariable); ready != "" {
		if !filepath.IsAbs(ready) {
			t.Fatalf("%s is %q; set it to an absolute path", binaryVariable, ready)
		}
		return newBuild(t, release, ready)
	}
	root := moduleRoot(t)
	if err := exec.Command("git", "-C", root, "cat-file", "-e", releaseCommit).Run(); err != nil {
		report := t.Skipf
		if os.Getenv("CI") != "" {
			report = t.Fatalf
		}
		report("git does not find the commit %s (%v): use a clone with the full history, or name a program built from that commit in %s",
			release, err, binaryVariable)
	}
	archive, source := filepath.Join(t.TempDir(), "source.tar"), t.TempDir()
	output(t, exec.Command("git", "-C", root, "archive", "--output", archive, releaseCommit))
	output(t, exec.Command("tar", "-x", "-f", archive, "-C", source))
	return newBuild(t, release, compile(t, source))
}

// compile builds the program of a source tree. It omits -trimpath, which would compile
// every dependency again instead of taking it from the build cache.
func compile(t *testing.T, source string) string {
	path := filepath.Join(t.TempDir(), "deliberd")
	output(t, exec.Command("go", "build", "-C", source, "-buildvcs=false", "-o", path, "./cmd/deliberd"))
	return path
}

func moduleRoot(t *testing.T) string {
	return filepath.Dir(output(t, exec.Command("go", "env", "GOMOD")))
}

// output returns what a command prints. The command must succeed.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}
