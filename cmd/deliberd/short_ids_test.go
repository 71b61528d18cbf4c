package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/coalitioncmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/sys/input/inputtest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

var printedULID = regexp.MustCompile(`\b[0-7][0-9A-HJKMNP-TV-Z]{25}\b`)

// shortOf is the end of the last ID in an output.
func shortOf(out string) string {
	all := printedULID.FindAllString(out, -1)
	return all[len(all)-1][18:]
}

func TestCommandsTakeShortIDsAndFilesFromMail(t *testing.T) {
	testmode.E2E(t)
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	operatorsNode(t, s)
	for _, id := range []string{"ada", "ben", "cyd"} {
		s.ok("agent", "new", id)
		s.ok("agent", "register", id)
	}
	s.ok("agent", "grant", "ben", "d", "--authority", "1", "--trust", "1")
	s.ok("agent", "grant", "ada", "d", "--authority", "1", "--trust", "1")
	as := func(who string, args ...string) string { return s.ok(append(args, "--as", who)...) }

	var rounds []string
	for range 2 {
		rounds = append(rounds, printedULID.FindString(as("ada", "round", "open", "Q", "--participants", "ada,ben,cyd")))
	}
	position := shortOf(as("ada", "round", "position", rounds[0][18:], "--answer", "A"))
	as("ben", "round", "support", strings.ToLower(rounds[0]), position)
	if rounds[0][:4] == rounds[1][:4] { // which changes every 12 days
		if text := s.fails(cli.ExitRefused, shortid.CodeAmbiguous, "round", "show", rounds[0][:4]); !strings.Contains(text, rounds[0]) || !strings.Contains(text, rounds[1]) {
			t.Error(text)
		}
	}
	vote := shortOf(as("ada", "agora", "propose", "--action", "{}", "--voters", "ada,ben", "--quorum", "2"))
	as("ben", "agora", "vote", vote, "yes")
	proposal := shortOf(as("ada", "acp", "submit", "--domain", "d", "--payload", "{}", "--quorum", "1", "--requires", "deliberatic:"+rounds[1][18:]+"=A"))
	as("ben", "acp", "respond", proposal, "endorse", "--confidence", "1")
	bouncedOnWindows(s)
	var token clustercmd.IssuedAt
	s.json(&token, "token", "issue", "ada")
	s.ok("token", "revoke", token.ID[:8])
	var key clustercmd.MadeKey
	s.json(&key, "agent", "new", "eve")
	s.ok("agent", "register", "eve")
	s.ok("agent", "revoke", "eve", "--kid="+key.JWK.KID[:8], "--reason", "a test")

	signedFilesFromMail(s)
	coalitionWithDefaults(s)
}

func bouncedOnWindows(s *shell) {
	const document = "# Plan\n\nKeep backups.\n"
	run := shortOf(s.ok("bounce", "start", s.write("plan.md", document), "--agents", "ada,ben", "--as", "ada"))
	s.ok("bounce", "join", run, "--exec", "cat plan.md", "--run-dir", "run", "--as", "ada")
	trust := []string{"--proof", "run/proof.json", "--trust", "node1/genesis.json"}
	for name, raw := range inputtest.Variants(document) {
		if got := s.command(append([]string{"bounce", "verify", "FILE"}, trust...)...)(s.write("copy.md", string(raw))); !strings.HasPrefix(got, "exit 0") {
			s.t.Errorf("%s: %s", name, got)
		}
	}
	s.write("run/final.md", strings.ReplaceAll(document, "\n", "\r\n"))
	s.ok(append([]string{"bounce", "verify", "run"}, trust...)...)
	s.write("run/final.md", strings.ReplaceAll(document, "Keep", "Drop"))
	for _, changed := range []string{"run", "run/final.md"} {
		if code, _, _ := s.run(append([]string{"bounce", "verify", changed}, trust...)...); code != cli.ExitRefused {
			s.t.Errorf("%s verifies after a change", changed)
		}
	}
}

func signedFilesFromMail(s *shell) {
	checkpoint := s.ok("proof", "note")
	s.ok("proof", "get", "0", "--under", s.write("head.note", inputtest.Fold(checkpoint)), "--out", "first.proof")
	proven := string(readFile(s.t, "first.proof"))
	sameInEveryForm(s.t, "head.note", checkpoint, s.command("proof", "verify", "first.proof", "--trust", "FILE"), inputtest.Fold(checkpoint))
	sameInEveryForm(s.t, "first.proof", proven, s.command("proof", "verify", "FILE", "--trust", "head.note"), relaid(s.t, proven)...)
	s.fails(cli.ExitRefused, "untrusted", "proof", "verify", "first.proof", "--trust", s.write("other.note", strings.Replace(checkpoint, "\n", "\n1", 1)))

	invitation := s.ok("invite", "--role", "Observer")
	s.ok("invite", "withdraw", "@"+s.write("invitation.txt", "\ufeff"+strings.ReplaceAll(inputtest.Fold(invitation), "\n", "\r\n")))
	var second clustercmd.Invited
	s.json(&second, "invite", "--role", "observer")
	s.ok("invite", "withdraw", "--", second.State.Key[:8])
}

func coalitionWithDefaults(s *shell) {
	says := func(text string, wanted ...string) {
		s.t.Helper()
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				s.t.Errorf("%q is not in\n%s", want, text)
			}
		}
	}
	var made member.Invited
	s.json(&made, "coalition", "create", "Dinner", "--deciders", " mia ")
	id := made.CoalitionID[18:]
	s.ok("coalition", "join", s.write("link.txt", inputtest.Fold(made.Invitations[0].Link+"\n")))
	s.ok("coalition", "accept", "--yes")
	says(s.fails(cli.ExitRefused, "schema_invalid", "coalition", "originate", id, "need", `{"description":"cook"}`), "add requirements, window;", coalitioncmd.HostPayloads["need"])
	task := shortOf(s.ok("coalition", "originate", id, "Need", coalitioncmd.HostPayloads["need"]))
	says(s.fails(cli.ExitRefused, "no_plan", "coalition", "plan", id), task+": no offer")
	s.ok("coalition", "offer", task, "--minutes", "045", "--effort", "Medium")
	says(s.fails(cli.ExitRefused, "no_plan", "coalition", "plan", id, "--decide-in", "2d"), "the offer of mia for ", "a shorter --decide-in")
	says(s.ok("coalition", "plan", id, "--task", task), "mia does ")
	log := s.ok("coalition", "export")
	says(log, `"minutes":45`, `"effort":"medium"`)
	sameInEveryForm(s.t, "log.jsonl", log, s.command("coalition", "verify", "FILE"))
}
