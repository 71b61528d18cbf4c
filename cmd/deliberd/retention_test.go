package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
)

func TestTheCommandsOfTheRetentionGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/retention.md")
	for _, want := range []string{"retention is now 1s", `{"raise":"budget"}`, "agora.resolved", "0000000001-", "the erasure of principal:pat has begun", "were erased with the operators' approval (erasure 2)"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestDecisionsInLaterArchiveFilesAreReadAndErasedTextDoesNotReturn(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	oneNode(t)
	t.Setenv("DELIBERD_KEYS", "lab/keys")
	t.Setenv("DELIBERD_AS", "operator")
	await := func(text string, line ...string) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
			if _, out, errs := s.run(line...); strings.Contains(out, text) {
				return
			} else if time.Now().After(deadline) {
				t.Fatalf("%v does not print %q:\n%s%s", line, text, out, errs)
			}
		}
	}
	id := func(line ...string) string {
		t.Helper()
		var answer client.Answer
		s.json(&answer, line...)
		return answer.ActionID
	}
	for _, name := range []string{"ada", "ben", "cyd"} {
		s.ok("agent", "new", name)
		s.ok("agent", "register", name)
		s.ok("agent", "grant", name, "ops.*", "--authority", "1", "--trust", "1")
	}
	s.ok("agora", "propose", "--id", "pay", "--action", "{}", "--voters", "ada", "--quorum", "1", "--auto")
	s.ok("agora", "vote", "operator/pay", "yes", "--reason", "Quokka", "--as", "ada")
	s.ok("retention", "set", "1s")
	await("1 decision in 1 file", "retention", "status")

	round := id("call", "deliberatic.open", `{"title":"?","participants":["ada","ben","cyd"],"windows":{"collect_ms":1,"evidence_ms":1}}`)
	run := id("bounce", "start", s.write("plan.md", "# Plan\n"), "--agents", "ada,ben")
	s.ok("bounce", "abort", run, "--reason", "not needed")
	seen := id("acp", "submit", "--type", "observation", "--domain", "ops.disk", "--payload", "{}", "--as", "ada")
	await("4 decisions", "retention", "status")
	s.ok("evidence", "export", round, "--out", "round.json")
	s.ok("evidence", "verify", "round.json", "--trust", "lab/node1/genesis.json")
	await(decidecmd.EndedEvent, "round", "watch", round, "--json")
	s.ok("bounce", "export", run, "--run-dir", "run")
	await(seen, "acp", "lineage", seen)

	show := []string{"archive", "show", "lab/node1/archive", "agora", "operator/pay", "--trust", "lab/node1/genesis.json"}
	await("agora.resolved", show...)
	leaf := regexp.MustCompile(`"index": ?(\d+)`).FindAllStringSubmatch(s.ok(append(show, "--json")...), 2)[1][1] // the vote
	await("Quokka", "proof", "get", leaf)
	elsewhere := map[string][]byte{}
	names, _ := filepath.Glob("lab/node1/archive/*.archive")
	for _, name := range names {
		elsewhere[name] = readFile(t, name)
	}
	s.ok("retention", "erase", "agora", "operator/pay")
	await("  complete", "retention", "status")
	for name, text := range elsewhere {
		s.write(name, string(text))
	}
	if out := s.ok("proof", "get", leaf); strings.Contains(out, "Quokka") {
		t.Errorf("a file that was put back shows erased text:\n%s", out)
	}
	if _, out, _ := s.run(append(show, "--json")...); strings.Contains(out, "Quokka") {
		t.Errorf("the file keeps the erased text after a read:\n%s", out)
	}
}
