package decidecmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestAChangeFollowsTheCommandAsTheRequestersStatement(t *testing.T) {
	printed := func(tool string) string {
		r := request{held: &machine.Held{Agent: "codex"}}
		err := r.show([]byte(`{"type":"tool_call","id":"1","server":"s","tool":"` + tool + `","arguments":{
			"command":"make; git push -f","directory":"/p","change":{"held":"git push -f","may_lose_more":true,
			"lost":[{"path":"a.csv","state":"ignored","bytes":2048}],"scripts":[{"path":"s.sh","sha256":"5e"}],
			"diffs":[{"path":"b","text":"-x\n+y\n","cut":true}],
			"pushes":[{"remote":"origin","url":"/shop.git","updates":[{"ref":"refs/heads/main","old":"a1","new":"b2",
			"points_to":[{"id":"b2","subject":"Tip"}],
			"forced":true,"shared":true,"more_dropped":2,"commits":[{"id":"b2","subject":"Fix\nit","files":["c.go"]}]}]}]}}}`))
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		r.print(&out)
		return callTitle(r.Call) + out.String()
	}
	const want = `git push -f — from: make; git push -f (says it drops 2 commits and force-pushes 1 commit to main at origin; loses a.csv) (in /p)
git push -f — from: make; git push -f
s: shell
  directory: "/p"
  command: "make; git push -f"

What it changes, as the requester says (the cluster cannot check this):
  held part:
    | git push -f
  remote origin, /shop.git
    drops 2 commits and force-pushes 1 commit to main (shared)
      ref refs/heads/main: a1 → b2
      REMOVES 2 unlisted commits
      adds b2 "Fix\nit"
        c.go
      points to b2 Tip
  loses what git cannot restore, in 1 file:
    a.csv (ignored, 2.0 KiB)
    This list may be incomplete.
  script s.sh, SHA-256 5e: its text is not shown
  difference in b (only the beginning):
    | -x
    | +y
`
	if got := printed("shell"); !strings.HasPrefix(got, want) {
		t.Error(got)
	}
	if got := printed("mcp:db:run"); strings.Contains(got, "force-pushes") || !strings.Contains(got, `  change: {"diffs"`) {
		t.Error(got)
	}
}
