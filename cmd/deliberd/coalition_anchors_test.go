package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/coalitioncmd"
	"github.com/deliberd/deliberd/coalition/member"
)

func TestVerifyFollowsEachVisibleEventIntoTheSignedLog(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	oneNode(t)
	var made member.Invited
	s.json(&made, "coalition", "create", "Hold the fair", "--deciders", "p1,p2", "--admin-token-file", "lab/admin.token")
	for _, i := range made.Invitations {
		s.ok("coalition", "join", i.Link, "--in", i.Participant)
		s.ok("coalition", "accept", "--yes", "--in", i.Participant)
		s.ok("coalition", "say", "to myself", "--only", i.Participant, "--in", i.Participant)
	}
	s.ok("coalition", "export", "--proofs", "--out", "proven.jsonl", "--in", "p1")
	const genesis = "lab/node1/genesis.json"
	var v coalitioncmd.Verified
	if s.json(&v, "coalition", "verify", "proven.jsonl", "--trust", genesis, "--in", "p1"); v.Entries != 7 || v.Anchored == nil || v.Anchored.Events != 6 {
		t.Errorf("%+v, anchored %v", v, v.Anchored)
	}

	s.ok("coalition", "export", "--out", "plain.jsonl", "--in", "p1")
	s.fails(cli.ExitRefused, "not_anchored", "coalition", "verify", "plain.jsonl", "--trust", genesis)
	lines := strings.Split(string(must(os.ReadFile("proven.jsonl"))), "\n")
	anchor := regexp.MustCompile(`"anchor":.*`)
	for code, line := range map[string]string{
		"not_anchored": anchor.ReplaceAllLiteralString(lines[3], anchor.FindString(lines[2])), // the proof of another event
		"wrong_proof":  strings.Replace(lines[3], `"type":"coalition.accepted"`, `"type":"coalition.rejected"`, 1),
	} {
		changed := strings.Replace(strings.Join(lines, "\n"), lines[3], line, 1)
		s.ok("coalition", "verify", s.write("changed.jsonl", changed))
		s.fails(cli.ExitRefused, code, "coalition", "verify", "changed.jsonl", "--trust", genesis)
	}
}
