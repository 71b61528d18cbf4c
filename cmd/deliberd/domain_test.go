package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestTheCommandsOfTheDomainsPageWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/domains.md", "claimed acme.*", "the record of acme.deploy has version 1", "+ readers: members",
		"asked ada, ben, cyd", "the record of acme.deploy has version 2")
}

// withPeople is a shell at a node whose operator has registered ada and ben.
func withPeople(t *testing.T) *shell {
	s := newShell(t)
	operatorsNode(t, s)
	for _, id := range []string{"ada", "ben"} {
		s.ok("agent", "new", id)
		s.ok("agent", "register", id, "--kind", "human")
	}
	return s
}

func TestDomainSetShowsBeforeItSignsAndKeepsItsPins(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := withPeople(t)
	const rule = "domain: acme.deploy\nrule: {groups: [{need: 1, members: [ada, ben]}]}\n"
	file, pin := s.write("deploy.yaml", rule), strings.TrimSpace(s.ok("agent", "show", "ada", "--field", "origin"))
	s.fails(cli.ExitUsage, "usage", "domain", "set", file)
	s.fails(cli.ExitRefused, "unclaimed", "domain", "set", file, "--yes", "--as", "ada")
	s.fails(cli.ExitRefused, "unclaimed", "domain", "set", "--yes",
		s.write("outside.yaml", "domain: acme.deploy\nrule: {groups: [{need: 1, holders: acme.security}]}"))
	wantWords(t, s.ok("domain", "set", file, "--dry-run"), "Claim acme.deploy", "ada: "+pin, "the pins of ada, ben are the node's word")
	wantWords(t, s.ok("domain", "list"), "no domain is claimed")
	wantWords(t, s.ok("domain", "set", file, "--yes"), "claimed acme.deploy", "has version 1")

	s.ok("agent", "rotate", "ada")
	for _, same := range []string{file, s.write("shown.yaml", s.ok("domain", "show", "acme.deploy", "--yaml"))} {
		if got := s.ok("domain", "set", same, "--field", "unchanged"); got != "true\n" {
			t.Errorf("%s: unchanged is %q", same, got)
		}
	}
	next := s.write("next.yaml", rule+"readers: members\n")
	wantWords(t, s.ok("domain", "set", next, "--dry-run"), "+ readers: members", "ada has no key with the origin "+pin)
	wantWords(t, s.ok("domain", "set", next, "--yes"), "waits for agreement")
	wantWords(t, s.ok("domain", "set", s.write("rival.yaml", rule+"readers: everybody\n"), "--dry-run"), "competes with it")
	wantWords(t, s.ok("domain", "show", "acme.deploy"), "dead pins ada:")
	wantWords(t, s.ok("inbox", "--show", "--as", "ben"), "+ readers: members")
	wantWords(t, s.ok("inbox", "--as", "ben"), "change the record of acme.deploy", "deliberd domain set")
	wantWords(t, s.ok("domain", "withdraw", "acme.deploy", "--as", "ben"), "declined")
	wantWords(t, s.ok("domain", "show", "acme.deploy"), "declined by ben")
	wantWords(t, s.ok("inbox", "--as", "ben"), "nothing is asked")
	wantWords(t, s.ok("domain", "withdraw", "acme.deploy"), "withdrawn")
	s.fails(cli.ExitRefused, "not_found", "domain", "withdraw", "acme.deploy")
}

func TestOnlyAnExplicitResetClaimsADomainAgain(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := withPeople(t)
	s.fails(cli.ExitRefused, "not_found", "domain", "claim", "acme.*", "--reset", "--yes")
	wantWords(t, s.ok("domain", "claim", "acme.*", "--yes"), "claimed acme.*")
	s.ok("domain", "set", "--yes", s.write("a.yaml", "domain: acme.a\nchange: {groups: [{need: 1, members: [ada]}]}"))
	s.ok("domain", "claim", "acme.*", "--yes")
	wantWords(t, s.ok("inbox", "--as", "ada"), "nothing is asked")
	wantWords(t, s.ok("domain", "claim", "acme.*", "--reset", "--yes"), "announced")
	wantWords(t, s.ok("inbox", "--as", "ada"), "a new claim resets the records of acme.*")
	wantWords(t, s.ok("inbox", "--show", "--as", "ada"), "operator asked for a reset", "its owners become operator", "only operator can call it off")
	wantWords(t, s.ok("domain", "withdraw", "acme.*", "--reset"), "called off")
	wantWords(t, s.ok("inbox", "--as", "ada"), "nothing is asked")
	wantWords(t, s.ok("domain", "claim", "acme.*", "--reset", "--yes"), "the agreement of ada")
	wantWords(t, s.ok("domain", "claim", "acme.*", "--reset", "--yes", "--as", "ada"), "acme.* is reset")
}

func TestASecondOwnerSeesTheClaimAndCompletesTheRecord(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := withPeople(t)
	for _, id := range []string{"bolt", "crow"} {
		s.ok("operator", "add", id, "--key="+strings.TrimSpace(s.ok("operator", "new", id, "--field", "key")))
	}
	s.ok("agent", "new", "cat")
	s.ok("agent", "register", "cat", "--as", "crow")
	s.ok("agent", "grant", "cat", "*", "--authority", "1", "--trust", "1", "--as", "crow")
	file := s.write("joint.yaml", "domain: joint.deploy\nclaim: joint.*\nowners: [operator, bolt]\n")
	wantWords(t, s.ok("domain", "set", file, "--yes"), "waits for approval by bolt", "every owner must approve, so bolt", "the record is not sent yet")
	for _, command := range [][]string{{"inbox", "--show"}, {"approve"}} {
		wantWords(t, s.ok(append(command, "--as", "bolt")...), "these grants by crow stop counting there: cat (*)")
	}
	wantWords(t, s.ok("domain", "set", file, "--yes", "--as", "bolt"), "claimed joint.*", "asked operator")
	wantWords(t, s.ok("domain", "set", file, "--yes"), "has version 1")

	_, _, warned := s.run("agent", "grant", "cat", "joint.deploy", "--authority", "1", "--trust", "1", "--as", "crow")
	wantWords(t, warned, "this grant is ignored")
	wantWords(t, s.ok("agent", "grants", "cat"), "cat joint.deploy 1 1 ignored")
	wantWords(t, s.ok("domain", "claim", "joint.*", "--reset", "--dry-run"), "only the principals of bolt, operator")
}

func TestEndingAPinnedKeyWarnsOfWhatItDoesToTheRecord(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := withPeople(t)
	const record = "domain: acme.deploy\nclaim: acme.*\nrule: {groups: [{need: 2, members: [ada, ben]}]"
	s.fails(cli.ExitRefused, "rule_unmet", "domain", "set", "--dry-run", s.write("bad.yaml", record+", operators: 2}"))
	policy := func(domain, rule string) string {
		return s.write("deploy.yaml", record+"}\npolicy: |\n  server: s\n  otherwise: deny\n"+
			"  rules: [{tools: [shell], agora: {domain: "+domain+"}, proof: {rule: "+rule+"}}]\n")
	}
	wantWords(t, s.ok("domain", "set", "--dry-run", policy("acme.delpoy", "acme.deploy")), "acme.delpoy, which has no rule")
	wantWords(t, s.ok("domain", "set", "--dry-run", policy("acme.deploy", "acme.deploy@7")), "would refuse every approval")
	if _, _, shown := s.run("domain", "set", "--yes", policy("acme.deploy", "acme.deploy")); strings.Contains(shown, "of the policy") {
		t.Errorf("a good policy gets a warning:\n%s", shown)
	}

	const frozen = "the record of acme.deploy cannot be changed"
	wantWords(t, s.ok("agent", "rotate", "--dry-run", "--as", "ada"), "acme.deploy stay valid")
	wantWords(t, s.ok("agent", "rotate", "ada", "--dry-run"), "acme.deploy pins ada", frozen)
	wantWords(t, s.ok("agent", "revoke", "ada", "--dry-run", "--field", "records.0.frozen"), "true")
	code, out, warned := s.run("agent", "revoke", "ada", "--reason", "has left")
	if wantWords(t, out+warned, "revoked ada", frozen); code != cli.ExitDone {
		t.Errorf("a script's revocation ends with %d", code)
	}
	wantWords(t, s.ok("domain", "show", "acme.deploy"), "dead pins ada:", "too few are left to change the record")
}

// interruptedOutput runs a function before the first line of a record's plan, which is then made and not yet sent.
type interruptedOutput struct {
	written   bytes.Buffer
	meanwhile func()
}

func (o *interruptedOutput) Write(text []byte) (int, error) {
	if bytes.Contains(text, []byte("Set the record")) {
		o.meanwhile()
	}
	return o.written.Write(text)
}

func TestDomainSetSucceedsIfItsVeryRecordWasSetMeanwhile(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := withPeople(t)
	for domain, try := range map[string]struct {
		member, says string
		exit         int
	}{"same": {"ada", "applies already", cli.ExitDone}, "other": {"ben", "record_changed", cli.ExitRefused}} {
		file := func(member string) string {
			return s.write(member+".yaml", "domain: "+domain+"\nrule: {groups: [{need: 1, members: ["+member+"]}]}")
		}
		out := &interruptedOutput{meanwhile: func() { s.ok("domain", "set", "--yes", file(try.member)) }}
		exit := run(t.Context(), []string{"domain", "set", file("ada"), "--wait", "1h", "--yes"}, strings.NewReader(""), out, out)
		if exit != try.exit || !strings.Contains(out.written.String(), try.says) {
			t.Errorf("%s: exit %d\n%s", domain, exit, &out.written)
		}
	}
}
