package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/a2a/a2atest"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/coalitioncmd"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
)

// hostOf starts a Coalition Host and leaves its admin token in the data folder.
func hostOf(s *shell) (*a2atest.Host, string) {
	s.t.Helper()
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	s.t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	host := a2atest.New(s.t, server.URL)
	for pattern, handler := range a2a.New(a2a.Config{Host: host, Log: slog.New(slog.DiscardHandler), Admin: sha256.Sum256([]byte("secret"))}).Routes() {
		mux.Handle(pattern, handler)
	}
	if err := os.MkdirAll("data", 0o700); err != nil {
		s.t.Fatal(err)
	}
	s.write("data/admin.token", "secret\n")
	return host, server.URL
}

func TestPeopleTakePartInACoalitionFromTheCommandLine(t *testing.T) {
	s := newShell(t)
	host, url := hostOf(s)
	var made member.Invited
	s.json(&made, "coalition", "create", "Find two hours", "--deciders", "p1,p2", "--rule", "no weekends", "--node", url)
	if len(made.Invitations) != 2 {
		t.Fatalf("%+v", made)
	}
	out := s.ok("coalition", "create", "Find two hours", "--deciders", "p1", "--node", url)
	golden(t, "coalition_create", regexp.MustCompile(`invitation=\w+`).ReplaceAllString(strings.ReplaceAll(out, url, "http://host"), "invitation=<code>"))
	golden(t, "coalition_join", s.ok("coalition", "join", made.Invitations[0].Link))
	var invited member.Invited
	s.json(&invited, "coalition", "invite", made.CoalitionID, "p3", "--node", url)
	s.ok("coalition", "join", s.write("inv.txt", "p3 joins with:\n  deliberd coalition join \""+invited.Invitations[0].Link+"\"\n"), "--in", "p3")
	undecided := func(args ...string) {
		t.Helper()
		code, out, errs := s.run(args...)
		if code != cli.ExitRefused || out != "" || !strings.Contains(errs, "Type yes or no") || !strings.Contains(errs, "(undecided)\ntry: ") {
			t.Errorf("%d %s%s", code, out, errs)
		}
	}
	undecided("coalition", "accept")
	if code, _, told := s.run("coalition", "accept", "--yes"); code != cli.ExitDone || !strings.Contains(told, "- rule: no weekends") || !strings.Contains(told, "- ends on ") {
		t.Errorf("accepted unseen: %d %s", code, told)
	}
	if text := s.fails(cli.ExitRefused, "answered", "coalition", "accept", "--yes"); strings.Contains(text, "accept the charter first") {
		t.Error(text)
	}
	task := strings.Fields(s.ok("coalition", "originate", made.CoalitionID, "need", `{"description":"cook for five","requirements":[],"window":{"start":"2029-01-01T18:00:00Z","end":"2029-01-01T20:00:00Z"}}`, "--node", url))
	id := task[len(task)-1]
	s.ok("coalition", "say", "Wednesday is hard for me", "--intent", "caveat")
	s.ok("coalition", "say", "between us", "--only", "p1")
	s.ok("coalition", "offer", id, "--minutes", "90", "--effort", "high")
	host.Fail(errors.New("down"))
	if code, _, told := s.run("coalition", "offer", id, "--minutes", "80", "--timeout", "300ms"); code != cli.ExitRefused || !strings.Contains(told, "kept") {
		t.Errorf("%d %s", code, told)
	}
	host.Fail(nil)
	s.ok("coalition", "offer", id, "--minutes", "80")
	golden(t, "coalition_show", s.ok("coalition", "show"))

	s.ok("coalition", "originate", made.CoalitionID, "propose", `{"proposal_set_id":"s","decision_deadline":"2029-01-01T00:00:00Z","plans":[{"revision":1,"assignments":[{"task_id":"`+id+`","assignee":"p1"}],"objective_scores":{}}]}`, "--node", url)
	var v member.View
	s.json(&v, "coalition", "show")
	plan := v.Questions[len(v.Questions)-1].Subject.ID
	if text := s.fails(cli.ExitRefused, "not_found", "coalition", "decide", id); !strings.Contains(text, "deliberd coalition show") {
		t.Error(text)
	}
	s.in = "maybe\n"
	undecided("coalition", "decide", plan)
	s.in = "yes\n"
	code, _, asked := s.run("coalition", "decide", plan)
	if code != cli.ExitDone {
		t.Fatal(asked)
	}
	golden(t, "coalition_decide", asked)
	var first coalition.Commit
	s.json(&first, "coalition", "commit", id)
	s.ok("coalition", "commit", id, "--withdraw", first.CommitmentID)
	s.fails(cli.ExitUsage, "usage", "coalition", "commit", id, "--withdraw", first.CommitmentID)
	golden(t, "coalition_commit", s.ok("coalition", "commit", id))
	s.json(&v, "coalition", "show")
	s.ok("coalition", "approve", v.Questions[len(v.Questions)-1].Subject.ID)
	s.ok("coalition", "done", id, "--evidence", "photo:IMG_17:p2")
	s.fails(cli.ExitUsage, "usage", "coalition", "done", id, "--evidence", "photo")

	s.ok("coalition", "export", "--out", "log.jsonl")
	golden(t, "coalition_verify", s.ok("coalition", "verify", "log.jsonl"))
	golden(t, "coalition_verify_stranger", s.ok("coalition", "verify", "log.jsonl", "--in", "nowhere"))
	text := readFile(t, "log.jsonl")
	s.fails(cli.ExitRefused, "chain_mismatch", "coalition", "verify", s.write("edited.jsonl", string(bytes.Replace(text, []byte("Wednesday"), []byte("Thursday!"), 1))))
	for _, cut := range []int{len(text) - 1000, bytes.LastIndexByte(text[:len(text)-1], '\n') + 1} {
		code, _, told := s.run("coalition", "verify", s.write("cut.jsonl", string(text[:cut])))
		if code != cli.ExitRefused || !strings.Contains(told, "proves nothing against the host") {
			t.Errorf("a file that was cut: %d %s", code, told)
		}
	}
	if proofs, _ := filepath.Glob("coalition/proof-*"); len(proofs) != 0 {
		t.Errorf("a damaged file left %q", proofs)
	}
	s.fails(cli.ExitUsage, "usage", "coalition", "verify")

	s.ok("coalition", "leave")
	s.fails(cli.ExitRefused, "unknown_participant", "coalition", "say", "one more thing")
	s.ok("coalition", "originate", made.CoalitionID, "dissolve", `{"reason":"completed","skills_written":[]}`, "--node", url)
	watched := s.ok("coalition", "watch", "--in", "p3")
	if !strings.Contains(watched, "Wednesday is hard for me") || !strings.Contains(watched, "host dissolve") || strings.Contains(watched, "between us") {
		t.Errorf("%s", watched)
	}
}

func TestTwoPeopleCompareTheirSetsFromTheCommandLine(t *testing.T) {
	s := newShell(t)
	_, url := hostOf(s)
	var made member.Invited
	s.json(&made, "coalition", "create", "Dinner", "--deciders", "p1,p2", "--node", url)
	var keys [2]struct {
		Key coalition.OwnerKey `json:"agent_key"`
	}
	for i, dir := range []string{"one", "two"} {
		s.json(&keys[i], "coalition", "join", made.Invitations[i].Link, "--in", dir)
	}
	const task = "01ARZ3NDEKTSV4RRFFQ69G5FAV"
	vault := func(name, peer string, key coalition.OwnerKey, elements ...string) string {
		return s.write(name, mustJSON(t, member.Vault{Sets: []member.Set{{Task: task, Elements: elements, Peers: map[string]coalition.OwnerKey{peer: key}}}}))
	}
	one, two := vault("one.json", "p2", keys[1].Key, "mon", "tue"), vault("two.json", "p1", keys[0].Key, "tue", "wed")
	s.fails(cli.ExitUsage, "usage", "coalition", "watch", "--in", "one", "--vault", one, "--compare", task)
	ctx, stop := context.WithTimeout(t.Context(), patience)
	done := make(chan string)
	go func() {
		var errs bytes.Buffer
		run(ctx, []string{"coalition", "watch", "--in", "one", "--vault", one, "--compare", task + ":p2"}, strings.NewReader(""), io.Discard, &errs)
		done <- errs.String()
	}()
	found, out := io.Pipe()
	go func() {
		run(ctx, []string{"coalition", "watch", "--in", "two", "--vault", two}, strings.NewReader(""), out, io.Discard)
		out.Close()
	}()
	seen := ""
	for lines := bufio.NewScanner(found); !strings.Contains(seen, "shared with") && lines.Scan(); {
		seen += lines.Text() + "\n"
	}
	stop()
	found.Close()
	if errs := <-done; !strings.Contains(seen, "shared with p1: 1 tue") {
		t.Errorf("%s\n%s", seen, errs)
	}
}

func TestAHostThatBreaksItsWordLeavesAProof(t *testing.T) {
	s := newShell(t)
	host, url := hostOf(s)
	var made member.Invited
	s.json(&made, "coalition", "create", "Find two hours", "--deciders", "p1", "--node", url)
	s.ok("coalition", "join", made.Invitations[0].Link)
	s.ok("coalition", "say", "first")
	host.Truncate(2)
	s.fails(cli.ExitRefused, "forked", "coalition", "say", "second")
	golden(t, "coalition_proof", s.ok("coalition", "verify", "--proof", "coalition/proof-3.json"))
	s.fails(cli.ExitUsage, "usage", "coalition", "verify", "--proof", s.write("junk.json", "{"))
}

func TestTheOperatorsTokenIsAskedFor(t *testing.T) {
	s := newShell(t)
	_, url := hostOf(s)
	s.fails(cli.ExitUsage, "usage", "coalition", "create", "x", "--deciders", "p1", "--node", url, "--admin-token-file", "none")
	s.fails(cli.ExitRefused, "unauthenticated", "coalition", "create", "x", "--deciders", "p1", "--node", url, "--admin-token-file", s.write("wrong", "wrong"))
	s.fails(cli.ExitUsage, "usage", "coalition", "create", "x", "--node", url)
	s.fails(cli.ExitRefused, "bad_invitation", "coalition", "join", "secret")
	s.fails(cli.ExitRefused, "not_found", "coalition", "show")
}

func TestADevelopmentClustersTokenIsFound(t *testing.T) {
	s := newShell(t)
	_, url := hostOf(s)
	if err := os.Mkdir("lab", 0o700); err != nil {
		t.Fatal(err)
	}
	s.write("lab/deliberd.yaml", "node: ["+url+"]\nkeys: keys\nas: ada\n")
	s.fails(cli.ExitUsage, "usage", "coalition", "create", "x", "--deciders", "p1", "--config", "lab/deliberd.yaml")
	s.write("lab/admin.token", "secret\n")
	s.ok("coalition", "create", "x", "--deciders", "p1", "--config", "lab/deliberd.yaml")
}

func TestRefusalsSayWhatWouldHelp(t *testing.T) {
	for _, c := range []struct {
		err  error
		want string
	}{
		{&coalition.Refusal{Code: coalition.RateLimited, Detail: coalition.Detail{RetryAfterMS: 11_500}}, "try again after 12s"},
		{machine.Refuse("over_quota", "send the same action again after data.wait_ms", "used up").With("wait_ms", int64(3000)), "again after 3s"},
		{machine.Refuse("busy", "ask fewer", "full").With("wait_ms", 1000), "ask fewer; wait 1s"},
		{machine.Refuse(member.CodeUnreachable, "try again", "gone"), "--node URL"},
	} {
		if e := cli.Timed(cli.Describe(c.err)); !strings.Contains(e.Fix, c.want) {
			t.Errorf("%v: %q lacks %q", c.err, e.Fix, c.want)
		}
	}
	s := newShell(t)
	_, url := hostOf(s)
	var made member.Invited
	s.json(&made, "coalition", "create", "x", "--deciders", "p1", "--node", url)
	s.ok("coalition", "join", made.Invitations[0].Link)
	cfg := member.Config{Dir: "coalition"}
	m, err := member.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	task := strings.Fields(s.ok("coalition", "originate", made.CoalitionID, "need", `{"description":"cook","requirements":[],"window":{"start":"2029-01-01T18:00:00Z","end":"2029-01-01T20:00:00Z"}}`, "--node", url))
	known := coalition.Done{TaskID: task[len(task)-1]}
	no, early := &coalition.Refusal{Code: coalition.NotAuthorized}, &coalition.Refusal{Code: coalition.StageMismatch}
	for want, err := range map[string]error{
		"there is no task":       coalitioncmd.Explain(t.Context(), m, coalition.Done{TaskID: "X"}, nil, no),
		"nobody here is called":  coalitioncmd.Explain(t.Context(), m, coalition.Say{To: "bob"}, nil, no),
		"accept the charter":     coalitioncmd.Explain(t.Context(), m, known, nil, no),
		"is open and waits for ": coalitioncmd.Explain(t.Context(), m, known, nil, early),
		"begins its planning":    coalitioncmd.Uncompared(t.Context(), m, known.TaskID, "p1", early),
	} {
		if e := cli.Describe(err); !strings.Contains(e.Fix, want) {
			t.Errorf("%q lacks %q", e.Fix, want)
		}
	}
}

// directing is a host that answers what an opener asks.
type directing struct {
	*a2atest.Host
	how string
}

func (d *directing) Coalitions(_ context.Context, id string) (json.RawMessage, error) {
	if id != "" {
		return json.RawMessage(`{"coalition":"` + id + `","stage":"Plan","goal":"Dinner","members":[{"participant":"p1","roles":["member"],"accepted":true}],"tasks":[{"task":"01ARZ3NDEKTSV4RRFFQ69G5FAV","status":"decided","assignee":"p1"}]}`), nil
	}
	return json.RawMessage(`{"coalitions":[{"coalition":"01ARZ3NDEKTSV4RRFFQ69G5FAV","stage":"Plan","events":7,"created_at":"2026-01-01T00:00:00Z"}]}`), nil
}

func (d *directing) Plan(ctx context.Context, id string, how json.RawMessage) (a2a.Planned, error) {
	d.how = string(how)
	said, err := d.Originate(ctx, id, a2a.Event{Type: coalition.TypePropose, Payload: json.RawMessage(`{"proposal_set_id":"s","decision_deadline":"2029-01-01T00:00:00Z","plans":[{"revision":1,"assignments":[{"task_id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","assignee":"p1"}],"objective_scores":{}}]}`)})
	return a2a.Planned{Accepted: said.Event, LeftOut: map[string]string{"01ARZ3NDEKTSV4RRFFQ69G5FAW": "no_offer"}}, err
}

func TestAnOpenerPlansFromTheCommandLine(t *testing.T) {
	s := newShell(t)
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	defer server.Close()
	host := &directing{Host: a2atest.New(t, server.URL)}
	for pattern, handler := range a2a.New(a2a.Config{Host: host, Log: slog.New(slog.DiscardHandler), Admin: sha256.Sum256([]byte("secret"))}).Routes() {
		mux.Handle(pattern, handler)
	}
	operator := []string{"--node", server.URL, "--admin-token-file", s.write("token", "secret")}
	var made member.Invited
	s.json(&made, append([]string{"coalition", "create", "Dinner", "--deciders", "p1"}, operator...)...)
	golden(t, "coalition_plan", s.ok(append([]string{"coalition", "plan", made.CoalitionID, "--decide-in", "1h"}, operator...)...))
	if host.how != `{"decision_ms":3600000}` {
		t.Error(host.how)
	}
	golden(t, "coalition_list", s.ok(append([]string{"coalition", "list"}, operator...)...)+s.ok(append([]string{"coalition", "list", made.CoalitionID}, operator...)...))
}

func TestAHostIsTestedFromTheCommandLine(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	_, url := hostOf(s)
	s.fails(cli.ExitRefused, "unauthenticated", "coalition", "conform", "--node", url, "--admin-token-file", s.write("wrong", "wrong"))
	code, out, errs := s.run("coalition", "conform", "--target", url+"/.well-known/agent-card.json")
	for _, line := range []string{"C-09  pass  ", "C-13  pass  ", "C-12  FAIL  "} { // the host in memory has no Steward
		if !strings.Contains(out, line) {
			t.Errorf("no %q in\n%s", line, out)
		}
	}
	if code != cli.ExitRefused || !strings.Contains(errs, "(not_conformant)") {
		t.Errorf("%d %s", code, errs)
	}
}
