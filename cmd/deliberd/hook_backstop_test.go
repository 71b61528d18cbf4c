//go:build e2e && unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheBackstopFollowsThePolicyAndTheInstallation(t *testing.T) {
	h := newHooked(t, "claude-code", "--hold", "risky")
	const allowsAll = "server: coding-agents\nrules: [{tools: [shell], then: allow}]\notherwise: deny\n"
	usePolicy := func(text string) {
		if err := os.WriteFile(h.setup.Policy, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(script, want string) {
		t.Helper()
		if e := <-h.start(exec.Command("sh", "-ec", script)); !strings.Contains(e.err, want) || want == "" && e.code != 0 {
			t.Fatalf("%s ends with %+v, want %q", script, e, want)
		}
	}
	asAgent := func(command, want string) {
		t.Helper()
		if e := <-h.hook(h.bash(command)); e.code != 0 {
			t.Fatalf("the hook ends with %+v", e)
		}
		run(". ~/session; "+command, want)
	}
	run("echo 'git push origin HEAD:$1' > sync.sh\n"+repositoryScript, "")
	run(`echo '{"hook_event_name":"SessionStart","source":"startup","session_id":"one","cwd":"/"}' |
		CLAUDE_ENV_FILE=~/session `+installedHook(t, h.setup.Settings.Path), "")

	usePolicy(allowsAll)
	asAgent("sh sync.sh one", "new branch")
	run(h.bin+" exec -- sh sync.sh two", "new branch")

	usePolicy("git: {}\n" + allowsAll)
	asAgent("sh sync.sh three", "push_not_approved")
	asAgent("git push origin HEAD:three", "new branch")
	run(h.bin+" exec -- sh sync.sh shipped", "new branch")
	run(h.bin+" exec -- sh -c 'git commit --allow-empty -m next && git push origin HEAD:next'", "new branch")
	run(". ~/session; "+h.bin+" exec -- sh sync.sh four", "push_not_approved")
	run("git clone -q --bare . ~/near.git; git clone -q ~/near.git ~/near", "")
	asAgent("(cd ~/near && sh sync.sh four)", "push_not_approved")
	run(". ~/session; "+h.bin+" exec -- git push origin HEAD:four", "new branch")

	h.do("hook", "uninstall", "claude-code")
	run(". ~/session; sh sync.sh five", "new branch")
	if left, _ := filepath.Glob(filepath.Join(h.dir, ".claude", "*")); len(left) != 1 {
		t.Errorf("more than the settings is left: %q", left)
	}
}
