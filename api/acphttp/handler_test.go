package acphttp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

const (
	someID       = "01JD0000000000000000000000"
	someProposal = `{"schema_version":"1.0","proposal_id":"` + someID + `","type":"proposal","domain":"a","author":"ada","payload":{},
		"status":"pending","responses":[],"quorum":2,"created_at":"2026-01-01T00:00:00Z"}`
)

// backend answers every action with one error, and every query with one text.
type backend struct {
	api.Backend
	identify, submit, attested error
	isolated                   bool // only stale reads succeed
	text                       string
}

func (b backend) Submit(context.Context, []byte) (api.Answer, error) { return api.Answer{}, b.submit }

func (b backend) Query(_ context.Context, _, _ string, _ json.RawMessage, stale bool) (json.RawMessage, error) {
	if b.isolated && !stale {
		return nil, machine.Refuse(api.CodeNoLeader, "", "isolated")
	}
	if b.text == "" {
		return nil, machine.Refuse(machine.CodeNotFound, "", "none")
	}
	return json.RawMessage(b.text), nil
}

func (b backend) handler() http.Handler {
	key, err := sign.KeyFromSeed(make([]byte, 32))
	return New(Config{
		Backend: b, Log: slog.New(slog.DiscardHandler), OnCall: func(string, string) {}, Attested: func(context.Context) error { return b.attested },
		Identify: func(_ context.Context, id string) (hosted.Caller, error) {
			return hosted.Caller{ID: id, Key: &key}, errors.Join(err, b.identify)
		},
	})
}

func send(h http.Handler, who, method, path string, body io.Reader) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, Path+path, body)
	r.Header.Set("Authorization", who)
	h.ServeHTTP(w, r)
	return w
}

func TestWhatTheClusterSaysBecomesTheRightStatus(t *testing.T) {
	refusal := func(code string) *machine.Refusal { return machine.Refuse(code, "fix", "message") }
	late, decided := refusal(api.CodeTimeout), `{"decisions":[{}],"proposals":[{"outcome":"approved"},{}]}`
	for name, c := range map[string]struct {
		backend
		method, path string
		status       int
		says, retry  string
	}{
		"a used quota":               {backend{submit: refusal(machine.CodeOverQuota).With("wait_ms", 2.5e6)}, "POST", "", 429, "over_quota", "2501"},
		"a node that is starting":    {backend{identify: refusal(api.CodeNotReady)}, "GET", "", 503, "not_ready", "1"},
		"a read at an isolated node": {backend{isolated: true, text: "{}"}, "GET", "/" + someID, 503, "no_leader", "1"},
		"a list at an isolated node": {backend{isolated: true, text: "{}"}, "GET", "", 503, "no_leader", "1"},
		"no leader":                  {backend{submit: refusal(api.CodeNoLeader)}, "POST", "", 503, "no_leader", "1"},
		"the node's own trouble":     {backend{submit: errors.New("secret")}, "POST", "", 500, "could not carry", ""},
		"an old id":                  {backend{submit: refusal(machine.CodeIDTooOld)}, "POST", "", 400, "id_too_old", ""},
		"an old id that is taken":    {backend{submit: refusal(machine.CodeIDTooOld), text: "{}"}, "POST", "", 409, "duplicate_proposal", ""},
		"a reused id that is taken":  {backend{submit: refusal(machine.CodeIDReused), text: "{}"}, "POST", "", 409, "duplicate_proposal", ""},
		"no grant, and a taken id":   {backend{submit: refusal(machine.CodeNoGrant), text: "{}"}, "POST", "", 403, `"fix":"fix"`, ""},
		"trouble with a token":       {backend{identify: errors.New("secret")}, "GET", "", 500, "could not carry", ""},
		"a read that takes long":     {backend{attested: refusal("read_too_long"), text: decided}, "GET", "", 503, "read_too_long", "1"},
		"a write that is not shown":  {backend{}, "POST", "", 503, "was ordered", "1"},
		"a row of a list":            {backend{text: decided}, "GET", "", 200, `{"schema_version":"1.0"}]`, ""},
		"an unattested write":        {backend{attested: context.DeadlineExceeded, text: decided}, "POST", "", 503, "was ordered", "1"},
		"an unattested decision":     {backend{attested: late, text: decided}, "GET", "/" + someID, 503, "timeout", "1"},
		"an unattested list":         {backend{attested: late, text: decided}, "GET", "", 503, "timeout", "1"},
		"unattested, but undecided":  {backend{attested: late, text: `{"decisions":[]}`}, "GET", "/" + someID, 200, "decisions", ""},
	} {
		w := send(c.handler(), "ada", c.method, "/proposals"+c.path, strings.NewReader(someProposal))
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.says) || w.Header().Get("Retry-After") != c.retry {
			t.Errorf("%s: %d %s %v", name, w.Code, w.Body, w.Header())
		}
	}
}

func TestAnUpdateIsCheckedBeforeItIsOrdered(t *testing.T) {
	const begin, escalation = `{"schema_version":"1.0",`, someID + "/escalation"
	for _, c := range [][3]string{
		{escalation, `{}`, "schema_version is missing"},
		{escalation, `{"schema_version":2}`, "schema_version is 2"},
		{escalation, begin + `"proposal_id":"` + someID + `"}`, "accepted"},
		{"x/escalation", begin + `"note":"x"}`, "invalid_id"},
		{someID + "/resolution", begin + `"outcome":"approved","trigger":"quorum","votes_for":0,"votes_against":0,"decided_at":"2026-01-01T00:00:00Z"}`, "only the server"},
	} {
		if w := send(backend{text: `{"accepted":1}`}.handler(), "ada", "POST", "/proposals/"+c[0], strings.NewReader(c[1])); !strings.Contains(w.Body.String(), c[2]) {
			t.Errorf("%s: %s", c, w.Body)
		}
	}
}

func TestAFailureIsCountedAndLoggedUnlessTimeRanOut(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for code, ctx := range map[string]context.Context{api.CodeInternal: t.Context(), api.CodeTimeout: ended} {
		var log, calls strings.Builder
		New(Config{
			Log: slog.New(slog.NewTextHandler(&log, nil)), OnCall: func(route, code string) { fmt.Fprintln(&calls, route, code) },
			Identify: func(context.Context, string) (hosted.Caller, error) { return hosted.Caller{}, errors.New("secret") },
		}).ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "GET", Path+"/proposals/x", nil))
		if calls.String() != "GET /acp/v1/proposals/{id} "+code+"\n" || strings.Contains(log.String(), "secret") != (code == api.CodeInternal) {
			t.Errorf("%s: counted %q, logged %q", code, &calls, &log)
		}
	}
}

func TestOnlyAValidTokenVouchesForItsConnection(t *testing.T) {
	for _, err := range []error{nil, errors.New("forged")} {
		ctx := api.WithConnection(t.Context(), func() {})
		backend{identify: err}.handler().ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "GET", Path+"/participant", nil))
		if api.Vouched(ctx) != (err == nil) {
			t.Errorf("%v: vouched %t", err, api.Vouched(ctx))
		}
	}
}

func TestAnInvalidObjectIsToldWhereTheSchemasAre(t *testing.T) {
	w := send(backend{}.handler(), "ada", "POST", "/proposals", strings.NewReader(`{"schema_version":"1.0"}`))
	if !strings.Contains(w.Body.String(), "Appendix B at /acp/v1/schemas") {
		t.Error(w.Body)
	}
}

func TestAnOversizedObjectIsRefused(t *testing.T) {
	padding := 1<<20 - len(someProposal)
	for _, payload := range []string{
		`{"a":"` + strings.Repeat("a", padding) + `"}`, `{"a":"` + strings.Repeat("a", padding-10) + `"}`, // the second fits until it is signed
		`{"a":[` + strings.Repeat("0,", 30_000) + `0]}`,
	} {
		w := send(backend{}.handler(), "ada", "POST", "/proposals", strings.NewReader(strings.Replace(someProposal, "{}", payload, 1)))
		if w.Code != http.StatusRequestEntityTooLarge {
			t.Errorf("%d bytes: %d %.200s", len(payload), w.Code, w.Body)
		}
	}
}

func TestAMisspeltRestrictionIsRefusedAndOtherUnknownMembersAreIgnored(t *testing.T) {
	for member, meant := range map[string]string{
		"clasification": "classification", "Classification": "classification", "classification_level": "classification",
		"require": "requires", "escalatePolicy": "escalate_policy", "quorum-policy": "quorum_policy", "expiresAt": "expires_at", "expires_in": "expires_in_ms",
		"classification": "", "x_classification": "", "justification": "", "request_id": "", "escalation": "",
		"classif" + strings.Repeat("y", 25): "classification", "classif" + strings.Repeat("y", 26): "",
	} {
		_, _, err := proposalBody([]byte(`{"`+member+`":1,`+someProposal[1:]), "ada")
		if r, refused := machine.IsRefusal(err); refused != (meant != "") || refused && !strings.Contains(r.Fix, meant) {
			t.Errorf("%s: %v", member, err)
		}
	}
}

func TestOnePrincipalsSlowRequestsLeaveRoomForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := backend{}.handler()
		body, sender := io.Pipe()
		for range maxEach {
			go send(h, "ada", "POST", "/proposals", body)
		}
		expect := func(who string, status int) {
			synctest.Wait()
			if w := send(h, who, "GET", "/participant", nil); w.Code != status {
				t.Errorf("%s gets %d, want %d", who, w.Code, status)
			}
		}
		expect("ada", 503)
		expect("ben", 200)
		_ = sender.Close()
		expect("ada", 200)
	})
}

func FuzzAWireObjectIsTranslatedOrRefusedWithAdvice(f *testing.F) {
	f.Add(someProposal)
	f.Add(`{"schema_version":"1.0","participant_id":"ada","response_type":"endorse","confidence":1,"domain_authority":1,"trust_score":1,"weight":1,"timestamp":"2026-01-01T00:00:00Z"}`)
	f.Add(`{"schema_version":"1.0","outcome":"approved","trigger":"manual","votes_for":0,"votes_against":0,"decided_at":"2026-01-01T00:00:00Z"}`)
	f.Add(`status=pending&limit=5`)
	proposal := func(text []byte, sender string) (members, error) {
		body, _, err := proposalBody(text, sender)
		return body, err
	}
	f.Fuzz(func(t *testing.T, text string) {
		advises := func(err error) {
			if r, ok := machine.IsRefusal(err); err != nil && (!ok || r.Fix == "" || httpapi.ACP.Status(r.Code) >= 500) {
				t.Fatal(err)
			}
		}
		_, err := listParams(text)
		advises(err)
		for _, translate := range []translation{proposal, responseBody, escalationBody, resolutionBody} {
			_, err := translate([]byte(text), "ada")
			advises(err)
			var version string
			if err == nil && (json.Unmarshal(membersOf([]byte(text))["schema_version"], &version) != nil || version != acp.SchemaVersion) {
				t.Fatalf("version %q is accepted", version)
			}
		}
	})
}
