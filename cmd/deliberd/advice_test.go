package main

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// says runs a command line, and expects an exit code and a text on standard error.
func (s *shell) says(exit int, want, line string) string {
	s.t.Helper()
	code, out, errs := s.run(strings.Fields(line)...)
	if code != exit || !strings.Contains(errs, want) {
		s.t.Errorf("deliberd %s: exit %d, want %d with %q:\n%s%s", line, code, exit, want, out, errs)
	}
	return errs
}

func TestAdviceLeadsWithTheLikelyCause(t *testing.T) {
	testmode.E2E(t)
	s := newShell(t)
	s.says(cli.ExitUsage, "`deliberd proof verify` or `deliberd evidence verify`?", "verify x.proof")
	s.says(cli.ExitRefused, "try: there is no deliberd.yaml here", "agent list --as kim")
	s.says(cli.ExitRefused, "try: there is no deliberd.yaml here", "agent list")
	s.ok("agent", "new", "kim")
	s.says(cli.ExitRefused, "try: did you mean `kim`?", "agent list --as Kimm")
	s.says(cli.ExitRefused, "try: did you mean `"+filepath.Join("keys", "kim.json"), "agent list --as keys/kin.json")
	s.says(cli.ExitRefused, "try: make one", "agent list --as somebody")

	s.write("bad.yaml", "rulez: 1")
	const check = "hook check --policy bad.yaml --as kim"
	s.says(125, "`deliberd "+check+"`", "exec --policy bad.yaml --as kim -- echo")
	s.says(cli.ExitRefused, `unknown key "rulez"`, check)
}

func TestExecNamesABrokenInterpreterLineBeforeItAsks(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no #! lines")
	}
	s := newShell(t)
	for line, want := range map[string]string{
		"#!/bin/sh\r": "(CRLF)", "#!/usr/bin/env sh\r": "(CRLF)", "#! /no/such/shell -e": "interpreter /no/such/shell",
	} {
		if err := os.WriteFile("script", []byte(line+"\ntrue\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		s.says(126, want, "exec --policy unread.yaml -- ./script")
	}
}

func TestProofFilesAreCheckedBeforeAskingAndEarlierOnesAreNamed(t *testing.T) {
	testmode.E2E(t)
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	oneNode(t)
	for _, who := range []string{"bot", "ada"} {
		s.ok("agent", "new", who)
		s.ok("agent", "register", who, "--as", "lab/keys/operator.json")
	}
	s.write("ask.yaml", "{server: ci, rules: [{tools: [ping], agora: {voters: [ada], approvals: 1}}], otherwise: deny}")
	s.write("allow.yaml", "{server: ci, rules: [{tools: [ping], then: allow}], otherwise: deny}")
	s.write("deny.yaml", "{server: ci, rules: [{tools: [ping], then: deny}], otherwise: deny}")
	server := mcp.NewServer(&mcp.Implementation{Name: "ci"}, nil)
	server.AddTool(&mcp.Tool{Name: "ping", InputSchema: json.RawMessage(`{"type":"object"}`)},
		func(context.Context, *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
			return &mcp.CallToolResult{}, nil
		})
	web := httptest.NewServer(mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return server }, nil))
	defer web.Close()
	s.write("hook.yaml", "{server: ci, rules: [{tools: [shell], agora: {voters: [ada], approvals: 1}}], otherwise: deny}")
	s.write("pass.yaml", "{server: ci, rules: [{tools: [shell], then: allow}], otherwise: deny}")
	s.write("stop.yaml", "{server: ci, rules: [{tools: [shell], then: deny}], otherwise: deny}")
	exec := func(policy, proof string) string {
		return "exec --as bot --context c=1 --policy " + policy + " --proof " + proof + " -- echo a command that is the longest argument"
	}
	call := func(policy, proof string) string {
		return "gate call ping {} --as bot --url " + web.URL + " --policy " + policy + " --proof " + proof
	}

	s.says(125, "nobody has been asked", exec("hook.yaml", "none/x.proof"))
	s.says(cli.ExitUsage, "nobody has been asked", call("ask.yaml", "none/x.proof"))
	s.says(0, "", exec("pass.yaml", "none/x.proof")) // these write no proof
	s.says(77, "(denied)", exec("stop.yaml", "none/x.proof"))
	s.says(0, "", call("allow.yaml", "none/x.proof"))
	s.says(cli.ExitRefused, "(denied)", call("deny.yaml", "none/x.proof"))

	const earlier = "x.proof is the proof of an earlier run"
	decide := func(choice string, exit int) (round, errs string) {
		ended := make(chan string, 1)
		go func() { ended <- s.says(exit, "", exec("hook.yaml", "x.proof")) }()
		round = strings.TrimSpace(s.ok("agent", "inbox", "--as", "ada", "--wait", "1m", "--field", "asks.0.subject"))
		if out := s.ok("agent", "inbox", "--as", "ada"); !strings.Contains(out, "  echo a command") {
			t.Errorf("the command is not first:\n%s", out)
		}
		s.ok("agora", "vote", round, choice, "--as", "ada")
		return round, <-ended
	}
	round, errs := decide("yes", 0)
	if strings.Contains(errs, earlier) {
		t.Error(errs)
	}
	approved := string(readFile(t, "x.proof"))
	if _, errs := decide("no", 77); !strings.Contains(errs, earlier) {
		t.Error(errs)
	}
	s.says(0, earlier, exec("pass.yaml", "x.proof"))
	s.says(cli.ExitRefused, earlier, call("deny.yaml", "x.proof"))
	if string(readFile(t, "x.proof")) != approved {
		t.Error("the earlier proof has changed")
	}

	const verify, recipe = "proof verify x.proof --trust lab/node1/genesis.json --call ", "#show-which-command-was-approved"
	s.write("call.json", s.ok("agora", "get", round, "--as", "bot", "--field", "proposal.action"))
	s.says(0, "", verify+"@call.json")
	s.says(cli.ExitUsage, recipe, verify+"./release.sh")
	s.says(cli.ExitRefused, recipe, verify+"{}")
	s.says(cli.ExitRefused, "`deliberd proof get --decision "+round+"`", "proof get --as bot "+round)
	bare := strings.TrimPrefix(round, "bot/")
	s.says(cli.ExitRefused, "`--decision AUTHOR/"+bare+"`", "proof get --as bot --decision "+bare)
	if errs := s.says(cli.ExitRefused, "(not_found)", "proof get --as bot --decision bot/none"); strings.Contains(errs, "AUTHOR") {
		t.Error(errs)
	}

	const backup = "backup --admin-token-file lab/admin.token "
	s.says(0, string(filepath.Separator)+"create\n", backup+"create")
	if errs := s.says(0, "", backup+"monday"); strings.Contains(errs, "subcommand") || !cli.Exists("create") {
		t.Error(errs)
	}
}
