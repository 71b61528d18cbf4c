package releases

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// ProgramsVariable names a directory of ready programs, each named after its release's commit.
const ProgramsVariable = "DELIBERD_RELEASE_PROGRAMS"

// Program returns the path of a release's program. Unless the directory in [ProgramsVariable] has
// it, it is built from the git history. Without the commit the test is skipped, or fails if CI is set.
func Program(t testing.TB, commit string) string {
	t.Helper()
	if dir := os.Getenv(ProgramsVariable); dir != "" {
		if !filepath.IsAbs(dir) {
			t.Fatalf("%s is %q; set it to an absolute path", ProgramsVariable, dir)
		}
		if ready, err := exec.LookPath(filepath.Join(dir, commit)); err == nil {
			return ready
		}
	}
	archive, source := filepath.Join(t.TempDir(), "source.tar"), t.TempDir()
	if out, err := exec.Command("git", "-C", moduleRoot(t), "archive", "--output", archive, commit).CombinedOutput(); err != nil {
		report := t.Skipf
		if os.Getenv("CI") != "" {
			report = t.Fatalf
		}
		report("the test needs a clone whose history has the commit %s: %v\n%s", commit, err, out)
	}
	run(t, exec.Command("tar", "-x", "-f", archive, "-C", source))
	// No build cache has these packages. Without inlining and debug information they compile in half the time.
	var flags []string
	for _, packages := range []string{"./...", "github.com/quic-go/...", "github.com/pion/..."} {
		flags = append(flags, "-gcflags="+packages+"=-l -dwarf=false")
	}
	return compile(t, source, flags...)
}

// CurrentProgram builds the program of the working tree, and returns its path.
func CurrentProgram(t testing.TB) string {
	t.Helper()
	return compile(t, moduleRoot(t))
}

// compile omits -trimpath, which would compile every dependency again instead of taking
// it from the build cache.
func compile(t testing.TB, source string, flags ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "deliberd")
	args := append([]string{"build", "-C", source, "-buildvcs=false", "-ldflags=-s -w", "-o", path}, flags...)
	run(t, exec.Command("go", append(args, "./cmd/deliberd")...))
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
