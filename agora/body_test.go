package agora_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestBodiesAndParametersAreWhatTheirSchemasSay(t *testing.T) {
	round := func(quorum, rest string) string {
		return `{"action":{},"quorum":` + quorum + `,"voters":["a","b","c"]` + rest + `}`
	}
	const two = `{"type":"count","value":2}`
	long := strings.Repeat("x", 1025)
	machinetest.Bodies(t, agora.New(), map[string]machinetest.Texts{
		"agora.propose": {
			{
				round(two, ""), round(two, `,"autoEvaluate":true,"timeoutMs":5,"id":"deploy 2026-09-15","vetoers":["s"],"weights":{"b":3}`), round(`{"type":"fraction","value":0.6666666666666666}`, ""),
				round(`{"type":"fraction","value":"2/3"}`, ""), `{"action":{"x":null},"quorum":` + two + `,"domain":"risk.credit"}`,
			},
			{
				round(`{"type":"count","value":0}`, ""), round(`{"type":"fraction","value":{"den":3,"num":2}}`, ""), round(`null`, ""), round(two, `,"timeoutMs":0`), round(two, `,"id":"a/b"`), round(two, `,"id":"a\u0085"`),
				round(two, `,"vetoers":null`), round(two, `,"vetoers":["s","s"]`), round(two, `,"weights":{"a":0}`), round(two, `,"domain":"risk"`), round(two, `,"deadline_ms":5`),
				`{"action":{},"quorum":` + two + `}`, `{"action":{},"quorum":` + two + `,"voters":[{"id":"a"}]}`, `{"action":{},"quorum":` + two + `,"domain":"a..b"}`, `{"quorum":` + two + `,"voters":["a"]}`, `[]`,
			},
		},
		"agora.vote": {
			{`{"choice":"yes","roundId":"p/r"}`, `{"choice":"abstain","reason":"why","roundId":"p/r"}`,
				`{"choice":"yes","emergency":true,"reason":"why","roundId":"p/r"}`, `{"call_sha256":"` + strings.Repeat("a", 64) + `","choice":"yes","roundId":"p/r"}`},
			{`{"call_sha256":"a","choice":"yes","roundId":"p/r"}`, `{"choice":"yes","emergency":1,"roundId":"p/r"}`,
				`{"choice":"maybe","roundId":"p/r"}`, `{"choice":"no","reason":null,"roundId":"p/r"}`, `{"choice":"no","reason":"` + long + `","roundId":"p/r"}`, `{"choice":"no"}`, `{"roundId":"p/r"}`, `{"choice":"no","round_id":"p/r"}`},
		},
		"agora.veto": {
			{`{"reason":"unsafe","roundId":"p/r"}`},
			{`{"reason":null,"roundId":"p/r"}`, `{"reason":"` + long + `","roundId":"p/r"}`, `{"roundId":"p/r"}`, `{"reason":"unsafe"}`},
		},
		"agora.evaluate":    {{`{"roundId":"p/r"}`}, {`{"now":1,"roundId":"p/r"}`, `{"roundId":""}`, `{"roundId":"a\u0000"}`, `{}`}},
		"agora.acknowledge": {{`{"roundId":"p/r"}`}, {`{}`, `{"roundId":"p/r","reason":"seen"}`}},
		"agora.delegate":    {{`{"roundId":"p/r","to":"a"}`}, {`{"roundId":"p/r"}`, `{"roundId":"p/r","to":""}`}},
		"agora.revoke":      {{`{"roundId":"p/r"}`}, {`{}`, `{"roundId":"p/r","agentId":"a"}`}},
		"agora.get":         {{`{"roundId":"p/r"}`}, {`{}`, `{"roundId":1}`}},
		"agora.list": {
			{`{}`, `{"status":"pending","after":"p/r","limit":500}`, `{"outcome":"timed-out"}`},
			{`{"status":"open"}`, `{"outcome":"timed_out"}`, `{"status":"resolved","outcome":"vetoed"}`, `{"limit":0}`, `{"limit":501}`},
		},
		"agora.moves": {{`{"subject":"a"}`}, {`{}`, `{"subject":"a","kid":"b"}`}},
		"agora.dissents": {
			{`{}`, `{"roundId":"p/r","after":"00ff"}`, `{"agentId":"a","limit":1}`},
			{`{"roundId":"p/r","agentId":"a"}`, `{"roundId":"p/r","after":"zz"}`, `{"agentId":"a","after":"abc"}`, `{"agentId":"a","limit":501}`},
		},
	})
}

func FuzzBodies(f *testing.F) {
	f.Add(`{"action":{},"autoEvaluate":true,"id":"r","quorum":{"type":"fraction","value":"2/3"},"timeoutMs":5,"vetoers":["s"],"voters":["a","b"],"weights":{"b":3}}`)
	f.Add(`{"action":{},"domain":"risk","quorum":{"type":"count","value":2}}`)
	f.Add(`{"choice":"no","reason":"why","roundId":"p/r"}`)
	machinetest.FuzzBodies(f, agora.New())
}

func TestAProposalIsRefused(t *testing.T) {
	b := newBench(t)
	many := make([]string, agora.MaxVoters+1)
	for i := range many {
		many[i] = "v" + strings.Repeat("x", i%100) + string(rune('a'+i/100))
	}
	quorum := func(kind string, value any) m { return m{"quorum": m{"type": kind, "value": value}} }
	for code, bodies := range map[string][]m{
		agora.CodeInvalidProposal: {
			{"voters": []string{}}, {"voters": []string{"a", "a"}}, {"voters": []string{""}}, {"voters": []any{nil}}, {"voters": many}, {"weights": m{"z": 2}},
			{"vetoers": []string{"s", "s"}}, {"vetoers": []string{"a b"}}, {"vetoers": many[:101]},
			quorum("count", 4), quorum("count", 0), quorum("count", 1.5), quorum("count", -1), quorum("fraction", 1.01), quorum("fraction", "4/3"), quorum("consensus", 1), {"quorum": 2}, {"quorum": nil},
		},
		machine.CodeMalformed: {
			{"action": "deploy"}, {"action": nil}, {"id": ""}, {"id": "a\x00b"}, {"id": strings.Repeat("x", 129)}, {"weights": m{"a": 1.5}}, {"weights": m{"a": "2"}},
			{"extra": 1}, {"autoEvaluate": 1}, {"timeoutMs": 1.5}, {"proposerId": "a"}, {"timeout_ms": 5},
		},
		machine.CodeOutOfRange: {{"timeoutMs": 0}, {"timeoutMs": -1}, {"timeoutMs": 315360000001}, {"weights": m{"a": 0}}, {"weights": m{"a": 1_000_001}}},
	} {
		for _, extra := range bodies {
			b.Refused(code, "p", "agora.propose", with(extra))
		}
	}
}

func TestVotesAndVetoesAreRefused(t *testing.T) {
	b := newBench(t)
	id, long := start(b, nil), strings.Repeat("x", 1025)
	for _, c := range []struct {
		who, kind, code string
		body            m
	}{
		{"a", "agora.vote", agora.CodeInvalidChoice, m{"choice": "maybe"}}, {"a", "agora.vote", agora.CodeInvalidChoice, m{"choice": "Yes"}}, {"a", "agora.vote", agora.CodeInvalidChoice, m{}},
		{"a", "agora.vote", machine.CodeMalformed, m{"choice": "no", "reason": nil}}, {"a", "agora.vote", machine.CodeMalformed, m{"choice": "no", "reason": long}},
		{"a", "agora.vote", machine.CodeMalformed, m{"choice": "no", "weight": 2}}, {"a", "agora.vote", machine.CodeMalformed, m{"choice": "no", "roundId": ""}},
		{"s", "agora.veto", agora.CodeReasonRequired, m{}}, {"s", "agora.veto", agora.CodeReasonRequired, m{"reason": nil}}, {"s", "agora.veto", agora.CodeReasonRequired, m{"reason": long}},
		{"s", "agora.veto", machine.CodeMalformed, m{"reason": "r", "agentId": "s"}}, {"p", "agora.evaluate", machine.CodeMalformed, m{"now": 1}},
	} {
		if c.body["roundId"] == nil {
			c.body["roundId"] = id
		}
		b.Refused(c.code, c.who, c.kind, c.body)
	}
	for _, reason := range []string{"", " ", "\t\n", "\u00a0\u2003", "\u200b\u200d\u2060", "\u3164", "\u2800", "\ufe0f", "\u0301"} {
		b.Refused(agora.CodeReasonRequired, "s", "agora.veto", m{"roundId": id, "reason": reason})
	}
	veto(b, "s", id, "\u200b!")
}

func TestBodiesEncodeToWhatDecodes(t *testing.T) {
	for _, q := range []agora.Quorum{agora.Count(1), agora.Fraction(2.0 / 3), agora.Rational(2, 3)} {
		in := agora.ProposeBody{Action: json.RawMessage(`{}`), Voters: []string{"a", "b"}, Weights: map[string]uint64{"b": 3}, Quorum: q}
		text, err := canon.Marshal(in)
		if err != nil {
			t.Fatal(err)
		}
		out, err := machine.Decode[agora.ProposeBody](text)
		if err != nil || out.Quorum != q || len(out.Voters) != 2 || out.Weights["b"] != 3 {
			t.Fatalf("%s: %+v, %v", text, out, err)
		}
	}
}
