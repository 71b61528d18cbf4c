package coalitionstart

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/internal/rules/pack"
)

// recorder is a host that notes what it is asked, and refuses needs about secrets.
type recorder struct{ calls []string }

func (h *recorder) Create(context.Context, json.RawMessage) (a2a.Created, error) {
	h.calls = append(h.calls, "create")
	return a2a.Created{CoalitionID: "C", Invitations: []a2a.Invitation{{Participant: "p1", Invitation: "one"}}}, nil
}

func (h *recorder) Invite(_ context.Context, _ string, who []string) (a2a.Created, error) {
	h.calls = append(h.calls, "invite "+who[0])
	return a2a.Created{Invitations: []a2a.Invitation{{Participant: who[0], Invitation: "two"}}}, nil
}

func (h *recorder) Originate(_ context.Context, _ string, e a2a.Event) (a a2a.Answer, err error) {
	if h.calls = append(h.calls, string(e.Type)); strings.Contains(string(e.Payload), "secret") {
		a.Error = []byte(`{"payload":{"code":"steward_blocked"}}`)
	}
	return a, nil
}

// serve returns a function that posts a body with headers. The header "From" stands for the peer's address.
func serve(access string, host *recorder) func(route, body string, headers ...string) *httptest.ResponseRecorder {
	all := Routes(Config{
		Access: access, Host: host, OnCall: func(string, string) {},
		Packs: func(context.Context) ([]*pack.Definition, error) { return installed, nil },
		Seat: func(_ context.Context, invitation, role string) (string, error) {
			return invitation + " as " + role, nil
		},
		Operator: func(next http.HandlerFunc) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Authorization") != "Bearer admin" {
					w.WriteHeader(http.StatusUnauthorized)
					return
				}
				next(w, r)
			})
		},
	})
	return func(route, body string, headers ...string) *httptest.ResponseRecorder {
		r, w := httptest.NewRequest(http.MethodPost, "http://localhost:7700/", strings.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("From", "127.0.0.1:9")
		r.Header.Set("Host", r.Host)
		for i := 0; i < len(headers); i += 2 {
			r.Header.Set(headers[i], headers[i+1])
		}
		r.RemoteAddr, r.Host = r.Header.Get("From"), r.Header.Get("Host")
		all["POST /v1/genesis/"+route].ServeHTTP(w, r)
		return w
	}
}

func TestTheSettingSaysWhoMayDraftAndStart(t *testing.T) {
	t.Parallel()
	admin, far := []string{"Authorization", "Bearer admin"}, []string{"From", "192.0.2.1:9"}
	for _, c := range []struct {
		access  string
		headers []string
		want    int
	}{
		{"", admin, 404}, {Off, nil, 404},
		{Local, nil, 200}, {Local, []string{"Origin", "http://localhost:7700"}, 200}, {Local, append(far, admin...), 200},
		{Local, far, 403}, {Local, []string{"Origin", "http://localhost:1"}, 403}, {Local, []string{"X-Forwarded-For", "192.0.2.1"}, 403},
		{Local, []string{"Host", "rooms.example"}, 403}, {Local, []string{"Content-Type", "text/plain"}, 415}, {Local, []string{"Authorization", "Bearer x"}, 401},
		{Admin, nil, 401}, {Admin, admin, 200}, {Admin, []string{"Authorization", "Start GUESS"}, 401},
	} {
		post := serve(c.access, new(recorder))
		if draft, start := post("draft", `{"goal":"Move","pack":"move"}`, c.headers...), post("start", `{"draft":{"goal":"Move"}}`, c.headers...); draft.Code != c.want || start.Code != c.want {
			t.Errorf("%q %v: %d and %d, want %d", c.access, c.headers, draft.Code, start.Code, c.want)
		}
	}
}

func TestAStartCodeStartsOneCoalitionAndAFailedStartIsCancelled(t *testing.T) {
	t.Parallel()
	host := new(recorder)
	post := serve(Admin, host)
	var drafted struct {
		StartCode string `json:"start_code"`
	}
	if err := json.Unmarshal(post("draft", `{"goal":"Move"}`, "Authorization", "Bearer admin").Body.Bytes(), &drafted); err != nil {
		t.Fatal(err)
	}
	code := []string{"Authorization", "Start " + drafted.StartCode}
	const draft = `{"owner_name":"Ana","draft":{"goal":"Move","pack":"move","roles":[{"id":"lead","count":1},{"id":"vendor","count":1}],"needs":["a van"]}}`
	if drafts, bad := post("draft", `{"goal":"Move"}`, code...), post("start", `{"draft":{}}`, code...); drafts.Code != 401 || bad.Code == 200 {
		t.Errorf("drafting with the code: %d; an empty draft: %d", drafts.Code, bad.Code)
	}
	first, second := post("start", draft, code...).Body.String(), post("start", draft, code...)
	if !strings.Contains(first, `"token":"one as lead"`) || !strings.Contains(first, `"role":"vendor","invitation":"two"`) || second.Code != 401 {
		t.Errorf("%s, then %d", first, second.Code)
	}
	refused := post("start", `{"draft":{"goal":"Move","needs":["a secret"]}}`, "Authorization", "Bearer admin").Body.String()
	if calls := strings.Join(host.calls, ", "); !strings.Contains(refused, "steward_blocked") || calls != "create, invite p2, coalition.need, create, coalition.need, coalition.dissolve" {
		t.Errorf("%s after %s", refused, calls)
	}
}
