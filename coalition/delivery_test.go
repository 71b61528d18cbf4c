package coalition_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

// source is an origin as scope.json writes it: a scope with two more members.
type source struct {
	coalition.Scope
	Owner     string `json:"on_behalf_of"`
	Projected bool
}

func (s source) origin() coalition.Origin {
	return coalition.Origin{Scope: s.Scope, Owner: s.Owner, Projected: s.Projected}
}

func TestVectorsScope(t *testing.T) {
	derive := func(t *testing.T, raw json.RawMessage) {
		v := vectors.As[struct {
			Members  []coalition.Member
			Sources  []source
			Expected coalition.Scope
		}](t, raw)
		var sources []coalition.Origin
		for _, s := range v.Sources {
			sources = append(sources, s.origin())
		}
		if got := coalition.Derive(v.Members, sources); !reflect.DeepEqual(got, v.Expected) {
			t.Fatalf("got %+v, want %+v", got, v.Expected)
		}
	}
	vectors.Run(t, "scope", map[string]func(*testing.T, json.RawMessage){
		"derive": derive,
		"derive_error": func(t *testing.T, raw json.RawMessage) {
			v := vectors.As[struct {
				Sources  []json.RawMessage
				Expected coalition.Code
			}](t, raw)
			var got coalition.Code
			for _, s := range v.Sources {
				var scope coalition.Scope
				if code := codeOf(coalition.Decode(s, &scope)); code != "" {
					got = code
				}
			}
			if got != v.Expected {
				t.Fatalf("got %q, want %q", got, v.Expected)
			}
		},
		"delivery": func(t *testing.T, raw json.RawMessage) {
			v := vectors.As[struct {
				Members  []coalition.Member
				Scope    coalition.Scope
				Owner    string `json:"on_behalf_of"`
				Viewer   string
				Specific bool `json:"viewer_specific"`
				Form     coalition.Form
			}](t, raw)
			viewer := coalition.Viewer{All: v.Viewer == coalition.HostParticipant || v.Viewer == "steward"}
			for _, m := range v.Members {
				if m.ID == v.Viewer {
					viewer.Member = m
				}
			}
			if got := coalition.Delivery(v.Scope, v.Owner, viewer, v.Specific); got != v.Form {
				t.Fatalf("got %s, want %s", got, v.Form)
			}
		},
	})
}

func TestAProjectionHoldsWhatItsViewerMaySee(t *testing.T) {
	host, agent := keyOf(t, 'h', "host"), keyOf(t, 'a', "agent")
	everybody, redacting := draft(other), draft(other)
	redacting.Scope.Redact = []string{"payload.evidence.ref", "payload.nothing.here", "payload.evidence.ref", "payload.task_id.x"}
	done := signed(t, agent, redacting, coalition.Done{TaskID: ulid, Evidence: []coalition.Evidence{{Kind: "a", Ref: "b", VerifiedBy: "c"}, {Kind: "d", Ref: "e", VerifiedBy: "f"}}})
	plans := signed(t, host, everybody, coalition.Propose{
		ProposalSetID: "s", DecisionDeadline: "2026-11-03T12:00:00Z",
		Plans: []coalition.Plan{
			{PlanID: ulid, Revision: 1, Assignments: []coalition.Assignment{{TaskID: ulid, Assignee: "p1"}, {TaskID: other, Assignee: "p2"}}, ObjectiveScores: map[string]float64{}},
			{PlanID: other, Revision: 1, Assignments: []coalition.Assignment{{TaskID: ulid, Assignee: "p2"}}, ObjectiveScores: map[string]float64{"time": 0.5}},
		},
	})
	commit := signed(t, agent, everybody, coalition.Commit{CommitmentID: ulid, TaskID: other, Status: "pending"})
	leave := signed(t, agent, everybody, coalition.Leave{})
	for _, c := range []struct {
		message        coalition.Message
		viewer         string
		form           coalition.Form
		payload        string
		redactionCount int
	}{
		{done, "p2", coalition.FormProjection, `{"evidence":[{"kind":"a","verified_by":"c"},{"kind":"d","verified_by":"f"}],"task_id":"` + ulid + `"}`, 3},
		{done, "p1", coalition.FormProjection, `{"evidence":[{"kind":"a","verified_by":"c"},{"kind":"d","verified_by":"f"}],"task_id":"` + ulid + `"}`, 3},
		{plans, "p1", coalition.FormProjection, `{"decision_deadline":"2026-11-03T12:00:00Z","plans":[{"assignments":[{"assignee":"p1","task_id":"` + ulid + `"}],"objective_scores":{},"plan_id":"` + ulid +
			`","revision":1},{"assignments":[],"objective_scores":{"time":0.5},"plan_id":"` + other + `","revision":1}],"proposal_set_id":"s"}`, 0},
		{commit, "p1", coalition.FormProjection, `{"commitment_id":"` + ulid + `","revision":3,"status":"pending","task_id":"` + other + `"}`, 0},
		{commit, "p2", coalition.FormOriginal, `{"commitment_id":"` + ulid + `","status":"pending","task_id":"` + other + `"}`, 0},
		{leave, "p1", coalition.FormOriginal, `{}`, 0},
	} {
		if got := c.message.FormFor(coalition.Viewer{Member: coalition.Member{ID: c.viewer}}); got != c.form {
			t.Errorf("%s goes to %s as %s, want %s", c.message.Type, c.viewer, got, c.form)
		}
		p, err := c.message.Accepted(1, "2026-11-03T09:05:00Z", sha).Project(c.viewer, 3)
		if err != nil || string(p.Payload) != c.payload || len(p.Redacted) != c.redactionCount {
			t.Errorf("%s for %s: %s without %v, %v", c.message.Type, c.viewer, p.Payload, p.Redacted, err)
		}
		if _, err := host.Sign(everybody, p); err != nil {
			t.Errorf("it fits no schema: %v", err)
		}
	}
	if got := plans.FormFor(coalition.Viewer{}); got != coalition.FormNone {
		t.Errorf("a stranger gets it as %s", got)
	}
}
