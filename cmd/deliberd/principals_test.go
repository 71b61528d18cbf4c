package main

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func TestAnOperatorRegistersAndReplacesKeysFromRequestsAlone(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	operatorsNode(t, s)
	field := func(name string, words ...string) string {
		return strings.TrimSpace(s.ok(append(words, "--field", name)...))
	}
	first := field("jwk.kid", "agent", "new", "lee", "--out", "home/lee.json")
	s.ok("agent", "new", "max", "--out", "home/max.json", "--operator", "other")
	s.ok("agent", "new", "ned", "--out", "home/ned.json", "--cluster", strings.Repeat("a", 64))
	request := must(os.ReadFile("home/lee.request"))
	os.WriteFile("changed", bytes.Replace(request, []byte(`"lee"`), []byte(`"max"`), 1), 0o600)
	os.WriteFile("mailed", append([]byte("\ufeff"), bytes.ReplaceAll(request, []byte("\n"), []byte("\r\n"))...), 0o600)
	if bytes.Contains(request, []byte(`"d"`)) {
		t.Fatalf("the request has the private key: %s", request)
	}

	s.fails(cli.ExitRefused, machine.CodeNotAuthorized, "agent", "register", "max", "--request", "home/max.request")
	s.fails(cli.ExitRefused, machine.CodeWrongCluster, "agent", "register", "ned", "--request", "home/ned.request")
	s.fails(cli.ExitRefused, registry.CodeBadProof, "agent", "register", "max", "--request", "changed")
	s.fails(cli.ExitRefused, machine.CodeMalformed, "agent", "register", "lee", "--request", "home/lee.json")
	s.fails(cli.ExitUsage, "usage", "agent", "register", "max", "--request", "home/lee.request")
	s.fails(cli.ExitUsage, "usage", "agent", "register", "lee", "--request", "mailed", "--no-key")
	for range 2 {
		if out := s.ok("agent", "register", "lee", "--kind", "human", "--request", "mailed"); !strings.Contains(out, first) {
			t.Error(out)
		}
	}

	s.ok("agent", "rotate", "--as", "home/lee.json")
	if got := field("origin", "agent", "show", "lee", "--as", "home/lee.json"); got != first {
		t.Errorf("after its own rotation the origin is %s, want %s", got, first)
	}
	second := field("jwk.kid", "agent", "new", "lee", "--out", "home/new.json")
	s.fails(cli.ExitUsage, "usage", "agent", "rotate", "--request", "home/new.request")
	s.ok("agent", "rotate", "lee", "--request", "home/new.request")
	if out := s.ok("agent", "show", "lee", "--as", "home/new.json"); !strings.Contains(out, second+"  operator") {
		t.Errorf("want the origin %s, installed by the operator:\n%s", second, out)
	}
}

func TestALeadsBrowserManagesPeopleAndAgentsEndWithTheirOwner(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	c := operatorsNode(t, s)
	s.ok("agent", "register", "kim", "--no-key")
	s.fails(cli.ExitUsage, "usage", "console", "--person", "kim", "--scope", "everything")
	lead := openLink(t, c, s.ok("console", "--person", "kim", "--scope", "People"))
	lead.want("", lead.link, "registry.enrol", lead.enrolment)
	lead.want("", lead.device, "registry.register", registry.Register{ID: "cyd", Kind: machine.Human})

	s.ok("agent", "new", "laptop")
	s.ok("agent", "register", "laptop", "--owner", "cyd")
	s.ok("agent", "new", "phone")
	s.ok("agent", "register", "phone")
	s.ok("agent", "own", "phone", "cyd")
	s.ok("agent", "own", "phone", "cyd")
	s.fails(cli.ExitRefused, machine.CodeAlreadyExists, "agent", "own", "phone", "kim")
	if out := s.ok("agent", "revoke", "cyd", "--dry-run"); !strings.Contains(out, "laptop") || !strings.Contains(out, "phone") {
		t.Error(out)
	}
	lead.want("", lead.device, "registry.revoke", registry.Revoke{ID: "cyd", Reason: "has left"})
	s.fails(cli.ExitRefused, machine.CodeRevoked, "agent", "list", "--as", "laptop")
}

func TestTheCommandsOfThePageOnPrincipalsWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/principals.md",
		"registered lee-laptop as agent of lee", "operator the primary key", "revoked agent lee lee-laptop", "/#/enrol/")
}
