//go:build e2e

package embedded_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

// TestTheJavaScriptSDKTakesPart has a member of another make in a Coalition:
// .ci/extended installs A2A's SDK and sets NPM_PREFIX to the folder.
func TestTheJavaScriptSDKTakesPart(t *testing.T) {
	dir := os.Getenv("NPM_PREFIX")
	if dir == "" {
		t.Skip("NPM_PREFIX names no folder with @a2a-js/sdk in it")
	}
	script, err := os.ReadFile("testdata/member.mjs")
	if err != nil {
		t.Fatal(err)
	}
	copied := filepath.Join(dir, "member.mjs") // node looks for packages beside the script
	if err := os.WriteFile(copied, script, 0o600); err != nil {
		t.Fatal(err)
	}
	f := newFair(t, nil)
	made, err := f.operator.Create(f.ctx, coalition.Charter{Goal: "Hold the fair", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{},
		Deadline: time.Now().Add(time.Hour).UTC().Format(time.RFC3339), Deciders: []string{"jo"}})
	f.must(err)
	f.id = made.CoalitionID

	var said bytes.Buffer
	jo := exec.CommandContext(f.ctx, "node", copied, made.Invitations[0].Link)
	jo.Stdout, jo.Stderr = &said, &said
	f.must(jo.Start())
	ended := make(chan error, 1)
	go func() { ended <- jo.Wait() }()
	comes := func(what string, cond func() bool) {
		t.Helper()
		f.await(what, func() bool {
			select {
			case err := <-ended:
				if ended <- err; err != nil {
					t.Fatalf("%v\n%s", err, said.String())
				}
			default:
			}
			return cond()
		})
	}
	reaches := func(stage string) func() bool {
		return func() bool {
			shown, err := f.operator.Coalitions(f.ctx, f.id)
			return err == nil && strings.Contains(string(shown), `"stage":"`+stage+`"`)
		}
	}
	comes("a member", reaches("Gather"))
	f.need("A room for thirty", "")
	comes("an offer to plan with", func() bool {
		p, err := f.operator.Plan(f.ctx, f.id, time.Minute)
		return err == nil && p.Accepted != nil
	})
	comes("a decision", reaches("Act"))
	if err := <-ended; err != nil {
		t.Errorf("%v\n%s", err, said.String())
	}
}
