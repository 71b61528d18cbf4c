//go:build e2e

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
)

const heldByAda = "{server: ci, otherwise: deny, rules: [{tools: [shell], takeover: true, agora: {voters: [ada]}}]}"

// execDeploy starts deliberd exec as ci. Each run of its command adds a line to the file "ran".
func (l *lab) execDeploy(p *proc) <-chan ending {
	line := l.as("ci", p, "exec", "--policy", filepath.Join(l.dir, "policy.yaml"))
	cmd := exec.CommandContext(l.Context(), l.bin, append(line, "--", "sh", "-c", "echo deployed >> ran")...)
	var errs strings.Builder
	cmd.Dir, cmd.Stderr, cmd.Env = l.dir, &errs, []string{"HOME=" + l.dir, "PATH=" + os.Getenv("PATH")}
	l.ok(cmd.Start())
	ended := make(chan ending, 1)
	go func() {
		_ = cmd.Wait() // the exit code tells
		ended <- ending{code: cmd.ProcessState.ExitCode(), err: errs.String()}
	}()
	return ended
}

// askOfAda waits until ada's inbox has a request.
func (l *lab) askOfAda(p *proc) client.Ask {
	me, err := client.ReadIdentity(filepath.Join(l.dir, "keys", "ada.json"))
	l.ok(err)
	c, err := client.New([]string{p.URL}, client.As(me))
	l.ok(err)
	var asks []client.Ask
	waitUntil(l.T, "ada is asked", func() bool {
		asks, _, _ = c.Inbox(l.Context(), 0, "")
		return len(asks) > 0
	})
	return asks[0]
}

func TestExecDoesNotUseAnApprovalAgainAfterARestore(t *testing.T) {
	l := newLab(t)
	l.direct = true
	in := func(names ...string) string { return filepath.Join(l.dir, filepath.Join(names...)) }
	runs := func() int { return strings.Count(string(readFile(t, in("ran"))), "deployed") }
	old := l.founded("old", "keys")
	l.start(old)
	l.awaitReady(old)
	l.agents("ops", old, "ada", "ci")
	l.ok(os.WriteFile(in("policy.yaml"), []byte(heldByAda), 0o600))

	ended := l.execDeploy(old)
	voided := l.askOfAda(old).Subject
	l.do("backup", in("saved"), "--config", in("old", "deliberd.yaml"))
	l.do(l.as("ada", old, "agora", "vote", voided, "yes")...)
	if e := <-ended; e.code != 0 {
		t.Fatalf("%+v", e)
	}
	old.Kill()

	next := l.place("next")
	l.do(next.SetupArgs("restore", in("saved"), "--as", in("keys", "ops.json"))...)
	l.do("genesis", "accept", in("next", "data", "genesis.json"), in("keys", "ada.json"), in("keys", "ci.json"))
	l.start(next)
	l.awaitReady(next)
	e := <-l.execDeploy(next)
	if e.code != 125 || !strings.Contains(e.err, "outcome is unknown") || !strings.Contains(e.err, "(voided)") || runs() != 1 {
		t.Fatalf("after %d runs: %+v", runs(), e)
	}
	shown := l.do(l.as("ada", next, "agora", "get", voided)...)
	if !strings.Contains(shown, "withdrawn") || !strings.Contains(shown, "may have run") {
		t.Error(shown)
	}

	ended = l.execDeploy(next)
	again := l.askOfAda(next)
	l.do(l.as("ada", next, "agora", "vote", again.Subject, "yes")...)
	if e := <-ended; e.code != 0 || again.Call.Repeats != voided || runs() != 2 {
		t.Errorf("after %d runs and the request %+v: %+v", runs(), again.Call, e)
	}
}
