//go:build e2e

package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/activitycmd"
	"github.com/deliberd/deliberd/internal/service/outbox"
)

func TestTheCommandsOfTheActivityGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/guide/activity.md", "claude-code, in shop, run ", "deferred git status, npm test", "approved npm publish",
		"Registered the agent gate", "proofs week.jsonl", "verified", "not shown that the export is complete")
}

// queue is that of the installed hook.
func (h *hooked) queue() outbox.Queue {
	me := must(client.ReadIdentity(filepath.Join(filepath.Dir(h.config), "keys/gate.json")))
	return outbox.Queue{Audit: h.setup.Audit, Cluster: me.Cluster, Actor: me.ID}
}

// rows lists the calls in the activity log as "PROGRAM RESULT", sorted.
func (h *hooked) rows() (rows []string) {
	h.Helper()
	var timeline activitycmd.Timeline
	if out := h.do("activity", "--kind", "call", "--json"); json.Unmarshal([]byte(out), &timeline) != nil {
		h.Fatal(out)
	}
	for _, it := range timeline.Items {
		rows = append(rows, it.Call.Program+" "+it.Result)
	}
	return slices.Sorted(slices.Values(rows))
}

func TestAHooksCallsReachTheActivityLog(t *testing.T) {
	h := newHooked(t, "claude-code", "--hold", "risky", "--approver-key", "file")
	<-h.hook(h.bash("git status"))
	waitUntil(t, "a sender has sent the call", func() bool { return must(h.queue().Status()).Unsent == 0 })

	hook := exec.Command(h.bin, "hook", "run", "claude-code")
	hook.Stdin = strings.NewReader(h.bash("npm publish"))
	killed := h.start(hook)
	subject := h.proposed("npm publish")
	if rows := h.rows(); len(rows) != 1 {
		t.Errorf("a call that waits has a row: %q", rows)
	}
	hook.Process.Kill()
	<-killed // so the sender that it has started holds none of its pipes
	h.do("acp", "resolve", subject, "rejected")

	h.do("gate", "stop")
	<-h.hook(h.bash("ls"))
	h.fails("not sent: the local node is stopped", "hook", "send")
	wantWords(t, h.do("gate", "stop"), "not running")
	if out := h.do("hook", "status"); strings.Contains(out, "not sent") || must(h.queue().Status()).Unsent > 0 {
		t.Error("hook status has not sent the calls: ", out)
	}

	approved := h.hook(h.bash("git merge one"))
	term := h.inbox(h.config)
	term.until("[q] quit: ", "l\n")
	term.until("For how long? [", "1h\n")
	<-approved
	<-h.hook(h.bash("git merge two"))
	h.blocked(<-h.hook(h.bash("rm -r "+outbox.Dir(h.setup.Audit))), "is protected")

	want := []string{"git merge approved", "git merge standing", "git status deferred", "ls deferred", "npm publish failed", "rm denied"}
	if rows := h.rows(); !slices.Equal(rows, want) {
		t.Errorf("got %q", rows)
	}
	out := h.do("activity", "--person", "kim", "--since", "1h")
	wantWords(t, out, "approved git merge one", "standing git merge two", "(by kim; rule: risky;")
	if strings.Count(out, "gate of kim") != 1 || strings.Count(out, "  approved ") != 1 {
		t.Error("one run has several timelines, or one call several lines: ", out)
	}

	os.WriteFile(filepath.Join(h.dir, "notes.jsonl"), []byte("mine"), 0o600)
	h.fails("not an earlier export", "activity", "--export", "notes.csv")
	h.fails("end it with .jsonl", "activity", "--export", "week.txt")
	h.fails("not before --until", "activity", "--since", "2026-01-02", "--until", "2026-01-02")
	h.fails("such as 24h", "activity", "--since", "last week")
	wantWords(t, h.do("activity", "--until", "30d"), "no activity since")
	wantWords(t, h.do("activity", "--limit", "2"), "the newest 2 items")
}

func TestAGateSendsItsCallsAtItsEnd(t *testing.T) {
	d := newDesk(t)
	setup := d.init()
	os.WriteFile(setup.Policy, []byte("{server: notes, otherwise: allow}"), 0o600)
	<-d.write(setup, "plan", "private")
	audit := strings.TrimSuffix(setup.Policy, ".yaml") + ".audit.jsonl"
	waitUntil(t, "the call is sent", func() bool { return must((outbox.Queue{Audit: audit}).Others()[0].Status()).Unsent == 0 })
	out := d.do("activity", "--kind", "call")
	if wantWords(t, out, ", agent, run ", "allowed notes: write_note"); strings.Contains(out, "private") {
		t.Error(out)
	}
}
