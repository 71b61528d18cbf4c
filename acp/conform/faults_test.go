package conform_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/acp/conform"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// reads changes the requests whose route has this ending.
func reads(route string, change func(*exchange)) behavior {
	return behavior{before: func(_ *server, x *exchange) {
		if x.in != nil && strings.HasSuffix(x.route, route) {
			change(x)
		}
	}}
}

// takes reads one value of a request's member as another.
func takes(route, member string, from, to any) behavior {
	return reads(route, func(x *exchange) {
		if x.in[member] == from {
			x.in[member] = to
		}
	})
}

// writes changes every object of an answer that has this member, at any depth.
func writes(member string, change func(object)) behavior {
	var walk func(any)
	walk = func(v any) {
		switch v := v.(type) {
		case []any:
			for _, item := range v {
				walk(item)
			}
		case object:
			if v[member] != nil {
				change(v)
			}
			for _, item := range v {
				walk(item)
			}
		}
	}
	return behavior{after: func(_ *server, x *exchange) {
		if x.route != "GET /schemas/ID" {
			walk(x.out)
		}
	}}
}

// answers gives another code in place of a refusal; "" is success.
func answers(code, instead string) behavior {
	return behavior{after: func(_ *server, x *exchange) {
		if x.code == code {
			x.code = instead
		}
	}}
}

var faults = []struct {
	name    string
	failing string // exactly these lines; the first must say what finding says
	finding string
	behavior
}{
	{"makes up a missing domain", "B-01 F-01", "without domain", takes("/proposals", "domain", nil, "a")},
	{"acknowledges late responses", "B-02 F-01", "want 409 not_pending", answers("not_pending", "")},
	{"refuses late responses with another code", "B-02 F-01", "409 illegal_transition", answers("not_pending", "illegal_transition")},
	{"acknowledges the author's response", "B-03 F-01", "want 403 self_response", answers("self_response", "")},
	{"acknowledges second responses", "B-04 F-01", "want 409 duplicate_response", answers("duplicate_response", "")},
	{"counts a second response that it refuses", "B-04 F-01", "after refusing", behavior{after: func(s *server, x *exchange) {
		if x.code == "duplicate_response" {
			_ = s.workspace.Respond(x.id, acp.Response{ParticipantID: "again", ResponseType: acp.Endorse}, s.now())
		}
	}}},
	{"loses a race of responses", "B-04 F-01", "simultaneous", behavior{after: func(_ *server, x *exchange) {
		if x.code == "duplicate_response" && x.who == participants.Second {
			x.code = ""
		}
	}}},
	{"ignores trust", "B-05 F-01", "weighs 0.35, want 0.315", reads("/responses", func(x *exchange) { x.in["trust_score"] = 1 })},
	{"rounds a quorum", "B-06 F-01", "a quorum of 1.5", takes("/proposals", "quorum", 1.5, 2)},
	{"resolves one response early", "B-04 B-05 B-06 B-07 F-01 F-03", "not_pending", takes("/proposals", "quorum", 3.0, 2)},
	{"drops the votes at a timeout", "B-07 F-01", "the votes are 0 for", writes("trigger", func(o object) {
		if o["trigger"] == "timeout" {
			o["votes_for"] = 0
		}
	})},
	{"times out early", "B-07 F-01", "timed out at", reads("/proposals", func(x *exchange) {
		if text, ok := x.in["expires_at"].(string); ok && strings.HasSuffix(text, "Z") {
			x.in["expires_at"] = must(acp.ParseTime(text)).Add(-100 * time.Millisecond)
		}
	})},
	{"never times out", "B-02 B-07 B-08 F-01 F-04 F-05 F-07", "still pending", behavior{sweepEvery: time.Hour}},
	{"has no Resolution for an escalation", "B-07 B-08 F-01 F-03 F-04 F-08", "no resolution", writes("resolution", func(o object) {
		if o["status"] == "escalated" {
			o["resolution"] = nil
		}
	})},
	{"misdates a Resolution", "B-08 F-01", "decided_at is", writes("trigger", func(o object) {
		if o["trigger"] == "quorum" {
			o["decided_at"] = "1970-01-01T00:00:00Z"
		}
	})},
	{"writes local time", "B-09 F-01", "not a time in UTC", writes("weight", func(o object) { o["timestamp"] = "2000-01-01T02:00:00+02:00" })},
	{"writes a number as a string", "B-09 F-01", "Appendix B", writes("weight", func(o object) { o["trust_score"] = "1" })},
	{"acknowledges a used id", "B-10 F-01", "want 409 duplicate_proposal", answers("duplicate_proposal", "")},
	{"loses a race for an id", "B-10 F-01", "simultaneous", behavior{after: func(_ *server, x *exchange) {
		if x.code == "duplicate_proposal" && x.in["payload"].(object)["n"] != nil {
			x.code = ""
		}
	}}},
	{"votes on hypotheses", "F-02", "new hypothesis", takes("/proposals", "type", "hypothesis", "proposal")},
	{"lets agents resolve", "F-03", "an agent's resolution", reads("/resolution", func(x *exchange) { x.who = participants.Human })},
	{"approves what the human rejects", "F-03", "rejection", takes("/resolution", "outcome", "rejected", "approved")},
	{"leaves out the lineage", "F-04", "caused_by", writes("caused_by", func(o object) { delete(o, "caused_by") })},
	{"reuses an event id", "F-04", "of its own", writes("event_id", func(o object) { o["event_id"] = o["proposal_id"] })},
	{"expires only when a request comes", "F-05", "left alone", behavior{sweepEvery: time.Hour, before: func(s *server, _ *exchange) { s.sweep() }}},
	{"refuses with a status of success", "F-06", "201 no_grant", behavior{after: func(_ *server, x *exchange) {
		if x.code == "no_grant" {
			x.out["error"], x.code = object{"code": x.code}, ""
		}
	}}},
	{"ignores domains", "F-06", "want 403 no_grant", answers("no_grant", "")},
	{"lets strangers read the audit log", "F-06", "without a valid token", behavior{before: func(_ *server, x *exchange) {
		if strings.HasSuffix(x.route, "/audit") {
			x.who = participants.Author
		}
	}}},
	{"does not log submissions", "F-07", "3 records, want 4", writes("records", func(o object) { o["records"] = o["records"].([]any)[1:] })},
	{"logs a wrong hash", "F-07", "payload_hash", writes("action", func(o object) { o["payload_hash"] = strings.Repeat("0", 64) })},
	{"rewrites its log", "F-07", "have changed", behavior{after: func(s *server, x *exchange) {
		if strings.HasSuffix(x.route, "/resolution") {
			s.audit[x.id][0]["timestamp"] = s.now().Add(time.Second)
		}
	}}},
	{"takes a later minor version", "F-08", `a resolution with schema_version "1.1"`, takes("/resolution", "schema_version", "1.1", "1.0")},
	{"leaves the version out of audit records", "F-08", "the audit log", writes("action", func(o object) { delete(o, "schema_version") })},
}

func TestABrokenServerFailsExactlyTheLinesThatItBreaks(t *testing.T) {
	for _, fault := range faults {
		t.Run(fault.name, func(t *testing.T) {
			if fault.finding != "simultaneous" {
				testmode.E2E(t) // each fault is a whole run of the suite
			}
			t.Parallel()
			report, _, err := simulate(t, fault.behavior, func(target *conform.Target) { target.Wait = time.Second })
			failed := slices.DeleteFunc(report.Findings, func(f conform.Finding) bool { return f.Passed })
			var lines []string
			for _, f := range failed {
				lines = append(lines, f.Line)
			}
			if err != nil || strings.Join(lines, " ") != fault.failing || !strings.Contains(failed[0].Error, fault.finding) {
				t.Fatalf("want %s to fail with %q, got %v, %v", fault.failing, fault.finding, failed, err)
			}
			if want := map[byte]string{'B': "none", 'F': "basic"}[fault.failing[0]]; report.Level != want || report.Failed != len(lines) {
				t.Errorf("level %s with %d failures, want %s", report.Level, report.Failed, want)
			}
		})
	}
}

func TestEachOfThe18LinesHasAFault(t *testing.T) {
	covered := map[string]bool{}
	for _, fault := range faults {
		if lines := strings.Fields(fault.failing); len(lines) <= 2 { // one line, and F-01 with a Basic one
			covered[lines[0]], covered[lines[len(lines)-1]] = true, true
		}
	}
	if len(covered) != 18 {
		t.Errorf("only these have: %v", covered)
	}
}

// sets gives a member of an answer, named by a path with dots, another value. Of a list it takes the first item.
func sets(path string, value any) func(*exchange) {
	return func(x *exchange) {
		o, names := x.out, strings.Split(path, ".")
		for _, name := range names[:len(names)-1] {
			next := o[name]
			if list, _ := next.([]any); len(list) > 0 {
				next = list[0]
			}
			o, _ = next.(object)
		}
		if o != nil {
			o[names[len(names)-1]] = value
		}
	}
}

func TestASingleWrongAnswerFailsItsLine(t *testing.T) {
	const get, list, submit = "GET /proposals/ID", "GET /proposals", "POST /proposals"
	status, version := sets("status", "other"), sets("schema_version", "2.0")
	refuses, accepts, null := func(x *exchange) { x.code = "not_found" }, func(x *exchange) { x.code = "" }, func(x *exchange) { x.out, x.code = nil, "" }
	for _, c := range []struct {
		line, route string
		change      func(*exchange) // of the route's first answer, in another run of its second, and so on
		findings    string          // of these runs in their order, separated by |; others may come between
	}{
		{"B-01", submit, status, "in the answer to a submission"},
		{"B-01", submit, null, "201 without a JSON object, want 201"},
		{"B-01", get, status, "in a stored proposal"},
		{"B-01", get, null, "200 without a JSON object"},
		{"B-01", get, refuses, "404 not_found (refused), want 200"},
		{"B-01", get, sets("n", json.Number("1e999")), "200 without a JSON object"},
		{"B-06", submit, func(x *exchange) { x.code, x.bare = "invalid_object", true }, "want 400 and an error code"},
		{"B-01", list, sets("proposals", nil), "not listed as pending"},
		{"B-04", get, sets("responses", nil), "two participants have 0"},
		{"B-05", get, status, "a strong challenge|after confidence 1.5|after domain_authority|after trust_score"},
		{"B-05", "/responses", refuses, "confidence 1.5 is answered"},
		{"B-06", get, status, "0 of 1|1 of 1|3 of 3"},
		{"B-06", get, sets("resolution.votes_against", "0"), `"0" against`},
		{"B-07", get, status, "when time is up|time is not up"},
		{"B-08", get, sets("resolution.outcome", "other"), "should be approved|again|should be expired"},
		{"B-09", get, sets("quorum", "2"), "a pending proposal does not match"},
		{"B-09", "/schemas/ID", sets("required", nil), "schema proposal|schema response|schema resolution|schema decision-event"},
		{"B-09", "/schemas/ID", refuses, "want 200"},
		{"F-02", get, status, "observation, status"},
		{"F-02", get, sets("type", "proposal"), "observation, type"},
		{"F-03", get, status, "after a tie|after a human's approval|after an escalation by hand"},
		{"F-04", "/decisions", sets("decisions", []any{1, 2, 3}), "pending has 3|resolved has 3|resolved has 3|expired has 3|escalated has 3"},
		{"F-04", "/decisions", sets("decisions.event_type", "other"), "Appendix B"},
		{"F-04", "/decisions", sets("decisions.event_id", strings.Repeat("Z", 26)), "not a ULID"},
		{"F-04", "/decisions", sets("decisions.votes_for", 9), "votes_for is 9|changed when a human"},
		{"F-06", submit, refuses, "by eve"},
		{"F-06", get, func(x *exchange) { x.out["author"] = x.who }, `other domain, author is null, want "eve"|outsider's proposal, author is null, want "ada"`},
		{"F-07", "/audit", accepts, "DELETE of the audit log is answered with 200|PUT"},
		{"F-07", "/audit", sets("records.timestamp", "Z"), "not a time"},
		{"F-08", "/escalation", accepts, "without schema_version is answered with 201, want"},
		{"F-08", "/decisions", version, "the Decision Events"},
		{"F-08", list, version, "the list of proposals"},
	} {
		wanted := strings.Split(c.findings, "|")
		for wrong, answers := 1, 1; len(wanted) > 0 && wrong <= answers+1; wrong++ {
			answers = 0
			_, err := checkLine(t, c.line, behavior{after: func(_ *server, x *exchange) {
				if strings.HasSuffix(x.route, c.route) {
					if answers++; answers == wrong {
						c.change(x)
					}
				}
			}})
			if err != nil && strings.Contains(err.Error(), wanted[0]) {
				wanted = wanted[1:]
			}
		}
		if len(wanted) > 0 {
			t.Errorf("%s, %s: no finding says %q", c.line, c.route, wanted[0])
		}
	}
}

func TestALineSaysWhatIsWrongWithAllAnswers(t *testing.T) {
	const local = "2000-01-01T02:00:00+02:00"
	always := func(path string, value any) behavior {
		return behavior{after: func(_ *server, x *exchange) { sets(path, value)(x) }}
	}
	for _, c := range []struct {
		line, finding string
		behavior
	}{
		{"B-01", "listed as resolved", behavior{before: func(_ *server, x *exchange) { x.status = "" }}},
		{"B-01", "without domain", reads("/proposals", func(x *exchange) {
			if _, given := x.in["domain"]; !given {
				x.in["domain"] = "a"
			}
		})},
		{"B-09", "a stored response", always("responses.reason", "other")},
		{"B-09", "created_at is", always("created_at", local)},
		{"B-09", "decided_at is", always("resolution.decided_at", local)},
		{"B-09", "expires_at is", always("expires_at", "2001-01-01T00:00:00Z")},
		{"B-09", "a resolved proposal does not match", always("resolution.trigger", "other")},
		{"F-05", "left alone", always("status", "resolved")},
		{"F-05", "left alone", always("resolution", nil)},
		{"F-08", "its responses", always("responses.schema_version", nil)},
		{"F-08", "in a resolution", always("resolution.schema_version", nil)},
		{"F-08", "in an error", behavior{after: func(_ *server, x *exchange) {
			if x.code != "" {
				clear(x.out)
			}
		}}},
	} {
		if _, err := checkLine(t, c.line, c.behavior); !strings.Contains(fmt.Sprint(err), c.finding) {
			t.Errorf("%s: %v, want %q", c.line, err, c.finding)
		}
	}
}
