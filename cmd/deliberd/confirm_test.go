package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/membership"
)

func TestANodeThatAnotherOperatorInvitedIsConfirmedByJoinOrAfterwards(t *testing.T) {
	l := newLab(t)
	first, keys := l.founded("n0", "keys"), filepath.Join(l.dir, "keys")
	l.start(first)
	l.awaitReady(first)
	says := func(want string, args ...string) {
		t.Helper()
		var out strings.Builder
		run(t.Context(), append([]string{"--timeout", "2m"}, args...), strings.NewReader(""), &out, &out)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%v: want %q in:\n%s", args, want, out.String())
		}
	}
	l.agents("ops", first, "b")
	key := get[clustercmd.OperatorKey](l, "operator", "new", "::b", "--keys", keys)
	says("such as ::b", l.as("ops", first, "operator", "add", "b", "--key="+key.Key)...)
	l.do(l.as("ops", first, "operator", "add", "::b", "--key="+key.Key)...)
	b := cli.FileName("::b")
	invite := func() string {
		i := get[clustercmd.Invited](l, l.as("ops", first, "invite", "--operator", "::b")...)
		l.do(l.as(b, first, "approve", i.State.Change)...)
		return i.Invitation
	}
	says("counts as run by ops until ::b confirms it", l.as("ops", first, "invite", "--operator", "::b", "--dry-run")...)
	with, without := l.place("with"), l.place("without")
	says("::b has confirmed the node", with.SetupArgs("join", invite(), "--keys", keys)...)
	says("deliberd operator confirm", without.SetupArgs("join", invite())...)

	l.start(without)
	config := without.Config()
	l.do("status", "--config", config, "--wait", "1m")
	says("ops (unconfirmed for ::b)", l.as("ops", without, "peers")...)
	says("1, may run 1 more", l.as("ops", without, "operator", "list")...)
	says("ops may run 2 of the voters, which is more than may lie", "status", "--config", config)
	says("::b has not confirmed voter", "doctor", "--config", config)

	proof := filepath.Join(l.dir, "node.proof")
	says("on the node's machine", l.as(b, first, "operator", "confirm", "--data", l.dir)...)
	says("not a node's proof", l.as(b, first, "operator", "confirm", key.File)...)
	l.do("operator", "confirm", "--config", config, "--out", proof)
	says("not_authorized", l.as("ops", first, "operator", "confirm", proof)...)
	says("belongs to ::b", l.as(b, first, "operator", "confirm", proof)...)
	for _, n := range get[membership.MembersAnswer](l, l.as("ops", first, "call", "membership.members")...).Members {
		if n.UnconfirmedFor != "" {
			t.Errorf("%+v", n)
		}
	}

	observer := get[clustercmd.Invited](l, l.as(b, first, "invite", "--role", "observer")...).State.Key
	says("--propose", l.as("ops", first, "invite", "withdraw", observer)...)
	says("proposed change", l.as("ops", first, "invite", "withdraw", "--propose", observer)...)
	says("(joining, admitted for ::b) is removed", l.as("ops", first, "operator", "retire", "::b", "--expel", "--revoke", "--dry-run")...)
	says("this shows it with --revoke", l.as("ops", first, "operator", "retire", "::b", "--expel", "--dry-run")...)
}

func TestAnOperatorSignsNoGenesisWithAForeignVoterInItsName(t *testing.T) {
	s := newShell(t)
	files := founders(s, 2)
	second := s.write("second.json", s.ok("genesis", "founder", "--as", "ops-b", "--data", "second"))
	s.ok("genesis", "new", "--name", "x", files[0], files[1], second)
	s.ok("genesis", "new", "--name", "x", "--out", "replaced.json", files[0], second)
	s.fails(cli.ExitRefused, "wrong_genesis", "genesis", "sign", "replaced.json", "--as", "ops-b", "--data", "ops-b")
	s.fails(cli.ExitRefused, "wrong_genesis", "genesis", "sign", "genesis.json", "--as", "ops-b", "--founder", files[1])
	s.fails(cli.ExitRefused, "bad_signature", "genesis", "sign", "genesis.json", "--as", "ops-b", "--data", "ops-b", "--founder", files[0])
	if text := string(readFile(t, "genesis.json")); !strings.Contains(text, `"signatures":{}`) {
		t.Errorf("a refused genesis is signed: %s", text)
	}
	for _, c := range []struct {
		warns bool
		args  []string
	}{
		{false, []string{"--as", "ops-b", "--data", "ops-b", "--founder", second}},
		{false, []string{"--as", "ops-a", "--data", "ops-a"}},
		{true, []string{"--as", "ops-a"}},
		{true, []string{"--as", "ops-b", "--data", "ops-b"}}, // its second node is on another machine
		{true, []string{"--as", "ops-a", "--data", "ops-b"}}, // both operators are on this machine
	} {
		exit, _, errs := s.run(append([]string{"genesis", "sign", "genesis.json"}, c.args...)...)
		if exit != cli.ExitDone || strings.Contains(errs, "was not compared") != c.warns {
			t.Errorf("%v: exit %d, %s", c.args, exit, errs)
		}
	}

	moved := strings.Replace(string(readFile(t, files[0])), "192.0.2.1", "192.0.2.9", 1)
	s.fails(cli.ExitRefused, "bad_signature", "genesis", "new", "--name", "x", "--out", "other.json", s.write("moved.json", moved))
	renamed := strings.Replace(string(readFile(t, files[0])), `"operator": "ops-a"`, `"operator": "ops-b"`, 1)
	s.fails(cli.ExitRefused, "bad_genesis", "genesis", "new", "--name", "x", "--out", "other.json", files[1], s.write("renamed.json", renamed))
}
