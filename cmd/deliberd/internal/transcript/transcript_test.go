package transcript

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The records have the shapes that the agents write, with invented values.
const (
	claude = `{"type":"user","cwd":"/shop","sessionId":"s","message":{"content":"go"}}
{"type":"assistant","cwd":"/shop/web","message":{"content":[{"type":"text"},{"type":"tool_use","id":"1","name":"Bash","input":{"command":"ls","timeout":10000000}}]}}
{"type":"assistant","cwd":"/shop/web","message":{"content":[{"type":"tool_use","id":"1","name":"Bash","input":{"command":"ls"}}]}}
{"type":"assistant","message":{"content":"plain"}}
{"type":"assistant","mess`
	codex = `{"type":"session_meta","payload":{"id":"s","cwd":"/shop"}}
{"type":"response_item","payload":{"type":"function_call","call_id":"1","name":"exec_command","arguments":"{\"cmd\":\"ls\",\"workdir\":\"/x\"}"}}
{"type":"event_msg","payload":{"type":"item_completed","item":{"type":"CommandExecution","id":"1","command":["/bin/zsh","-lc","ls"]}}}
{"type":"response_item","payload":{"type":"function_call","call_id":"2","name":"write_stdin","arguments":"{}"}}
{"type":"response_item","payload":{"type":"function_call","call_id":"3","name":"shell","arguments":"{\"command\":[\"rm\",\"a b\"]}"}}
{"type":"response_item","payload":{"type":"custom_tool_call","call_id":"4","name":"apply_patch","input":"patch"}}
{"type":"response_item","payload":{"type":"function_call","call_id":"5","namespace":"mcp__db__","name":"query","arguments":"{\"q\":1}"}}
{"type":"response_item","payload":{"type":"custom_tool_call","call_id":"6","name":"exec","input":"await tools.exec_command({cmd: 'pwd'})"}}
{"type":"event_msg","payload":{"type":"item_completed","item":{"type":"CommandExecution","id":"exec-1","command":["/bin/bash","-lc","pwd"]}}}
{"type":"event_msg","payload":{"type":"item_completed","item":{"type":"FileChange","id":"exec-2","changes":{"/shop/a":{"type":"add"}}}}}
{"type":"event_msg","payload":{"type":"item_completed","item":{"type":"AgentMessage","id":"m"}}}
`
	gemini = `{"sessionId":"s","kind":"main"}
{"type":"gemini","toolCalls":[{"id":"1","name":"run_shell_command","args":{"command":"ls"},"status":"scheduled"}]}
{"type":"gemini","toolCalls":[{"id":"1","name":"run_shell_command","args":{"command":"ls"},"status":"success"}]}
`
	olderGemini = "{\n  \"sessionId\": \"s\",\n  \"messages\": [{\"toolCalls\": [{\"id\": \"1\", \"name\": \"glob\"}]}]\n}"
)

func describe(t *Transcript) (lines []string) {
	for _, c := range t.Calls {
		input, _ := json.Marshal(c.Payload.Input)
		lines = append(lines, fmt.Sprintf("%s %s %s %s %s %s", c.Agent, c.Payload.Session, c.Project, c.Payload.Dir, c.Payload.Tool, input))
	}
	return append(lines, fmt.Sprint("skipped ", t.Skipped))
}

func TestEachCallIsReadOnceAsAHookWouldGetIt(t *testing.T) {
	for text, want := range map[string][]string{
		claude: {`claude-code s /shop /shop/web Bash {"command":"ls","timeout":10000000}`, "skipped 1"},
		codex: {
			`codex s /shop /shop Bash {"command":"ls"}`,
			`codex s /shop /shop Bash {"command":"rm 'a b'"}`,
			`codex s /shop /shop apply_patch {"command":"patch"}`,
			`codex s /shop /shop mcp__db__query {"q":1}`,
			`codex s /shop /shop Bash {"command":"pwd"}`,
			`codex s /shop /shop apply_patch {"command":"*** Begin Patch\n*** Update File: /shop/a\n*** End Patch"}`,
			"skipped 0",
		},
		gemini:      {`gemini s /given /given run_shell_command {"command":"ls"}`, "skipped 0"},
		olderGemini: {`gemini s /given /given glob {}`, "skipped 0"},
		"notes\n":   {"skipped 1"},
	} {
		read, err := Read(strings.NewReader(text), "/given")
		if got := describe(read); err != nil || !slices.Equal(got, want) {
			t.Errorf("%v\n%s\nwant\n%s", err, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

func TestTheUsersOwnTranscriptsAreFound(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("CLAUDE_CONFIG_DIR", "")
	t.Setenv("GEMINI_CLI_HOME", "")
	t.Setenv("CODEX_HOME", home+"/elsewhere")
	for name, text := range map[string]string{
		".claude/projects/-shop/s.jsonl":             claude,
		".claude/projects/-shop/memory/notes.md":     claude,
		"elsewhere/sessions/2026/12/rollout.jsonl":   codex,
		".gemini/tmp/shop/.project_root":             "/shop\n",
		".gemini/tmp/shop/chats/session-1.jsonl":     gemini,
		".gemini/tmp/unnamed/chats/session-2.json":   olderGemini,
		".gemini/tmp/unnamed/checkpoint-before.json": olderGemini,
	} {
		path := filepath.Join(home, name)
		if os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
			t.Fatal("cannot write ", path)
		}
	}
	var got []string
	for _, dir := range Directories() {
		files, err := Files(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			read, err := ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, fmt.Sprint(filepath.Base(file), " ", len(read.Calls), " ", read.Skipped))
		}
	}
	if want := []string{"s.jsonl 1 1", "rollout.jsonl 6 0", "session-1.jsonl 1 0", "session-2.json 0 1"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range []string{claude, codex, gemini, olderGemini} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		read, err := Read(strings.NewReader(text), "")
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range read.Calls {
			if c.Payload.Tool == "" || c.Payload.Input == nil || !filepath.IsAbs(c.Payload.Dir) {
				t.Errorf("a hook would refuse %+v", c.Payload)
			}
		}
	})
}
