// Package gittree makes a home directory with files, links and real git repositories for a test.
package gittree

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// Home is the test's home directory. Every name that its methods take is relative to it.
type Home struct {
	t   testing.TB
	Dir string // without links
}

// New makes an empty home directory, and clears the variables that would move the agents' files out of it.
func New(t testing.TB) Home {
	h := At(t, t.TempDir())
	t.Setenv("HOME", h.Dir)
	for _, name := range []string{"CLAUDE_CONFIG_DIR", "CLAUDE_CODE_TMPDIR", "CODEX_HOME", "GEMINI_CLI_HOME", "KUBECONFIG"} {
		t.Setenv(name, "")
	}
	return h
}

// At takes a directory for the home without setting a variable, which a parallel test cannot.
func At(t testing.TB, dir string) Home {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		t.Fatal(err)
	}
	return Home{t, dir}
}

// Path returns the absolute path for a name, which may be absolute already.
func (h Home) Path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(h.Dir, name)
}

func (h Home) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

// Write makes a file and the directories above it.
func (h Home) Write(name, text string) {
	h.t.Helper()
	h.must(os.MkdirAll(filepath.Dir(h.Path(name)), 0o700))
	h.must(os.WriteFile(h.Path(name), []byte(text), 0o600))
}

// Link makes a symbolic link to another name.
func (h Home) Link(name, target string) {
	h.t.Helper()
	h.must(os.MkdirAll(filepath.Dir(h.Path(name)), 0o700))
	h.must(os.Symlink(h.Path(target), h.Path(name)))
}

// Git runs git in a directory, which it makes, without the machine's settings.
// It skips the test without the build tag e2e, or if there is no git.
func (h Home) Git(dir, arguments string) string {
	h.t.Helper()
	testmode.E2E(h.t)
	if _, err := exec.LookPath("git"); err != nil {
		h.t.Skip(err)
	}
	h.must(os.MkdirAll(h.Path(dir), 0o700))
	cmd := exec.Command("git", strings.Fields("-c user.name=test -c user.email=test@example.com "+arguments)...)
	cmd.Dir, cmd.Env = h.Path(dir), []string{"HOME=" + h.Dir, "PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		h.t.Fatalf("git %s: %v: %s", arguments, err, out)
	}
	return string(out)
}

// Repository makes a repository of a directory, and commits the files that are there.
func (h Home) Repository(dir string) {
	h.t.Helper()
	h.Git(dir, "init -q")
	h.Git(dir, "add -A")
	h.Git(dir, "commit -q --allow-empty -m first")
}
