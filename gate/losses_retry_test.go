//go:build unix

package gate_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
	"github.com/deliberd/deliberd/machine"
)

func TestARetryTakesOverOnlyAnApprovalOfTheSameFilesAndCommits(t *testing.T) {
	c, home := newCluster(t, 1), gittree.At(t, t.TempDir())
	home.Repository("shop")
	audit := must(gate.OpenAudit(home.Path("audit")))
	defer audit.Close()
	// attempt gives up as soon as it opens a decision, and returns that decision's subject.
	attempt := func(line string) (opened string, err error) {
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
		err = g.Guard(ctx, payload.Call("claude-code", ""), waiting, func([]*gate.Decision) gate.Ending { return takeover.Unknown })
		return opened, err
	}
	n := 0
	touch := func() {
		n++
		home.Write("shop/notes.md", "mine\n")
		must(0, os.Chtimes(home.Path("shop/notes.md"), time.Time{}, time.Now().Add(-time.Duration(n)*time.Minute)))
	}
	edit := func(file string) {
		n++
		home.Write(file, fmt.Sprintf("A=%d\n", n))
	}
	stash := func() {
		edit("shop/draft")
		home.Git("shop", "stash -u")
	}
	for _, call := range []struct {
		line   string
		change func()
	}{
		{"git stash drop", stash}, {"rm notes.md", touch}, {". ./.env; npm publish", func() { edit("shop/.env") }},
		{"rm -f notes.md", func() { must(0, os.RemoveAll(home.Path("audit.runs"))) }}, // without the note, nothing is known
	} {
		call.change()
		first, _ := attempt(call.line)
		c.vote(t, first, "ada:yes")
		call.change()
		_, err := attempt(call.line)
		if refusal, refused := machine.IsRefusal(err); !refused || refusal.Code != "change_differs" {
			t.Fatalf("%s: after a change, the retry ends with %v", call.line, err)
		}
		second, _ := attempt(call.line)
		c.vote(t, second, "ada:yes")
		if third, err := attempt(call.line); err != nil || third != "" {
			t.Errorf("%s: without a change, the retry has not used the approval: %v", call.line, err)
		}
	}
}
