package integration

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/api/mcp/protocols"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/merkle"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "4")                                                                              // each test waits for an election
	goleak.VerifyTestMain(m, goleak.IgnoreCurrent(), goleak.IgnoreAnyFunction("os/signal.NotifyContext.func1")) // the fuzzer's
}

var (
	must = mcptest.Must
	f    = fmt.Sprintf
)

const strong = `"evidence":[{"type":"performance","value":0.9,"confidence":0.2}]`

func start(t *testing.T) *mcptest.Lab {
	t.Parallel()
	return mcptest.Start(t)
}

func stdio(t testing.TB, c *client.Client) sdk.Transport {
	return mcptest.Stdio(t, mcp.New(mcp.Config{Toolsets: protocols.Toolsets()}), &mcp.Participant{Credential: c.Me().ID, Client: c})
}

// agents are ada, ben and cyd, each connected in another way.
func agents(t *testing.T, l *mcptest.Lab) (ada, ben, cyd *mcptest.Session) {
	return mcptest.Connect(t, l.HTTP("ada"), mcptest.Stateless, nil), mcptest.Connect(t, l.HTTP("ben"), "2025-06-18", nil),
		mcptest.Connect(t, stdio(t, l.As("cyd")), "2024-11-05", nil)
}

// intercepted is a participant whose requests to the node go through a function.
func intercepted(t *testing.T, l *mcptest.Lab, who string, by roundTrip) *mcptest.Session {
	c, err := client.New(l.URLs(), client.As(l.Cast[who]), client.WithHTTP(&http.Client{Transport: by}))
	must(t, err)
	return mcptest.Connect(t, stdio(t, c), mcptest.Stateless, nil)
}

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func has(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func is(t *testing.T, a mcptest.Answer, path, want string) {
	t.Helper()
	if got := a.At(path); got != want {
		t.Errorf("%s is %s, want %s, in:\n%s", path, got, want, a.Text())
	}
}

// answer calls the tool of an ask with the ask's arguments and further ones.
func answer(s *mcptest.Session, asked mcptest.Answer, ask int, more string) mcptest.Answer {
	return s.Call(asked.At(f("asks.%d.tool", ask)), strings.TrimSuffix(asked.At(f("asks.%d.arguments", ask)), "}")+more+"}")
}

// waits calls a tool that has no reason to answer before its wait is over.
func waits(t *testing.T, s *mcptest.Session, tool, arguments string) mcptest.Answer {
	t.Helper()
	began := time.Now()
	a := s.Call(tool, `{"wait_ms":400,`+arguments+`}`)
	if took := time.Since(began); took < 400*time.Millisecond {
		t.Errorf("%s answers after %v", tool, took)
	}
	return a
}

func fits(t *testing.T, schema any, a mcptest.Answer) {
	t.Helper()
	c := jsonschema.NewCompiler()
	must(t, c.AddResource("urn:out", schema))
	must(t, c.MustCompile("urn:out").Validate(a.StructuredContent))
}

func TestAgentsFollowTheirAsksToAVerdict(t *testing.T) {
	ada, ben, cyd := agents(t, start(t))
	tools := ada.Tools()
	round := ada.Call("deliberatic_open_round", `{"title":"Which pump?","participants":["ada","ben","cyd"],"windows":{"confirm_ms":400000}}`).At("round")
	get := f(`{"round":%q,"wait_ms":50000}`, round)
	is(t, ada.Call("deliberatic_get", get), "round.windows", `{"collect_ms":300000,"confirm_ms":400000,"evidence_ms":300000,"review_ms":86400000}`)

	answer(ada, ada.Call("agent_inbox", `{}`), 0, `,"answer":"pump <A>",`+strong)
	has(t, waits(t, ada, "deliberatic_get", f(`"round":%q`, round)).Text(), "Not all have spoken")
	waits(t, ada, "agent_inbox", f(`"version":%q`, ada.Call("agent_inbox", `{}`).At("version")))
	has(t, ben.Fails("same_answer", "deliberatic_submit_position", f(`{"round":%q,"answer":"pump <A>"}`, round)).Text(), "deliberatic_support", "support: 0")
	weak := answer(ben, ben.Call("agent_inbox", `{}`), 0, `,"answer":"pump B"`)
	has(t, weak.At("note"), "deliberatic_add_evidence")
	cyd.Call("deliberatic_challenge", f(`{"round":%q,"target":%q,"final":true,%s}`, round, weak.At("argument"), strong))
	has(t, ada.Call("deliberatic_get", get).Text(), "It is your turn")
	is(t, answer(cyd, cyd.Call("deliberatic_get", get), 0, ""), "phase", "fast")

	asked := ada.Call("deliberatic_get", get)
	is(t, asked, "asks.0.arguments.outcome_hash", asked.At("state.outcome.hash"))
	answer(ada, asked, 0, `,"accept":true`)
	last := answer(cyd, cyd.Call("agent_inbox", `{}`), 0, `,"accept":true`)
	has(t, last.Text(), "the position of ada won, on the fast path", `answer: "pump <A>"`)
	if attested := last.At("finality") == "attested"; attested != (last.Meta["deliberd/proof"] != nil) {
		t.Errorf("attested: %v, but _meta is %v", attested, last.Meta)
	}
	fits(t, tools["deliberatic_confirm"].OutputSchema, last)
	fits(t, tools["deliberatic_done"].OutputSchema, ben.Fails("round_closed", "deliberatic_done", f(`{"round":%q}`, round)))

	is(t, ben.Call("deliberatic_query_evidence", `{"agent":"ben"}`), "rounds.0.round", round)
	ben.Fails("malformed", "deliberatic_query_evidence", f(`{"round":%q,"agent":"ben"}`, round))
	export, err := canon.Canonicalize([]byte(ben.Call("deliberatic_query_evidence", f(`{"round":%q}`, round)).At("evidence")))
	must(t, err)
	chain, _, err := merkle.Cut(export)
	must(t, err)
	is(t, last, "verdict.evidence_root", chain.Root().String())

	for name, arguments := range map[string]string{
		"deliberatic_get": get, "deliberatic_explain": f(`{"round":%q}`, round), "deliberatic_query_evidence": f(`{"round":%q}`, round),
		"deliberatic_get_reputation": `{"agent":"ada"}`, "deliberatic_history": `{"agent":"ada"}`, "deliberatic_leaders": `{}`, "deliberatic_list": `{}`,
		"deliberatic_dissents": `{}`, "deliberatic_constitution": `{}`, "agent_whoami": `{}`, "agent_inbox": `{}`, "registry_list": `{}`, "acp_list": `{}`, "agora_list": `{}`,
	} {
		fits(t, tools[name].OutputSchema, ben.Call(name, arguments))
	}
}

func TestACloseRoundIsFollowedThroughTheConflictPath(t *testing.T) {
	ada, ben, _ := agents(t, start(t))
	round := ada.Call("deliberatic_open_round", `{"title":"Where?","participants":["ada","ben"],"minimum":2}`).At("round")
	get := f(`{"round":%q,"wait_ms":50000}`, round)
	answer(ada, ada.Call("deliberatic_get", get), 0, `,"answer":"north","final":true,`+strong)
	answer(ben, ben.Call("deliberatic_get", get), 0, `,"answer":"south","final":true,`+strong)
	for _, s := range []*mcptest.Session{ada, ben} {
		has(t, s.Call("deliberatic_get", get).Text(), "tool: deliberatic_add_evidence", "deliberatic_done")
		s.Call("deliberatic_done", f(`{"round":%q}`, round))
	}
	is(t, ada.Call("deliberatic_get", get), "verdict.path", "conflict")
}

const proposal = `{"type":"proposal","domain":"ops.deploy","payload":{"service":"checkout"},"quorum":1}`

func TestAWaitHearsADecisionThatFallsJustBeforeItListens(t *testing.T) {
	l := start(t)
	_, ben, _ := agents(t, l)
	var once sync.Once
	var listening *http.Request
	ada := intercepted(t, l, "ada", func(r *http.Request) (*http.Response, error) {
		if r.URL.Path == "/events" {
			once.Do(func() {
				listening = r
				has(t, answer(ben, ben.Call("agent_inbox", `{"wait_ms":50000}`), 0, `,"response_type":"endorse","confidence":0.9`).Text(), "It has ended: approved")
			})
		}
		return mcptest.NewHTTP().Transport.RoundTrip(r)
	})
	id := ada.Call("acp_submit", proposal).At("proposal_id")
	ben.Call("acp_submit", proposal) // what ada is asked elsewhere does not end her wait
	has(t, ada.Call("acp_get", f(`{"proposal_id":%q}`, id)).Text(), "asked nothing now")
	ada.Fails("out_of_range", "acp_get", f(`{"proposal_id":%q,"wait_ms":50001}`, id))
	ada.Fails("malformed", "acp_get", f(`{"proposal_id":%q,"wait":1}`, id))
	has(t, ada.Call("acp_get", f(`{"proposal_id":%q,"wait_ms":50000}`, id)).Text(), "It has ended: approved")
	has(t, listening.Context().Err().Error(), "canceled") // and not at its deadline

	id = ada.Call("acp_submit", strings.Replace(proposal, "{", `{"expires_in_ms":1,`, 1)).At("proposal_id")
	has(t, ada.Call("acp_get", f(`{"proposal_id":%q,"wait_ms":50000}`, id)).Text(), "It has ended", "status: expired")
}

func TestTheInboxIsPagedAndClassifiedPayloadsStayHidden(t *testing.T) {
	l := start(t)
	ada, ben, _ := agents(t, l)
	_, err := l.As("operator").Do(t.Context(), "acp.configure", json.RawMessage(`{"clearances":[{"principal":"ada","level":1}]}`))
	must(t, err)
	id := ada.Call("acp_submit", `{"type":"proposal","domain":"ops","payload":{"code":"hunter2"},"quorum":1,"classification":1}`).At("proposal_id")
	ada.Call("acp_submit", proposal)
	ada.Call("acp_submit", proposal)
	has(t, ben.Call("agent_inbox", `{"limit":1}`).Text(), "You are ben", "1 of 2")
	has(t, ada.Call("acp_get", f(`{"proposal_id":%q}`, id)).Text(), "hunter2")
	if text, _ := json.Marshal(ben.Call("acp_get", f(`{"proposal_id":%q}`, id))); bytes.Contains(text, []byte("hunter2")) {
		t.Errorf("ben reads %s", text)
	}
}

func TestErrorsSayWhatToDo(t *testing.T) {
	l := start(t)
	ada, _, _ := agents(t, l)
	has(t, ada.Fails("no_grant", "acp_submit", strings.Replace(proposal, "ops", "risk", 1)).Text(), "`deliberd agent grant`")
	has(t, ada.Fails("not_found", "deliberatic_get_reputation", `{"agent":"nobody"}`).Text(), "registry_list")
	has(t, ada.Fails("not_authorized", "acp_resolve", `{}`).Text(), "humans")
	for _, arguments := range []string{`[]`, `"x"`, `{"title":"a","title":"b","domain":"ops"}`, `{"title":"a"}`, `{"title":"a","domain":"ops","agent":"ben"}`} {
		ada.Fails("malformed", "deliberatic_open_round", arguments)
	}
	ada.Fails("malformed", "deliberatic_list", `{"stale":true}`)
	is(t, ada.Call("deliberatic_list", `null`), "rounds", "[]")

	cutOff := intercepted(t, l, "ada", func(r *http.Request) (*http.Response, error) {
		if r.Header.Get("Authorization") == "" { // a write
			return nil, http.ErrAbortHandler
		}
		return mcptest.NewHTTP().Transport.RoundTrip(r)
	})
	has(t, cutOff.Fails("unreachable", "acp_submit", proposal).Text(), "may have taken effect", "acp_list", "action_id")
}

func TestEachKindOfPrincipalIsListedItsOwnTools(t *testing.T) {
	l := start(t)
	for who, want := range map[string]string{"ada": "deliberatic_confirm", "kim": "deliberatic_confirm acp_resolve deliberatic_review", "operator": "deliberatic_review deliberatic_ratify"} {
		s := mcptest.Connect(t, stdio(t, l.As(who)), mcptest.Stateless, nil)
		is(t, s.Call("agent_whoami", `{}`), "id", who) // the listing need not wait for the node now
		tools := s.Tools()
		for name := range strings.FieldsSeq("deliberatic_confirm acp_resolve deliberatic_review deliberatic_ratify") {
			if listed := tools[name] != nil; listed != strings.Contains(want, name) {
				t.Errorf("%s is listed for %s: %v", name, who, listed)
			}
		}
	}
	guest := mcptest.Connect(t, l.HTTP("guest"), mcptest.Stateless, nil)
	guest.Fails("no_principal", "agent_inbox", `{}`)
	if guest.Tools()["agent_inbox"] != nil || strings.Contains(guest.InitializeResult().Instructions, "agent_inbox") {
		t.Error("a token without an account is told of agent_inbox")
	}
}

func TestToolsSuitLanguageModelsAndAreListedWithoutANode(t *testing.T) {
	me, err := client.NewIdentity("ada")
	must(t, err)
	down := roundTrip(func(*http.Request) (*http.Response, error) { return nil, http.ErrServerClosed })
	c, err := client.New([]string{"http://localhost"}, client.As(me), client.WithHTTP(&http.Client{Transport: down}))
	must(t, err)
	s := mcptest.Connect(t, stdio(t, c), mcptest.Stateful, nil)
	tools := s.Tools()
	has(t, s.Fails("unreachable", "acp_submit", proposal).Text(), "start the node")

	said := s.InitializeResult().Instructions + " deliberatic_open_round deliberatic_submit_position deliberatic_challenge deliberatic_resolve " +
		"deliberatic_query_evidence deliberatic_get_reputation deliberatic_amend_constitution "
	for name, tool := range tools {
		in := tool.InputSchema.(map[string]any)
		if !regexp.MustCompile(`^[a-z_]{1,40}$`).MatchString(name) || in["allOf"] != nil || in["anyOf"] != nil || in["not"] != nil || in["properties"] == nil || in["additionalProperties"] != false {
			t.Errorf("%s takes %v", name, in)
		}
		said += fmt.Sprint(tool.Description, in)
	}
	for _, name := range regexp.MustCompile(`\b(deliberatic|acp|agora|agent|registry)[._][a-z_]+`).FindAllString(said, -1) {
		if tools[name] == nil {
			t.Errorf("a model is told of %s, which is no tool", name)
		}
	}
	has(t, tools["agora_propose"].Description, "Do not give both voters and domain.", "Give voters or domain.")
	has(t, fmt.Sprint(tools["deliberatic_open_round"].InputSchema), "confirmations; 300000 by default")
	if tools["agora_vote"].Annotations.ReadOnlyHint || !tools["agora_get"].Annotations.ReadOnlyHint || tools["deliberatic_certify"] != nil {
		t.Error("the hints are wrong, or a node's action is a tool")
	}
}

func TestCallsInTheShapeOfAgorasReferenceAreUnderstood(t *testing.T) {
	l := start(t)
	_, ben, cyd := agents(t, l)
	ada := intercepted(t, l, "ada", func(r *http.Request) (*http.Response, error) { // she reads one round a page
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(bytes.Replace(body, []byte(`"limit":500`), []byte(`"limit":  1`), 1)))
		return mcptest.NewHTTP().Transport.RoundTrip(r)
	})
	const propose = `{"id":%q,"proposerId":%q,"action":{"do":"x"},"voters":["ada","ben"],"quorum":{"type":"count","value":2},"vetoers":["cyd"],"weights":{"ben":%v},"timeoutMs":600000,"createdAt":1800000000000}`
	const vote = `{"roundId":%q,"agentId":%q,"choice":%q,"reason":"why not","castAt":1800000000500}`
	ada.Fails("not_authorized", "agora.propose", f(propose, "r7", "ben", 3))
	ada.Fails("malformed", "agora.propose", f(propose, "r7", "ada", 2.5))
	has(t, ada.Call("agora.propose", f(propose, "r7", "ada", 3)).Text(), `{"acknowledged":true}`)
	ada.Fails("not_authorized", "agora.vote", f(vote, "r7", "ben", "no"))
	ada.Fails("not_found", "agora.vote", f(vote, "7", "ada", "no"))
	ada.Fails("malformed", "agora.vote", `{}`)
	is(t, ada.Call("agora.vote", f(vote, "r7", "ada", "no")), "acknowledged", "true")
	is(t, ben.Call("agora.vote", f(vote, "r7", "ben", "yes")), "outcome", "approved")
	has(t, cyd.Call("agora_get", `{"roundId":"ada/r7"}`).Text(), "It has ended: approved", `"why not"`, "timeoutMs: 600000")

	ben.Call("agora.propose", f(propose, "ben/r7", "ben", 1))
	ada.Fails("ambiguous_round", "agora.vote", f(vote, "r7", "ada", "yes"))
	is(t, cyd.Call("agora.veto", `{"roundId":"ben/r7","agentId":"cyd","reason":"no backup","castAt":1}`), "veto.reason", "no backup")
}
