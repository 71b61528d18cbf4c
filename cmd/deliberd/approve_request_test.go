package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// approvers is one node with the people kim, lee and mia, and the agent bot that asks them.
type approvers struct{ *shell }

// held runs exec under a rule, and returns the ID that it prints. ended waits for its exit code.
func (s approvers) held(rule string) (id string, ended func(want int) string) {
	return s.heldCommand("rules: [{tools: [shell], "+rule+"}]", "go", "env", "GOOS\x1b[2J")
}

// heldCommand is [approvers.held] for any command, and any settings of the policy.
func (s approvers) heldCommand(settings string, command ...string) (id string, ended func(want int) string) {
	policy := s.write("policy.yaml", "{server: ci, timeout: 10m, "+settings+", otherwise: deny}")
	term, exit := &terminal{T: s.t}, make(chan int, 1)
	go func() {
		args := append([]string{"exec", "--as", "bot", "--policy", policy, "--"}, command...)
		exit <- run(s.t.Context(), args, strings.NewReader(""), term, term)
	}()
	term.until("`deliberd approve ", "")
	return term.until("`", ""), func(want int) string {
		s.t.Helper()
		got := <-exit
		if got != want {
			s.t.Errorf("exec exits with %d, want %d:\n%s", got, want, &term.screen)
		}
		return term.screen.String()
	}
}

func scripted(who, line string) []string { return append(strings.Fields(line), "--yes", "--as", who) }

func (s approvers) answer(who, line, want string) {
	s.t.Helper()
	wantWords(s.t, s.ok(scripted(who, line)...), want)
}

func (s approvers) refused(who, line, code string) {
	s.t.Helper()
	s.fails(cli.ExitRefused, code, scripted(who, line)...)
}

func TestApproveAndRejectAnswerEveryProtocol(t *testing.T) {
	testmode.E2E(t)
	if ranAlone(t) {
		return
	}
	s := approvers{newShell(t)}
	cluster := operatorsNode(t, s.shell)
	for id, kind := range map[string]string{"kim": "human", "lee": "human", "mia": "human", "ned": "human", "bot": "agent"} {
		s.ok("agent", "new", id)
		s.ok("agent", "register", id, "--kind", kind)
		s.ok("agent", "grant", id, "ops", "--authority", "1", "--trust", "1")
	}
	s.votes()
	s.proposals()
	s.rounds(cluster.URLs()[0])
	s.otherRequests()
	s.limitsAndRevocations()
	s.changedScript()
}

func (s approvers) changedScript() {
	dir := must(os.MkdirTemp("", "job")) // a scratch directory that is not beside the project
	defer os.RemoveAll(dir)
	script := filepath.Join(dir, "job.sh")
	must(0, os.WriteFile(script, []byte("echo one\n"), 0o600))
	id, ended := s.heldCommand("git: {}, rules: [{tools: [shell], agora: {voters: [kim]}}]", "sh", script)
	must(0, os.WriteFile(script, []byte("echo two\n"), 0o600))
	s.answer("kim", "approve "+id, "approved by kim")
	wantWords(s.t, ended(77), "change_differs")
}

func (s approvers) limitsAndRevocations() {
	call := `{"type":"tool_call","id":"` + r1 + `","server":"s","tool":"pay","arguments":{}}`
	s.ok("call", "agora.propose", `{"id":"soon","voters":["kim"],"approvals":1,"startWithinMs":90000,"action":`+call+`}`,
		"--as", "bot")
	s.answer("kim", "approve --dry-run bot/soon", "within 1m30s of the decision")

	id, ended := s.held("agora: {voters: [kim, lee, ned], approvals: 2}")
	s.answer("ned", "approve "+id, "1 of 2 approvals")
	s.ok("agent", "revoke", "ned", "--reason", "has left", "--yes")
	s.answer("kim", "approve --dry-run "+id, "yes from ned (no longer counts)")
	s.answer("kim", "approve "+id, "1 of 2 approvals")
	s.answer("lee", "approve "+id, "approved by kim, lee")
	wantWords(s.t, ended(0), "approved, 2 yes and 0 no")
}

func (s approvers) votes() {
	const twoOfTwo = "agora: {voters: [kim, lee], approvals: 2, vetoers: [kim, mia]}"
	id, ended := s.held(twoOfTwo)
	s.says(0, "`deliberd inbox` has 1 tool call", "approve --as kim")
	wantWords(s.t, s.ok("inbox", "--as", "kim"), "deliberd approve")
	wantWords(s.t, s.fails(cli.ExitUsage, "usage", "approve", "--yes", "--as", "kim"), "need an ID")
	s.answer("kim", "approve --dry-run "+id, `GOOS\u001b[2J`)
	s.refused("kim", "approve --call {} "+id, "other_call")
	s.fails(cli.ExitUsage, "usage", "approve", id, "--call", "", "--yes", "--as", "kim")
	s.refused("ned", "approve "+id, decidecmd.CodeNotAnApprover)
	s.refused("mia", "approve "+id, decidecmd.CodeNotAnApprover)
	s.refused("bot", "approve "+id, decidecmd.CodeNotAnApprover)
	call := strings.TrimSpace(s.ok("approve", id, "--dry-run", "--field", "call", "--as", "kim"))
	_, out, shown := s.run("approve", strings.ToLower(id[len(id)-8:]), "--call", call, "--yes", "--as", "kim")
	if !strings.Contains(out, "1 of 2 approvals") || !strings.Contains(shown, "go env") || strings.Contains(shown, "\x1b") {
		s.t.Errorf("approve prints %q, and shows %q", out, shown)
	}
	s.refused("kim", "approve "+id, decidecmd.CodeAlreadyAnswered)
	s.answer("lee", "approve --field status "+localID(id), "approved")
	ended(0)
	wantWords(s.t, s.fails(cli.ExitRefused, decidecmd.CodeAlreadyEnded, "reject", id[len(id)-8:], "--as", "lee"), "may still run on a retry")
	s.write("approvers.keys", s.ok("proof", "key", "--as", "kim")+s.ok("proof", "key", "--as", "lee"))
	s.ok("proof", "verify", s.write("signed.proof", s.ok("proof", "get", "--decision", id)), "--trust", "node1/genesis.json",
		"--call-sha256", call[:64], "--approvals", "2", "--keys", "approvers.keys")

	id, ended = s.held(twoOfTwo)
	s.answer("lee", "approve "+id, "1 of 2 approvals")
	s.answer("lee", "reject --reason mistake "+id, "Recorded: vote no. "+id+" is not approved")
	wantWords(s.t, ended(77), "mistake")

	for who, want := range map[string]string{"kim": "vote no", "mia": "veto"} {
		id, ended = s.held(twoOfTwo)
		if who == "mia" {
			s.fails(cli.ExitUsage, "usage", "reject", id, "--yes", "--as", who) // a veto needs a reason
		}
		s.answer(who, "reject --reason friday "+id, "Recorded: "+want+". "+id+" is not approved")
		wantWords(s.t, ended(77), "friday")
	}
}

func (s approvers) proposals() {
	id, ended := s.held("acp: {domain: ops, human: true}")
	s.answer("kim", "approve "+id, "is approved by kim")
	ended(0)
	s.refused("lee", "approve "+id, decidecmd.CodeAlreadyEnded)

	id, ended = s.held("acp: {domain: ops, quorum: 2}")
	s.answer("kim", "approve "+id[18:], "1 of 2 responses")
	s.refused("kim", "reject "+id, decidecmd.CodeAlreadyAnswered)
	wantWords(s.t, s.ok("reject", "--dry-run", "--as", "lee", id), "counts towards the quorum")
	s.answer("lee", "reject "+id, "waits for a person")
	s.refused("kim", "approve "+id, decidecmd.CodeAlreadyAnswered) // a retry does not break the tie
	s.refused("lee", "reject "+id, decidecmd.CodeAlreadyAnswered)
	s.answer("mia", "reject --reason tied "+id, "is not approved (rejected)")
	wantWords(s.t, ended(77), "tied")

	id, ended = s.held("acp: {domain: ops, quorum: 3}")
	s.ok("acp", "escalate", id, "--as", "kim")
	s.refused("lee", "approve "+id, decidecmd.CodeNotAnApprover)
	s.answer("lee", "reject "+id, "is not approved")
	ended(77)
}

func (s approvers) rounds(node string) {
	const rule = "deliberatic: {participants: [kim, lee, mia], reviewers: [ned]}"
	everybody := func(line, want string) {
		for _, who := range []string{"kim", "lee", "mia"} {
			s.answer(who, line, want)
		}
	}
	id, ended := s.held(rule)
	everybody("approve "+id, `Recorded: "allow"`)
	s.answer("kim", "approve "+id, "1 of 2 confirmations")
	s.refused("kim", "approve "+id, decidecmd.CodeAlreadyAnswered)
	s.answer("lee", "approve "+id, "enough confirmations")
	s.answer("mia", "approve "+id, "confirm the winner")
	ended(0)
	wantWords(s.t, s.fails(cli.ExitRefused, decidecmd.CodeAlreadyEnded, "approve", id, "--as", "mia"), "by kim, lee, mia")

	id, ended = s.held(rule)
	const chosenByTheNode = `{"error":{"message":"refused","data":{"code":"same_answer","support":"` + r1 + `"}}}`
	liar := lyingProxy(s.t, node, false, map[string]string{"deliberatic.position": chosenByTheNode})
	_, _, refusal := s.run("reject", id, "--yes", "--node", liar, "--as", "kim")
	wantWords(s.t, refusal, "(same_answer)")
	everybody("reject --reason risky "+id, `Recorded: "deny"`)
	const notAllowing = `{"error":{"message":"refused","data":{"code":"other_winner"}}}`
	liar, sent := recordingProxy(s.t, lyingProxy(s.t, node, false, map[string]string{"deliberatic.confirm": notAllowing}))
	s.run("reject", id, "--yes", "--node", liar, "--as", "kim")
	if accepts := sent(); !slices.Contains(accepts, false) || slices.Contains(accepts, true) {
		s.t.Errorf("on a node's word that the winner denies the call, reject signs the confirmations %v", accepts)
	}
	everybody("reject "+id, "confirm the winner")
	wantWords(s.t, ended(77), "risky", `the verdict is "deny"`)

	for line, exit := range map[string]int{"approve ": 0, "reject ": 77} {
		id, ended = s.held(rule)
		everybody("approve "+id, "Recorded")
		everybody("reject "+id, "reject the winner")
		s.ok("inbox", "--wait", "1m", "--as", "ned")
		s.answer("ned", line+id, "Recorded")
		ended(exit)
	}
}

// recordingProxy passes requests on to a node. accepts lists what each confirmation among them has said.
func recordingProxy(t *testing.T, node string) (address string, accepts func() []bool) {
	var mu sync.Mutex
	var said []bool
	forward := httputil.NewSingleHostReverseProxy(must(url.Parse(node)))
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := must(io.ReadAll(r.Body))
		var call struct {
			Method string
			Params struct{ Body struct{ Accept bool } }
		}
		if json.Unmarshal(body, &call); call.Method == "deliberatic.confirm" {
			mu.Lock()
			said = append(said, call.Params.Body.Accept)
			mu.Unlock()
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL, func() []bool {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(said)
	}
}

func (s approvers) otherRequests() {
	s.refused("kim", "approve bot/none", machine.CodeNotFound)
	s.refused("kim", "reject "+r1, machine.CodeNotFound)
	wantWords(s.t, s.fails(cli.ExitRefused, machine.CodeNotFound, "approve", r1), "no change")

	s.ok("agora", "propose", "--id", "deploy-2", "--action", "{}", "--voters", "kim,operator", "--approvals", "2", "--as", "bot")
	s.refused("kim", "approve bot/deploy", machine.CodeNotFound) // a chosen name is never completed
	s.refused("kim", "approve deploy-2", machine.CodeNotFound)
	s.says(cli.ExitUsage, "add --yes", "approve bot/deploy-2") // the script of an operator
	s.answer("operator", "approve bot/deploy-2", "1 of 2")
	s.refused("operator", "reject deploy-2", decidecmd.CodeAlreadyAnswered) // anybody's round can have that name

	s.ok("agora", "propose", "--id", "vetoed", "--action", "{}", "--voters", "kim,lee", "--vetoers", "kim", "--approvals", "1", "--as", "bot")
	_, _, note := s.run("reject", "bot/vetoed", "--yes", "--as", "kim")
	wantWords(s.t, note, "`deliberd agora veto`")
	s.refused("kim", "reject --reason never bot/vetoed", decidecmd.CodeAlreadyAnswered)

	s.ok("agora", "propose", "--id", "gone", "--action", "{}", "--voters", "kim", "--vetoers", "bot", "--approvals", "1", "--as", "bot")
	s.ok("agora", "veto", "bot/gone", "--reason", "no longer needed", "--as", "bot")
	wantWords(s.t, s.fails(cli.ExitRefused, decidecmd.CodeAlreadyEnded, "approve", "bot/gone", "--as", "kim"), "withdrawn by bot")

	const record = "domain: acme.deploy\nrule: {groups: [{need: 2, members: [kim, lee]}], reason: true}\n"
	s.ok("domain", "set", s.write("first.yaml", record), "--yes")
	s.ok("agent", "grant", "bot", "acme.deploy", "--authority", "0", "--trust", "0")
	s.ok("agora", "propose", "--id", "ruled", "--action", "{}", "--domain", "acme.deploy", "--approvals", "1", "--as", "bot")
	s.fails(cli.ExitUsage, "usage", "approve", "bot/ruled", "--yes", "--as", "kim")
	s.answer("kim", "approve --reason tested bot/ruled", "1 of 2 approvals; it needs 1 yes: 1 of lee")
	s.answer("lee", "approve --reason tested bot/ruled", "is approved by kim, lee")

	s.ok("domain", "set", s.write("next.yaml", record+"readers: members\n"), "--yes")
	change := s.ok("inbox", "--field", "asks.0.subject", "--as", "lee")
	s.answer("kim", "approve "+change[:12], "still waits for lee")
	s.answer("lee", "approve "+change, "is now the record of acme.deploy")

	round := printedULID.FindString(s.ok("round", "open", "Which?", "--participants", "kim,lee,mia", "--as", "bot"))
	s.refused("kim", "approve "+round, decidecmd.CodeNotYesOrNo)
	s.ok("round", "position", round, "--answer", "delete", "--evidence", "type=latency,value=0.9,width=0.1", "--final", "--as", "lee")
	s.ok("round", "position", round, "--answer", "allow", "--evidence", "type=latency,value=0.1,width=0.9", "--final", "--as", "mia")
	s.ok("round", "resolve", round, "--as", "kim")
	wantWords(s.t, s.ok("inbox", "--field", "asks", "--as", "kim"), "deliberatic.confirm")
	s.refused("kim", "reject "+round, decidecmd.CodeNotYesOrNo) // it would confirm "delete"
}

func TestACallAndAChangeOfTheClusterAreNeverConfused(t *testing.T) {
	s := newStage(t)
	call := r1[:25] + "Z"
	s.answers["membership.changes"] = membership.ChangesAnswer{Changes: []membership.Change{{Change: r1, What: "remove"}}}
	s.b.Ask("ada", machine.Ask{Ask: "review", Kind: "acp.resolve", Subject: call, Schema: []byte(`{}`)})
	s.last = machine.Action{}
	for _, verb := range []string{"approve", "reject"} {
		wantWords(t, s.fails(cli.ExitRefused, shortid.CodeAmbiguous, verb, r1[:10], "--yes"), r1, call)
	}
	s.actsAs(machine.Operator)
	for _, query := range []string{"acp.get", "deliberatic.get", "agora.get"} {
		s.answers[query] = machine.Refuse(machine.CodeNotFound, "", "no such decision")
	}
	s.fails(cli.ExitUsage, "usage", "reject", r1, "--dry-run")
	s.fails(cli.ExitUsage, "usage", "approve", r1, "--call", "{}")
	s.fails(cli.ExitUsage, "usage", "approve", r1, "--yes")
	s.fails(cli.ExitUsage, "usage", "approve", r1, "--yes", "--unsigned")
	if s.last.Kind != "" {
		t.Fatalf("%s was sent", s.last.Kind)
	}
	s.answers["membership.reject"] = membership.Rejected{What: "remove", Ended: true}
	wantWords(t, s.ok("reject", r1[18:]), "rejected remove", "has ended")
	if s.ok("approve", r1[18:]); s.last.Kind != "membership.approve" {
		t.Errorf("the change's own short ID sends %q", s.last.Kind)
	}

	s.last = machine.Action{}
	s.b.Ask("ada", machine.Ask{Ask: "review", Kind: "acp.resolve", Subject: r1, From: "bob", Schema: []byte(`{}`)})
	s.answers["acp.get"] = acp.View{}
	if s.ok("approve", r1, "--yes"); s.last.Kind != "acp.resolve" {
		t.Errorf("with --yes, the ID of both sends %q", s.last.Kind)
	}

	for _, id := range []string{r1, r1[:10]} { // an operator's script, whatever IDs the requesters have chosen
		s.last = machine.Action{}
		if s.ok("approve", id); s.last.Kind != "membership.approve" {
			t.Errorf("a script's approve %s sends %q", id, s.last.Kind)
		}
	}

	s.actsAs(machine.Human)
	wantWords(t, s.ok("approve", r1, "--dry-run", "--field", "kind"), "acp.resolve") // no operator can shadow a person's request
}

func TestAnOperatorsRequestThatIsOnlyInTheInboxIsNoChange(t *testing.T) {
	s := newStage(t)
	s.actsAs(machine.Operator)
	s.answers["agora.get"] = machine.Refuse(machine.CodeNotFound, "", "no such decision")
	s.b.Ask("ada", machine.Ask{Ask: "amend", Kind: "deliberatic.amend", Subject: "constitution", Schema: []byte(`{}`)})
	s.fails(cli.ExitRefused, decidecmd.CodeNotYesOrNo, "approve", "constitution")
}

func (s *stage) actsAs(kind machine.PrincipalKind) {
	s.answers["registry.get"] = registry.View{Principal: machine.Principal{ID: "ada", Kind: kind}}
}

func TestWithoutATerminalARequestIsShownAndNeedsYes(t *testing.T) {
	s := newStage(t)
	s.actsAs(machine.Human)
	s.b.Ask("ada", machine.Ask{Ask: "review", Kind: "acp.resolve", Subject: r1, Schema: []byte(`{}`)})
	s.answers["acp.get"], s.last = map[string]any{"payload": map[string]any{"wipe": "disk"}}, machine.Action{}
	for _, verb := range []string{"approve", "reject"} {
		exit, _, shown := s.run(verb, r1)
		if exit != cli.ExitUsage || s.last.Kind != "" {
			t.Errorf("%s exits with %d, and sends %q", verb, exit, s.last.Kind)
		}
		wantWords(t, shown, `wipe: "disk"`, "add --yes")
	}
}

func TestApproveSignsTheCallThatItShows(t *testing.T) {
	s := newStage(t)
	harmless := &machine.ToolCall{Server: "files", Tool: "read", Summary: "files: read"}
	s.b.Ask("ada", machine.Ask{Ask: "vote", Kind: "agora.vote", Subject: "bob/" + r1, Call: harmless, Schema: []byte(`{}`)})
	s.answers["registry.get"] = registry.View{Principal: machine.Principal{ID: "ada", Kind: machine.Human}}
	s.answers["agora.get"] = map[string]any{"proposal": map[string]any{"action": map[string]any{"wipe": "disk"}}}
	s.answers["agora.vote"] = agora.Result{}
	_, _, shown := s.run("approve", "bob/"+r1, "--yes")
	if wantWords(t, shown, `wipe: "disk"`); strings.Contains(shown, "files") {
		t.Errorf("the row's own call is shown:\n%s", shown)
	}
	approved := string(s.last.Body)
	if s.ok("agora", "vote", "bob/"+r1, "yes", "--call", `{"wipe":"disk"}`); approved != string(s.last.Body) {
		t.Errorf("approve sends %s, want %s", approved, s.last.Body)
	}
}
