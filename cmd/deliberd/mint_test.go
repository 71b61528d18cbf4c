package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/coalitioncmd"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

func TestTheCommandsOfTheMintGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/mint.md", "pass over the limit", "2037-01-06 09:00-10:00 confirmed",
		"2037-01-07 09:00-11:00 cancelled", "is held for Thu 8 Jan 2037, 10:00 CET to Thu 8 Jan 2037, 12:00 CET", `"value":24.5`, "sent offer",
		"waits for its owner to confirm", "committed rig", "sent ripple Rack 4: temperature is 34 C", "negotiating")
}

func TestTheCommandsOfTheRoomsGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/rooms.md", `"state":"wanted"`, `"counted_in":true`, `"count":3`, "as p2", "p1, p2", "a van")
}

const latheConfig = `{"template":"resource","name":"Lathe","windows":[{"start":540,"end":660}],"duration":60,"limit":1,"prerequisites":["trained"]}`

// packWithEverything writes the starter pack with a connector and a Mint template.
func packWithEverything(s *shell) {
	s.ok("pack", "new", "shop")
	manifest, err := os.ReadFile("shop/pack.yaml")
	if err == nil {
		err = os.MkdirAll("shop/connectors/desk", 0o755)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.write("shop/lathe.json", latheConfig)
	s.write("shop/tests.json", `{"cases":[{"tool":"unlock","arguments_json":"{}"}]}`)
	s.write("shop/pack.yaml", strings.Replace(string(manifest), "roles:\n", "roles:\n  supplier: {may: [offer]}\n", 1)+
		"mint: [{template: lathe.json, tests: tests.json}]\nconnectors: [{name: desk, command: [./desk, \"it's; $x\"]}]\n")
}

func TestAThingIsMintedFromAPackOrAModelAndOnlyItsOwnerSigns(t *testing.T) {
	s := newShell(t)
	packWithEverything(s)
	s.fails(cli.ExitUsage, "usage", "mint", "new", "lathe", "--pack", "shop", "--template", "drill")
	s.fails(cli.ExitUsage, "usage", "mint", "new", ".", "--pack", "shop")
	s.ok("mint", "new", "lathe", "--pack", "shop")
	if out := s.ok("mint", "test", "lathe"); !strings.Contains(out, "unlock") {
		t.Errorf("the pack's test did not run:\n%s", out)
	}
	if code, _, _ := s.run("mint", "approve", "lathe"); code != cli.ExitRefused {
		t.Errorf("approval without a yes: exit %d", code)
	}
	s.fails(cli.ExitRefused, mint.CodeNotApproved, "mint", "hold", "lathe", "9:00")
	s.ok("mint", "approve", "lathe", "--yes")
	s.ok("mint", "hold", "lathe", "9:00")
	s.fails(cli.ExitRefused, mint.CodeNoSlot, "mint", "hold", "lathe", "10:00")

	s.fails(cli.ExitRefused, mint.CodeNoModel, "mint", "new", "cold", "--describe", "a freezer")
	server := modeltest.New(t, modeltest.Models{"m": modeltest.Sequence(
		modeltest.Say(`{"template":"device","name":"Freezer","fields":[{"id":"t","unit":"C","threshold":-15}],"interval_seconds":60}`), modeltest.Say(`{"t":-3}`))})
	image := []string{"--media", s.write("freezer.png", "\x89PNG\r\n\x1a\n"), "--model", server.Spec("m")}
	s.ok(append([]string{"mint", "new", "cold", "--owner-key", "other.json"}, image...)...)
	if out := s.ok(append([]string{"mint", "record", "cold"}, image...)...); !strings.Contains(out, "above threshold") {
		t.Errorf("the model's reading:\n%s", out)
	}
	s.fails(cli.ExitUsage, "usage", "mint", "record", "cold", "t=40%")
	s.fails(cli.ExitRefused, mint.CodeUnsigned, "mint", "cancel", "lathe", "09:00", "--owner-key", "other.json")
}

func TestAHoldIsNamedByAsMuchOfItsDateAndTimeAsTellsItApart(t *testing.T) {
	s := newShell(t)
	s.ok("mint", "new", "lathe", "--from", s.write("lathe.json", strings.Replace(latheConfig, `"limit":1`, `"limit":3`, 1)))
	s.ok("mint", "approve", "lathe", "--yes")
	s.ok("mint", "hold", "lathe", "2099-01-06", "9:00")
	s.ok("mint", "hold", "lathe", "2099-01-07")
	s.fails(cli.ExitRefused, mint.CodeNoSlot, "mint", "hold", "lathe", "2099-01-07T10:00")
	s.fails(cli.ExitUsage, "usage", "mint", "cancel", "lathe", "09:00")
	s.ok("mint", "cancel", "lathe", "2099-01-06")
	if out := s.ok("mint", "confirm", "lathe", "09:00"); !strings.Contains(out, "2099-01-07 09:00-11:00") {
		t.Errorf("the remaining hold:\n%s", out)
	}
}

// startSteward runs the audit until the test ends, and returns its URL. Its model flags the word "oaf".
func startSteward(t *testing.T, s *shell) string {
	server := modeltest.New(t, modeltest.Models{"m": func(r modeltest.Request) modeltest.Response {
		return modeltest.Say(`{"broken":[` + cli.Yes(strings.Contains(r.Prompt(), "oaf"), `{"rule":"kind"}`) + `]}`)
	}})
	rules := s.write("rules.yaml", "rules: [{id: kind, when: It is rude., then: block, explain: Be kind., example: You oaf}]\n")
	ctx, stop := context.WithCancel(t.Context())
	printed, out := io.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer out.Close()
		run(ctx, []string{"steward", "--model", server.Spec("m"), "--rules", rules, "--address", "127.0.0.1:0"}, nil, out, io.Discard)
	}()
	t.Cleanup(func() { stop(); <-done })
	first, err := bufio.NewReader(printed).ReadString('\n')
	if err != nil {
		t.Fatalf("the audit did not start: %v", err)
	}
	return strings.TrimSpace(strings.TrimPrefix(first, "steward_url:"))
}

func TestAConnectorJoinsACoalitionThatStartedFromAGoalUnderAModelsAudit(t *testing.T) {
	testmode.E2E(t)
	s := newShell(t)
	audit := startSteward(t, s)
	c := testcluster.Start(t, embedded.Config{
		Dir:  s.dir,
		Tune: func(_ int, cfg *node.Config) { cfg.StewardURL, cfg.CoalitionStart = audit, "local" },
	})
	s.write("deliberd.yaml", "node: ["+c.URLs()[0]+"]\ndata: .\nkeys: keys\nas: operator\n")
	packWithEverything(s)
	s.ok("pack", "install", "shop")
	start := func(draft string) (started member.Invited) {
		res, err := (&http.Client{Timeout: time.Minute}).Post(c.URLs()[0]+"/v1/genesis/start", "application/json", strings.NewReader(`{"draft":`+draft+`}`))
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		if body, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK || json.Unmarshal(body, &started) != nil {
			t.Fatalf("%s", body)
		}
		return started
	}
	started, plain := start(`{"goal":"Hold a workshop","pack":"shop"}`), start(`{"goal":"Meet"}`)
	s.fails(cli.ExitRefused, "not_authorized", "pack", "connectors", "shop", "--coalition", plain.CoalitionID)
	s.ok("coalition", "join", started.Invitations[0].Link)
	s.ok("coalition", "accept", "--yes")
	s.ok("coalition", "say", "Among us")
	if text := s.fails(cli.ExitRefused, "steward_blocked", "coalition", "say", "You oaf"); !strings.Contains(text, "Be kind") {
		t.Errorf("the audit's explanation is missing:\n%s", text)
	}

	var listed struct{ Connectors []coalitioncmd.Connector }
	s.json(&listed, "pack", "connectors", "shop", "--coalition", started.CoalitionID)
	link := listed.Connectors[0].Command[2]
	s.fails(cli.ExitRefused, "not_authorized", "coalition", "join", link, "--in", "desk", "--role", "member")
	s.ok("coalition", "join", link, "--in", "desk", "--role", "supplier")
	s.ok("coalition", "export", "--in", "desk", "--out", "desk.jsonl")
	if log, _ := os.ReadFile("desk.jsonl"); !strings.Contains(string(log), "Hold a workshop") || strings.Contains(string(log), "Among us") {
		t.Errorf("the connector's log:\n%s", log)
	}
	if out := s.ok("pack", "connectors", "shop"); !strings.Contains(out, `./desk 'it'\''s; $x' INVITATION`) {
		t.Errorf("the printed command:\n%s", out)
	}
	if runtime.GOOS == "windows" {
		return
	}
	if err := os.WriteFile("engine", []byte("#!/bin/sh\necho \"$@\"\nexit 3\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	code, _, said := s.run("pack", "connectors", "shop", "--coalition", started.CoalitionID, "--run", "--image", "img", "--engine", "./engine")
	if code != cli.ExitRefused || !strings.Contains(said, "--read-only") || !strings.Contains(said, "desk:/connector:ro --workdir=/connector img ./desk it's; $x http") {
		t.Errorf("exit %d:\n%s", code, said)
	}
}
