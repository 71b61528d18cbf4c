// Package conform tests a server of ACP's HTTP binding (docs/reference/acp.md) from outside,
// by the 18 lines of the RFC's §17.
//
// It writes and reads the wire objects itself, and its expected weights are worked out
// in advance. Of package acp it takes only the schemas of Appendix B, so that a mistake
// there is not made twice. After each refusal it checks that nothing has changed.
//
// The checks are:
//
//   - B-01: A complete proposal is stored and listed. One that lacks a required field or already contains
//     votes is refused.
//   - B-02: Resolved, escalated and expired proposals accept no responses.
//   - B-03: The author cannot respond, under their own id or another participant's.
//   - B-04: A second response is refused, whether identical, changed or concurrent.
//   - B-05: The server recomputes weights, weight decides rather than count, and factors above 1 add no
//     weight.
//   - B-06: Quorums of 1, 2 and 3 resolve at exactly that count. Quorums of 0, -1 and 1.5 are refused.
//   - B-07: A timeout produces each of the four outcomes, and none before expires_at.
//   - B-08: Every terminal state has a Resolution that does not change.
//   - B-09: Responses match the RFC's schemas and use UTC, nonconforming objects are refused, and the schemas
//     are served.
//   - B-10: A used id is refused: replayed, with different content, from another author, or concurrently.
//   - F-01: B-01 to B-10 pass.
//   - F-02: Observations and hypotheses resolve on submission.
//   - F-03: Ties and escalation requests escalate a proposal. Only the human can resolve it, and only once.
//   - F-04: Each resolution has one Decision Event, with caused_by and its own id.
//   - F-05: Proposals expire without client activity: decided_at falls in a period in which the suite sent
//     nothing.
//   - F-06: Participants cannot write outside their domain or as someone else. Reads and writes need a token.
//   - F-07: Each step has an audit record with actor and hash, and earlier records do not change.
//   - F-08: Every kind of POST is refused if its version is wrong or missing, and responses carry the
//     version.
package conform

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// Target is the server under test.
type Target struct {
	URL          string // base of the binding, such as https://host.example/acp/v1
	Participants Participants
	BasicOnly    bool          // test the ten lines of §17.1 only
	Wait         time.Duration // the longest wait for an answer, an expiry or a busy server; 0: a minute
	Client       *http.Client  // nil: http.DefaultClient
}

// Participants are five bearer tokens. The first four have domain authority 1 and trust
// score 1 in Domain and nothing in OtherDomain; for Outsider it is the other way round.
type Participants struct {
	Domain      string `json:"domain"`
	OtherDomain string `json:"other_domain"` // not needed for Basic
	Author      string `json:"author"`
	First       string `json:"first"`
	Second      string `json:"second"`
	Human       string `json:"human"`    // the only one who may resolve escalations
	Outsider    string `json:"outsider"` // not needed for Basic
}

// Report is the verdict on a server.
type Report struct {
	Level    string    `json:"level"` // full, basic or none
	Passed   int       `json:"passed"`
	Failed   int       `json:"failed"`
	Findings []Finding `json:"findings"` // in the order of §17
}

// Finding is the result for one line of §17.
type Finding struct {
	Line    string `json:"line"`    // B-01 to B-10 for §17.1, F-01 to F-08 for §17.2
	Section string `json:"section"` // of the RFC, where the rule is defined
	Rule    string `json:"rule"`
	Passed  bool   `json:"passed"`
	Error   string `json:"error,omitempty"` // what the server did instead; may quote it
}

// Stopped is why the tests could not be carried out. It is no verdict on the server.
type Stopped struct {
	Code    string // bad_participants, no_answer, bad_answer or unavailable
	Message string
	Fix     string
}

func (s *Stopped) Error() string { return s.Message }

const (
	basicLines          = 10
	codeUnavailable     = "unavailable"
	codeBadParticipants = "bad_participants"
)

var lines = []struct {
	id, section, rule string
	check             func(*run)
}{
	{"B-01", "4.3", "accepts complete proposals, and no others", requiredFields},
	{"B-02", "5.3", "takes responses only while a proposal is pending", pendingOnly},
	{"B-03", "5.3", "refuses the author's own response", noSelfResponse},
	{"B-04", "5.3", "takes one response from each participant", oneResponseEach},
	{"B-05", "6.1", "weighs by authority, confidence and trust", weights},
	{"B-06", "7.1", "resolves when the count of responses is the quorum", countQuorum},
	{"B-07", "8", "resolves by the votes so far when time is up", timeout},
	{"B-08", "11", "gives every terminal state a Resolution", resolutions},
	{"B-09", "12", "reads and writes the wire format", wireFormat},
	{"B-10", "14.4", "refuses a proposal_id that is taken", duplicateID},
	{"F-01", "17.1", "passes every Basic line", allBasic},
	{"F-02", "4.2", "resolves observations and hypotheses on submission", autoResolution},
	{"F-03", "10", "escalates to a human, who resolves", escalation},
	{"F-04", "11.3", "emits Decision Events that name their cause", decisionEvents},
	{"F-05", "8.3", "expires proposals that nobody asks about", sweep},
	{"F-06", "14.2", "lets participants act in their own domains only", authorization},
	{"F-07", "14.6", "keeps an audit log that only grows", auditLog},
	{"F-08", "18.4", "checks schema_version in every object", schemaVersion},
}

// Run tests the server with some fifty proposals of its own. Those that it leaves pending
// expire within an hour. It errs with a *[Stopped], or when ctx ends.
func Run(ctx context.Context, t Target) (Report, error) {
	t.URL, t.Wait = strings.TrimRight(t.URL, "/"), cmp.Or(t.Wait, time.Minute)
	r := &run{ctx: ctx, Target: t}
	if err := r.attempt(identify); err != nil {
		return Report{}, cmp.Or(ctx.Err(), err)
	}
	defer r.rejectEscalated()
	report := Report{Level: "none"}
	for i, line := range lines {
		if t.BasicOnly && i == basicLines {
			break
		}
		err := r.attempt(line.check)
		if errors.As(err, new(*Stopped)) || ctx.Err() != nil {
			return Report{}, cmp.Or(ctx.Err(), err)
		}
		f := Finding{Line: line.id, Section: line.section, Rule: line.rule, Passed: err == nil}
		if err != nil {
			f.Error, r.failed = err.Error(), append(r.failed, line.id)
		}
		report.add(f)
	}
	return report, nil
}

func (r *Report) add(f Finding) {
	r.Findings = append(r.Findings, f)
	if !f.Passed {
		r.Failed++
		return
	}
	switch r.Passed++; {
	case r.Passed == len(lines):
		r.Level = "full"
	case r.Passed == basicLines && r.Failed == 0:
		r.Level = "basic"
	}
}

// run is the suite on its way. The first thing that goes wrong in a line is its
// finding; every call after that does nothing.
type run struct {
	Target
	ctx                                    context.Context
	author, first, second, human, outsider participant

	ahead     time.Duration // the server's clock against ours, at least
	escalated []string      // proposals that may still wait for the human
	failed    []string      // lines
	err       error
}

// attempt carries out a check. While the server is busy it starts over with new
// proposals, since a write may have taken effect without an answer.
func (r *run) attempt(check func(*run)) error {
	deadline := time.Now().Add(r.Wait)
	for pause := pollEvery; ; pause *= 2 {
		r.err = nil
		check(r)
		if s, ok := errors.AsType[*Stopped](r.err); !ok || s.Code != codeUnavailable || !time.Now().Before(deadline) {
			return r.err
		}
		r.err = nil
		r.sleep(min(pause, time.Until(deadline)))
	}
}

func (r *run) require(ok bool, format string, args ...any) {
	if !ok && r.err == nil {
		r.err = fmt.Errorf(format, args...)
	}
}

func (r *run) stop(code, fix, format string, args ...any) {
	if r.err == nil {
		r.err = &Stopped{Code: code, Message: fmt.Sprintf(format, args...), Fix: fix}
	}
}

func (r *run) sleep(d time.Duration) {
	if r.err != nil {
		return
	}
	r.err = sleep.For(r.ctx, d)
}

// identify asks the server whose the tokens are.
func identify(r *run) {
	p, seen := r.Participants, map[string]string{}
	if p.Domain == "" || !r.BasicOnly && (p.OtherDomain == "" || p.OtherDomain == p.Domain) {
		r.stop(codeBadParticipants, "name two different domains", "domain is %q and other_domain is %q", p.Domain, p.OtherDomain)
	}
	ask := func(role, token string) participant {
		a := r.call(participant{token: token}, "GET", "/participant", nil)
		id := a.text("participant_id")
		switch {
		case a.status == http.StatusUnauthorized || token == "":
			r.stop(codeBadParticipants, "give each role a token of this server", "the token of %q is missing or refused: %s", role, a)
		case a.status != http.StatusOK || id == "":
			r.stop("bad_answer", "give the base URL of the binding; at a deliberd node it ends in /acp/v1", "GET %s/participant names no participant: %s", r.URL, a)
		case seen[id] != "":
			r.stop(codeBadParticipants, "give each role a participant of its own", "%q and %q are both %.64q", seen[id], role, id)
		}
		seen[id] = role
		return participant{id, token}
	}
	r.author, r.first, r.second, r.human = ask("author", p.Author), ask("first", p.First), ask("second", p.Second), ask("human", p.Human)
	if !r.BasicOnly {
		r.outsider = ask("outsider", p.Outsider)
	}
}

// rejectEscalated leaves nothing in the human's inbox. Refusals do not matter here.
func (r *run) rejectEscalated() {
	r.err = nil
	for _, id := range r.escalated {
		r.call(r.human, "POST", pathOf(id)+"/resolution", r.resolution("rejected"))
	}
}
