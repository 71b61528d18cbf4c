package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestTheCommandsOfThePackGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/packs.md", "workshop 0.1.0 is valid", "find-a-time: pass", "workshop: pass", "on-call-handover: pass", "did you mean policies?", "signed by the trusted key",
		"installed on-call-handover 1.0.0", "roles outgoing, incoming, shadow", "Write the shift summary", "Handing over an on-call shift", "(pack_violation)", "is private", "no-credentials (block): 1")
}

func TestPackCommandsExitWithZeroOneOrTwo(t *testing.T) {
	t.Parallel()
	s, dir := &shell{t: t}, filepath.Join(t.TempDir(), "My Pack")
	want := func(code int, text string, args ...string) {
		t.Helper()
		if got, out, errs := s.run(append([]string{"pack"}, args...)...); got != code || !strings.Contains(out+errs, text) {
			t.Errorf("pack %v: exit %d, want %d and %q:\n%s%s", args, got, code, text, out, errs)
		}
	}
	edit := func(file, old, with string) {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, file), []byte(strings.Replace(string(text), old, with, 1)), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	want(cli.ExitUsage, "cannot read the pack", "validate", dir)
	want(cli.ExitUsage, "cannot be the name", "new", dir, "--name", "a/b")
	want(cli.ExitDone, "my-pack", "new", dir)
	want(cli.ExitUsage, "is not empty", "new", dir)
	want(cli.ExitUsage, "not a directory", "eval", filepath.Join(dir, "pack.yaml"))
	want(cli.ExitDone, "not run (no key)", "accept", dir, "--live")
	want(cli.ExitDone, `"status":"not run"`, "eval", dir, "--live", "--json")
	want(cli.ExitRefused, "the pack is not signed", "verify", dir)
	edit("acceptance.yaml", "tulip", "CANARY-1Q8D")
	want(cli.ExitRefused, "the canary of p1", "accept", dir)
	edit("evals/find-a-time.yaml", "slot: Tue", "slot: Wed")
	want(cli.ExitRefused, "1 of 1 scenarios failed", "eval", dir)
	edit("pack.yaml", "auction", "vote")
	want(cli.ExitRefused, `"rule":"manifest","file":"pack.yaml","line":13`, "validate", dir, "--json")
}
