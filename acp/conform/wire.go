package conform

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var (
	proposalSchema = sync.OnceValue(func() *jsonschema.Resolved { return compile(acp.ProposalSchema) })
	eventSchema    = sync.OnceValue(func() *jsonschema.Resolved { return compile(acp.DecisionEventSchema) })
	ulidForm       = lazyregexp.New(`^[0-7][0-9A-HJKMNP-TV-Z]{25}$`)
)

// compile reads a schema that is part of the program.
func compile(text string) *jsonschema.Resolved {
	var s jsonschema.Schema
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		panic(err)
	}
	resolved, err := s.Resolve(nil)
	if err != nil {
		panic(err)
	}
	return resolved
}

func (r *run) valid(what string, schema *jsonschema.Resolved, o object) {
	err := schema.Validate(map[string]any(o))
	r.require(err == nil, "%s does not match Appendix B: %.400v", what, err)
}

func (r *run) utc(o object, names ...string) {
	for _, name := range names {
		text := o.text(name)
		r.require(!o.time(name).IsZero() && (strings.HasSuffix(text, "Z") || strings.HasSuffix(text, "+00:00")), "%s is %.40q, not a time in UTC", name, text)
	}
}

func wireFormat(r *run) {
	sent := r.proposal(2).with("x_unknown", true)
	sent["expires_at"] = strings.Replace(sent.text("expires_at"), "Z", "+00:00", 1)
	id := r.submit(sent)
	r.valid("a pending proposal", proposalSchema(), r.get(pathOf(id)))
	refusesOtherShapes(r, id)

	endorsement := r.response(r.first, "endorse", 0.75).with("x_unknown", true)
	r.valid("the answer to a response", proposalSchema(), r.post(r.first, pathOf(id)+"/responses", endorsement))
	r.post(r.second, pathOf(id)+"/responses", r.response(r.second, "challenge", 0.5).with("reason", json.RawMessage("null")))
	p := r.get(pathOf(id))
	r.valid("a resolved proposal", proposalSchema(), p)
	r.same("in a stored response", responseOf(r.first, p), endorsement, "response_type", "confidence", "domain_authority", "trust_score", "reason")
	r.utc(p, "created_at", "expires_at")
	r.utc(responseOf(r.second, p), "timestamp")
	r.utc(p.child("resolution"), "decided_at")
	r.require(p.time("expires_at").Equal(sent.time("expires_at")), "expires_at is %.40s, want %s", p.text("expires_at"), sent["expires_at"])

	proposal := proposalSchema().Schema()
	r.servesSchema("proposal", proposal)
	r.servesSchema("response", proposal.Defs["Response"])
	r.servesSchema("resolution", proposal.Defs["Resolution"])
	r.servesSchema("decision-event", eventSchema().Schema())
}

func refusesOtherShapes(r *run, id string) {
	type member struct {
		name  string
		value any
	}
	for _, m := range []member{{"proposal_id", "p-17"}, {"type", "motion"}, {"payload", "text"}, {"quorum", "2"}, {"created_at", "2030-01-01T12:00:00+02:00"}, {"expires_at", "tomorrow"}} {
		r.refusesProposal(fmt.Sprintf("a proposal with %s %q", m.name, m.value), invalid, r.author, r.proposal(1).with(m.name, m.value))
	}
	for _, m := range []member{{"response_type", "abstain"}, {"confidence", "0.5"}, {"timestamp", 1700000000}} {
		r.refuses("a response with "+m.name+" "+jsonOf(m.value), invalid, r.first, id, "/responses", r.response(r.first, "endorse", 1).with(m.name, m.value))
	}
	r.refuses("a response without confidence", invalid, r.first, id, "/responses", r.response(r.first, "endorse", 1).with("confidence", nil))
}

// servesSchema compares the required members. It does not run a schema from the server, which could loop.
func (r *run) servesSchema(name string, want *jsonschema.Schema) {
	a := r.call(participant{}, "GET", "/schemas/"+name, nil)
	r.require(a.status == http.StatusOK, "GET /schemas/%s is answered with %s, want 200", name, a)
	required, _ := a.object["required"].([]any)
	for _, member := range want.Required {
		r.require(slices.Contains(required, any(member)), "the schema %s does not require %s", name, member)
	}
}

func schemaVersion(r *run) {
	pending, escalated := r.submit(r.proposal(1)), r.byQuorum(tied)
	for _, v := range []any{"2.0", "1.1", "1", json.RawMessage("1.0"), nil} {
		other := " with schema_version " + jsonOf(v)
		if v == nil {
			other = " without schema_version"
		}
		r.refusesProposal("a proposal"+other, unsupportedVersion, r.author, r.proposal(1).with("schema_version", v))
		r.refuses("a response"+other, unsupportedVersion, r.first, pending, "/responses", r.response(r.first, "endorse", 1).with("schema_version", v))
		r.refuses("an escalation"+other, unsupportedVersion, r.author, pending, "/escalation", escalationRequest().with("schema_version", v))
		r.refuses("a resolution"+other, unsupportedVersion, r.human, escalated, "/resolution", r.resolution("approved").with("schema_version", v))
	}
	r.respond(r.first, pending, "challenge", 1)

	versioned := func(what string, o object, list string) {
		for _, each := range append(o.list(list), o) {
			r.same("in "+what, each, object{"schema_version": version}, "schema_version")
		}
	}
	p := r.get(pathOf(escalated))
	versioned("a proposal or its responses", p, "responses")
	versioned("a resolution", p.child("resolution"), "")
	versioned("the Decision Events", r.get(pathOf(escalated)+"/decisions"), "decisions")
	versioned("the audit log", r.get(pathOf(escalated)+"/audit"), "records")
	versioned("the list of proposals", r.get("/proposals?limit=1"), "proposals")
	versioned("an error", r.call(r.author, "GET", pathOf(newID()), nil).object, "")
}
