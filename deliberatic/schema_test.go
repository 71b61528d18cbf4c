package deliberatic_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

const (
	someRound    = "01ARZ3NDEKTSV4RRFFQ69G5FAV"
	someArgument = "01ARZ3NDEKTSV4RRFFQ69G5FAW"
)

// with puts members around those that every good body of a kind has: ROUND and
// ARG stand for ids.
func with(common string, more ...string) []string {
	var out []string
	for _, m := range more {
		text := "{" + strings.Trim(common+","+m, ",") + "}"
		out = append(out, strings.NewReplacer("ROUND", `"`+someRound+`"`, "ARG", `"`+someArgument+`"`).Replace(text))
	}
	return out
}

// item is one item of evidence, with one member replaced or left out.
func item(name, value string) string {
	members := map[string]string{"type": `"latency"`, "value": "1", "confidence": "0", "timestamp": `"2026-01-15T00:00:00Z"`}
	if members[name] = value; value == "" {
		delete(members, name)
	}
	var out []string
	for _, n := range slices.Sorted(maps.Keys(members)) {
		out = append(out, `"`+n+`":`+members[n])
	}
	return "{" + strings.Join(out, ",") + "}"
}

func items(all ...string) string { return `"evidence":[` + strings.Join(all, ",") + `]` }

// times are a text n times over, as a JSON list.
func times(n int, text string) string { return "[" + strings.Repeat(text+",", n-1) + text + "]" }

// published is the evidence of the protocol's own examples.
const published = `"evidence":[{"confidence":0.03,"n":1847,"type":"performance","value":0.94},{"latency_ms":340,"tokens":1200,"type":"resource"},{"output":"OnboardingResult","type":"schema"}]`

// badEvidence are members that no kind with evidence takes.
func badEvidence() []string {
	out := []string{`"evidence":null`, `"evidence":{}`, items("null"), items("{}"), `"evidence":` + times(65, item("", ""))}
	for _, bad := range [][2]string{
		{"type", ""}, {"type", `""`}, {"type", `"hearsay"`}, {"value", ""}, {"value", "null"}, {"value", "1.1"}, {"value", "-0.1"}, {"value", `"1"`},
		{"confidence", "2"}, {"confidence", "-1"}, {"sample_size", "0"}, {"sample_size", "0.5"}, {"sample_size", "null"}, {"weight", "1"}, {"n", "0"}, {"tokens", "-1"}, {"latency_ms", `"5"`}, {"output", "1"},
		{"timestamp", `"2026-13-15T00:00:00Z"`}, {"timestamp", `"2023-02-29T23:59:59Z"`}, {"timestamp", `"2026-01-15t00:00:00z"`}, {"timestamp", `"2026-01-15"`},
		{"source", "null"}, {"source", "1"},
	} {
		out = append(out, items(item(bad[0], bad[1])))
	}
	out = append(out, items(`{"confidence":0,"type":"resource"}`), items(`{"n":1,"sample_size":1,"type":"resource","value":1}`))
	return out
}

// bodies are good and bad texts for every kind and query.
func bodies() map[string]machinetest.Texts {
	long := strings.Repeat("x", 129)
	evidence := []string{`"evidence":[]`, published, items(item("confidence", ""), item("timestamp", "")), items(item("", "")), items(item("source", `""`), item("sample_size", "1"), item("timestamp", `"2024-02-29T23:59:59.123456789+01:00"`)), `"evidence":` + times(64, item("value", "0"))}
	open := `"domain":"risk","title":"x"`
	round := machinetest.Texts{with(`"round":ROUND`, ""), with("", "", `"round":null`, `"round":""`, `"round":1`, `"round":"x"`, `"Round":ROUND`, `"round":ROUND,"x":1`)}
	argue := machinetest.Texts{
		with(`"round":ROUND,"target":ARG`, append(evidence, "", `"final":true,"text":""`, `"text":"z"`)...),
		append(with(`"round":ROUND,"target":ARG`, append(badEvidence(), `"answer":1`, `"final":1`, `"text":null`, `"text":1`)...), with("", `"round":ROUND`, `"target":ARG`, `"round":ROUND,"target":1`, `"round":ROUND,"target":""`, `"round":ROUND,"target":"y"`)...),
	}
	standing := func(members string) string { return `"standing":{` + members + `}` }
	return map[string]machinetest.Texts{
		string(deliberatic.KindOpen): {
			append(with(open, "", `"participants":[]`, `"minimum":256`, `"tau":10`, `"tau_nano":0,"windows":{}`, `"question":""`, `"tau_nano":10000000000`, `"windows":{"review_ms":2592000000}`, `"options":[1,"1"]`),
				with("", `"participants":["ann","bob","cid"],"title":"x"`, `"domain":"a.b-c_d","title":"`+strings.Repeat("ä", 256)+`"`,
					`"domain":"a","empty_weight":0,"gamma_minus":0.5,"gamma_plus":0.1,"method":"rectified","minimum":1,"on_rejected":"human","options":[1,null,"x"],"question":"?","reviewers":["hal"],"rule":"supermajority","task":{"a":null,"traceparent":"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"},"tau":0.2,"title":"x","weight_method":"discounted-gm","windows":{"collect_ms":1,"confirm_ms":2,"evidence_ms":3,"review_ms":4}`)...),
			append(with(open, `"tau":1,"tau_nano":1`, `"tau":11`, `"tau":-0.1`, `"tau_nano":0.5`, `"tau_nano":-1`, `"tau_nano":10000000001`, `"windows":null`, `"windows":{"x":1}`, `"windows":{"collect_ms":0}`, `"windows":{"confirm_ms":-1}`,
				`"windows":{"evidence_ms":2592000001}`, `"windows":{"review_ms":1.5}`, `"options":[1]`, `"options":[1,1]`, `"options":[{"a":1,"b":2},{"b":2,"a":1.0}]`, `"options":[]`, `"options":`+times(65, "1"), `"participants":["a","a"]`, `"participants":[""]`,
				`"participants":null`, `"participants":["`+long+`"]`, `"participants":["a b"]`, `"reviewers":["a","a"],"on_rejected":"human"`, `"task":[]`, `"task":null`, `"minimum":0`, `"minimum":257`, `"gamma_plus":0`, `"gamma_plus":1`, `"gamma_minus":1`,
				`"gamma_minus":0`, `"empty_weight":1.1`, `"empty_weight":-1`, `"Domain":"risk"`, `"rule":"x"`, `"rule":""`, `"rule":null`, `"method":"guess"`, `"weight_method":"guess"`, `"on_rejected":"war"`, `"titel":"x"`),
				with("", "", `"title":"x"`, `"domain":"risk"`, `"domain":"risk","title":""`, `"domain":"risk","title":"a\nb"`, `"domain":"risk","title":"`+strings.Repeat("ä", 257)+`"`, `"domain":"risk","title":null`,
					`"domain":"risk.","title":"x"`, `"domain":".","title":"x"`, `"domain":"a..b","title":"x"`, `"domain":"risk.*","title":"x"`, `"domain":"","title":"x"`, `"domain":"`+long+`","title":"x"`, `"domain":null,"participants":["a","b","c"],"title":"x"`)...),
		},
		string(deliberatic.KindPosition): {
			append(with(`"round":ROUND,"answer":1`, evidence...), with(`"round":ROUND`, `"answer":null`, `"answer":{"a":[null]},"facts":{"a":null},"final":false,"probability":1,"text":""`, `"answer":"","probability":0`)...),
			append(with(`"round":ROUND,"answer":1`, append(badEvidence(), `"probability":null`, `"probability":1.01`, `"probability":-0.1`, `"facts":[]`, `"facts":null`, `"final":1`, `"text":null`, `"final":null`, `"target":ARG`)...), with("", `"answer":1`, `"round":ROUND`, `"answer":1,"round":""`)...),
		},
		string(deliberatic.KindChallenge): argue,
		string(deliberatic.KindSupport):   argue,
		string(deliberatic.KindRelate): {
			with(`"from":ARG,"round":ROUND,"to":ARG`, `"relation":"attack"`, `"final":true,"relation":"support"`),
			append(with(`"from":ARG,"round":ROUND,"to":ARG`, "", `"relation":"likes"`, `"relation":""`, `"relation":"attack","text":"x"`), with(`"relation":"attack"`, `"from":ARG,"round":ROUND`, `"round":ROUND,"to":ARG`, `"from":ARG,"to":ARG`)...),
		},
		string(deliberatic.KindEvidence): {
			with(`"argument":ARG,"round":ROUND`, evidence[1:]...),
			append(with(`"argument":ARG,"round":ROUND`, append(badEvidence(), "", `"evidence":[]`)...), with(evidence[1], `"round":ROUND`, `"argument":ARG`)...),
		},
		"deliberatic.preview": {
			with(`"round":ROUND`, `"add":"position","answer":1`, `"add":"support","target":ARG`, `"withdraw":[ARG]`),
			with(`"round":ROUND`, "", `"add":"confirm"`, `"withdraw":["x"]`, `"add":"support","final":true`),
		},
		string(deliberatic.KindWithdraw): {
			with(`"argument":ARG,"round":ROUND`, "", `"final":true`),
			append(with(`"argument":ARG,"round":ROUND`, `"final":1`, `"evidence":[]`), with("", `"argument":ARG`, `"round":ROUND`, `"argument":"","round":ROUND`)...),
		},
		string(deliberatic.KindDone):    round,
		string(deliberatic.KindDecline): {with(`"round":ROUND`, `"reason":"no quota"`), with(`"round":ROUND`, "", `"reason":""`, `"reason":"a\nb"`, `"reason":"`+strings.Repeat("x", 1025)+`"`)},
		string(deliberatic.KindResolve): round,
		string(deliberatic.KindConfirm): {
			with(`"round":ROUND`, `"accept":false,"winner":ARG`, `"accept":true,"outcome_hash":"`+strings.Repeat("0a", 32)+`","winner":ARG`,
				standing(`"answers":[null],"expires_ms":9`), standing(`"expires_ms":9,"winners":[ARG]`), standing(`"answers":[1],"expires_ms":9,"winners":[ARG]`)),
			with(`"round":ROUND`, "", `"accept":true`, `"winner":ARG`, `"accept":null,"winner":ARG`, `"standing":null`, standing(`"expires_ms":9`), standing(`"expires_ms":9,"winners":[]`), standing(`"answers":[],"expires_ms":9`), standing(`"winners":[ARG]`),
				standing(`"expires_ms":0,"winners":[ARG]`), standing(`"expires_ms":1.5,"winners":[ARG]`), standing(`"expires_ms":9,"winners":["y"]`), standing(`"expires_ms":9,"winners":`+times(65, "ARG")), standing(`"expires_ms":9,"answers":`+times(65, "1")),
				`"accept":true,"winner":ARG,`+standing(`"expires_ms":9,"winners":[ARG]`), `"winner":ARG,`+standing(`"expires_ms":9,"winners":[ARG]`), `"accept":true,`+standing(`"expires_ms":9,"winners":[ARG]`),
				`"outcome_hash":"`+strings.Repeat("0a", 32)+`",`+standing(`"expires_ms":9,"winners":[ARG]`), `"accept":true,"outcome_hash":"0A","winner":ARG`, `"accept":true,"outcome_hash":"`+strings.Repeat("0A", 32)+`","winner":ARG`),
		},
		string(deliberatic.KindCheck): {
			with(`"round":ROUND`, `"findings":[{"argument":ARG,"found":false,"item":0,"sha256":"`+strings.Repeat("0a", 32)+`"}]`),
			with(`"round":ROUND`, "", `"findings":[]`, `"findings":[{"argument":ARG,"found":true,"item":0}]`),
		},
		string(deliberatic.KindMeasure): {
			with(`"round":ROUND`, "", `"answer":"no","confidence":0,"source":"urn:run:7","text":"1 of 9 tests fails","value":1`),
			with(`"round":ROUND`, `"value":2`, `"confidence":-1`, `"text":null`),
		},
		string(deliberatic.KindCertify): {with(`"round":ROUND`, `"certificate":{}`), with(`"round":ROUND`, "", `"certificate":[]`, `"certificate":null`)},
		string(deliberatic.KindReview):  {with(`"round":ROUND`, "", `"reason":"","winner":ARG`), with(`"round":ROUND`, `"winner":null`, `"winner":""`, `"winner":"x"`, `"reason":null`)},
		string(deliberatic.KindOutcome): {
			with(`"round":ROUND`, `"answer":null`, `"vindicated":["a"]`, `"answer":1,"vindicated":["a","b"]`, `"results":[{"position":ARG,"right":true}]`, `"answer":1,"reference":"run 7","source":"tool"`, `"answer":1,"source":"adjudication"`),
			append(with(`"round":ROUND`, "", `"answer":1,"source":"rumour"`, `"answer":1,"reference":""`, `"answer":1,"reference":"a\nb"`, `"results":[]`, `"results":[{"position":ARG}]`, `"answer":1,"results":[{"position":ARG,"right":true}]`, `"vindicated":[]`, `"answer":1,"vindicated":null`, `"vindicated":["a","a"]`, `"vindicated":[""]`), `{"answer":1}`),
		},
		string(deliberatic.KindRatify):        {with("", `"text":"x"`, `"text":"name: x\nversion: 1"`), with("", "", `"text":""`, `"text":null`, `"text":"x","version":1`)},
		string(deliberatic.KindAmend):         {with("", `"text":"x"`), with("", "", `"text":""`, `"text":"x","version":1`)},
		string(deliberatic.KindVote):          {with("", `"version":2`, `"hash":"`+strings.Repeat("0a", 32)+`","version":2`), with("", "", `"version":0`, `"hash":"","version":2`, `"hash":"0a","version":2`, `"hash":"`+strings.Repeat("0a", 32)+`"`)},
		string(deliberatic.QueryHistory):      {with(`"agent":"ann"`, "", `"after":1,"domain":"risk","limit":1000`), with("", "", `"agent":"ann","after":0`, `"agent":"ann","after":"1"`, `"agent":"ann","limit":1001`, `"agent":"ann","domain":"*"`)},
		"deliberatic.moves":                   {{`{"subject":"a"}`}, {`{}`, `{"subject":"a","kid":"b"}`}},
		string(deliberatic.QueryLeaders):      {with("", "", `"after":"ann","domain":"risk","limit":1`), with("", `"after":""`, `"limit":0`, `"domain":""`, `"agent":"ann"`)},
		string(deliberatic.QueryDissents):     {with("", "", `"after":"x","agent":"ann","domain":"risk","limit":1,"status":"open"`), with("", `"status":"told"`, `"agent":""`, `"after":""`, `"limit":1001`)},
		string(deliberatic.QueryConstitution): {with("", "", `"version":1`, `"author":"ann"`), with("", `"author":"ann","version":1`, `"author":""`, `"version":0`, `"version":2147483648`, `"version":"1"`)},
		string(deliberatic.QueryGet):          round,
		string(deliberatic.QueryExplain):      round,
		string(deliberatic.QueryExport):       round,
		string(deliberatic.QueryList): {
			with("", "", `"after":ROUND,"domain":"risk","limit":1000,"phase":"revote"`, `"phase":"no_verdict"`),
			with("", `"limit":0`, `"limit":1001`, `"limit":-1`, `"phase":"open"`, `"phase":""`, `"domain":""`, `"after":""`, `"x":1`),
		},
		string(deliberatic.QuerySearch): {
			with("", "", `"agent":"ann","domain":"risk","from_ms":0,"rule":"hb-01","to_ms":9,"vindicated":true`, `"after":ROUND,"limit":1000`),
			with("", `"agent":""`, `"rule":""`, `"rule":"a\nb"`, `"from_ms":-1`, `"to_ms":0.5`, `"vindicated":1`, `"limit":0`, `"limit":1001`, `"after":""`, `"phase":"verdict"`),
		},
		string(deliberatic.QueryReputation): {with(`"agent":"ann"`, "", `"domain":"risk"`), with("", "", `"agent":""`, `"agent":"a b"`, `"agent":"ann","domain":""`, `"agent":"ann","domain":"*"`)},
	}
}

func TestBodiesAndParametersAreWhatTheirSchemasSay(t *testing.T) {
	machinetest.Bodies(t, deliberatic.New(), bodies())
}

func TestEveryMethodIsDescribed(t *testing.T) {
	m := deliberatic.New()
	for _, k := range m.Kinds() {
		if k.Summary == "" || len(k.By) == 0 || k.Strangers || !strings.HasPrefix(k.Name, deliberatic.Name+".") {
			t.Errorf("%s is not described", k.Name)
		}
	}
	for _, q := range m.Queries() {
		if q.Summary == "" || !strings.HasPrefix(q.Name, deliberatic.Name+".") {
			t.Errorf("%s is not described", q.Name)
		}
	}
}

// FuzzBodies: no text makes a decoder panic, what it takes the schema takes
// too, and applying it to a live round is an answer or a refusal.
func FuzzBodies(f *testing.F) {
	for _, texts := range bodies() {
		for _, text := range append(texts[0], texts[1]...) {
			f.Add(text)
		}
	}
	r := newRig(f)
	round := r.open(nil)
	ann := r.position("ann", round, "yes", 0.9)
	kinds := r.Machine.Kinds()
	f.Fuzz(func(t *testing.T, text string) {
		text = strings.NewReplacer(someRound, round, someArgument, ann).Replace(text)
		body, err := canon.Canonicalize([]byte(text))
		if err != nil || canon.CheckIntegers(body) != nil {
			return
		}
		for _, k := range kinds {
			if _, err := k.Decode(body); err != nil {
				if _, ok := machine.IsRefusal(err); !ok {
					t.Fatalf("%s: %s: %v", k.Name, body, err)
				}
				continue
			}
			if err := machinetest.Valid(t, machinetest.Schema(t, k.Schema), body); err != nil {
				t.Fatalf("%s: %s: decodes against its schema: %v", k.Name, body, err)
			}
			bench := *r
			inner := *r.Bench
			inner.T, bench.t, bench.Bench = t, t, &inner
			inner.Tx = maps.Clone(r.Tx)
			_, _ = bench.Do("bob", k.Name, json.RawMessage(body)) // fails the test on anything but a refusal
		}
	})
}
