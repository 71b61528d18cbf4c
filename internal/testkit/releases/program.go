package releases

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/harness"
)

// ProgramsVariable names the directory that keeps the programs of releases, each named after its commit.
// The default is deliberd-ci/releases in the user's cache directory.
const ProgramsVariable = "DELIBERD_RELEASE_PROGRAMS"

// Program returns the path of a release's program. Unless the directory in [ProgramsVariable] has it, it is built
// from the git history, and kept there. Without the commit the test is skipped, or fails if CI is set.
func Program(t testing.TB, commit string) string {
	t.Helper()
	return kept(t, commit, func(path string) { buildCommit(t, commit, path) })
}

// kept returns the program with this name, and calls build to write it if there is none.
func kept(t testing.TB, name string, build func(path string)) string {
	t.Helper()
	dir := os.Getenv(ProgramsVariable)
	if dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			cache = t.TempDir()
		}
		dir = filepath.Join(cache, "deliberd-ci", "releases")
	}
	if !filepath.IsAbs(dir) {
		t.Fatalf("%s is %q; set it to an absolute path", ProgramsVariable, dir)
	}
	path := filepath.Join(dir, name)
	if ready, err := exec.LookPath(path); err == nil {
		return ready
	}
	// The program gets its name when it is complete, because another run may share the directory.
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	scratch, err := os.MkdirTemp(dir, "building-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(scratch)
	built := filepath.Join(scratch, name)
	build(built)
	if err := os.Rename(built, path); err != nil {
		t.Fatal(err)
	}
	return path
}

func buildCommit(t testing.TB, commit, path string) {
	t.Helper()
	archive, source := filepath.Join(t.TempDir(), "source.tar"), t.TempDir()
	if out, err := exec.Command("git", "-C", moduleRoot(t), "archive", "--output", archive, commit).CombinedOutput(); err != nil {
		report := t.Skipf
		if os.Getenv("CI") != "" {
			report = t.Fatalf
		}
		report("the test needs a clone whose history has the commit %s: %v\n%s", commit, err, out)
	}
	harness.MustOutput(t, exec.Command("tar", "-x", "-f", archive, "-C", source))
	compile(t, source, path)
}

// CurrentProgram builds the program of the working tree, and returns its path.
func CurrentProgram(t testing.TB) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "deliberd")
	compile(t, moduleRoot(t), path)
	return path
}

// compile adds no compiler flag to those in GOFLAGS, so that it takes unchanged packages from the build cache.
func compile(t testing.TB, source, path string) {
	t.Helper()
	harness.MustOutput(t, exec.Command("go", "build", "-C", source, "-buildvcs=false", "-ldflags=-s -w", "-o", path, "./cmd/deliberd"))
}

func moduleRoot(t testing.TB) string {
	t.Helper()
	return filepath.Dir(harness.MustOutput(t, exec.Command("go", "env", "GOMOD")))
}
