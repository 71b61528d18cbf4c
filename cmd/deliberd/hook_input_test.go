//go:build e2e

package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestAnEditorIsJudgedButKeepsItsOwnPrompts(t *testing.T) {
	h := newHooked(t, "claude-code", "--approver-key", "file")
	cursor := func(tool, field, text string) string {
		return "\ufeff" + mustJSON(t, map[string]any{
			"hook_event_name": "preToolUse", "cursor_version": "3", "cwd": "", "workspace_roots": []string{h.project},
			"conversation_id": "one", "tool_name": tool, "tool_input": map[string]string{field: text},
		})
	}
	code := func(tool, field, text string) string {
		return `{"timestamp":"2026-01-01T00:00:00Z","tool_use_id":"t",` + h.payload("PreToolUse", tool, field, text)[1:]
	}
	for _, input := range []string{cursor("Shell", "command", "git status"), code("read_file", "filePath", "README")} {
		if e := <-h.hook(input); e != (ending{}) {
			t.Errorf("%s: %+v", input, e)
		}
	}
	key := filepath.Join(filepath.Dir(h.config), "keys/gate.json")
	for input, answer := range map[string]string{
		cursor("Read", "file_path", key):                                                  `"permission":"deny"`,
		code("read_file", "filePath", key):                                                `"permissionDecision":"deny"`,
		code("grep_search", "where", key):                                                 `"permissionDecision":"deny"`,
		h.payload("PreToolUse", "read_file", "filePath", key):                             `"decision":"block"`,
		h.payload("PreToolUse", "PowerShell", "command", "Get-Content "+key):              `"decision":"block"`,
		h.payload("PreToolUse", "mcp__box__run", "cmd", "cd ~/.claude; rm settings.json"): `"decision":"block"`,
	} {
		e := <-h.hook(input)
		if h.blocked(e, "is protected"); !strings.Contains(e.out, answer) {
			t.Errorf("%s: %+v", input, e)
		}
	}
	ended := h.hook(cursor("Shell", "command", "npm publish"))
	h.do("acp", "resolve", h.proposed(`"agent":"cursor","command":"npm publish"`), "approved")
	if e := <-ended; e != (ending{}) {
		t.Errorf("an approved call: %+v", e)
	}
	h.blocked(<-h.hook(h.bash("npm publish"), "11m0s", "1s"), "console at http://"+h.address)
}

func TestAnApprovalForTheRunOutlastsAClear(t *testing.T) {
	h := newHooked(t, "claude-code", "--approver-key", "file")
	in := func(session, input string) string { return strings.Replace(input, `"one"`, `"`+session+`"`, 1) }
	term, ended := h.inbox(h.config), h.hook(h.bash("npm test"))
	term.until("[q] quit: ", "l\n")
	term.until("For how long?", "r\n")
	if e := <-ended; e.code != 0 {
		t.Fatalf("%+v", e)
	}
	for _, event := range []string{
		`{"hook_event_name":"SessionEnd","session_id":"one","reason":"clear"}`,
		`{"hook_event_name":"SessionStart","session_id":"other","source":"startup"}`,
		`{"hook_event_name":"SessionStart","session_id":"two","source":"clear"}`,
	} {
		if e := <-h.hook(event); e != (ending{}) {
			t.Errorf("%s: %+v", event, e)
		}
	}
	if e := <-h.hook(in("two", h.bash("npm test"))); e.code != 0 {
		t.Errorf("after /clear: %+v", e)
	}
	h.blocked(<-h.hook(in("other", h.bash("npm test")), "11m0s", "1s"), "undecided")
}
