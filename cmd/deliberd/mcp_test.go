package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
)

func TestMCPSaysWhatIsWrongBeforeItServes(t *testing.T) {
	s := newShell(t)
	s.fails(cli.ExitRefused, "no_identity", "mcp", "--key", "ada")
	s.ok("agent", "new", "ada")
	s.fails(cli.ExitRefused, "not_found", "mcp", "--key", "ada", "--tools", "acp,angora")
	if out := s.ok("mcp", "--key", "keys/ada.json", "--as", "nobody", "--tools", "acp,agora"); out != "" {
		t.Errorf("it wrote %q unasked", out)
	}
}

func TestTheJavaScriptClientsOfMCPDecideOverStdioAndHTTP(t *testing.T) {
	runMCPClients(t, "mcp-clients.mjs", ": pump 2, approved, rejected", 4)
}

func TestTheJavaScriptSDKOfMCPGetsProgressCancelsAndReadsPages(t *testing.T) {
	runMCPClients(t, "mcp-limits.mjs", ": done", 2)
}

// runMCPClients runs a script against a cluster. It must print a text so many times.
func runMCPClients(t *testing.T, file, want string, times int) {
	prefix := os.Getenv("NPM_PREFIX")
	if prefix == "" {
		t.Skip("NPM_PREFIX names no folder with @modelcontextprotocol/client and /sdk in it")
	}
	l := newLab(t)
	cluster := mcptest.Start(t)
	tokens := map[string]string{}
	for _, who := range []string{"ada", "ben", "cyd", "dee", "kim"} {
		tokens[who] = cluster.Token(who).Token
		mcptest.Must(t, cluster.Cast[who].Create(filepath.Join(l.dir, who+".json")))
	}
	script, err := os.ReadFile("testdata/" + file)
	mcptest.Must(t, err)
	clients := exec.CommandContext(t.Context(), "node", "--input-type=module", "--eval", string(script))
	clients.Dir = prefix // where node looks for packages
	clients.Env = append(os.Environ(), "LAB="+string(canon.MustMarshal(map[string]any{"program": l.bin, "node": mcptest.Buffered(t, cluster.URLs()[0]), "keys": l.dir, "tokens": tokens})))
	if out, err := clients.CombinedOutput(); err != nil || strings.Count(string(out), want) != times {
		t.Fatalf("%v\n%s", err, out)
	}
}
