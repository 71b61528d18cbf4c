//go:build unix

package gate_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync"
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

// shop is a repository in which an agent's calls are held, and taken over by their retries.
type shop struct {
	t     *testing.T
	c     *cluster
	home  gittree.Home
	audit *gate.Audit
}

func newShop(t *testing.T) shop {
	s := shop{t: t, c: newCluster(t, 1), home: gittree.At(t, t.TempDir())}
	s.home.Repository("shop")
	s.audit = must(gate.OpenAudit(s.home.Path("audit")))
	t.Cleanup(func() { s.audit.Close() })
	return s
}

func (s shop) guard(ctx context.Context, line string, waiting func(string)) error {
	g := must(gate.New(gate.Config{
		Policy: must(policy.Parse([]byte("takeover: true\n" + lossPolicy))), Client: s.c.as("eve", client.Proven()), Audit: s.audit,
	}))
	payload := agentcall.Payload{Session: "one", Dir: s.home.Path("shop"), Tool: "Bash", Input: map[string]any{"command": line}}
	return g.Guard(ctx, payload.Call("claude-code", ""), waiting, func([]*gate.Decision) gate.Ending { return takeover.Unknown })
}

// attempt gives up as soon as it opens a decision, and returns that decision's subject.
func (s shop) attempt(line string) (opened string, err error) {
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	err = s.guard(ctx, line, func(string) {
		var last struct{ Step, Subject string }
		lines := bytes.Split(must(os.ReadFile(s.home.Path("audit"))), []byte("\n"))
		if must(0, json.Unmarshal(lines[len(lines)-2], &last)); last.Step == "proposed" {
			opened = last.Subject
			cancel()
		}
	})
	return opened, err
}

func TestAStandingApprovalReleasesARetryWhateverTheFirstAttemptFound(t *testing.T) {
	s := newShop(t)
	s.home.Write("shop/.env", "A=1\n")
	if opened, err := s.attempt(". ./.env; npm publish"); opened == "" {
		t.Fatalf("the call is not held: %v", err)
	}
	must(0, os.RemoveAll(s.home.Path("audit.runs")))
	other := &trial{lab: &lab{t: t}, c: s.c, extended: map[string]bool{}}
	other.subject, _ = s.attempt("npm publish")
	allow := sync.OnceFunc(func() {
		if other.accept("ada", false); !other.extended["ada"] {
			t.Fatal("there is no offer")
		}
		s.c.vote(t, other.subject, "ada:yes")
	})
	if err := s.guard(t.Context(), ". ./.env; npm publish", func(string) { allow() }); err != nil {
		t.Errorf("the retry is not released: %v", err)
	}
}

func TestARetryTakesOverOnlyAnApprovalOfTheSameFilesAndCommits(t *testing.T) {
	s := newShop(t)
	c, home, attempt := s.c, s.home, s.attempt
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
