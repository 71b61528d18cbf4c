package conform

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"time"
)

const maxAnswer = 4 << 20 // bytes

type participant struct{ id, token string }

// object is a JSON object. A member that is missing or of another type reads as empty.
type object map[string]any

func (o object) text(name string) string {
	s, _ := o[name].(string)
	return s
}

func (o object) child(name string) object {
	m, _ := o[name].(map[string]any)
	return m
}

func (o object) list(name string) (all []object) {
	items, _ := o[name].([]any)
	for _, item := range items {
		m, _ := item.(map[string]any)
		all = append(all, m)
	}
	return all
}

func (o object) time(name string) time.Time {
	t, _ := time.Parse(time.RFC3339Nano, o.text(name))
	return t
}

// near allows for the four decimal places to which the RFC's examples round.
func (o object) near(name string, want float64) bool {
	n, ok := o[name].(float64)
	return ok && math.Abs(n-want) <= 1e-4
}

// with is a copy that has another value for a member; nil leaves the member out.
func (o object) with(name string, value any) object {
	changed := maps.Clone(o)
	if changed[name] = value; value == nil {
		delete(changed, name)
	}
	return changed
}

// jsonOf writes what was decoded from JSON or built here, with sorted members.
func jsonOf(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

type answer struct {
	status int
	object // nil if the body is no JSON object
}

func (a answer) String() string {
	if e := a.child("error"); e != nil {
		return fmt.Sprintf("%d %.64s (%.200s)", a.status, e.text("code"), e.text("message"))
	}
	if a.object == nil {
		return fmt.Sprintf("%d without a JSON object", a.status)
	}
	return fmt.Sprint(a.status)
}

func (r *run) call(who participant, method, path string, body object) answer {
	if r.err != nil {
		return answer{}
	}
	a, err := r.exchange(who, method, path, body)
	switch {
	case err != nil:
		r.stop("no_answer", "check the URL, and that the server runs", "%v", err)
	case a.status == http.StatusTooManyRequests || a.status == http.StatusServiceUnavailable:
		r.stop(codeUnavailable, "try again later", "%s %s is answered with %s", method, path, a)
	}
	return a
}

func (r *run) exchange(who participant, method, path string, body object) (answer, error) {
	ctx, cancel := context.WithTimeout(r.ctx, r.Wait)
	defer cancel()
	var text []byte
	header := http.Header{"Accept": {"application/json"}}
	if body != nil {
		text = []byte(jsonOf(body))
		header.Set("Content-Type", "application/json")
	}
	if who.token != "" {
		header.Set("Authorization", "Bearer "+who.token)
	}
	req, err := http.NewRequestWithContext(ctx, method, r.URL+path, bytes.NewReader(text))
	if err != nil {
		return answer{}, err
	}
	req.Header = header
	client := *cmp.Or(r.Client, http.DefaultClient)
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse } // tokens go to the target only
	res, err := client.Do(req)
	if err != nil {
		return answer{}, err
	}
	defer res.Body.Close()
	a := answer{status: res.StatusCode}
	if text, err = io.ReadAll(io.LimitReader(res.Body, maxAnswer)); json.Unmarshal(text, &a.object) != nil {
		a.object = nil
	}
	return a, err
}

// get reads a resource that must be there.
func (r *run) get(path string) object {
	a := r.call(r.author, "GET", path, nil)
	r.require(a.status == http.StatusOK && a.object != nil, "GET %s is answered with %s, want 200", path, a)
	return a.object
}

// post sends what must be accepted, and returns the proposal that is the answer.
func (r *run) post(who participant, path string, body object) object {
	a := r.call(who, "POST", path, body)
	if a.child("error").text("code") == "authority_exceeds_grant" {
		r.stop(codeBadParticipants, "give each participant authority 1 and trust 1 in its domain; at a deliberd node: deliberd agent grant ID DOMAIN --authority 1 --trust 1",
			"the grant of %.64q is too low for the tests: %q", who.id, a)
	}
	r.require(a.status == http.StatusCreated && a.object != nil, "POST %s by %s is answered with %s, want 201", path, who.id, a)
	return a.object
}

// refusal is what the binding answers to a request that breaks a rule.
type refusal struct {
	status int
	code   string // "": any
}

var (
	invalid            = refusal{400, ""}
	unsupportedVersion = refusal{400, "unsupported_version"}
	unauthenticated    = refusal{401, "unauthenticated"}
	wrongParticipant   = refusal{403, "wrong_participant"}
	noGrant            = refusal{403, "no_grant"}
	notAuthorized      = refusal{403, "not_authorized"}
	selfResponse       = refusal{403, "self_response"}
	duplicateProposal  = refusal{409, "duplicate_proposal"}
	duplicateResponse  = refusal{409, "duplicate_response"}
	notPending         = refusal{409, "not_pending"}
	illegalTransition  = refusal{409, "illegal_transition"}
)

// refuses posts to a resource below a proposal what must be refused.
func (r *run) refuses(what string, want refusal, who participant, id, resource string, body object) {
	r.unchanged(what, r.author, id, func() { r.refused(what, want, r.call(who, "POST", pathOf(id)+resource, body)) })
}

// refusesProposal submits what must be refused.
func (r *run) refusesProposal(what string, want refusal, who participant, p object) {
	reader := r.author
	if p.text("domain") == r.Participants.OtherDomain && !r.BasicOnly {
		reader = r.outsider
	}
	r.unchanged(what, reader, cmp.Or(p.text("proposal_id"), newID()), func() { r.refused(what, want, r.call(who, "POST", "/proposals", p)) })
}

func (r *run) refused(what string, want refusal, a answer) {
	code := a.child("error").text("code")
	r.require(a.status == want.status && code != "" && code == cmp.Or(want.code, code),
		"%s is answered with %s, want %d %s", what, a, want.status, cmp.Or(want.code, "and an error code"))
}

// unchanged requires that a proposal, or its absence, is the same after f as before.
func (r *run) unchanged(what string, reader participant, id string, f func()) {
	before := r.call(reader, "GET", pathOf(id), nil)
	f()
	r.same("after refusing "+what, r.call(reader, "GET", pathOf(id), nil).object, before.object, "status", "author", "payload", "responses", "resolution")
}

func (r *run) same(where string, got, want object, names ...string) {
	for _, name := range names {
		r.require(jsonOf(got[name]) == jsonOf(want[name]), "%s, %s is %.200s, want %.200s", where, name, jsonOf(got[name]), jsonOf(want[name]))
	}
}
