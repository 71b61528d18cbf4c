//go:build unix

package clientconfig

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func putFile(t *testing.T, path, text string) {
	t.Helper()
	os.MkdirAll(filepath.Dir(path), 0o700)
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}

func emptyHome(t *testing.T) string {
	home, _ := filepath.EvalSymlinks(t.TempDir())
	t.Setenv("HOME", home)
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if family, _, _ := strings.Cut(name, "_"); strings.Contains(" CLAUDE CODEX GEMINI XDG ", " "+family+" ") {
			t.Setenv(name, "")
		}
	}
	return home
}

func says(lines []string, text string) bool { return strings.Contains(strings.Join(lines, "\n"), text) }

func TestEachSourceOfClaudeCodesSettingsIsReadOrNamed(t *testing.T) {
	testmode.E2E(t)
	const off, managedOnly = `{"disableAllHooks": true}`, `{"allowManagedHooksOnly": true}`
	for _, tc := range []struct{ file, text, skipped, unchecked string }{
		{"tree/sub/.claude/settings.json", off, "disableAllHooks", ""},
		{"tree/sub/.claude/settings.local.json", off, "disableAllHooks", ""},
		{"tree/.claude/settings.local.json", off, "disableAllHooks", ""},
		{"main/.claude/settings.local.json", off, "disableAllHooks", ""},
		{"main/.claude/settings.json", off, "", "--bare"},
		{"main/.claude/settings.local.json", managedOnly, "", "organization"},
		{".claude.json", `{"env": {"CLAUDE_CODE_SIMPLE": "1"}}`, "CLAUDE_CODE_SIMPLE", ""},
		{".claude/remote-settings.json", managedOnly, "allowManagedHooksOnly", ""},
		{"etc/managed-settings.json", managedOnly, "allowManagedHooksOnly", ""},
		{"etc/managed-settings.d/10.json", `{"strictPluginOnlyCustomization": ["hooks"]}`, "strictPlugin", ""},
		{"etc/managed-settings.d/10.json", `{`, "", "10.json, which cannot be read"},
		{"etc/managed-settings.json", `{"policyHelper": {"path": "/x"}}`, "", "policy helper"},
		{"profile.plist", managedOnly, "allowManagedHooksOnly", ""},
		{"profile.plist", "<plist>", "", "profile.plist, which cannot be read"},
	} {
		home := emptyHome(t)
		for name, text := range map[string]string{
			"main/.git/HEAD":                  "ref: refs/heads/main\n",
			"main/.git/worktrees/tree/gitdir": home + "/tree/.git\n",
			"tree/.git":                       "gitdir: " + home + "/main/.git/worktrees/tree\n",
			"tree/sub/file":                   "",
			"plutil":                          "#!/bin/sh\ncat \"$6\"\n",
			tc.file:                           tc.text,
		} {
			putFile(t, filepath.Join(home, name), text)
		}
		var s Status
		s.checkClaude(t.Context(), home+"/tree/sub", managed{
			dir: home + "/etc", profiles: []string{home + "/profile.plist"}, plutil: home + "/plutil",
		})
		wantSkip := tc.skipped != ""
		if wantSkip != says(s.Skipped, tc.file) || !says(s.Skipped, tc.skipped) || !says(s.Unchecked, tc.unchecked) {
			t.Errorf("%s with %s: %+v", tc.file, tc.text, s)
		}
	}
}

func TestEditorsThatLoadTheHookAreNamed(t *testing.T) {
	home := emptyHome(t)
	var s Status
	if s.checkEditors(home); s.Notes != nil {
		t.Errorf("without editors: %q", s.Notes)
	}
	putFile(t, home+"/.cursor/argv.json", "{}")
	putFile(t, home+"/.vscode/settings.json", `{"chat.useClaudeHooks": true, /* mine */}`)
	if s.checkEditors(home); !says(s.Notes, "Cursor") || !says(s.Notes, "VS Code") || !says(s.Unchecked, "Cursor") {
		t.Errorf("%+v", s)
	}
}

func TestCodexsAnswersTellOfTrustAndWebSearch(t *testing.T) {
	const hooks = `"data":[{"hooks":[{"eventName":"preToolUse","command":"deliberd hook run codex --wait 1m",` +
		`"enabled":true,"trustStatus":"trusted"}]}]`
	for _, tc := range []struct {
		answers, skipped string
		search           bool
	}{
		{hooks + `,"config":{"web_search":null}`, "", true},
		{hooks + `,"config":{"web_search":"disabled"}`, "", false},
		{hooks + `,"config":{},"requirements":{"allowedWebSearchModes":["disabled"]}`, "", false},
		{strings.Replace(hooks, "trusted", "modified", 1), "trust both hooks", false},
		{`"config":{},"requirements":{"allowManagedHooksOnly":true}`, "allow_managed_hooks_only", true},
		{`"data":[]`, "does not list", false},
	} {
		var answers codexAnswers
		if err := json.Unmarshal([]byte("{"+tc.answers+"}"), &answers); err != nil {
			t.Fatal(err)
		}
		var s Status
		s.judgeCodex(answers, "hooks.json")
		if (s.Skipped != nil) != (tc.skipped != "") || !says(s.Skipped, tc.skipped) || says(s.Notes, "web search") != tc.search {
			t.Errorf("%s: %+v", tc.answers, s)
		}
	}
}

func TestAnEntryWithoutTheAddressOrTheLongTimeoutIsRecognized(t *testing.T) {
	for _, c := range Clients {
		emptyHome(t)
		hook, hooks := Hook{"/bin/deliberd", "hook", "run", string(c), "--wait", "11m0s"}, map[string]any{}
		for _, event := range hookEvents[c] {
			hooks[event] = []any{c.group(event, hook, "")}
		}
		text := encode(map[string]any{"hooks": hooks}, "", "")
		text = strings.Replace(text, "2147483647", encode((12*time.Minute).Milliseconds(), "", ""), 1)
		path, _ := c.HookPath()
		putFile(t, path, text)
		check := func() (s Status) {
			f, _ := c.openHooks()
			s.Hook = c.installed(f, hookEvents[c][0], 1)
			s.checkEntries(c, f)
			return s
		}
		s := check()
		if (s.Skipped != nil) != (c == Gemini) || says(s.Skipped, "has slept") != (c == Gemini) || says(s.Notes, "/clear") == (c == Codex) {
			t.Errorf("%s: %+v", c, s)
		}
		f, err := c.SetHook(hook, "http://127.0.0.1:7")
		if err != nil || f.Changed() == (c == Codex) || strings.Contains(f.text, "127.0.0.1:7") != (c == ClaudeCode) {
			t.Fatalf("%s: %v\n%s", c, err, f.text)
		}
		if Save(f); check().Skipped != nil || check().Notes != nil {
			t.Errorf("%s after a new installation: %+v", c, check())
		}
	}
}
