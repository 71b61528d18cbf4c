//go:build e2e

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
)

// record writes a transcript of Claude Code with one call for each command.
func (d *desk) record(name, session string, commands ...string) string {
	var text strings.Builder
	for i, command := range commands {
		line, _ := json.Marshal(map[string]any{
			"type": "assistant", "sessionId": session, "gitBranch": "topic", "cwd": filepath.Join(d.dir, "project"),
			"message": map[string]any{"content": []any{map[string]any{
				"type": "tool_use", "id": fmt.Sprint(session, i), "name": "Bash", "input": map[string]any{"command": command},
			}}},
		})
		fmt.Fprintf(&text, "%s\n", line)
	}
	path := filepath.Join(d.dir, ".claude/projects/-project", name+".jsonl")
	if os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text.String()), 0o600) != nil {
		d.Fatal("cannot write ", path)
	}
	return path
}

func (d *desk) replayed(args ...string) string {
	d.Helper()
	var r toolcmd.Replay
	if out := d.do(append([]string{"hook", "replay", "--json"}, args...)...); json.Unmarshal([]byte(out), &r) != nil {
		d.Fatal(out)
	}
	return fmt.Sprintf("%d calls, %d deferred, %d denied, %d prompts, %d with standing",
		r.Calls, r.Deferred, r.Denied, r.Prompts, r.PromptsWithStanding)
}

func TestReplayCountsPromptsAndRunsNothing(t *testing.T) {
	d := newDesk(t)
	os.Mkdir(filepath.Join(d.dir, "project"), 0o700)
	if out, err := d.try("hook", "replay"); err == nil || !strings.Contains(out, "no_transcripts") {
		t.Errorf("without a transcript: %v\n%s", err, out)
	}
	ran := filepath.Join(d.dir, "project/ran")
	day := []string{"git status", "touch " + ran, "git push", "git push origin x", "git push -f \x1b[2J", "deliberd hook uninstall codex"}
	d.record("first", "a", day...)
	d.record("resumed", "a", day[:3]...)
	d.record("second", "b", "git push")
	old, longAgo := d.record("old", "c", "npm publish"), time.Now().AddDate(0, 0, -40)
	os.Chtimes(old, longAgo, longAgo)

	for args, want := range map[string]string{
		"":           "7 calls, 2 deferred, 1 denied, 4 prompts, 3 with standing",
		"--hold all": "7 calls, 1 deferred, 1 denied, 5 prompts, 4 with standing",
		"--days 0":   "8 calls, 2 deferred, 1 denied, 5 prompts, 4 with standing",
	} {
		if got := d.replayed(strings.Fields(args)...); got != want {
			t.Errorf("%q: %s, want %s", args, got, want)
		}
	}
	if got, want := d.replayed(old), "1 calls, 0 deferred, 0 denied, 1 prompts, 1 with standing"; got != want {
		t.Errorf("a named transcript: %s, want %s", got, want)
	}
	out := d.do("hook", "replay", "--calls")
	if !strings.Contains(out, "git push: publish") || !strings.Contains(out, "covered") || strings.Contains(out, "\x1b") {
		t.Errorf("%q", out)
	}
	for _, path := range []string{ran, filepath.Join(d.dir, ".local")} {
		if _, err := os.Stat(path); err == nil {
			t.Error("a replay has created ", path)
		}
	}
}
