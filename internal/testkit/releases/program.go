package releases

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Program builds the program of a release from the git history, and returns its path.
// Without the commit it skips the test, or fails it if CI is set.
func Program(t testing.TB, commit string) string {
	t.Helper()
	archive, source := filepath.Join(t.TempDir(), "source.tar"), t.TempDir()
	if out, err := exec.Command("git", "-C", moduleRoot(t), "archive", "--output", archive, commit).CombinedOutput(); err != nil {
		report := t.Skipf
		if os.Getenv("CI") != "" {
			report = t.Fatalf
		}
		report("the test needs a clone whose history has the commit %s: %v\n%s", commit, err, out)
	}
	run(t, exec.Command("tar", "-x", "-f", archive, "-C", source))
	return compile(t, source)
}

// CurrentProgram builds the program of the working tree, and returns its path.
func CurrentProgram(t testing.TB) string {
	t.Helper()
	return compile(t, moduleRoot(t))
}

// compile omits -trimpath, which would compile every dependency again instead of taking
// it from the build cache.
func compile(t testing.TB, source string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "deliberd")
	run(t, exec.Command("go", "build", "-C", source, "-buildvcs=false", "-ldflags=-s -w", "-o", path, "./cmd/deliberd"))
	return path
}

func moduleRoot(t testing.TB) string {
	t.Helper()
	return filepath.Dir(run(t, exec.Command("go", "env", "GOMOD")))
}

// run returns the output of a command that must succeed.
func run(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}
