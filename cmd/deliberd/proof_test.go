package main

import (
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node/embedded"
)

// oneNode runs a cluster of one node in the folder lab, to which commands speak.
func oneNode(t *testing.T) *embedded.Cluster {
	t.Helper()
	cluster := testcluster.Start(t, embedded.Config{Dir: "lab"})
	t.Setenv("DELIBERD_NODE", cluster.URLs()[0])
	return cluster
}

func TestANoteIsTrustedInsteadOfTheGenesis(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	oneNode(t)
	as := []string{"--as", "lab/keys/operator.json"}
	note := s.write("head.note", s.ok(append(as, "proof", "note", "--trust", "lab/node1/genesis.json")...))
	var view decidecmd.HeadNote
	s.json(&view, append(as, "proof", "note")...)
	if text := string(readFile(t, note)); !strings.HasPrefix(text, "deliberd/"+view.Cluster+"\n") || !strings.HasPrefix(view.Note, "deliberd/"+view.Cluster+"\n") || view.Size == 0 || len(view.Root) != 64 {
		t.Errorf("%s, then %+v", text, view)
	}
	s.ok(append(as, "agent", "new", "ada")...)
	s.ok(append(as, "agent", "register", "ada")...) // the log goes on
	s.ok(append(as, "proof", "get", "0", "--out", "later.proof")...)
	s.fails(cli.ExitRefused, "untrusted", "proof", "verify", "later.proof", "--trust", note)
	s.ok(append(as, "proof", "get", "0", "--out", "under.proof", "--under", note)...)
	for _, trusted := range []string{note, "lab/node1/genesis.json"} {
		if out := s.ok("proof", "verify", "under.proof", "--trust", trusted); !strings.Contains(out, "signed by") {
			t.Error(out)
		}
	}
	if err := os.WriteFile(note, []byte("deliberd/"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.fails(cli.ExitRefused, "malformed", append(as, "proof", "get", "0", "--under", note)...)
}

func TestAProofVerifiesOnlyTheExpectedApproval(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	oneNode(t)
	for _, who := range []string{"bot", "ada", "ben", "cyd"} {
		s.ok("agent", "new", who)
		s.ok("agent", "register", who, "--as", "lab/keys/operator.json")
	}
	decide := func(id string, rule string, votes ...string) []string {
		s.ok("agora", "propose", "--id", id, "--action", `{"pay":7}`, "--voters", "ada,ben,cyd", rule, "2", "--auto", "--as", "bot")
		for i, choice := range votes {
			s.ok("agora", "vote", "bot/"+id, choice, "--as", []string{"ada", "ben", "cyd"}[i])
		}
		s.ok("proof", "get", "--decision", "bot/"+id, "--out", id+".proof", "--as", "bot")
		verify := []string{"proof", "verify", id + ".proof", "--trust", "lab/node1/genesis.json"}
		s.ok(verify...) // without an expectation, any authentic proof passes
		return verify
	}
	s.fails(cli.ExitRefused, "not_approved", append(decide("no", "--approvals", "no", "abstain"), "--approvals", "1")...)
	s.fails(cli.ExitRefused, "no_approval", append(decide("quorum", "--quorum", "yes", "abstain"), "--call", `{"pay":7}`)...)

	verify := decide("yes", "--approvals", "yes", "no", "yes")
	if out := s.ok(append(verify, "--call", "@"+s.write("call.json", `{ "pay": 7.0 }`), "--approvals", "2", "--approvers", "ada,ben,cyd")...); !strings.Contains(out, "approved by ada, cyd for bot") {
		t.Error(out)
	}
	s.fails(cli.ExitRefused, "other_call", append(verify, "--call", `{"pay":70}`)...)
	s.fails(cli.ExitRefused, "other_call", append(verify, "--call-sha256", strings.Repeat("0", 64))...)
	s.fails(cli.ExitRefused, "too_few_approvals", append(verify, "--approvals", "3")...)
	s.fails(cli.ExitRefused, "too_few_approvals", append(verify, "--approvers", "ada,ben")...)
	for _, unset := range []string{"--call=", "--call-sha256=", "--approvals=0", "--approvers="} {
		s.fails(cli.ExitUsage, "usage", append(verify, unset)...)
	}

	s.ok("agora", "propose", "--id", "open", "--action", "{}", "--voters", "ada", "--approvals", "1", "--as", "bot")
	s.fails(cli.ExitRefused, "undecided", "proof", "get", "--decision", "bot/open", "--as", "bot")
	s.fails(cli.ExitRefused, "not_found", "proof", "get", "--decision", "bot/none", "--as", "bot")
}
