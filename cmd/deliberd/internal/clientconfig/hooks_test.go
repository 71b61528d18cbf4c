package clientconfig

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestAHookIsAddedReplacedAndRemovedWithoutTouchingOthers(t *testing.T) {
	home := t.TempDir()
	t.Setenv("GEMINI_CLI_HOME", home)
	path := filepath.Join(home, ".gemini", "settings.json")
	os.Mkdir(filepath.Dir(path), 0o700)
	const theirs = `{"matcher": "x", /* mine */ "hooks": [{"type": "command", "command": "echo $(date) 'hook run gemini'"}, {"command": "other hook run gemini"}]}`
	const original = "{\n\t\"ui\": 1, // kept\n\t\"hooks\": {\n\t\t\"BeforeTool\": [\n\t\t\t" + theirs + "\n\t\t]\n\t}\n}\n"
	set := func(h Hook) string {
		f, err := Gemini.SetHook(h, "")
		if err != nil || Save(f) != nil {
			t.Fatal(err)
		}
		return f.text
	}
	hook := func(wait string) Hook {
		return Hook{"/it's here/deliberd", "hook", "run", "gemini", "--wait", wait, "--policy", "/a $b.yaml"}
	}
	os.WriteFile(path, []byte(original), 0o600)
	first := set(hook("1m"))
	if found, err := Gemini.Hook(t.Context(), home); err != nil || !slices.Equal(found.Hook, hook("1m")) || set(hook("1m")) != first || !strings.Contains(first, `"timeout": 2147483647`) {
		t.Fatalf("%q, %v\n%s", found, err, first)
	}
	if second := set(hook("2m")); strings.Count(second, "--wait") != 3 || !strings.Contains(second, theirs) || set(nil) != original {
		t.Errorf("%s", second)
	}

	ours := encode(Gemini.group("BeforeTool", hook("1m"), ""), "", "")
	mixed := strings.Replace(ours, `[{`, `[{"command":"theirs"},{`, 1)
	os.WriteFile(path, []byte(`{"hooks":{"BeforeTool":[`+ours+`,`+mixed+`,`+ours+`]}}`), 0o600)
	if text := set(hook("2m")); strings.Count(text, "--wait") != 3 || strings.Index(text, "--wait") > strings.Index(text, "theirs") {
		t.Errorf("there must be one hook, in its place, and the other's: %s", text)
	}
	if text := set(nil); strings.Contains(text, "--wait") || !strings.Contains(text, "theirs") {
		t.Error(text)
	}
}
