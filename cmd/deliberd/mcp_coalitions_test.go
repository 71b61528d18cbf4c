package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition/member"
)

func TestASeatOfTheMCPCommandNeedsNoAccountAndServesTheOtherCommands(t *testing.T) {
	s := newShell(t)
	_, url := hostOf(s)
	var made member.Invited
	s.json(&made, "coalition", "create", "Find two hours", "--deciders", "mia", "--node", url)
	s.fails(cli.ExitUsage, "usage", "mcp", "--coalitions", "seats", "--search-url", "searx")
	vault := s.write("vault.json", `{"sets":[{"task":"t","elements":["tue 19:00"],"peers":{}}]}`)

	in, calls := io.Pipe()
	answers, out := io.Pipe()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer out.Close()
		run(t.Context(), []string{"mcp", "--coalitions", "seats", "--vault", vault, "--search-url", "http://search.invalid"}, in, out, os.Stderr)
	}()
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), &sdk.IOTransport{Reader: answers, Writer: calls}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { session.Close(); <-ended }()
	says := func(want, tool string, arguments map[string]string) {
		t.Helper()
		res, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: tool, Arguments: arguments})
		if err != nil {
			t.Fatal(err)
		}
		if text := res.Content[0].(*sdk.TextContent).Text; !strings.Contains(text, want) {
			t.Fatalf("%s: %s", tool, text)
		}
	}
	says(`You are "mia"`, "join_coalition", map[string]string{"invite": made.Invitations[0].Link})
	says("steward_blocked", "web_search", map[string]string{"coalition_id": made.CoalitionID, "query": "open tue 19:00"})
	folders, _ := filepath.Glob("seats/*")
	if code, _, told := s.run("coalition", "accept", "--yes", "--in", strings.Join(folders, " ")); code != cli.ExitDone {
		t.Fatal(told)
	}
	says(`"charter_accepted":true`, "my_view", map[string]string{"coalition_id": made.CoalitionID})
}
