package clientconfig

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/backstop"
)

func saveBackstop(t *testing.T, c Client, on bool) *File {
	t.Helper()
	f, err := c.SetBackstop(on)
	if err != nil || Save(f) != nil {
		t.Fatalf("%s, %t: %v", c, on, err)
	}
	return f
}

func TestRemovingTheBackstopRestoresEveryByte(t *testing.T) {
	t.Setenv(backstop.Variable, "'a.b=c'")
	for c, texts := range map[Client][]string{
		Gemini: {"", "KEY=1", "KEY=1\r\n"},
		Codex: {
			"", "model = 'x'", "model = 'x' # mine\n", "model = 'x'\r\n",
			"[shell_environment_policy]\ninherit = 'core'\n[other]\n",
			"[shell_environment_policy]\nset = { A = 'b' }\n",
			"shell_environment_policy = { set = {} }\n",
			"shell_environment_policy.set.A = 'b'\n",
			"[shell_environment_policy.set]\nA = 'b' # mine\n\n[other]\n",
			"[shell_environment_policy.set]\nGIT_CONFIG_PARAMETERS = \"'a.b=c'\"\n",
		},
	} {
		for _, text := range texts {
			t.Setenv("CODEX_HOME", t.TempDir())
			t.Setenv("GEMINI_CLI_HOME", t.TempDir())
			path := saveBackstop(t, c, false).Path
			if err := Save(&File{Path: path, text: text}); err != nil {
				t.Fatal(err)
			}
			dir, _ := c.Backstop()
			with := saveBackstop(t, c, true).text
			if !strings.Contains(with, dir.Parameter()) || c == Codex && !strings.Contains(with, "'a.b=c' ") {
				t.Errorf("%q has become %q", text, with)
			}
			if saveBackstop(t, c, true).Changed() {
				t.Errorf("a second installation changes %q", with)
			}
			saveBackstop(t, c, false)
			if left, err := os.ReadFile(path); string(left) != text || text == "" && err == nil {
				t.Errorf("%q is restored as %q, %v", text, left, err)
			}
		}
	}
}

func TestTheBackstopHidesNoFileFromGemini(t *testing.T) {
	home := t.TempDir()
	t.Setenv("GEMINI_CLI_HOME", home)
	saveBackstop(t, Gemini, true)
	if err := os.WriteFile(filepath.Join(home, ".env"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(saveBackstop(t, Gemini, true).Path); err == nil {
		t.Error("the file of an earlier installation still hides ~/.env")
	}
	if f := saveBackstop(t, Gemini, true); f.Changed() {
		t.Errorf("Gemini CLI would load %s instead of ~/.env", f.Path)
	}
}

func TestAnInstallationWithoutTheBackstopIsNoticed(t *testing.T) {
	t.Setenv("CODEX_HOME", t.TempDir())
	t.Setenv("CLAUDE_CONFIG_DIR", t.TempDir())
	for _, c := range []Client{ClaudeCode, Codex} {
		hook := Hook{"deliberd", "hook", "run", string(c)}
		before := c.lacksBackstop(&File{}, hook)
		f, _ := c.SetHook(hook, "")
		saveBackstop(t, c, true)
		if after := c.lacksBackstop(f, hook); before == "" || after != "" {
			t.Errorf("%s: before the installation %q, and after it %q", c, before, after)
		}
	}
}

func TestAManagedHookIsInForceWhereOnlySuchHooksRun(t *testing.T) {
	t.Setenv("CLAUDE_CONFIG_DIR", t.TempDir())
	s, m := Status{Hook: Hook{"deliberd", "hook", "run", "claude-code"}}, managed{dir: t.TempDir()}
	f, _ := ClaudeCode.SetHook(s.Hook, "")
	f.Path = filepath.Join(m.dir, "managed-settings.d", "deliberd.json")
	f.Set(true, "allowManagedHooksOnly")
	if err := Save(f); err != nil {
		t.Fatal(err)
	}
	if s.checkClaude(t.Context(), t.TempDir(), m); strings.Contains(strings.Join(s.Skipped, ""), f.Path) {
		t.Errorf("the hook is skipped: %q", s.Skipped)
	}
}
