package pulse

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestAVerdictPassesTheThresholdExactlyIfItWasClear(t *testing.T) {
	const threshold = 0.66
	for _, tau := range []int64{0, 1, 2, 50_000_000, 150_000_000, 999_999_999, 10 * nano} {
		for _, gap := range []int64{math.MinInt64, -1, 0, 1, tau - 1, tau, tau + 1, tau + 2, 2*tau + 5, 500 * nano, 501 * nano, math.MaxInt64} {
			if c := Confidence(gap, tau); c < 0 || c >= 1 || (c >= threshold) != (gap > tau && gap > 0) {
				t.Errorf("gap %d at τ %d: confidence %v", gap, tau, c)
			}
		}
	}
	last := 0.0
	for gap := int64(0); gap < 2*nano; gap += 777_777 {
		c := Confidence(gap, deliberatic.DefaultTau)
		if c < last || c > last+0.02 {
			t.Fatalf("%v after %v at gap %d", c, last, gap)
		}
		last = c
	}
	for gap, want := range map[int64]float64{100_000_000: 0.56410, 150_000_000: 0.659999, 300_000_000: 0.79518, 600_000_000: 0.88590} {
		if got := Confidence(gap, deliberatic.DefaultTau); math.Abs(got-want) > 0.00001 {
			t.Errorf("gap %d: %v, the documents say %v", gap, got, want)
		}
	}
}

func TestConfidenceIsInTheVerdictsOwnPosition(t *testing.T) {
	v := deliberatic.Verdict{Winner: "a", TauNano: 150_000_000, Strengths: []deliberatic.Strength{{Position: "a", SigmaNano: 900_000_000}, {Position: "b", SigmaNano: 300_000_000}}}
	if got := ConfidenceOf(&v); got != Confidence(600_000_000, v.TauNano) {
		t.Error("for the strongest:", got)
	}
	if v.Winner = "b"; ConfidenceOf(&v) != 0 {
		t.Error("for another, as a human decided:", ConfidenceOf(&v))
	}
	if v.Winner, v.Strengths = "a", v.Strengths[:1]; ConfidenceOf(&v) != highest {
		t.Error("without a rival:", ConfidenceOf(&v))
	}
	if v.Winner = ""; ConfidenceOf(&v) != 0 {
		t.Error("without a verdict:", ConfidenceOf(&v))
	}
}

type rig struct {
	*machinetest.Bench
	round string
}

// play plays a round of three agents: ann says yes, bob no, with evidence of these
// values, and all are content with the strongest.
func play(t *testing.T, task string, yes, no float64) rig {
	return playAt(t, feature.Latest, obj{"task": json.RawMessage(task)}, yes, no)
}

func playAt(t *testing.T, version uint64, open obj, yes, no float64) rig {
	r := rig{Bench: machinetest.New(t, deliberatic.New())}
	r.Version = version
	r.Now = 1_800_000_000_000 // evidence is from before that
	r.Add(machine.Agent, "ann", "bob", "cid")
	r.Add(machine.Operator, "op")
	do := func(actor, verb string, body obj) (a deliberatic.Answer) {
		body["round"] = r.round
		if r.round == "" {
			delete(body, "round")
		}
		if err := json.Unmarshal(r.Must(actor, "deliberatic."+verb, body), &a); err != nil {
			t.Fatal(err)
		}
		return a
	}
	open["title"], open["participants"] = "Lend?", []string{"ann", "bob", "cid"}
	r.round = do("ann", "open", open).Round
	evidence := func(v float64) []obj {
		return []obj{{"type": "performance", "value": v, "confidence": 0, "timestamp": "2026-01-15T00:00:00Z"}}
	}
	winner := do("ann", "position", obj{"answer": "yes", "evidence": evidence(yes)}).Argument
	do("bob", "position", obj{"answer": "no", "evidence": evidence(no)})
	for _, id := range []string{"ann", "bob", "cid"} {
		do(id, "done", obj{})
	}
	do("ann", "confirm", obj{"winner": winner, "accept": true})
	do("cid", "confirm", obj{"winner": winner, "accept": true})
	do("op", "outcome", obj{"answer": "yes"})
	return r
}

// told are the CloudEvents that follow from what the machine has emitted.
func (r rig) told() (all []map[string]any) {
	for i, e := range r.Events {
		out, err := Of(r.Tx, cloudevent.Leaf{Index: uint64(i), Hash: fmt.Sprint("hash", i), Stamp: r.Now}, e.Type, e.Subject, canon.MustMarshal(e.Data))
		if err != nil {
			r.T.Fatal(err)
		}
		if (out == nil) != (TypeOf(e.Type) == "") {
			r.T.Errorf("%s has type %q and the event %v", e.Type, TypeOf(e.Type), out)
		}
		if out == nil {
			continue
		}
		var o map[string]any
		if err := json.Unmarshal(canon.MustMarshal(out), &o); err != nil {
			r.T.Fatal(err)
		}
		if o["type"] != TypeOf(e.Type) || o["id"] != fmt.Sprint("hash", i) || o["leaf"] != fmt.Sprint(i) || o["source"] != Source || o["specversion"] != "1.0" || o["correlationid"] != r.round {
			r.T.Errorf("%v", o)
		}
		all = append(all, o)
	}
	return all
}

func TestTheFivePhasesOfARound(t *testing.T) {
	const trace = "4bf92f3577b34da6a3ce929d0e0e4736"
	r := play(t, `{"traceparent":"00-`+trace+`-00f067aa0ba902b7-01","trace_id":"other"}`, 0.9, 0.3)
	var seen []string
	for _, e := range r.told() {
		data := e["data"].(obj)
		seen = append(seen, data["phase"].(string)+" "+data["token"].(string))
		if data["trace_id"] != trace || e["traceid"] != trace || e["subject"] != "trace_id:"+trace || data["round"] != r.round || data["loop_id"] != LoopID {
			t.Errorf("the trace is lost: %v", e)
		}
		switch data["token"] {
		case "DeliberationResult":
			dissent := []any{obj{"agent_id": "bob", "position": data["reasoning_path"].([]any)[1], "weight": 0.3}}
			same(t, data["dissents"], dissent)
			same(t, data["dissent"], dissent)
			if data["verdict"] != "yes" || data["confidence"] != Confidence(600_000_000, deliberatic.DefaultTau) || data["consensus_type"] != "fast_path" || len(data["evidence"].([]any)) != 1 ||
				len(data["evidence_chain_merkle_root"].(string)) != len("sha256:")+64 {
				t.Errorf("result %v", data)
			}
		case "OutcomeSignal":
			if data["action_id"] != r.round || data["status"] != "success" || len(data["causal_parent_ids"].([]any)) != 1 || data["timestamp"] != e["time"] || data["evidence"].(obj)["by"] != "op" {
				t.Errorf("signal %v", data)
			}
		}
	}
	want := "open_round Phase, submit_positions Phase, submit_positions Phase, compute_semantics Phase, commit_verdict DeliberationResult, learn_calibration OutcomeSignal"
	if got := strings.Join(seen, ", "); got != want {
		t.Errorf("phases %s", got)
	}
}

func same(t *testing.T, got, want any) {
	t.Helper()
	if g, w := string(canon.MustMarshal(got)), string(canon.MustMarshal(want)); g != w {
		t.Errorf("got %s, want %s", g, w)
	}
}

func TestEveryEventOfARoundNamesItsWorkspace(t *testing.T) {
	t.Parallel()
	for want, r := range map[any]rig{
		"ws_billing": playAt(t, feature.Latest, obj{"workspace": "ws_billing"}, 0.9, 0.3),
		"default":    playAt(t, feature.Latest, obj{}, 0.9, 0.3),
		nil:          playAt(t, 1, obj{}, 0.9, 0.3),
	} {
		events := r.told()
		if len(events) < len(phases) {
			t.Errorf("%v: %d events", want, len(events))
		}
		for _, e := range events {
			if e["workspaceid"] != want || e["data"].(obj)["workspace_id"] != want {
				t.Errorf("want %v: %v", want, e)
			}
		}
	}
}

func TestTracesOfTasks(t *testing.T) {
	r := &deliberatic.Round{ID: "round"}
	for task, want := range map[string]string{
		"": "round", `{}`: "round", `{"trace_id":"t-1"}`: "t-1", `{"trace_id":""}`: "round", `{"trace_id":"a b"}`: "round", `{"trace_id":7}`: "round", `{"trace_id":"` + strings.Repeat("x", 129) + `"}`: "round",
		`{"traceparent":"00-short-1-1","trace_id":"t-1"}`: "t-1",
	} {
		if r.Task = json.RawMessage(task); traceOf(r) != want {
			t.Errorf("%s belongs to trace %q, want %q", task, traceOf(r), want)
		}
	}
}

func TestWhatBecameOfAVerdict(t *testing.T) {
	v := &deliberatic.Verdict{Winner: "p", Answer: json.RawMessage(`{"a":1,"b":2}`)}
	for learned, want := range map[string]string{`{"answer":{"b":2,"a":1.0}}`: "success", `{"answer":{"a":2}}`: "failure", `{"vindicated":["bob"]}`: "failure",
		`{"results":[{"position":"q","right":false},{"position":"p","right":true}]}`: "success", `{"results":[{"position":"p","right":false}]}`: "failure"} {
		if s, err := signalOf(head{}, 0, v, json.RawMessage(learned)); err != nil || s.Status != want || len(s.Parents) != 1 {
			t.Errorf("%s: %+v, %v", learned, s, err)
		}
	}
	if s, err := signalOf(head{}, 0, v, json.RawMessage(`{"results":[{"position":"q","right":false}]}`)); s != nil || err != nil {
		t.Errorf("nothing is known of the verdict: %+v, %v", s, err)
	}
	if s, err := signalOf(head{}, 0, &deliberatic.Verdict{}, json.RawMessage(`{"answer":null}`)); err != nil || s.Status != "failure" || s.Parents == nil {
		t.Errorf("without a verdict: %+v, %v", s, err)
	}
	for answer, want := range map[string]string{`"a\"b"`: `a"b`, `{"x":1}`: `{"x":1}`, `null`: `null`, ``: ``, `true`: `true`} {
		if got := textOf(json.RawMessage(answer)); got != want {
			t.Errorf("%s reads %q", answer, got)
		}
	}
}

// The manifest's phases are those that events tell of, in order, and every reference
// in it leads somewhere.
func TestTheManifestAgreesWithItself(t *testing.T) {
	var m struct {
		Phases []struct {
			ID, Description string
			Event           string `json:"audit_event"`
		}
		Closure struct {
			From string `json:"from_phase"`
			To   string `json:"to_phase"`
		}
		Connections []struct {
			From string `json:"emit_phase"`
		}
	}
	if err := json.Unmarshal(Manifest(), &m); err != nil {
		t.Fatal(err)
	}
	ids := map[string]bool{}
	for i, p := range m.Phases {
		ids[p.ID] = true
		if p.ID != phases[i].id || p.Description == "" || TypeOf(p.Event) == "" {
			t.Errorf("phase %+v", p)
		}
	}
	if len(ids) != 5 || !ids[m.Closure.From] || !ids[m.Closure.To] || len(m.Connections) != 2 || !ids[m.Connections[0].From] || !ids[m.Connections[1].From] {
		t.Errorf("%+v", m)
	}
}

func TestTheManifestNamesOnlyWhatTheClusterDoes(t *testing.T) {
	var m struct {
		Substrates map[string]string
		Cadence    struct{ Params struct{ Trigger string } }
		Phases     []struct {
			Check string `json:"policy_check"`
		}
		Connections []struct {
			Condition string `json:"emit_condition"`
		}
	}
	if err := json.Unmarshal(Manifest(), &m); err != nil {
		t.Fatal(err)
	}
	for _, role := range []string{"memory", "policy", "audit", "auth"} {
		if !strings.HasPrefix(m.Substrates[role], "deliberd://cluster/") {
			t.Errorf("%s is %q, which no node calls", role, m.Substrates[role])
		}
	}
	methods := map[string]bool{string(deliberatic.QueryConstitution): true}
	for _, k := range deliberatic.New().Kinds() {
		methods[k.Name] = true
	}
	for _, name := range []string{m.Cadence.Params.Trigger, m.Phases[1].Check, m.Phases[3].Check} {
		if !methods[name] {
			t.Errorf("%q is no method of the cluster", name)
		}
	}
	for i, c := range m.Connections {
		if c.Condition == "" {
			t.Errorf("connection %d promises deliveries without a subscription", i)
		}
	}
}

func TestTheManifestIsWhatPULSEsSchemaSays(t *testing.T) {
	dir := vectors.Reference(t, "references/data/pulse")
	schema, err := jsonschema.NewCompiler().Compile(filepath.Join(dir, "pulse-loop-manifest.v0.1.json"))
	if err != nil {
		t.Fatal(err)
	}
	check := func(text []byte) error {
		v, err := jsonschema.UnmarshalJSON(strings.NewReader(string(text)))
		if err != nil {
			t.Fatal(err)
		}
		return schema.Validate(v)
	}
	if err := check(Manifest()); err != nil {
		t.Error(err)
	}
	if check([]byte(strings.Replace(string(Manifest()), `"loop_id"`, `"loop"`, 1))) == nil {
		t.Error("the schema checks nothing")
	}
	others, err := os.ReadFile(filepath.Join(dir, "agentromatic.deliberation.json"))
	if err != nil || !strings.Contains(string(others), `"id": "execute"`) {
		t.Errorf("the loop that verdicts go to has no phase execute: %v", err)
	}
}
