//go:build unix

package gate_test

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

func TestARetryTakesOverOnlyAnApprovalOfTheSameFilesAndCommits(t *testing.T) {
	c, home := newCluster(t, 1), gittree.At(t, t.TempDir())
	home.Repository("shop")
	audit := must(gate.OpenAudit(home.Path("audit")))
	defer audit.Close()
	// attempt gives up as soon as it opens a decision, and returns that decision's subject.
	attempt := func(line string) (opened string, ran bool) {
		g := must(gate.New(gate.Config{
			Policy: must(policy.Parse([]byte("takeover: true\n" + lossPolicy))), Client: c.as("eve", client.Proven()), Audit: audit,
		}))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		waiting := func(string) {
			var last struct{ Step, Subject string }
			lines := bytes.Split(must(os.ReadFile(home.Path("audit"))), []byte("\n"))
			if must(0, json.Unmarshal(lines[len(lines)-2], &last)); last.Step == "proposed" {
				opened = last.Subject
				cancel()
			}
		}
		payload := agentcall.Payload{Session: "one", Dir: home.Path("shop"), Tool: "Bash", Input: map[string]any{"command": line}}
		err := g.Guard(ctx, payload.Call("claude-code", ""), waiting, func([]*gate.Decision) gate.Ending { return takeover.Unknown })
		return opened, err == nil
	}
	edit := func(file string) func() {
		age := time.Hour
		return func() {
			age /= 2
			home.Write(file, "A=1\n")
			must(0, os.Chtimes(home.Path(file), time.Time{}, time.Now().Add(-age)))
		}
	}
	stash := func() {
		home.Write("shop/draft", time.Now().String())
		home.Git("shop", "stash -u")
	}
	for line, change := range map[string]func(){
		"git stash drop": stash, "rm notes.md": edit("shop/notes.md"), ". ./.env; npm publish": edit("shop/.env"),
	} {
		change()
		first, _ := attempt(line)
		c.vote(t, first, "ada:yes")
		change()
		second, ran := attempt(line)
		if ran || second == "" {
			t.Fatalf("%s: after a change, the retry has not asked anew", line)
		}
		c.vote(t, second, "ada:yes")
		if third, ran := attempt(line); !ran || third != "" {
			t.Errorf("%s: without a change, the retry has not used the approval", line)
		}
	}
}
