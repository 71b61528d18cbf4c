//go:build e2e && unix

package buildinfo

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// scratchRepository has the project's table of releases, with commits of its own in place of the real ones.
type scratchRepository struct {
	t       *testing.T
	dir     string
	commits map[string]string // by tag
}

func newScratchRepository(t *testing.T) *scratchRepository {
	t.Helper()
	r := &scratchRepository{t: t, dir: t.TempDir(), commits: map[string]string{}}
	r.git("init", "--quiet")
	page := readFromRoot(t, "docs/guide/upgrading.md")
	for _, row := range regexp.MustCompile("(?m)^\\| (\\S+) \\| `([0-9a-f]{40})` ").FindAllStringSubmatch(page, -1) {
		r.git("commit", "--quiet", "--allow-empty", "--message", row[1])
		r.commits["v"+row[1]] = r.git("rev-parse", "HEAD")
		page = strings.Replace(page, row[2], r.commits["v"+row[1]], 1)
	}
	if len(r.commits) < 4 {
		t.Fatalf("the table has the releases %v, want at least four", r.commits)
	}
	r.writePage(page)
	return r
}

func (r *scratchRepository) writePage(text string) {
	r.t.Helper()
	dir := filepath.Join(r.dir, "docs", "guide")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "upgrading.md"), []byte(text), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

// run passes on no variable of Git, so that a test inside a Git hook cannot tag the real repository.
func (r *scratchRepository) run(program string, args ...string) (string, error) {
	cmd := exec.CommandContext(r.t.Context(), program, args...)
	cmd.Dir = r.dir
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + r.dir, "GIT_CONFIG_NOSYSTEM=1",
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com",
		"GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com",
	}
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (r *scratchRepository) git(args ...string) string {
	r.t.Helper()
	out, err := r.run("git", args...)
	if err != nil {
		r.t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return out
}

func (r *scratchRepository) tagReleases() (string, error) {
	script, err := filepath.Abs("../../packaging/tag-releases")
	if err != nil {
		return "", err
	}
	return r.run(script)
}

func TestTheScriptTagsEveryReleaseOnce(t *testing.T) {
	t.Parallel()
	r := newScratchRepository(t)
	if out, err := r.tagReleases(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for tag, commit := range r.commits {
		got := r.git("for-each-ref", "--format=%(objecttype) %(*objectname)", "refs/tags/"+tag)
		if got != "tag "+commit {
			t.Errorf("%s: got %q, want an annotated tag of %s", tag, got, commit)
		}
	}
	tags := r.git("for-each-ref", "refs/tags")
	if got := strings.Count(tags, "refs/tags/"); got != len(r.commits) {
		t.Errorf("got %d tags, want %d:\n%s", got, len(r.commits), tags)
	}

	out, err := r.tagReleases()
	if err != nil || strings.Count(out, "unchanged") != len(r.commits) || r.git("for-each-ref", "refs/tags") != tags {
		t.Errorf("the second run does not leave all tags unchanged: %v\n%s", err, out)
	}
}

func TestTheScriptMakesNoTagIfAnyReleaseIsWrong(t *testing.T) {
	t.Parallel()
	for want, spoil := range map[string]func(r *scratchRepository){
		"v0.1.0 points to":        func(r *scratchRepository) { r.git("tag", "-m", "wrong", "v0.1.0", r.commits["v0.2.0"]) },
		"is not an annotated tag": func(r *scratchRepository) { r.git("tag", "v0.1.0", r.commits["v0.1.0"]) },
		"lists no release":        func(r *scratchRepository) { r.writePage("# Upgrading\n") },
		"lacks commit": func(r *scratchRepository) {
			r.writePage(fmt.Sprintf("| 0.2.0 | `%s` |\n| 0.1.0 | `%s` |\n", r.commits["v0.2.0"], strings.Repeat("1", 40)))
		},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			r := newScratchRepository(t)
			spoil(r)
			before := r.git("for-each-ref", "refs/tags")
			if out, err := r.tagReleases(); err == nil || !strings.Contains(out, want) {
				t.Errorf("got %v and %q, want a failure that says %q", err, out, want)
			}
			if after := r.git("for-each-ref", "refs/tags"); after != before {
				t.Errorf("the tags changed from %q to %q", before, after)
			}
		})
	}
}
