package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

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

func TestReceiptsAndProofsOutlastACoalitionsArchivingAndErasure(t *testing.T) {
	if ranAlone(t) {
		return
	}
	const genesis, admin, operator = "--trust=lab/node1/genesis.json", "--admin-token-file=lab/admin.token", "--as=lab/keys/operator.json"
	s := newShell(t)
	oneNode(t)
	await := func(text string, args ...string) {
		t.Helper()
		for late := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
			if _, out, errs := s.run(args...); strings.Contains(out, text) {
				return
			} else if time.Now().After(late) {
				t.Fatalf("%v never printed %q: %s%s", args, text, out, errs)
			}
		}
	}
	var made member.Invited
	s.json(&made, "coalition", "create", "Hold the fair", "--deciders", "p1", admin)
	id := made.CoalitionID
	s.ok("coalition", "join", made.Invitations[0].Link, "--in", "p1")
	s.ok("coalition", "accept", "--yes", "--in", "p1")
	s.fails(cli.ExitRefused, "not_ended", "retention", "erase", "coalition", id, operator)
	s.ok("coalition", "originate", id, "dissolve", `{"reason":"cancelled"}`, admin)

	s.ok("retention", "set", "1s", operator)
	await("Hold the fair", "archive", "show", "lab/node1/archive", "coalition", id, "--json", genesis)
	get := []string{"call", "coalition.get", `{"coalition":"` + id + `"}`, operator}
	await("Hold the fair", get...)

	s.ok("retention", "erase", "coalition", id, operator)
	await("complete", "retention", "status", operator)
	s.fails(cli.ExitRefused, "erased", get...)
	s.ok("archive", "verify", "lab/node1/archive", genesis)
	s.ok("coalition", "export", "--proofs", "--out", "stubs.jsonl", "--in", "p1")
	var v coalitioncmd.Verified
	if s.json(&v, "coalition", "verify", "stubs.jsonl", genesis, "--in", "p1"); v.Entries != 4 || v.Receipts != "all kept" || v.Anchored.Events != 0 || v.Anchored.Stubs != 1 {
		t.Errorf("%+v, anchored %v", v, v.Anchored)
	}
	s.ok("coalition", "export", "--out", "plain.jsonl", "--in", "p1")
	s.fails(cli.ExitRefused, "not_anchored", "coalition", "verify", "plain.jsonl", genesis)
}
