package main

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/reputation"
)

// stage is a shell before a node in memory that takes the real machines'
// kinds, checks every body against its kind's schema, and answers what the
// test tells it to.
type stage struct {
	*shell
	b       *apitest.Backend
	answers map[string]any // by kind or query
	last    machine.Action // submitted last
	params  json.RawMessage
}

var machines = standard.Machines()

func newStage(t *testing.T) *stage {
	s := &stage{shell: newShell(t), b: apitest.New(), answers: map[string]any{}}
	schemas := map[string]json.RawMessage{}
	for _, m := range machines {
		s.b.Actions = append(s.b.Actions, m.Kinds()...)
		s.b.Reads = append(s.b.Reads, m.Queries()...)
	}
	for _, k := range s.b.Actions {
		schemas[k.Name] = k.Schema
	}
	for _, q := range s.b.Reads {
		schemas[q.Name] = q.Schema
	}
	s.b.OnSubmit = func(a machine.Action) (any, error) {
		fitsSchema(t, a.Kind, schemas[a.Kind], a.Body)
		s.last = a
		return s.answers[a.Kind], nil
	}
	s.b.OnQuery = func(name, _ string, params json.RawMessage, _ bool) (any, error) {
		fitsSchema(t, name, schemas[name], params)
		if name != string(registry.QueryDomains) { // commands ask this besides their own query, to mark ignored grants
			s.params = params
		}
		if err, ok := s.answers[name].(error); ok {
			return nil, err
		}
		return s.answers[name], nil
	}
	l, err := door.Listen(door.Config{Addr: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- door.Serve(ctx, l, s.b, apitest.Cluster, nil) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Setenv("DELIBERD_NODE", l.URL())
	t.Setenv("DELIBERD_AS", "ada")
	for _, id := range []string{"ada", "bob"} {
		s.ok("agent", "new", id)
		me, err := client.ReadIdentity("keys/" + id + ".json")
		if err != nil {
			t.Fatal(err)
		}
		s.b.Register(id, me.Key().Public())
	}
	return s
}

func fitsSchema(t *testing.T, name string, schema, value json.RawMessage) {
	t.Helper()
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(schema))
	if err == nil {
		err = c.AddResource("urn:"+name, doc)
	}
	if err != nil {
		t.Errorf("schema of %s: %v", name, err)
		return
	}
	compiled, err := c.Compile("urn:" + name)
	if err != nil {
		t.Errorf("schema of %s: %v", name, err)
		return
	}
	in, err := jsonschema.UnmarshalJSON(bytes.NewReader(value))
	if err == nil {
		err = compiled.Validate(in)
	}
	if err != nil {
		t.Errorf("%s %s: %v", name, value, err)
	}
}

const (
	r1 = "01JD0000000000000000000001" // a round or proposal
	a1 = "01JD000000000000000000000A" // arguments
	a2 = "01JD000000000000000000000B"
	n1 = "12D3KooWGjMCwkHzAvXwCMUNdF1mLzSWbBrXkFF3ufCNRCyrCAAS"
)

func TestEveryWriteSendsTheBodyItsKindAsksFor(t *testing.T) {
	s := newStage(t)
	s.answers["membership.changes"] = membership.ChangesAnswer{Changes: []membership.Change{{Change: r1}}}
	s.actsAs(machine.Operator)
	stands := deliberatic.Answer{Round: r1, Phase: deliberatic.PhaseCollecting}
	for _, k := range s.b.Actions {
		switch {
		case strings.HasPrefix(k.Name, "deliberatic."):
			s.answers[k.Name] = stands
		case strings.HasPrefix(k.Name, "acp."):
			s.answers[k.Name] = acp.Result{ProposalID: r1, Status: acp.Pending, Responses: 1}
		case strings.HasPrefix(k.Name, "agora."):
			s.answers[k.Name] = agora.Result{Origin: agora.Origin{RoundID: "ada/deploy-42", ProposerID: "ada"}, Status: agora.Pending}
		default:
			s.answers[k.Name] = map[string]any{}
		}
	}
	s.answers[string(acp.KindConfigure)] = acp.Config{Hypotheses: "auto"}
	s.answers["deliberatic.constitution"] = deliberatic.ConstitutionView{Vote: &deliberatic.Ballot{ReformVote: deliberatic.ReformVote{Version: 2}, Texts: []deliberatic.Proposal{{Author: "bob", Charter: deliberatic.Charter{Hash: strings.Repeat("a", 64)}}}}}
	s.answers["deliberatic.get"] = deliberatic.View{Round: &deliberatic.Round{}, State: &deliberatic.State{Outcome: &deliberatic.Outcome{Winner: a1, Hash: strings.Repeat("a", 64)}}}
	ev := "type=performance,value=0.9,width=0.2,at=2026-01-15T00:00:00Z"
	evJSON := `"evidence":[{"confidence":0.2,"timestamp":"2026-01-15T00:00:00Z","type":"performance","value":0.9}]`
	s.write("why.md", "Because <it> holds.")
	s.write("law.yaml", "name: x\nversion: 1\n")
	for _, c := range []struct{ line, kind, body string }{
		{"agent revoke bob --reason gone", "registry.revoke", `{"id":"bob","reason":"gone"}`},
		{"agent grant bob risk.* --authority 0.90 --trust 1", "registry.grant", `{"authority":"0.90","pattern":"risk.*","principal":"bob","trust":"1"}`},
		{"agent ungrant bob risk.*", "registry.ungrant", `{"pattern":"risk.*","principal":"bob"}`},
		{"agent quota bob --default", "registry.quota", `{"principal":"bob"}`},
		{"agent quota bob --actions 60 --bytes 4194304 --open 5", "registry.quota", `{"principal":"bob","quota":{"actions_per_hour":60,"bytes_per_hour":4194304,"open":5}}`},
		{"webhook add https://a.example/x --types acp.*,agora.voted --subject " + r1 + " --ordered --after 0", "webhook.add", `{"after":0,"subject":"` + r1 + `","types":["acp.*","agora.voted"],"url":"https://a.example/x","wait":"ordered"}`},
		{"webhook add https://a.example/x --pulse", "webhook.add", `{"form":"pulse","url":"https://a.example/x"}`},
		{"webhook resume " + r1, "webhook.resume", `{"webhook":"` + r1 + `"}`},
		{"webhook resume " + r1 + " --after 7", "webhook.resume", `{"after":7,"webhook":"` + r1 + `"}`},
		{"webhook remove " + r1, "webhook.remove", `{"webhook":"` + r1 + `"}`},
		{"approve " + r1, "membership.approve", `{"change":"` + r1 + `"}`},
		{"remove " + n1, "membership.remove", `{"node":"` + n1 + `"}`},
		{`acp submit --domain risk.credit --payload {"loan":17} --quorum 2 --expires-in 5m`, "acp.submit", `{"domain":"risk.credit","expires_in_ms":300000,"payload":{"loan":17},"quorum":2,"type":"proposal"}`},
		{`acp submit --domain a --payload {} --weighted 1.50`, "acp.submit", `{"domain":"a","payload":{},"quorum_policy":{"threshold":1.5,"type":"weighted"},"type":"proposal"}`},
		{`acp submit --domain a --payload {} --unanimous --expires-at 2026-01-15T00:00:00Z --escalate-policy p`, "acp.submit", `{"domain":"a","escalate_policy":"p","expires_at":"2026-01-15T00:00:00Z","payload":{},"quorum_policy":{"type":"unanimous"},"type":"proposal"}`},
		{`acp submit --domain a --payload {} --type observation`, "acp.submit", `{"domain":"a","payload":{},"type":"observation"}`},
		{"acp respond " + r1 + " endorse --confidence 0.85", "acp.respond", `{"confidence":0.85,"proposal_id":"` + r1 + `","response_type":"endorse"}`},
		{"acp respond " + r1 + " challenge --confidence 1 --authority 0.5 --trust 0.25 --reason no", "acp.respond", `{"confidence":1,"domain_authority":0.5,"proposal_id":"` + r1 + `","reason":"no","response_type":"challenge","trust_score":0.25}`},
		{"acp escalate " + r1 + " --note look --responsible on-call --policy p", "acp.escalate", `{"note":"look","policy":"p","proposal_id":"` + r1 + `","responsible":"on-call"}`},
		{"acp resolve " + r1 + " approve --note ok", "acp.resolve", `{"note":"ok","outcome":"approved","proposal_id":"` + r1 + `"}`},
		{"acp resolve " + r1 + " rejected", "acp.resolve", `{"outcome":"rejected","proposal_id":"` + r1 + `"}`},
		{`acp submit --domain a --payload {} --quorum 1 --classification 2`, "acp.submit", `{"classification":2,"domain":"a","payload":{},"quorum":1,"type":"proposal"}`},
		{"acp submit --domain a --payload {} --quorum 1 --responsible sre --requires agora:a/b=c --requires deliberatic:r=allow --requires bounce:r=" + strings.Repeat("a", 64), "acp.submit",
			`{"domain":"a","payload":{},"quorum":1,"requires":[{"id":"a/b=c","protocol":"agora"},{"answer":"allow","id":"r","protocol":"deliberatic"},{"document_sha256":"` + strings.Repeat("a", 64) + `","id":"r","protocol":"bounce"}],"responsible":"sre","type":"proposal"}`},
		{"acp configure --grace 2s --responsible sre=a.*:kim,did:x --responsible all=*", "acp.configure", `{"grace_ms":2000,"responsible":[{"domain":"a.*","humans":["kim","did:x"],"name":"sre"},{"domain":"*","name":"all"}]}`},
		{"acp configure --grace 0 --responsible=", "acp.configure", `{"grace_ms":0,"responsible":[]}`},
		{"acp configure", "acp.configure", `{}`},
		{"acp configure --hypotheses respond --escalate four=eyes=prod.* --escalate p=* --level public --level internal --clearance ada=1 --clearance bob= --kind-clearance human=0", "acp.configure",
			`{"clearances":[{"level":1,"principal":"ada"},{"principal":"bob"},{"kind":"human","level":0}],"escalate":[{"domain":"prod.*","policy":"four=eyes"},{"domain":"*","policy":"p"}],"hypotheses":"respond","levels":["public","internal"]}`},
		{"acp configure --escalate= --level=", "acp.configure", `{"escalate":[],"levels":[]}`},
		{`agora propose --id deploy-42 --action {"type":"deploy"} --voters ada,bob:3 --vetoers cyd --quorum 2/3 --deadline 1m --auto`, "agora.propose",
			`{"action":{"type":"deploy"},"autoEvaluate":true,"id":"deploy-42","quorum":{"type":"fraction","value":"2/3"},"timeoutMs":60000,"vetoers":["cyd"],"voters":["ada","bob"],"weights":{"bob":3}}`},
		{`agora propose --action {} --voters ada --quorum 1`, "agora.propose", `{"action":{},"quorum":{"type":"count","value":1},"voters":["ada"]}`},
		{`agora propose --action {} --domain deploy --quorum 0.75`, "agora.propose", `{"action":{},"domain":"deploy","quorum":{"type":"fraction","value":0.75}}`},
		{"agora vote ada/deploy-42 no --reason friday", "agora.vote", `{"choice":"no","reason":"friday","roundId":"ada/deploy-42"}`},
		{"agora veto ada/deploy-42 --reason backup", "agora.veto", `{"reason":"backup","roundId":"ada/deploy-42"}`},
		{"agora evaluate ada/deploy-42", "agora.evaluate", `{"roundId":"ada/deploy-42"}`},
		{"round open Pump? --participants ada,bob,cyd", "deliberatic.open", `{"participants":["ada","bob","cyd"],"title":"Pump?","windows":{"collect_ms":300000,"confirm_ms":300000,"evidence_ms":300000}}`},
		{`round open Pump? --question @why.md --evaluators ci --domain a.b --task {"x":1} --option yes --option 2 --rule supermajority --on-rejected human --reviewers eve --minimum 1 --tau 0.2 ` +
			`--gamma-plus 0.5 --gamma-minus 0.5 --empty-weight 0.1 --method rectified --weight-method discounted-gm --window 10s --collect 20s --review 1m`, "deliberatic.open",
			`{"domain":"a.b","empty_weight":0.1,"evaluators":["ci"],"gamma_minus":0.5,"gamma_plus":0.5,"method":"rectified","minimum":1,"on_rejected":"human","options":["yes",2],"question":"Because <it> holds.","reviewers":["eve"],` +
				`"rule":"supermajority","task":{"x":1},"tau":0.2,"title":"Pump?","weight_method":"discounted-gm","windows":{"collect_ms":20000,"confirm_ms":10000,"evidence_ms":10000,"review_ms":60000}}`},
		{"round position " + r1 + " --answer pump --text @why.md --facts {\"a\":true} --probability 0.8 --final --evidence " + ev, "deliberatic.position",
			`{"answer":"pump",` + evJSON + `,"facts":{"a":true},"final":true,"probability":0.8,"round":"` + r1 + `","text":"Because <it> holds."}`},
		{"round challenge " + r1 + " " + a1 + " --text no --evidence " + ev, "deliberatic.challenge", `{` + evJSON + `,"round":"` + r1 + `","target":"` + a1 + `","text":"no"}`},
		{"round support " + r1 + " " + a1 + " --final", "deliberatic.support", `{"final":true,"round":"` + r1 + `","target":"` + a1 + `"}`},
		{"round relate " + r1 + " " + a1 + " attack " + a2, "deliberatic.relate", `{"from":"` + a1 + `","relation":"attack","round":"` + r1 + `","to":"` + a2 + `"}`},
		{"round withdraw " + r1 + " " + a1 + " --final", "deliberatic.withdraw", `{"argument":"` + a1 + `","final":true,"round":"` + r1 + `"}`},
		{"round challenge " + r1 + " " + a1 + " --evidence type=resource,tokens=380,latency_ms=95,at=2026-01-15T00:00:00Z", "deliberatic.challenge",
			`{"evidence":[{"latency_ms":95,"timestamp":"2026-01-15T00:00:00Z","tokens":380,"type":"resource"}],"round":"` + r1 + `","target":"` + a1 + `"}`},
		{"round evidence " + r1 + " " + a1 + " --type performance --value 0.9 --width 0.2 --at 2026-01-15T00:00:00Z", "deliberatic.evidence", `{"argument":"` + a1 + `",` + evJSON + `,"round":"` + r1 + `"}`},
		{"round done " + r1, "deliberatic.done", `{"round":"` + r1 + `"}`},
		{"round resolve " + r1, "deliberatic.resolve", `{"round":"` + r1 + `"}`},
		{"round confirm " + r1, "deliberatic.confirm", `{"accept":true,"outcome_hash":"` + strings.Repeat("a", 64) + `","round":"` + r1 + `","winner":"` + a1 + `"}`},
		{"round confirm " + r1 + " --reject --winner " + a2, "deliberatic.confirm", `{"accept":false,"round":"` + r1 + `","winner":"` + a2 + `"}`},
		{"round review " + r1 + " --winner " + a1 + " --reason ok", "deliberatic.review", `{"reason":"ok","round":"` + r1 + `","winner":"` + a1 + `"}`},
		{"constitution ratify law.yaml", "deliberatic.ratify", `{"text":"name: x\nversion: 1\n"}`},
		{"constitution amend law.yaml", "deliberatic.amend", `{"text":"name: x\nversion: 1\n"}`},
		{"constitution vote bob", "deliberatic.vote", `{"hash":"` + strings.Repeat("a", 64) + `","version":2}`},
		{"constitution vote none", "deliberatic.vote", `{"version":2}`},
		{"round outcome " + r1 + " --result " + a1 + "=wrong --source tool --reference run-7", "deliberatic.outcome", `{"reference":"run-7","results":[{"position":"` + a1 + `","right":false}],"round":"` + r1 + `","source":"tool"}`},
		{"round outcome " + r1 + " --answer pump --vindicated bob", "deliberatic.outcome", `{"answer":"pump","round":"` + r1 + `","vindicated":["bob"]}`},
	} {
		s.last = machine.Action{}
		s.ok(strings.Fields(c.line)...)
		if s.last.Kind != c.kind || string(s.last.Body) != c.body || s.last.Actor != "ada" {
			t.Errorf("%s:\n%s %s\nwant\n%s %s", c.line, s.last.Kind, s.last.Body, c.kind, c.body)
		}
		var answer api.Answer
		if s.json(&answer, strings.Fields(c.line)...); answer.Finality != api.Ordered || answer.ActionID != s.last.ID {
			t.Errorf("%s: %+v", c.line, answer)
		}
	}
	s.ok("round", "confirm", r1, "--answer", "pump", "--standing", a1, "--for", "10m")
	if want := regexp.MustCompile(`^{"round":"` + r1 + `","standing":{"answers":\["pump"\],"expires_ms":\d{13},"winners":\["` + a1 + `"\]}}$`); !want.Match(s.last.Body) {
		t.Errorf("%s", s.last.Body)
	}
}

func TestWhatCannotBeSentIsWrongUsage(t *testing.T) {
	s := newStage(t)
	s.last = machine.Action{}
	for _, line := range []string{
		"acp submit --domain a", "acp submit --payload {}", "acp submit --domain a --payload nonsense --quorum 1", "acp submit --domain a --payload {}",
		"acp submit --domain a --payload {} --quorum 1 --unanimous", "acp submit --domain a --payload {} --weighted much",
		"acp submit --domain a --payload {} --weighted 1 --unanimous", "acp submit --domain a --payload {} --quorum 1 --expires-at soon",
		"acp configure --escalate prod", "acp configure --clearance ada", "acp configure --clearance =1", "acp configure --kind-clearance human=high",
		"acp respond " + r1 + " endorse", "acp respond " + r1 + " endorse --confidence high", "acp respond " + r1 + " endorse --confidence 80", "acp respond " + r1 + " endorse --confidence 1 --trust 1,000",
		"agora propose --voters ada --quorum 1", "agora propose --action {} --voters ada --quorum 0", "agora propose --action {} --voters ada --quorum 3/0",
		"agora propose --action {} --quorum 1", "agora propose --action {} --voters ada --domain deploy --quorum 1", "agora veto x", "agora dissents --round a --agent b",
		"agent grant bob x --authority 0.9", "agent revoke bob", "round position " + r1, "round evidence " + r1 + " " + a1, "round open x --tau 11", "round open x --task nonsense",
		"round position " + r1 + " --answer a --text @missing", "round confirm " + r1 + " --answer a --reject", "round outcome " + r1 + " --result " + a1, "agent inbox --wait 2m",
		"round review " + r1, "round review " + r1 + " --none --winner " + a1,
		"webhook add https://a.example --pulse --types deliberatic.decided",
	} {
		s.fails(cli.ExitUsage, "usage", strings.Fields(line)...)
	}
	if s.last.Kind != "" {
		t.Errorf("%s was sent", s.last.Kind)
	}
}

func TestARoundThatWaitsForItsEvaluationSaysSo(t *testing.T) {
	s := newStage(t)
	r := agora.Result{Origin: agora.Origin{RoundID: "ada/x", ProposerID: "ada"}, Status: agora.Pending}
	for _, r.Decidable = range []bool{false, true} {
		s.answers["agora.vote"] = r
		if out := s.ok("agora", "vote", "ada/x", "yes"); strings.Contains(out, "deliberd agora evaluate ada/x") != r.Decidable {
			t.Errorf("decidable %v: %s", r.Decidable, out)
		}
	}
}

func TestAnArgumentThatWeighsNothingIsToldSo(t *testing.T) {
	s := newStage(t)
	s.answers[string(deliberatic.KindChallenge)] = deliberatic.Answer{Round: r1, Argument: a1, Weight: new(int64), Note: "Use deliberatic.evidence.", Phase: deliberatic.PhaseCollecting}
	if out := s.ok("round", "challenge", r1, a2); !regexp.MustCompile("(?m)^weight +0$").MatchString(out) || !strings.Contains(out, "Use `deliberd round evidence`.") {
		t.Error(out)
	}
}

// A round without a verdict has a result like any other: nothing has failed.
func TestARoundWithoutAVerdictIsAResult(t *testing.T) {
	s := newStage(t)
	v := &deliberatic.Verdict{Round: r1, Status: deliberatic.PhaseNoVerdict, Reason: deliberatic.ReasonRejected}
	s.answers[string(deliberatic.KindConfirm)] = deliberatic.Answer{Round: r1, Phase: v.Status, Verdict: v}
	s.answers["deliberatic.get"] = deliberatic.View{Round: &deliberatic.Round{ID: r1}, State: &deliberatic.State{Phase: v.Status}, Verdict: v}
	for _, line := range []string{"round confirm " + r1 + " --reject --winner " + a1, "round show " + r1} {
		if out := s.ok(strings.Fields(line)...); !regexp.MustCompile("(?m)^reason +rejected$").MatchString(out) {
			t.Errorf("%s: %s", line, out)
		}
	}
	var answer struct {
		Result deliberatic.Answer
	}
	if s.json(&answer, "round", "confirm", r1, "--reject", "--winner", a1); answer.Result.Verdict == nil || answer.Result.Verdict.Reason != v.Reason {
		t.Errorf("%+v", answer)
	}
}

func TestARefusalOfTheClusterIsPrintedWithItsFix(t *testing.T) {
	s := newStage(t)
	s.b.OnSubmit = func(machine.Action) (any, error) {
		return nil, machine.Refuse("same_answer", "deliberd round support "+r1+" "+a1, "this answer has been given").With("position", a1)
	}
	golden(t, "refusal", s.fails(cli.ExitRefused, "same_answer", "round", "position", r1, "--answer", "pump"))
	_, _, errs := s.run("round", "position", r1, "--answer", "pump", "--json")
	golden(t, "refusal_json", errs)
}

func TestRegisteringPinsTheClusterInTheIdentity(t *testing.T) {
	s := newStage(t)
	s.answers["registry.register"] = map[string]any{}
	s.ok("agent", "new", "cyd")
	golden(t, "agent_register", s.ok("agent", "register", "cyd", "--kind", "human", "--name", "Cyd"))
	me, err := client.ReadIdentity("keys/cyd.json")
	if err != nil || me.Cluster != apitest.Cluster {
		t.Errorf("%+v %v", me, err)
	}
	var body registry.Register
	if err := json.Unmarshal(s.last.Body, &body); err != nil || body.JWK.X != me.PublicJWK().X || body.Kind != machine.Human {
		t.Errorf("%s %v", s.last.Body, err)
	}
	s.fails(cli.ExitUsage, "usage", "agent", "register", "dee", "--key", "keys/cyd.json")
	s.fails(cli.ExitRefused, "no_identity", "agent", "register", "dee")
}

func TestRotatingSurvivesAnInterruption(t *testing.T) {
	s := newStage(t)
	old, err := client.ReadIdentity("keys/ada.json")
	if err != nil {
		t.Fatal(err)
	}
	// The answer is lost: the new key waits beside the old one.
	s.b.OnSubmit = func(machine.Action) (any, error) { return nil, machine.Refuse("not_ready", "wait", "not now") }
	next, err := client.ReadIdentity("keys/ada.json.next")
	// On a busy machine a short time limit may pass before the command has made the key.
	for limit := 100 * time.Millisecond; err != nil && limit < time.Minute; limit *= 2 {
		s.run("agent", "rotate", "--timeout", limit.String())
		next, err = client.ReadIdentity("keys/ada.json.next")
	}
	if err != nil {
		t.Fatal(err)
	}
	// It had been accepted: the old key is revoked, the new one counts.
	s.b.Register("ada", next.Key().Public())
	s.b.OnSubmit = func(machine.Action) (any, error) {
		return nil, machine.Refuse(machine.CodeRevoked, "use an active key", "the key is not active")
	}
	s.answers["registry.get"] = registry.View{}
	golden(t, "agent_rotate", s.ok("agent", "rotate"))
	now, err := client.ReadIdentity("keys/ada.json")
	if err != nil || now.Key().KID() != next.Key().KID() || now.Key().KID() == old.Key().KID() {
		t.Errorf("%+v %v", now, err)
	}
	if _, err := client.ReadIdentity("keys/ada.json.next"); client.CodeOf(err) != client.CodeNoIdentity {
		t.Errorf("%v", err)
	}
}

func TestAnOperatorGivesSomebodyANewKey(t *testing.T) {
	s := newStage(t)
	s.answers["registry.rotate"] = registry.Rotated{}
	for _, id := range []string{"bob", "cyd"} { // cyd's file is lost
		before, _ := client.ReadIdentity("keys/" + id + ".json")
		s.ok("agent", "rotate", id)
		now, err := client.ReadIdentity("keys/" + id + ".json")
		if err != nil || now.ID != id || before != nil && now.Key().KID() == before.Key().KID() {
			t.Fatalf("%s: %+v, %v", id, now, err)
		}
		var body registry.Rotate
		if err := json.Unmarshal(s.last.Body, &body); err != nil || s.last.Actor != "ada" || body.ID != id || body.JWK.X != now.PublicJWK().X {
			t.Errorf("%s %s, %v", s.last.Actor, s.last.Body, err)
		}
	}
}

func TestInvitingPrintsOneLineWhoseSecretStaysHere(t *testing.T) {
	s := newStage(t)
	s.b.Nodes = []api.Peer{{NodeID: n1, Addresses: []string{"/ip4/192.0.2.1/tcp/7701"}}}
	expires := machine.Stamp(time.Now().Add(time.Hour).UnixMilli())
	s.answers["membership.invite"] = membership.InvitationView{State: membership.Open, ExpiresMS: expires}
	inv, err := membership.ParseInvitation(s.ok("invite", "--role", "observer", "--expires", "1h"))
	if err != nil || inv.Role != membership.RoleObserver || inv.Genesis != apitest.Cluster || inv.ExpiresMS != expires || len(inv.Addrs) != 1 || inv.Addrs[0] != "/ip4/192.0.2.1/tcp/7701/p2p/"+n1 {
		t.Fatalf("%+v %v", inv, err)
	}
	key, err := inv.Key()
	if err != nil {
		t.Fatal(err)
	}
	want := membership.Invite{ExpiresInMS: 3600000, Key: key.Public().X(), Role: membership.RoleObserver}
	if err := want.Prove(apitest.Cluster, s.last.Actor, key); err != nil {
		t.Fatal(err)
	}
	if text := canon.MustMarshal(want); string(s.last.Body) != string(text) {
		t.Errorf("%s, want %s", s.last.Body, text)
	}
	s.answers["membership.invite"] = membership.InvitationView{State: membership.PendingApproval, Change: r1, ExpiresMS: expires}
	if _, _, errs := s.run("invite"); !strings.Contains(errs, "deliberd approve "+r1) || !strings.Contains(errs, "can read all") {
		t.Errorf("%s", errs)
	}
	s.b.Nodes = nil
	s.fails(cli.ExitRefused, "no_address", "invite")
}

func TestStatusAndPeers(t *testing.T) {
	s := newStage(t)
	s.b.State.Voters = []string{"a", "b", "c", "d"}
	s.b.State.ByzantineTolerance = 1
	s.b.State.DecisionLog.Root = strings.Repeat("a", 64)
	golden(t, "status", s.ok("status"))
	golden(t, "status_json", s.ok("status", "--json"))
	url := os.Getenv("DELIBERD_NODE")
	golden(t, "status_two", strings.ReplaceAll(s.ok("status", "--node", url+",http://127.0.0.1:1"), url, "URL"))
	free := uint64(20 << 20)
	s.b.State.DiskFree, s.b.State.DiskFull, s.b.State.Copied, s.b.State.ClockAheadMS = &free, true, []api.Copy{{NodeID: "b", SinceMS: 1_800_000_000_000, LastMS: 1_800_000_060_000}}, -2500
	s.b.State.Ready, s.b.State.Unready = false, "writes are refused: its disk is full, with 20 MiB free"
	s.b.State.CutOff = []api.CutOff{{NodeID: "c", Reason: "a frame of 9000 bytes", UntilMS: 1_800_000_070_000}}
	golden(t, "status_trouble", s.ok("status"))
	s.b.State.CutOff = nil
	s.b.State.DiskFree, s.b.State.DiskFull, s.b.State.Copied, s.b.State.ClockAheadMS = nil, false, nil, 0
	s.b.State.Voters, s.b.State.Unready = s.b.State.Voters[:1], "without a leader"
	golden(t, "status_alone", s.ok("status"))
	s.b.Nodes = []api.Peer{{NodeID: n1, Operator: "ops", Role: "voter", Leader: true, Self: true, Answers: true, Says: &api.Standing{DiskFree: &free, DiskFull: true, Version: "0.1.0"}, Addresses: []string{"/ip4/192.0.2.1/tcp/7701"}},
		{NodeID: "x", Role: "observer", Connected: true, Answers: true, Says: &api.Standing{Lag: 17, Version: "0.1.0"}}, {NodeID: "y", Role: "joining"},
		{NodeID: "z", Role: "voter", LastContactMS: 1_800_000_000_000, Says: &api.Standing{Lag: 1}}}
	golden(t, "peers", s.ok("peers"))
	s.b.Nodes[0].Addresses = []string{"/dns4/node-1.somewhere.example/tcp/7701", "/ip4/192.0.2.1/tcp/7701"}
	for _, text := range strings.Split(s.ok("peers"), "\n") {
		if len([]rune(text)) > 120 {
			t.Errorf("%d columns: %s", len([]rune(text)), text)
		}
	}

	golden(t, "guilt_none", s.ok("guilt"))
	round := pbft.Instance{Protocol: pbft.Protocol, Genesis: "aa", Epoch: 1, Purpose: "deliberatic.verdict", ID: "01JD0000000000000000000000"}
	s.b.Proofs = []api.Guilt{{NodeID: n1, Proof: &pbft.Guilt{Instance: round, A: pbft.Vote{Phase: pbft.Commit, View: 2}, B: pbft.Vote{Phase: pbft.Commit, View: 2, Digest: pbft.Digest{1}}}}}
	s.b.State.Guilty = []string{n1}
	golden(t, "guilt", s.ok("guilt"))
	golden(t, "guilt_json", s.ok("guilt", "--json"))
	golden(t, "status_guilty", s.ok("status"))
}

func TestReadsPrintTables(t *testing.T) {
	s := newStage(t)
	for name, c := range map[string]struct {
		query  string
		answer any
		line   string
		params string
	}{
		"agent_list": {"registry.list", registry.List{Principals: []registry.View{{Principal: machine.Principal{ID: "ada", Kind: machine.Agent, Operator: "ops", Name: "Ada"}}, {Principal: machine.Principal{ID: "old", Kind: machine.Human}, Revoked: &registry.Revocation{}}}, Next: "old"},
			"agent list --domain risk.credit --limit 2", `{"domain":"risk.credit","limit":2}`},
		"agent_show": {"registry.get", registry.View{Principal: machine.Principal{ID: "ada", Kind: machine.Agent, Operator: "ops"}, Since: 1_700_000_000_000, Grants: []machine.Grant{{Pattern: "risk.*", Authority: "0.9", Trust: "0.85"}},
			Account: &registry.Account{Quota: machine.PrincipalQuota, Used: machine.Used{Actions: 12, Bytes: 34 << 10, Open: 1}, At: machine.Stamp(time.Now().Add(time.Hour).UnixMilli())}},
			"agent show ada", `{"id":"ada"}`},
		"acp_get": {"acp.get", json.RawMessage(`{"proposal_id":"` + r1 + `","type":"proposal","domain":"risk.credit","author":"ada","status":"resolved","quorum":2,"payload":{"loan":17},"tally":{"votes_for":"0.6885","votes_against":"0"},
			"responses":[{"participant_id":"bob","response_type":"endorse","confidence":0.85,"domain_authority":0.9,"trust_score":0.9,"weight":0.6885,"reason":null}],"resolution":{"outcome":"approved","trigger":"quorum","decided_at":"2026-01-15T00:00:00Z"}}`),
			"acp get " + r1 + " --stale", `{"proposal_id":"` + r1 + `"}`},
		"acp_get_withheld": {"acp.get", json.RawMessage(`{"proposal_id":"` + r1 + `","type":"proposal","domain":"risk.credit","author":"ada","status":"escalated","quorum":2,"payload":{},"withheld":true,"classification":2,"level":"secret",
			"tally":{"votes_for":"0","votes_against":"0"},"responses":[],"escalation":{"reason":"policy","policy":"four-eyes","responsible":"on-call"},"waits_for":["grace","hugo"],
			"resolution":{"outcome":"escalated","trigger":"manual","decided_at":"2026-01-15T00:00:00Z"}}`),
			"acp get " + r1, `{"proposal_id":"` + r1 + `"}`},
		"acp_list": {"acp.list", json.RawMessage(`{"proposals":[{"proposal_id":"` + r1 + `","type":"proposal","domain":"risk.credit","author":"ada","status":"pending","responses":1,"quorum":2}],"next":"` + r1 + `"}`),
			"acp list --status pending", `{"status":"pending"}`},
		"agora_get": {"agora.get", agora.View{Origin: agora.Origin{RoundID: "ada/deploy-42", ProposerID: "ada", Electorate: agora.NamedByProposer}, VotesNeeded: 2,
			State: agora.State{Proposal: agora.Proposal{ID: "ada/deploy-42", ProposerID: "ada", Action: json.RawMessage(`{"type":"deploy"}`), Vetoers: []string{"cyd"}, Quorum: agora.Count(2), TimeoutMS: ptr[int64](60_000), CreatedAt: 1_700_000_000_000},
				Votes: map[string]agora.Vote{"ada": {AgentID: "ada", Choice: "yes"}, "bob": {AgentID: "bob", Choice: "no", Reason: "friday"}}, Status: agora.Resolved,
				Resolution: &agora.Resolution{Outcome: "vetoed", Veto: &agora.Veto{AgentID: "cyd", Reason: "no backup"}}},
			Tally: agora.Tally{YesWeight: 1, NoWeight: 3, VotesCast: 2, VotersRegistered: 3}, Vetoes: []agora.Veto{{AgentID: "cyd", Reason: "no backup"}}},
			"agora get ada/deploy-42", `{"roundId":"ada/deploy-42"}`},
		"agora_list": {"agora.list", agora.Page{Rounds: []agora.Row{
			{Result: agora.Result{Origin: agora.Origin{RoundID: "ada/deploy-42", ProposerID: "ada", Electorate: agora.NamedByProposer}, Status: agora.Pending, Tally: agora.Tally{YesWeight: 1, VotesCast: 1, VotersRegistered: 3}}, Quorum: agora.Count(2)},
			{Result: agora.Result{Origin: agora.Origin{RoundID: "bob/deploy-42", ProposerID: "bob", Electorate: agora.GrantHolders, Domain: "deploy"}, Status: agora.Resolved, Resolution: &agora.Resolution{Outcome: agora.Approved}}, Quorum: agora.Count(2)}}},
			"agora list --limit 2", `{"limit":2}`},
		"agora_dissents": {"agora.dissents", agora.DissentPage{Dissents: []agora.DissentRecord{{RoundID: "ada/deploy-42", Dissent: agora.Dissent{AgentID: "bob", Kind: "no", Reason: "friday"}, Outcome: "approved"}}},
			"agora dissents --agent bob", `{"agentId":"bob"}`},
		"reputation_show": {"deliberatic.reputation", deliberatic.Reputation{Agent: "bob", Domain: "risk.credit", Known: true, Rating: 1520.5, Rounds: 3, Rho: 1.0625, Calibration: reputation.Metrics{N: 3, Accuracy: ptr(2.0 / 3), Brier: ptr(0.125), ECE: ptr(0.0)}, Updated: 1_700_000_000_000},
			"reputation show bob --domain risk.credit", `{"agent":"bob","domain":"risk.credit"}`},
		"reputation_show_start": {"deliberatic.reputation", deliberatic.Reputation{Agent: "ada", Rating: 1500, Rho: 1}, "reputation show", `{"agent":"ada"}`},
		"reputation_leaders": {"deliberatic.leaders", deliberatic.Leaders{Agents: []deliberatic.Reputation{{Agent: "bob", RatingMicro: 1_520_500_000, Rounds: 3, Rho: 1.0625}}, Next: "bob"},
			"reputation leaders --domain risk.credit --limit 1", `{"domain":"risk.credit","limit":1}`},
		"reputation_history": {"deliberatic.history", deliberatic.History{Changes: []deliberatic.Change{{Number: 1, Round: r1, Reason: deliberatic.ChangeRejected, Before: 1_200_000_000, Step: -16_000_000, At: 1_700_000_000_000},
			{Number: 2, Round: r1, Reason: deliberatic.ChangeWrong, Before: 1_184_000_000, Probability: 905_000, At: 1_700_000_000_000}}, Next: 2},
			"reputation history --after 3", `{"after":3,"agent":"ada"}`},
		"reputation_dissents": {"deliberatic.dissents", deliberatic.DissentList{Dissents: []deliberatic.DissentRecord{{Round: r1, Domain: "risk", Dissent: deliberatic.Dissent{Agent: "bob", Position: a1}, Status: deliberatic.DissentVindicated, By: "ops", SettledAt: 1_700_000_000_000},
			{Round: r1, Dissent: deliberatic.Dissent{Agent: "cyd", Challenges: []string{a2}}, Status: deliberatic.DissentOpen}}}, "reputation dissents --agent bob --status open", `{"agent":"bob","status":"open"}`},
		"constitution_vote": {"deliberatic.constitution", deliberatic.ConstitutionView{Shown: &deliberatic.Enactment{Text: "name: x\nversion: 1\n"}, History: []deliberatic.Ratified{}, Vindicated: 3, Vote: &deliberatic.Ballot{ReformVote: deliberatic.ReformVote{Version: 2}, Needed: 2, Deadline: 1_700_000_000_000,
			Texts: []deliberatic.Proposal{{Name: "Port", Author: "bob", Votes: []string{"ops"}}}}}, "constitution show", `{}`},
		"constitution_cooldown": {"deliberatic.constitution", deliberatic.ConstitutionView{Cooldown: 1_700_000_000_000}, "constitution show", `{}`},
		"changes": {"membership.changes", membership.ChangesAnswer{Changes: []membership.Change{{Change: r1, What: "remove", Subject: n1, Operator: "ops", Approvals: []string{"ops-a", "ops-b"}, Standing: membership.Standing{Weight: 2, Needed: 3, Awaits: []string{"ops-c", "ops-d"}}}}},
			"approve", `{"change":"` + r1 + `"}`},
		"invitations": {"membership.invitations", membership.InvitationsAnswer{Invitations: []membership.InvitationView{
			{Key: "k1", Role: "voter", Operator: "ops-a", By: "ops-a", State: membership.PendingApproval, ExpiresMS: 1_700_000_000_000, Change: r1},
			{Key: "k2", Role: "observer", Operator: "ops-b", By: "ops-b", State: membership.Used, ExpiresMS: 1_700_000_000_000, Node: n1}}},
			"invite list --state open", `{"state":"open"}`},
		"round_show":  {"deliberatic.get", view(false), "round show " + r1, `{"round":"` + r1 + `"}`},
		"round_ended": {"deliberatic.get", view(true), "round show " + r1, `{"round":"` + r1 + `"}`},
		"evidence_search": {"deliberatic.search", deliberatic.FoundPage{Rounds: []deliberatic.Found{
			{Listed: deliberatic.Listed{Round: r1, Title: "Which pump?", Domain: "hydraulics", Phase: deliberatic.PhaseVerdict, Winner: a1}, Decided: 1_768_464_000_000, Broken: []string{"budget", "region"}, Dissents: []string{"ben", "cyd"}, Vindicated: []string{"cyd"}},
			{Listed: deliberatic.Listed{Round: a1, Title: "And now?", Phase: deliberatic.PhaseNoVerdict}, Reason: deliberatic.ReasonRejected, Decided: 1_768_464_000_001}}, Next: a1},
			"evidence search --agent cyd --rule budget --vindicated --domain hydraulics --since 2026-01-15 --before 2026-01-16T01:00:00+01:00",
			`{"agent":"cyd","domain":"hydraulics","from_ms":1768435200000,"rule":"budget","to_ms":1768521600000,"vindicated":true}`},
		"round_list":    {"deliberatic.list", deliberatic.List{Rounds: []deliberatic.Listed{{Round: r1, Title: "Which pump?", Phase: deliberatic.PhaseVerdict, Positions: 2, Path: deliberatic.PathFast}}}, "round list --limit 1", `{"limit":1}`},
		"round_explain": {"deliberatic.explain", explanation(t), "round explain " + r1, `{"round":"` + r1 + `"}`},
	} {
		s.answers[c.query], s.answers["membership.preview"] = c.answer, machine.Refuse(machine.CodeUnknownKind, "", "no preview")
		golden(t, name, s.ok(strings.Fields(c.line)...))
		if string(s.params) != c.params {
			t.Errorf("%s: asked with %s, want %s", name, s.params, c.params)
		}
		var whole map[string]any
		s.json(&whole, strings.Fields(c.line)...)
	}
}

func TestWhatACPAnswersIsPrinted(t *testing.T) {
	s := newStage(t)
	s.answers[string(acp.KindEscalate)] = acp.Result{ProposalID: r1, Status: acp.Escalated, Waiting: acp.Waiting{WaitsFor: []string{}, Note: "Nobody can resolve it. An operator can give a grant with registry.grant."}}
	golden(t, "acp_escalate", s.ok("acp", "escalate", r1))
	one := uint64(1)
	s.answers[string(acp.KindConfigure)] = acp.Config{Hypotheses: "auto", Levels: []string{"public", "internal"}, Escalate: []acp.PolicyRule{{Policy: "four-eyes", Domain: "prod.*"}},
		Clearances: []acp.Clearance{{Principal: "ada", Level: &one}, {Kind: machine.Human, Level: &one}}}
	golden(t, "acp_configure", s.ok("acp", "configure"))
	s.answers[string(acp.KindConfigure)] = acp.Config{Hypotheses: "auto", Operator: "acme", Own: []string{"clearances"}, WritesShared: true,
		Clearances: []acp.Clearance{{Kind: machine.Human, Level: &one}}, SharedClearances: []acp.Clearance{{Principal: "ada", Level: &one}}}
	golden(t, "acp_configure_own", s.ok("acp", "configure"))
}

func TestAMisnamedRequiredRoundGetsAdvice(t *testing.T) {
	s := newShell(t)
	for _, name := range []string{"agora:w", "ada/w"} {
		if text := s.fails(cli.ExitUsage, "usage", "acp", "submit", "--domain=a", "--payload={}", "--quorum=1", "--requires", name); !strings.Contains(text, "agora:PROPOSER/ID") {
			t.Error(text)
		}
	}
}

func TestAPendingRoundHasNoDissentsYet(t *testing.T) {
	s := newStage(t)
	s.answers[string(agora.QueryDissents)] = agora.DissentPage{Dissents: []agora.DissentRecord{}, Pending: true}
	if out := s.ok("agora", "dissents", "--round", "ada/w"); !strings.Contains(out, "the round is pending") {
		t.Error(out)
	}
}

func ptr[T any](x T) *T { return &x }

// view is a round as deliberatic.get shows it, going on or ended.
func view(ended bool) deliberatic.View {
	gap := int64(400_000_000)
	v := deliberatic.View{
		Round: &deliberatic.Round{ID: r1, Title: "Which pump?", Question: "Which pump replaces\nthe one that leaks?", Options: []json.RawMessage{[]byte(`"pump A"`), []byte(`"pump B"`)}, Domain: "hydraulics", Opener: "ada", Rule: deliberatic.Majority, TauNano: 150_000_000,
			Participants: []deliberatic.Participant{{ID: "ada", Rho: 1}, {ID: "bob", Rho: 1}}},
		State:   &deliberatic.State{Phase: deliberatic.PhaseFast, Outcome: &deliberatic.Outcome{Winner: a1, GapNano: &gap}},
		Waiting: []string{"bob"},
		Arguments: []deliberatic.ArgumentRecord{{Argument: deliberatic.Argument{ID: a1, Kind: deliberatic.PositionKind, Author: "ada", Evidence: []deliberatic.Evidence{{}}}, Content: deliberatic.Content{Answer: json.RawMessage(`"pump A"`)}},
			{Argument: deliberatic.Argument{ID: a2, Kind: deliberatic.ChallengeKind, Author: "bob", Target: a1}, Content: deliberatic.Content{Text: "It leaks,\nand often."}}},
	}
	if ended {
		told := []deliberatic.Telling{{By: "ci", Source: deliberatic.SourceTool, Reference: "run 7"}, {By: "eve", Source: deliberatic.SourceAdjudication}}
		v.State.Learned = &deliberatic.Learned{Telling: deliberatic.Telling{Answer: json.RawMessage(`"pump B"`)}, Vindicated: []string{"bob"}, Told: told}
		v.State.Phase = deliberatic.PhaseVerdict
		v.Verdict = &deliberatic.Verdict{Round: r1, Status: deliberatic.PhaseVerdict, Winner: a1, Answer: json.RawMessage(`"pump A"`), Path: deliberatic.PathConflict, Why: "gap_within_tau", TauNano: 150_000_000, GapNano: &gap,
			Strengths: []deliberatic.Strength{{Position: a1, Author: "ada", SigmaNano: 720_000_000}}, Count: &deliberatic.Count{Participants: 3, Accepts: 2},
			Certificate: &deliberatic.CertificateSummary{View: 0, Signers: 3, Voters: 4, Tolerance: 1}, EvidenceRoot: strings.Repeat("a", 64), DecidedAt: 1_700_000_000_000}
	}
	return v
}

func explanation(t *testing.T) *deliberatic.Explanation {
	t.Helper()
	e, err := decidecmd.ExplainFile(input.File{Text: []byte(`{"arguments":[{"id":"a","author":"ada","weight":0.9},{"id":"b","author":"bob","weight":0.5},{"id":"c","author":"bob","weight":0.2}],"attacks":[{"from":"c","to":"a"}]}`)})
	if err != nil {
		t.Fatal(err)
	}
	e.Phase, e.Provisional, e.Moderator, e.Waiting = deliberatic.PhaseCollecting, true, "cyd", []string{"bob"}
	return e
}

func TestWhatShowPrintsIsExplainedOffline(t *testing.T) {
	s := newStage(t)
	v := view(false)
	v.Round.Method, v.Round.WeightMethod, v.Round.GammaPlus, v.Round.GammaMinus = "fixed-point", "literal", 0.6, 0.8
	v.Arguments[0].Evidence = []deliberatic.Evidence{{Value: new(0.9), Confidence: new(0.2)}}
	s.answers["deliberatic.get"] = v
	s.in = s.ok("round", "show", r1, "--json")
	golden(t, "semantics_view", s.ok("semantics", "-"))
}

// A node that has lost its leader still shows what it holds.
func TestReadsGoOnWithoutALeaderWhereTheirAdviceSays(t *testing.T) {
	testmode.E2E(t)
	if ranAlone(t) {
		return
	}
	s := newStage(t)
	s.reaches = true
	lost := func(stale bool) error {
		if stale {
			return nil
		}
		return machine.Refuse(api.CodeNoLeader, "wait", "there is no leader")
	}
	s.b.OnAsks = func(_ string, stale bool) ([]machine.Ask, error) { return nil, lost(stale) }
	s.b.OnQuery = func(_, _ string, _ json.RawMessage, stale bool) (any, error) { return map[string]any{}, lost(stale) }
	for _, read := range []string{"agent inbox", "agent list", "round list", "evidence export " + r1, "approve", "call agora.list"} {
		command := append(strings.Fields(read), "--timeout", "500ms")
		if _, _, advice := s.run(command...); !strings.Contains(advice, "add --stale") {
			t.Errorf("%s: %s", read, advice)
		}
		if _, _, text := s.run(append(command, "--stale")...); strings.Contains(text, "leader") {
			t.Errorf("%s --stale: %s", read, text)
		}
	}
	for command, helps := range map[string]bool{
		"inbox": true, "inbox --follow": true, "acp get 01AB": true,
		"approve ada/pay --dry-run": true, "approve 01AB --dry-run": true, "approve 01AB --dry-run --reason why": true,
		"approve ada/pay --yes": false, "approve 01AB": false, "reject 01AB --yes": false, "agora vote 01AB yes": false,
	} {
		_, _, advice := s.run(append(strings.Fields(command), "--timeout", "500ms")...)
		hints := strings.Count(advice, "--stale")
		if !strings.Contains(advice, "leader") || hints > 1 || (hints == 1) != helps {
			t.Errorf("%s: %s", command, advice)
		}
		if !helps || strings.HasSuffix(command, "--follow") { // that would not end
			continue
		}
		if _, _, text := s.run(append(strings.Fields(command), "--timeout", "500ms", "--stale")...); strings.Contains(text, "leader") {
			t.Errorf("%s --stale: %s", command, text)
		}
	}
}

func TestTheInboxListsWhatIsAsked(t *testing.T) {
	s := newStage(t)
	golden(t, "inbox_empty", s.ok("agent", "inbox"))
	s.b.Ask("ada", machine.Ask{Ask: "vote", Kind: "agora.vote", From: "bob", Subject: "bob/deploy-42", Title: "Vote on round bob/deploy-42", Schema: json.RawMessage(`{}`)})
	golden(t, "inbox", s.ok("agent", "inbox", "--wait", "1m"))
}

func TestAnExportIsTheCanonicalTextThatVerifies(t *testing.T) {
	s := newStage(t)
	text, root := chain(t)
	s.answers["deliberatic.export"] = json.RawMessage(text)
	if out := s.ok("evidence", "export", r1); out != string(text) {
		t.Errorf("%s\nwant\n%s", out, text)
	}
	golden(t, "evidence_export", s.ok("evidence", "export", r1, "--out", "chain.json"))
	s.ok("evidence", "verify", "chain.json", "--root", root)
	s.answers["deliberatic.export"] = json.RawMessage(strings.Replace(string(text), "pump B", "pump C", 1))
	s.fails(cli.ExitRefused, merkle.CodeLeafHash, "evidence", "export", r1)
}

func TestWatchingShowsThePastAndEndsWithTheVerdict(t *testing.T) {
	s := newStage(t)
	s.b.Emit("deliberatic.opened", r1, nil, map[string]any{"round": r1})
	s.b.Emit("deliberatic.opened", "01JD0000000000000000000002", nil, map[string]any{})
	s.b.Emit("deliberatic.positioned", r1, nil, map[string]any{"agent": "ada"})
	looks := 0
	s.b.OnQuery = func(string, string, json.RawMessage, bool) (any, error) {
		if looks++; looks == 1 {
			go func() { // what happens after the first look
				s.b.Emit("deliberatic.confirmed", "01JD0000000000000000000002", nil, map[string]any{})
				s.b.Emit("deliberatic.confirmed", r1, nil, deliberatic.Voted{Round: r1, Agent: "bob", Accept: true})
				s.b.Emit("deliberatic.decided", r1, nil, map[string]any{})
				s.b.Emit("deliberatic.rated", r1, nil, map[string]any{})
			}()
			return view(false), nil
		}
		return view(true), nil
	}
	golden(t, "round_watch", s.ok("round", "watch", r1))
	looks = 1 // it has ended before the first look
	golden(t, "round_watch_ended", s.ok("round", "watch", r1))
	lines := strings.Split(strings.TrimSpace(s.ok("round", "watch", r1, "--json")), "\n")
	var types []string
	for _, text := range lines {
		var rec api.Record
		if err := json.Unmarshal([]byte(text), &rec); err != nil || rec.Subject != r1 {
			t.Errorf("%s %v", text, err)
		}
		types = append(types, rec.Type)
	}
	if got := strings.Join(types, " "); got != "deliberatic.opened deliberatic.positioned deliberatic.confirmed deliberatic.decided" {
		t.Errorf("%s", got)
	}
}
