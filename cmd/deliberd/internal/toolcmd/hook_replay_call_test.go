package toolcmd

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestAReplayGoesByTheTranscriptAndRunsNoGit(t *testing.T) {
	s := newStarter(t)
	s.write("gate/policies/hook.yaml", strings.Replace(TeamPolicy("a.agents", "a.push"), "shared: []", "shared: [stable/*]", 1))
	s.write("project/sync.sh", "git push origin main")
	if err := os.WriteFile(s.home+"/git", []byte("#!/bin/sh\n: > \"$0.ran\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", s.home)
	cases := []struct{ branch, command, want string }{
		{"topic", "git commit -m x && git push", "risky asked"},
		{"main", "git push", "pushes asked"},
		{"main", "git push", "pushes asked"},
		{"main", "git push -f origin HEAD:topic", "risky asked"},
		{"", "git push origin HEAD", "pushes asked"},
		{"topic", "git switch main && git push", "pushes asked"},
		{"topic", "git push origin topic v1.2.0", "pushes asked"},
		{"topic", "git push --tags", "pushes asked"},
		{"topic", "git push origin stable/a", "pushes asked"},
		{"topic", "bash sync.sh; echo > sync.sh", ""},
		{"topic", strings.Repeat("ls; ", 300_000), "error (bad_hook_input) denied"},
	}
	var records strings.Builder
	for i, c := range cases {
		fmt.Fprintf(&records, `{"type":"assistant","cwd":%q,"gitBranch":%q,"message":{"content":[`+
			`{"type":"tool_use","id":"%d","name":"Bash","input":{"command":%q}}]}}`+"\n", s.project, c.branch, i, c.command)
	}
	s.write("run.jsonl", records.String())
	r, err := s.app().replay(t.Context(), &GateOptions{Policy: s.policy, hold: holdTeam, dryRun: true}, []string{s.home + "/run.jsonl"})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, c := range r.Stopped {
		got[c.ID] += c.Rule + " " + c.Result
	}
	for i, c := range cases {
		if got := got[fmt.Sprint(i)]; got != c.want {
			t.Errorf("%.60s on %q: %q, want %q", c.command, c.branch, got, c.want)
		}
	}
	if n := r.ByRule["pushes"].PromptsWithStanding; n != 7 {
		t.Errorf("colleagues are asked %d times", n)
	}
	if cli.Exists(s.home + "/git.ran") {
		t.Error("git has run")
	}
}
