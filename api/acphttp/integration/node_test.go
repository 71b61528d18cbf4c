package integration

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/acphttp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("github.com/libp2p/go-libp2p/p2p/net/swarm.init.func1"))
}

type object = map[string]any

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// lab is one node with the agents ada, ben and cyd and the humans kim and lee, all with a grant in ops.*.
type lab struct {
	*testing.T
	cluster *embedded.Cluster
	tokens  map[string]string
}

func TestAtANode(t *testing.T) {
	cluster := testcluster.Start(t, embedded.Config{})
	l := lab{t, cluster, map[string]string{"forger": "a.b.c"}}
	for id, kind := range map[string]machine.PrincipalKind{"ada": machine.Agent, "ben": machine.Agent, "cyd": machine.Agent, "kim": machine.Human, "lee": machine.Human} {
		me := must(client.NewIdentity(id))
		me.Cluster = cluster.Operator().Cluster
		l.operate("registry.register", must(registry.NewRegister(me.Cluster, embedded.OperatorID, id, kind, id, me.Key())))
		l.operate("registry.grant", object{"principal": id, "pattern": "ops.*", "authority": 0.9, "trust": 1})
		l.tokens[id], l.tokens[id+" reading"] = must(cluster.Node(0).Tokens().Issue(t.Context(), id, me, 0)).Token, must(me.Token(time.Hour))
	}
	l.tokens["guest"] = must(cluster.Node(0).Tokens().Issue(t.Context(), "guest", nil, 0)).Token
	for name, test := range map[string]func(lab){
		"clearance holds on every route":              clearanceHolds,
		"a reader's token only reads":                 readersOnlyRead,
		"bad requests are refused with advice":        badRequests,
		"served objects match the served schemas":     schemasMatch,
		"lineage, children and parties pass":          linksPass,
		"a list comes in pages":                       pages,
		"the machine's extensions pass, others don't": extensionsPass,
	} {
		t.Run(name, func(t *testing.T) { test(lab{t, cluster, l.tokens}) })
	}
}

func (l lab) operate(kind string, body any) {
	must(must(client.New(l.cluster.URLs(), client.As(l.cluster.Operator()), client.WithPatience(time.Minute))).Do(l.Context(), kind, body))
}

// call requires a status and pieces of the answer, and returns the answer.
func (l lab) call(who, method, path string, body any, status int, says ...string) string {
	l.Helper()
	var text []byte
	if body != nil {
		text = must(json.Marshal(body))
	}
	req := must(http.NewRequestWithContext(l.Context(), method, l.cluster.Node(0).URL()+acphttp.Path+path, bytes.NewReader(text)))
	req.Header.Set("Authorization", "Bearer "+l.tokens[who])
	res := must(http.DefaultClient.Do(req))
	defer res.Body.Close()
	answer := string(must(io.ReadAll(res.Body)))
	if status >= 400 {
		says = append(says, `"fix":"`)
	}
	for _, want := range append(says, "schema_version") {
		if res.StatusCode != status || !strings.Contains(answer, want) {
			l.Fatalf("%s %s by %s: %d %s\nwant %d and %s", method, path, who, res.StatusCode, answer, status, want)
		}
	}
	if header := map[int]string{201: "Location", 401: "WWW-Authenticate", 405: "Allow"}[status]; header != "" && res.Header.Get(header) == "" {
		l.Errorf("%d without %s", status, header)
	}
	return answer
}

const past = "2025-01-15T10:00:00Z"

func wire(o, more object) object {
	o["schema_version"] = "1.0"
	maps.Copy(o, more)
	return o
}

func proposal(more object) object {
	return wire(object{"proposal_id": ulid.Make().String(), "type": "proposal", "domain": "ops", "author": "ada", "payload": object{"plan": "secret"},
		"status": "pending", "responses": []any{}, "quorum": 2, "created_at": past, "expires_at": nil}, more)
}

func response(who string, more object) object {
	return wire(object{"participant_id": who, "response_type": "endorse", "confidence": 1, "domain_authority": 0.9, "trust_score": 1, "weight": 1,
		"reason": "secret", "timestamp": past}, more)
}

func approval() object {
	return wire(object{"outcome": "approved", "trigger": "manual", "votes_for": 0, "votes_against": 0, "decided_at": past, "note": "secret"}, nil)
}

// submit returns the new proposal's id and path.
func (l lab) submit(more object, says ...string) (id, path string) {
	l.Helper()
	p := proposal(more)
	l.call("ada", "POST", "/proposals", p, 201, says...)
	id = p["proposal_id"].(string)
	return id, "/proposals/" + id
}

func (l lab) resolveByHand(path string) {
	l.call("ben", "POST", path+"/responses", response("ben", nil), 201, `"reason":"secret"`)
	l.call("ada", "POST", path+"/escalation", wire(object{"note": "secret"}, nil), 201, `"note":"secret"`)
	l.call("kim", "POST", path+"/resolution", approval(), 201, `"resolution_note":"secret"`)
}

func clearanceHolds(l lab) {
	l.operate("acp.configure", object{"clearances": []object{{"principal": "ben", "level": 1}}})
	source, _ := l.submit(object{"type": "observation", "domain": "ops.sources"})
	id, path := l.submit(object{"classification": 1, "derived_from": []string{source}}, "secret", source)
	seen := l.call("cyd", "POST", path+"/responses", response("cyd", nil), 403, "no_clearance") +
		l.call("cyd", "POST", path+"/escalation", wire(object{}, nil), 403, "no_clearance") +
		l.call("cyd", "POST", "/proposals", proposal(object{"proposal_id": id, "author": "cyd"}), 409, "duplicate_proposal")
	l.resolveByHand(path)
	for _, who := range []string{"cyd", "cyd reading"} {
		for _, route := range []string{"/proposals?domain=ops", path, path + "/decisions", path + "/audit"} {
			seen += l.call(who, "GET", route, nil, 200, id)
		}
	}
	if strings.Contains(seen, "secret") || strings.Contains(seen, source) || !strings.Contains(seen, `"withheld":true`) {
		l.Errorf("cyd has read %s", seen)
	}
}

func readersOnlyRead(l lab) {
	l.call("ada reading", "GET", "/participant", nil, 200, `"participant_id":"ada"`)
	l.call("ada reading", "POST", "/proposals", proposal(nil), 403, "not_authorized")
	for _, who := range []string{"nobody", "forger", "guest"} {
		l.call(who, "GET", "/proposals", nil, 401, "unauthenticated")
	}
}

func badRequests(l lab) {
	_, path := l.submit(nil)
	other := ulid.Make().String()
	l.call("ada", "POST", "/proposals", object{"schema_version": "2.0"}, 400, "unsupported_version", `"supported":["1.0"]`)
	l.call("ada", "POST", "/proposals", nil, 400, "malformed")
	l.call("ada", "POST", "/proposals", json.RawMessage("null"), 400, "invalid_object")
	l.call("ada", "POST", "/proposals", proposal(object{"payload": object{"n": uint64(1<<53 + 1)}}), 400, "malformed")
	l.call("ada", "POST", "/proposals", proposal(object{"expires_at": past}), 400, "out_of_range")
	l.call("ada", "POST", "/proposals", proposal(object{"status": "expired"}), 400, "invalid_object")
	l.call("ada", "POST", "/proposals", proposal(object{"responses": []any{response("ben", nil)}}), 400, "invalid_object")
	l.call("ben", "POST", "/proposals", proposal(nil), 403, "wrong_participant")
	l.call("ben", "POST", path+"/responses", response("cyd", nil), 403, "wrong_participant")
	l.call("ben", "POST", path+"/responses", response("ben", object{"domain_authority": 1}), 403, "authority_exceeds_grant")
	l.call("ben", "POST", path+"/responses", response("ben", object{"proposal_id": other}), 400, "invalid_object")
	l.call("ben", "POST", "/proposals/"+other+"/responses", response("ben", nil), 404, "not_found")
	l.call("ben", "POST", "/proposals/%ff/responses", response("ben", nil), 400, "invalid_id")
	l.call("ben", "GET", "/proposals/%ff", nil, 400, "invalid_id")
	l.call("ada", "DELETE", path, nil, 405, "method_not_allowed")
	l.call("ada", "GET", "/votes", nil, 404)
	l.call("ada", "GET", "/schemas/vote", nil, 404, "decision-event")
	for _, query := range []string{"limit=0", "limit=many", "limit=1&limit=2", "state=pending", "status=open", "after=%zz"} {
		l.call("ada", "GET", "/proposals?"+query, nil, 400)
	}
	l.call("ada", "GET", path, nil, 200, `"responses":[]`)
}

func schemasMatch(l lab) {
	get := func(who, path string) object {
		return must(jsonschema.UnmarshalJSON(strings.NewReader(l.call(who, "GET", path, nil, 200)))).(object)
	}
	_, path := l.submit(nil)
	l.resolveByHand(path)
	p := get("ada", path)
	examples := object{"proposal": p, "response": p["responses"].([]any)[0], "resolution": p["resolution"], "escalation": wire(object{"note": "why"}, nil),
		"decision-event": get("ada", path+"/decisions")["decisions"].([]any)[1], "audit-record": get("ada", path+"/audit")["records"].([]any)[3]}
	for name, example := range examples {
		l.call("nobody", "GET", "/schemas", nil, 200, name)
		l.call("nobody", "GET", "/schemas/"+name, nil, 200, `"$schema"`)
		c := jsonschema.NewCompiler()
		c.AssertFormat()
		if err := c.AddResource(name, get("nobody", "/schemas/"+name)); err != nil {
			l.Fatal(err)
		}
		schema := c.MustCompile(name)
		if err := schema.Validate(example); err != nil {
			l.Error(err)
		}
		if schema.Validate(wire(maps.Clone(example.(object)), object{"schema_version": "2.0"})) == nil {
			l.Errorf("%s allows another version", name)
		}
	}
}

func pages(l lab) {
	a, _ := l.submit(object{"domain": "ops.paged"})
	b, _ := l.submit(object{"domain": "ops.paged"})
	l.call("ben", "GET", "/proposals?domain=ops.paged&limit=1", nil, 200, `"next":"`+min(a, b))
	l.call("ben", "GET", "/proposals?domain=ops.paged&limit=1&after="+min(a, b), nil, 200, max(a, b))
	l.call("ben", "GET", "/proposals?domain=ops.paged&status=expired", nil, 200, `"proposals":[]`)
}

func linksPass(l lab) {
	l.operate("acp.configure", object{"grace_ms": 500, "responsible": []object{{"name": "on call", "domain": "ops.parent", "humans": []string{"kim"}}}})
	source, _ := l.submit(object{"type": "observation"})
	child, childPath := l.submit(object{"responsible": "legal", "expires_in_ms": 3_600_000}, `"grace_ms":500`)
	_, path := l.submit(object{"domain": "ops.parent", "derived_from": []string{source}, "requires": []object{{"protocol": "acp", "id": child}}})
	l.call("ada", "POST", path+"/escalation", wire(object{}, nil), 201, `"responsible":"on call"`)
	l.call("lee", "POST", path+"/resolution", approval(), 403, "not_responsible")
	l.call("kim", "POST", path+"/resolution", approval(), 409, "requirement_open")
	l.resolveByHand(childPath)
	l.call("kim", "POST", path+"/resolution", approval(), 201)
	l.call("ben", "GET", childPath+"/decisions", nil, 200, `"responsible":"legal"`)
	l.call("ben", "GET", path+"/decisions", nil, 200, source, child, `"outcome":"approved"`)
}

func extensionsPass(l lab) {
	_, path := l.submit(object{"quorum_policy": object{"type": "weighted", "threshold": 0.5}, "x_unknown": 1})
	if answer := l.call("ben", "POST", path+"/responses", response("ben", nil), 201, `"outcome":"approved"`); strings.Contains(answer, past) || strings.Contains(answer, "x_unknown") {
		l.Errorf("the sender's time or member is kept: %s", answer)
	}
}
