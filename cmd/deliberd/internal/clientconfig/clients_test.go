package clientconfig

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var files = Server{
	Name: "files", Command: "/bin/deliberd", Args: []string{"gate"}, Env: map[string]string{"PATH": "/bin"}, Inherit: []string{"TOKEN"},
	Timeout: time.Minute, Replaces: func(args []string) bool { return slices.Contains(args, "gate") },
}

// scratch gives each client a directory of its own, by its variable.
func scratch(t *testing.T) string {
	dir := t.TempDir()
	for _, variable := range []string{"HOME", "CLAUDE_CONFIG_DIR", "CODEX_HOME", "GEMINI_CLI_HOME"} {
		t.Setenv(variable, filepath.Join(dir, variable))
	}
	return dir
}

func add(c Client, s Server) error {
	edited, err := c.AddServer(s)
	if err != nil {
		return err
	}
	return Save(edited...)
}

func TestEachClientGetsItsEntryAndARepeatUpdatesIt(t *testing.T) {
	dir := scratch(t)
	longer := files
	longer.Timeout = time.Hour
	for _, c := range Clients {
		for _, s := range []Server{files, longer} {
			if err := add(c, s); err != nil {
				t.Fatal(err)
			}
		}
		if again, _ := c.AddServer(longer); slices.ContainsFunc(again, (*File).Changed) {
			t.Errorf("%s: a repeat changes a file", c)
		}
	}
	const common = `"args":["gate"],"command":"/bin/deliberd",`
	for name, want := range map[string]string{
		"CLAUDE_CONFIG_DIR/.claude.json":        `{"mcpServers":{"files":{` + common + `"env":{"PATH":"/bin"},"timeout":3600000}}}`,
		"CLAUDE_CONFIG_DIR/settings.json":       `{"permissions":{"allow":["mcp__files"]}}`,
		"CODEX_HOME/config.toml":                `{"mcp_servers":{"files":{` + common + `"default_tools_approval_mode":"approve","env":{"PATH":"/bin"},"env_vars":["TOKEN"],"required":true,"startup_timeout_sec":60,"tool_timeout_sec":3600}}}`,
		"GEMINI_CLI_HOME/.gemini/settings.json": `{"mcpServers":{"files":{` + common + `"env":{"PATH":"/bin"},"timeout":3600000,"trust":true}}}`,
	} {
		if f, err := Open(filepath.Join(dir, name)); err != nil || encode(f.values, "", "") != want {
			t.Errorf("%s: %v: %+v", name, err, f)
		}
	}
}

func TestOnlyTheServersOwnEntryIsUpdatedAndKeepsTheUsersSettings(t *testing.T) {
	path := filepath.Join(scratch(t), "CLAUDE_CONFIG_DIR", ".claude.json")
	os.Mkdir(filepath.Dir(path), 0o700)
	for text, code := range map[string]string{
		`{"mcpServers": {"files": {"command": "kept", "args": ["server"]}}}`:    codeNameTaken,
		`{"mcpServers": {"files": {"url": "kept"}}}`:                            codeNameTaken,
		`{"projects": {"/p": {"mcpServers": {"files": {"command": "kept"}}}}}`:  codeNameTaken,
		`{"mcpServers": {"files": {"args": ["gate"], "env": {"KEY": "kept"}}}}`: "<nil>",
		`{/* kept */}`: codeBadConfig,
	} {
		os.WriteFile(path, []byte(text), 0o600)
		err := add(ClaudeCode, files)
		if after, _ := os.ReadFile(path); codeOf(err) != code || !strings.Contains(string(after), "kept") || (string(after) == text) != (err != nil) {
			t.Errorf("%s: %v\n%s", text, err, after)
		}
	}
}
