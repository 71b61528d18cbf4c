package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp/conform"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestACPConformanceFailsABrokenServerAndTellsItFromAWrongSetup(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/participant" {
			w.WriteHeader(http.StatusInternalServerError)
		}
		fmt.Fprintf(w, `{"participant_id": %q, "error": {"message": "\u001b[2J"}}`, r.Header.Get("Authorization"))
	}))
	defer server.Close()
	s := newShell(t)
	file := s.write("p.json", `{"domain": "a", "other_domain": "b", "author": "1", "first": "2", "second": "3", "human": "4", "outsider": "5"}`)
	code, out, errs := s.run("acp", "conformance", "--url", server.URL, "--participants", file)
	if code != cli.ExitRefused || strings.Count(out, "FAIL") != 18 || !strings.Contains(errs, "not_conformant") || strings.Contains(out, "\x1b") {
		t.Errorf("exit %d\n%q\n%s", code, out, errs)
	}
	var report conform.Report
	code, out, _ = s.run("acp", "conformance", "--url", server.URL, "--participants", file, "--json")
	if err := json.Unmarshal([]byte(out), &report); err != nil || code != cli.ExitRefused || report.Failed != 18 || report.Level != "none" {
		t.Errorf("exit %d, %v\n%s", code, err, out)
	}
	if text := s.fails(cli.ExitRefused, "bad_answer", "acp", "conformance", "--url", server.URL+"/rpc", "--participants", file); strings.Contains(text, "\x1b") {
		t.Errorf("the server writes to the terminal: %q", text)
	}
	s.fails(cli.ExitRefused, "bad_participants", "acp", "conformance", "--url", server.URL, "--participants", s.write("q.json", `{"autor": "1"}`))
	for _, flag := range []string{"--url=" + server.URL, "--nodes=0", "--wait=0"} {
		s.fails(cli.ExitUsage, "usage", "acp", "conformance", flag)
	}
}
