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
