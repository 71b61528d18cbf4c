package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
)

func TestStrangersComeInFromTheCommandLine(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	cluster := oneNode(t)
	admin := func(args ...string) []string {
		return append(append([]string{"coalition"}, args...), "--admin-token-file", "lab/admin.token")
	}
	stable := func(text string) string {
		text = strings.ReplaceAll(text, cluster.URLs()[0], "http://node")
		text = regexp.MustCompile(`\b[0-9A-Z]{4}-[0-9A-Z]{4}\b`).ReplaceAllString(text, "<code>")
		text = regexp.MustCompile(`(key|kid|invitation)=[\w-]+`).ReplaceAllString(text, "$1=<$1>")
		return regexp.MustCompile(`\b[\w-]{43}\b`).ReplaceAllString(text, "<knock>")
	}
	var made member.Invited
	s.json(&made, admin("create", "Hold the fair", "--deciders", "p1")...)
	id := made.CoalitionID

	var way member.Entrance
	s.json(&way, admin("admit", id, "--seats", "2")...)
	s.ok("coalition", "join", "--code", strings.ToLower(way.Code), "--in", "ada")
	s.ok("coalition", "accept", "--yes", "--in", "ada")
	s.ok("coalition", "show", "--in", "ada")
	s.ok("coalition", "join", way.Link, "--in", "ben")
	s.fails(cli.ExitRefused, "bad_invitation", "coalition", "join", way.Link, "--in", "cyd")
	s.fails(cli.ExitUsage, "usage", "coalition", "join")
	s.fails(cli.ExitUsage, "usage", "coalition", "join", way.Link, "--code", way.Code)
	s.fails(cli.ExitUsage, "usage", admin("admit", id)...)
	text := s.ok(admin("admit", id, "--seats", "5", "--listed")...)

	text += s.ok("coalition", "knock")
	s.fails(cli.ExitUsage, "usage", "coalition", "knock", id)
	knock := []string{"coalition", "knock", id, "--name", "Eve", "--in", "eve"}
	text += s.ok(knock...) + s.ok(admin("list", id)...)
	var shown host.Shown
	s.json(&shown, admin("list", id)...)
	if len(shown.Knocks) != 1 {
		t.Fatalf("%+v", shown)
	}
	operator, err := cluster.Client(cluster.Operator())
	if err != nil {
		t.Fatal(err)
	}
	var asks []client.Ask
	if asks, _, err = operator.Inbox(t.Context(), 0, ""); err != nil || len(asks) != 1 || asks[0].Subject != id || asks[0].Kind != string(host.KindRespond) {
		t.Errorf("%+v, %v", asks, err)
	}
	s.fails(cli.ExitUsage, "usage", admin("respond", id, shown.Knocks[0].Knock, "maybe")...)
	if exit, _, errs := s.run(append(admin("respond"), "--", id, "-4abc", "yes")...); exit != cli.ExitRefused || !strings.Contains(errs, "(malformed)") {
		t.Errorf("an id that begins with -: exit %d, %s", exit, errs)
	}
	text += s.ok(admin("respond", id, shown.Knocks[0].Knock, "yes")...) + s.ok(knock...)
	golden(t, "coalition_admit", stable(text))
	var said member.Answer
	s.json(&said, knock...)
	s.ok("coalition", "join", said.Link, "--in", "eve")
}
