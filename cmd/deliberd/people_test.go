package main

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

// people is a cluster of one node with people and agents, who speak to it by commands.
type people struct{ *shell }

func newPeople(t *testing.T, kinds map[string]string) people {
	p := people{newShell(t)}
	oneNode(t)
	for id, kind := range kinds {
		p.ok("agent", "new", id)
		p.ok("agent", "register", id, "--kind", kind, "--as", "lab/keys/operator.json")
	}
	return p
}

// does runs "round …" as somebody and returns what the cluster answered.
func (p people) does(who string, args ...string) deliberatic.Answer {
	p.t.Helper()
	var answer struct {
		Result deliberatic.Answer
	}
	p.json(&answer, append(append([]string{"round"}, args...), "--as", who)...)
	return answer.Result
}

func TestPeopleAndAgentsDecideByCommands(t *testing.T) {
	if ranAlone(t) {
		return
	}
	p := newPeople(t, map[string]string{"ada": "agent", "ben": "agent", "grace": "human", "hugo": "human", "zoe": "human"})
	p.withoutVerdict()
	p.reviewed()
}

// reviewed: ada, an agent, grace and hugo decide what affects people, and zoe has the last word.
func (p people) reviewed() {
	t := p.t
	p.write("law.yaml", "name: x\nversion: 1\nhard_boundaries:\n  - {id: people, rule: human_impact -> human_review}\n")
	p.ok("constitution", "ratify", "law.yaml", "--as", "lab/keys/operator.json")
	round := p.does("ada", "open", "Close the bridge?", "--participants", "ada,grace,hugo", "--reviewers", "zoe").Round
	tell := func(who, answer string, more ...string) deliberatic.Answer {
		return p.does(who, append([]string{"position", round, "--answer", answer, "--facts", `{"human_impact":true}`}, more...)...)
	}
	first := tell("ada", "no", "--evidence", "type=resource,tokens=1200")
	if *first.Weight != 0 || !strings.Contains(first.Note, "deliberatic.evidence") {
		t.Errorf("%+v", first)
	}
	p.does("grace", "challenge", round, first.Argument, "--text", "It swings.", "--evidence", "type=external,value=0.8,width=0.1")
	p.does("ada", "withdraw", round, first.Argument)
	winner := tell("grace", "yes", "--evidence", "type=external,value=0.9,width=0.1").Argument
	if page := p.ok("round", "explain", round, "--as", "hugo"); !strings.Contains(page, "σ of \"yes\" ("+winner+") is 0.855:\n  0.855 from its own evidence\n") {
		t.Error(page)
	}
	for _, who := range []string{"ada", "grace", "hugo"} {
		p.does(who, "done", round)
	}
	p.does("grace", "confirm", round)
	if a := p.does("hugo", "confirm", round); a.Phase != deliberatic.PhaseReview || a.Verdict != nil {
		t.Fatalf("%+v", a)
	}
	if page := p.ok("agent", "inbox", "--as", "zoe"); !strings.Contains(page, "round review") {
		t.Error(page)
	}
	v := p.does("zoe", "review", round, "--winner", winner, "--reason", "rust").Verdict
	if v.Reviewer != "zoe" || v.Author != "grace" {
		t.Errorf("%+v", v)
	}
	p.verifies(round, "the review of zoe")
	p.verifies(round, "withdrew 1")
	for _, command := range [][]string{
		{"round", "show", round, "--as", "hugo"},
		{"round", "explain", round, "--as", "hugo"},
		{"evidence", "verify", round, "--trust", "lab/node1/genesis.json"},
	} {
		var result map[string]any
		p.json(&result, command...)
		page := p.ok(command...)
		if result["review_reason"] != "rust" || !strings.Contains(page, "reviewer's reason") {
			t.Errorf("%q lacks the reason: %v\n%s", command, result, page)
		}
		if strings.Contains(strings.ToLower(page), "leader") {
			t.Errorf("%q calls the winner a leader:\n%s", command, page)
		}
	}
	if page := p.ok("evidence", "report", round, "--trust", "lab/node1/genesis.json", "--format", "csv"); !strings.Contains(page, ",withdrawn,") {
		t.Error(page)
	}
}

// verifies exports a round's evidence and checks it with nothing but the genesis.
func (p people) verifies(round, says string) {
	p.t.Helper()
	p.ok("evidence", "export", round, "--out", round, "--as", "ada")
	if page := p.ok("evidence", "verify", round, "--trust", "lab/node1/genesis.json"); !strings.Contains(page, says) {
		p.t.Error(page)
	}
}

// withoutVerdict: however a round ends, that is its result, and its evidence verifies.
func (p people) withoutVerdict() {
	t := p.t
	open := func() string {
		return p.does("ada", "open", "Ship it?", "--participants", "ada,ben,hugo").Round
	}
	empty := open()
	only := p.does("ada", "position", empty, "--answer", "yes", "--evidence", "type=external,value=1,width=0").Argument
	p.does("ada", "withdraw", empty, only, "--final")
	p.does("ben", "done", empty)
	if v := p.does("hugo", "done", empty).Verdict; v == nil || v.Reason != deliberatic.ReasonNoPositions {
		t.Fatalf("%+v", v)
	}
	p.verifies(empty, deliberatic.ReasonNoPositions)

	rejected := open()
	p.does("ada", "position", rejected, "--answer", "yes", "--final", "--evidence", "type=external,value=1,width=0")
	p.does("ben", "done", rejected)
	p.does("hugo", "done", rejected)
	p.does("ben", "confirm", rejected, "--reject")
	if v := p.does("hugo", "confirm", rejected, "--reject").Verdict; v == nil || v.Reason != deliberatic.ReasonRejected {
		t.Fatalf("%+v", v)
	}
	p.verifies(rejected, deliberatic.ReasonRejected)
	if page := p.ok("round", "watch", rejected, "--as", "hugo"); !strings.Contains(page, "rejected") {
		t.Error(page)
	}
}
