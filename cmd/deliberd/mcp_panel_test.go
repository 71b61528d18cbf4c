package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func TestTheMCPCommandOffersAPanelWithoutAKeyOrACluster(t *testing.T) {
	s := newShell(t)
	long := strings.Repeat("word ", 3000)
	wordy := func(r modeltest.Request) modeltest.Response {
		if strings.Contains(r.Prompt(), "THE DIFF") {
			return modeltest.Say(fmt.Sprintf(`{"answer": "no", "reasons": "%sthe_end"}`, long))
		}
		return modeltest.Say(`{"answer": null}`)
	}
	models := modeltest.New(t, modeltest.Models{"a": wordy, "b": wordy})
	s.fails(cli.ExitUsage, "usage", "mcp", "--panel", s.write("wrong.yaml", "models: [a]\nmethod: vote"), "--panel-dir", "kept")
	file := s.write("panel.yaml", fmt.Sprintf("models: [%q, %q]", models.Spec("a"), models.Spec("b")))

	in, calls := io.Pipe()
	answers, out := io.Pipe()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer out.Close()
		run(t.Context(), []string{"mcp", "--panel", file, "--panel-dir", "kept"}, in, out, os.Stderr)
	}()
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), &sdk.IOTransport{Reader: answers, Writer: calls}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { session.Close(); <-ended }()
	if listed, err := session.ListTools(t.Context(), nil); err != nil || len(listed.Tools) != 1 || listed.Tools[0].Name != "panel_ask" {
		t.Fatalf("%+v: %v", listed, err)
	}
	call := func(arguments string, isError bool) (text, structured string) {
		t.Helper()
		res, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: "panel_ask", Arguments: json.RawMessage(arguments)})
		if err != nil || res.IsError != isError {
			t.Fatalf("%+v: %v", res, err)
		}
		data, _ := json.Marshal(res.StructuredContent)
		return res.Content[0].(*sdk.TextContent).Text, string(data)
	}
	text, structured := call(`{"question": "Safe?", "context": [{"text": "THE DIFF"}], "options": ["yes", "no"]}`, false)
	rest := regexp.MustCompile(`All of it is in (.*)`).FindStringSubmatch(text)
	if rest == nil || len(text) > 25<<10 || !strings.Contains(text[:400], "Verdict: no") || !strings.Contains(structured, long+"the_end") {
		t.Fatalf("%.600s", text)
	}
	if all, err := os.ReadFile(rest[1]); err != nil || strings.Count(string(all), "the_end") != 2 || filepath.Base(filepath.Dir(rest[1])) != "proofs" {
		t.Errorf("%s: %v", rest[1], err)
	}
	next := strings.Fields(regexp.MustCompile(`deliberd (ask outcome .*)`).FindStringSubmatch(text)[1])
	next[3] = "no"
	if code, said, errs := s.run(next...); code != cli.ExitDone || !strings.Contains(said, "The verdict was right") {
		t.Errorf("%v: %s%s", next, said, errs)
	}
	if text, structured = call(`{"question": "Safe?", "options": []}`, false); !strings.HasPrefix(text, "No verdict") || !strings.Contains(structured, `"no_verdict":{"code":"too_few_answers"`) {
		t.Errorf("%s\n%s", text, structured)
	}
	_, structured = call(`{"question": "Safe?", "context": [{"text": "THE DIFF"}], "influence": "one-vote", "synthesize": true}`, false)
	if !strings.Contains(structured, `"influence":"one-vote"`) || !strings.Contains(structured, `"status":"verdict"`) {
		t.Errorf("%.600s", structured)
	}
	call(`{"question": "Safe?", "models": ["x@http://elsewhere.invalid"]}`, true)
	call(`{"question": "Safe?", "options": ["yes"]}`, true)
}
