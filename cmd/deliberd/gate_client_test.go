//go:build e2e

package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestGateInitWritesAndUpdatesAClientsEntry(t *testing.T) {
	d := newDesk(t)
	config := filepath.Join(d.dir, ".codex", "config.toml")
	install := func(flags ...string) []string {
		return append(append([]string{"gate", "init", "--http", d.address}, flags...), "--", d.server)
	}
	has := func(text string, wanted ...string) {
		t.Helper()
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing:\n%s", want, text)
			}
		}
	}
	os.Mkdir(filepath.Dir(config), 0o700)
	os.WriteFile(config, []byte(`{"mcpServers": {}}`), 0o600)
	d.fails("is not claude-code, codex or gemini", install("--client", "vim")...)
	d.fails(config+" cannot be parsed: line 1", install("--client", "codex")...)
	if files, _ := filepath.Glob(filepath.Join(d.dir, ".local/*")); len(files) > 0 {
		t.Errorf("a refused run leaves %q", files)
	}

	const mine = "# mine\n[mcp_servers.notes]\ncommand = 'other'\n"
	os.WriteFile(config, []byte(mine), 0o600)
	has(d.do(install()...), `"mcpServers"`, "--client codex        "+config, "warning: the server is started in")
	d.fails("client_entry_taken", install("--client", "gemini,codex")...)
	has(d.do(install("--client", "gemini,codex", "--name", "gated")...), "wrote      "+config, "wrote      "+filepath.Join(d.dir, ".gemini", "settings.json"))

	policies, _ := filepath.Glob(filepath.Join(d.dir, ".local/share/deliberd/gate/policies/*.yaml"))
	os.WriteFile(policies[0], []byte("{server: notes, otherwise: deny, rules: [{tools: [write_note], timeout: 1h, acp: {domain: tools.notes, human: true}}]}"), 0o600)
	d.do(install("--client", "codex", "--name", "gated")...)
	has(d.do(install("--client", "codex", "--name", "gated")...), "unchanged  "+config)
	text, _ := os.ReadFile(config)
	has(string(text), mine+"\n[mcp_servers.gated]\n", "tool_timeout_sec = 4200\n")
}

func TestAServerThatNeedsOAuthIsNamedAsSuch(t *testing.T) {
	d := newDesk(t)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("WWW-Authenticate", "Bearer")
		w.WriteHeader(http.StatusUnauthorized)
		io.WriteString(w, `{"error":"invalid_token"}`)
	}))
	defer web.Close()
	out, _ := d.try("gate", "init", "--url", web.URL)
	for _, want := range []string{"(server_unauthorized)", "--header", "stdio bridge"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing: %s", want, out)
		}
	}
}
