package acp_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// texts are good and bad bodies of every kind, and parameters of every query.
var texts = func() map[string]machinetest.Texts {
	const id = `"proposal_id":"` + anyID + `"`
	long := strings.Repeat("x", 4097)
	submit := func(more string) string { return `{"domain":"d","payload":{},"type":"proposal"` + more + `}` }
	respond := func(more string) string { return `{"response_type":"endorse",` + id + more + `}` }
	clearance := func(one string) string { return `{"clearances":[` + one + `]}` }
	return map[string]machinetest.Texts{
		string(acp.KindSubmit): {
			{
				`{"domain":"risk.credit","payload":{"a":1},"quorum":2,"type":"proposal"}`, submit(`,"quorum":1,"expires_at":"2035-01-15T10:00:00Z",` + id),
				submit(`,"quorum":1,"expires_at":"2016-12-31t23:59:60+00:00"`), submit(`,"expires_in_ms":1,"quorum_policy":{"threshold":0.5,"type":"weighted"}`),
				submit(`,"escalate_policy":"p","quorum_policy":{"type":"unanimous"}`), `{"domain":"d","payload":{},"type":"observation"}`,
				`{"domain":"d","payload":{},"quorum":9007199254740991,"type":"hypothesis"}`, submit(`,"quorum":1,"classification":0`), submit(`,"quorum":1,"classification":9`),
				submit(`,"quorum":1,"responsible":"sre","derived_from":["` + anyID + `"],"requires":[{"protocol":"deliberatic","id":"x","answer":1}]`),
			},
			{
				submit(`,"quorum":0`), submit(`,"quorum":1.5`), submit(`,"quorum":null`), submit(`,"quorum":1,"quorum_policy":{"type":"unanimous"}`), submit(`,"quorum_policy":{"type":"lottery"}`),
				submit(`,"quorum_policy":{"threshold":0,"type":"weighted"}`), submit(`,"quorum_policy":{"threshold":null,"type":"unanimous"}`), submit(`,"quorum_policy":{"x":1,"type":"unanimous"}`),
				submit(`,"quorum":1,"expires_at":"2035-01-15T10:00:00Z","expires_in_ms":1`), submit(`,"quorum":1,"expires_at":"2035-01-15"`), submit(`,"quorum":1,"expires_at":"2035-01-15T10:00:00+02:00"`),
				submit(`,"quorum":1,"expires_in_ms":0`), submit(`,"quorum":1,"expires_in_ms":315360000001`), submit(`,"quorum":1,"x":1`), submit(`,"quorum":1,"proposal_id":"` + strings.ToLower(anyID) + `"`),
				submit(`,"quorum":1,"classification":-1`), submit(`,"quorum":1,"classification":0.5`), submit(`,"quorum":1,"escalate_policy":""`),
				submit(`,"quorum":1,"derived_from":["x"]`), submit(`,"quorum":1,"requires":[{"id":"x"}]`), submit(`,"quorum":1,"requires":[{"protocol":"agora","id":"a\u0000b"}]`),
				`{"domain":"d e","payload":{},"type":"observation"}`, `{"domain":"","payload":{},"type":"observation"}`, `{"domain":"a..b","payload":{},"type":"observation"}`,
				`{"domain":"d","payload":[],"type":"observation"}`, `{"domain":"d","payload":{},"type":"Observation"}`, `{"payload":{},"type":"observation"}`, `[]`, `null`,
			},
		},
		string(acp.KindRespond): {
			{
				respond(`,"confidence":0.5`), respond(`,"confidence":0,"domain_authority":0,"reason":"","trust_score":1`),
				`{"confidence":1,"response_type":"challenge",` + id + `}`,
			},
			{
				respond(`,"confidence":1.1`), respond(`,"confidence":-1e-9`), respond(`,"confidence":"1"`), respond(`,"confidence":null`), respond(``),
				respond(`,"confidence":1,"trust_score":1.1`), respond(`,"confidence":1,"domain_authority":-1`), respond(`,"confidence":1,"reason":null`), respond(`,"confidence":1,"reason":"` + long + `"`),
				`{"confidence":1,"response_type":"abstain",` + id + `}`, `{"confidence":1,` + id + `}`, `{"confidence":1,"response_type":"endorse"}`,
			},
		},
		string(acp.KindEscalate): {
			{`{` + id + `}`, `{"note":"n","policy":"p","responsible":"r",` + id + `}`},
			{`{"policy":"",` + id + `}`, `{"note":"` + long + `",` + id + `}`, `{"responsible":"` + long[:129] + `",` + id + `}`, `{}`},
		},
		string(acp.KindResolve): {
			{`{"outcome":"approved",` + id + `}`, `{"note":"n","outcome":"rejected",` + id + `}`},
			{`{"outcome":"expired",` + id + `}`, `{"note":1,"outcome":"rejected",` + id + `}`, `{` + id + `}`},
		},
		string(acp.KindConfigure): {
			{
				`{}`, `{"escalate":[{"domain":"risk.*","policy":"p"},{"domain":"*","policy":"p"}],"hypotheses":"respond"}`, `{"escalate":[],"levels":[]}`, `{"levels":["public","for us"]}`,
				clearance(`{"kind":"agent","level":0},{"level":3,"principal":"ada"},{"principal":"bob"}`),
			},
			{
				`{"escalate":[{"domain":"risk.*"}]}`, `{"escalate":[{"domain":"*.d","policy":"p"}]}`, `{"escalate":null}`, `{"hypotheses":""}`, `{"levels":["a","a"]}`, `{"levels":[""]}`,
				`{"grace_ms":-1}`, `{"grace_ms":10001}`, `{"responsible":[{"name":"sre"}]}`,
				clearance(`{"level":1}`), clearance(`{"kind":"agent","level":1,"principal":"ada"}`), clearance(`{"kind":"node","level":1}`), clearance(`{"kind":"agent","level":-1}`),
			},
		},
		"acp.moves":              {{`{"subject":"a"}`}, {`{}`, `{"subject":"a","kid":"b"}`}},
		string(acp.QueryLineage): {{`{"id":"a/b","protocol":"agora","descendants":true,"limit":500}`}, {`{}`, `{"id":"a\u0000"}`, `{"id":"a","protocol":"x"}`, `{"id":"a","limit":501}`}},
		string(acp.QueryGet):     {{`{` + id + `}`}, {`{}`, `{"proposal_id":"x"}`, `{"x":1,` + id + `}`}},
		string(acp.QueryList): {
			{`{}`, `{"after":"` + anyID + `","domain":"d.x","limit":500,"status":"expired"}`},
			{`{"status":"open"}`, `{"status":""}`, `{"limit":0}`, `{"limit":501}`, `{"domain":"d*"}`, `{"after":"x"}`, `{"after":""}`},
		},
	}
}()

func TestBodiesAndParametersAreWhatTheirSchemasSay(t *testing.T) {
	machinetest.Bodies(t, acp.New(), texts)
}

func TestOnlyHumansResolveAndOnlyOperatorsConfigure(t *testing.T) {
	everybody := []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}
	want := map[string][]machine.PrincipalKind{
		string(acp.KindSubmit): everybody, string(acp.KindRespond): everybody, string(acp.KindEscalate): everybody,
		string(acp.KindResolve): {machine.Human}, string(acp.KindConfigure): {machine.Operator},
	}
	for _, k := range acp.New().Kinds() {
		if !slices.Equal(k.By, want[k.Name]) || k.Strangers {
			t.Errorf("%s is for %v", k.Name, k.By)
		}
	}
}

func FuzzWire(f *testing.F) {
	compiled := wireSchemas(f)
	for _, c := range []string{
		`{"schema_version":"1.0","proposal_id":"01HXYZ0000000000000000ABCD","type":"proposal","domain":"d","author":"a","payload":{},"status":"pending","responses":[],"quorum":2.0,"created_at":"2025-01-15T10:00:00.5Z","expires_at":null,"resolution":null}`,
		`{"schema_version":"1.0","participant_id":"p","response_type":"endorse","confidence":0.92,"domain_authority":0.95,"trust_score":0.88,"weight":0.7697,"reason":null,"timestamp":"2016-12-31T23:59:60Z"}`,
		`{"schema_version":"1.0","event_id":"01HXYZ0000000000000000ABCD","event_type":"decision","proposal_id":"01HXYZ0000000000000000ABCD","domain":"d","outcome":"approved","trigger":"quorum","votes_for":1.5,"votes_against":5e-324,"decided_at":"2025-01-15t10:00:00+00:00","exact":{"votes_for":"1.5000000000000000001"}}`,
	} {
		f.Add(c)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for kind, pair := range compiled {
			again, err := recode(kind, []byte(text))
			if err != nil {
				continue
			}
			if err := machinetest.Valid(t, pair[1], []byte(text)); err != nil {
				t.Fatalf("%s takes what Appendix B refuses: %s: %v", kind, text, err)
			}
			twice, err := recode(kind, again)
			if err != nil || !bytes.Equal(again, twice) {
				t.Fatalf("%s is not stable: %s, then %s (%v)", kind, again, twice, err)
			}
		}
	})
}

func recode(kind string, text []byte) ([]byte, error) {
	var v any
	var err error
	switch kind {
	case "proposal":
		v, err = acp.DecodeProposal(text)
	case "response":
		v, err = acp.DecodeResponse(text)
	case "resolution":
		v, err = acp.DecodeResolution(text)
	default:
		v, err = acp.DecodeDecisionEvent(text)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

// wireSchemas compiles Appendix B twice: without and with asserted formats.
func wireSchemas(t testing.TB) map[string][2]*jsonschema.Schema {
	at := map[string]string{
		"proposal":       "https://acp-protocol.org/v1/proposal",
		"response":       "https://acp-protocol.org/v1/proposal#/$defs/Response",
		"resolution":     "https://acp-protocol.org/v1/proposal#/$defs/Resolution",
		"decision_event": "https://acp-protocol.org/v1/decision-event",
	}
	out := map[string][2]*jsonschema.Schema{}
	for kind, url := range at {
		var pair [2]*jsonschema.Schema
		for i := range pair {
			c := newCompiler(t, i == 1, acp.ProposalSchema, acp.DecisionEventSchema)
			s, err := c.Compile(url)
			if err != nil {
				t.Fatal(err)
			}
			pair[i] = s
		}
		out[kind] = pair
	}
	return out
}

func newCompiler(t testing.TB, formats bool, schemas ...string) *jsonschema.Compiler {
	t.Helper()
	c := jsonschema.NewCompiler()
	c.UseLoader(jsonschema.SchemeURLLoader{})
	if formats {
		c.AssertFormat()
	}
	for _, text := range schemas {
		doc, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		if err := c.AddResource(doc.(map[string]any)["$id"].(string), doc); err != nil {
			t.Fatal(err)
		}
	}
	return c
}
