package a2a_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/oklog/ulid/v2"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/a2a/a2atest"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const adminToken = "the operator's"

// lab is a door over a host in memory.
type lab struct {
	t    testing.TB
	url  string
	host *a2atest.Host
	door *a2a.Door
}

func start(t testing.TB, change func(*a2a.Config)) *lab {
	t.Helper()
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	l := &lab{t: t, url: server.URL, host: a2atest.New(t, server.URL)}
	cfg := a2a.Config{Host: l.host, Log: slog.New(slog.DiscardHandler), Admin: sha256.Sum256([]byte(adminToken))}
	if change != nil {
		change(&cfg)
	}
	l.door = a2a.New(cfg)
	for pattern, handler := range l.door.Routes() {
		mux.Handle(pattern, handler)
	}
	mux.Handle("/a2a/rest/", l.door.Routes()["POST /a2a"]) // as at a node
	t.Cleanup(func() { server.CloseClientConnections(); server.Close(); http.DefaultClient.CloseIdleConnections() })
	return l
}

// call sends a request; headers are given as name, value, name, value.
func (l *lab) call(method, path, token string, body []byte, headers ...string) (int, []byte) {
	l.t.Helper()
	r, err := http.NewRequest(method, l.url+path, bytes.NewReader(body))
	if err != nil {
		l.t.Fatal(err)
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		l.t.Fatal(err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		l.t.Fatal(err)
	}
	return res.StatusCode, text
}

const charter = `{"goal":"Find two hours","roles":[{"id":"member"}],"rules":[],"deadline":"2030-01-01T00:00:00Z","deciders":["p1","p2"]}`

func (l *lab) open() a2a.Created {
	l.t.Helper()
	status, text := l.call("POST", "/admin/coalitions", adminToken, []byte(charter))
	var c a2a.Created
	if err := json.Unmarshal(text, &c); err != nil || status != 200 || len(c.Invitations) != 2 {
		l.t.Fatalf("%d %s %v", status, text, err)
	}
	return c
}

// member is a participant with a token.
type member struct {
	a2a.Admission
	lab     *lab
	key     coalition.Key
	cardURL string
	host    coalition.PublicKey
}

// memberCard is signed with the key of the seed, under the kid "agent" as every
// member of the reference has it.
func memberCard(t testing.TB, seed byte) ([]byte, coalition.Key) {
	t.Helper()
	key, err := coalition.NewKey(bytes.Repeat([]byte{seed}, 32), "agent")
	if err != nil {
		t.Fatal(err)
	}
	jwk := key.Public().JWK()
	type obj = map[string]any
	text, err := card.Sign(canon.MustMarshal(obj{
		"name": "probe", "description": "a member", "version": "1",
		"supportedInterfaces": []obj{{"url": "https://member.invalid/a2a", "protocolBinding": "JSONRPC", "protocolVersion": "1.0"}},
		"capabilities":        obj{"extensions": []obj{{"uri": card.Extension, "params": obj{"keys": []any{jwk}}}}},
		"defaultInputModes":   []string{card.MediaType}, "defaultOutputModes": []string{card.MediaType},
		"skills": []obj{{"id": "m", "name": "m", "description": "m", "tags": []string{"m"}}},
	}), key)
	if err != nil {
		t.Fatal(err)
	}
	return text, key
}

// admit redeems the i-th invitation.
func (l *lab) admit(c a2a.Created, i int) *member {
	l.t.Helper()
	text, key := memberCard(l.t, byte(i+1))
	m := &member{lab: l, key: key, cardURL: "https://member.invalid/" + c.Invitations[i].Participant}
	status, answer := l.call("POST", "/invitations/redeem", "", canon.MustMarshal(a2a.Redemption{Invitation: c.Invitations[i].Invitation, CardURL: m.cardURL, Card: text}))
	if err := json.Unmarshal(answer, &m.Admission); err != nil || status != 200 || m.Token == "" {
		l.t.Fatalf("%d %s %v", status, answer, err)
	}
	host, err := c.HostKey.Public()
	if err != nil {
		l.t.Fatal(err)
	}
	m.host = host
	return m
}

func (m *member) sign(body any, scope coalition.Scope) coalition.Message {
	m.lab.t.Helper()
	msg, err := m.key.Sign(coalition.Envelope{CoalitionID: m.CoalitionID, EventID: ulid.Make().String(), Sender: m.cardURL, OnBehalfOf: m.Participant, Scope: scope}, body)
	if err != nil {
		m.lab.t.Fatal(err)
	}
	return msg
}

var everybody = coalition.Scope{Audience: coalition.Everybody}

func (m *member) join() *member {
	m.lab.t.Helper()
	owner, err := coalition.NewKey(bytes.Repeat([]byte{99}, 32), "owner")
	if err != nil {
		m.lab.t.Fatal(err)
	}
	j, err := owner.SignJoin(m.CoalitionID, m.Participant, coalition.Join{CardURL: m.cardURL, RolesRequested: []string{"member"}, Surfaces: []string{}, Vault: "local"})
	if err != nil {
		m.lab.t.Fatal(err)
	}
	m.says(m.sign(j, everybody))
	return m
}

func chat(text string) coalition.Observe { return coalition.Observe{Source: "chat", Content: text} }

// frame is a SendMessage whose parts are given as JSON.
func frame(contextID, parts string) []byte {
	return []byte(`{"jsonrpc":"2.0","id":7,"method":"SendMessage","params":{"message":{"messageId":"m1","role":"ROLE_USER","contextId":"` + contextID + `","extensions":["` + card.Extension + `"],"parts":[` + parts + `]}}}`)
}

func part(envelope []byte) string {
	return `{"data":` + string(envelope) + `,"mediaType":"` + card.MediaType + `"}`
}

var active = []string{"A2A-Version", "1.0", "A2A-Extensions", card.Extension}

// task is an answer, read as strictly as A2A's own clients do.
type task struct {
	ID        string `json:"id"`
	ContextID string `json:"contextId"`
	Status    struct {
		State   string `json:"state"`
		Message struct {
			MessageID  string   `json:"messageId"`
			ContextID  string   `json:"contextId"`
			TaskID     string   `json:"taskId"`
			Role       string   `json:"role"`
			Extensions []string `json:"extensions"`
			Parts      []struct {
				Data      json.RawMessage `json:"data"`
				MediaType string          `json:"mediaType"`
			} `json:"parts"`
		} `json:"message"`
	} `json:"status"`
}

// exchange sends a body and reads the task that answers it.
func (m *member) exchange(body []byte, headers ...string) (task, []coalition.Message) {
	m.lab.t.Helper()
	status, text := m.lab.call("POST", "/a2a", m.Token, body, headers...)
	var res struct {
		JSONRPC string `json:"jsonrpc"`
		ID      int    `json:"id"`
		Result  struct {
			Task task `json:"task"`
		} `json:"result"`
	}
	if err := canon.Decode(text, &res); err != nil || status != 200 || res.ID != 7 {
		m.lab.t.Fatalf("%d %s: %v", status, text, err)
	}
	t := res.Result.Task
	if t.ID == "" || t.ContextID != m.CoalitionID || t.Status.Message.TaskID != t.ID || t.Status.Message.ContextID != m.CoalitionID || t.Status.Message.Role != "ROLE_AGENT" {
		m.lab.t.Errorf("the task does not hold together: %s", text)
	}
	var out []coalition.Message
	for _, p := range t.Status.Message.Parts {
		msg, err := coalition.Read(p.Data)
		if err != nil || p.MediaType != card.MediaType {
			m.lab.t.Fatalf("%s: %v", p.Data, err)
		}
		out = append(out, msg)
	}
	return t, out
}

// says sends an envelope that is accepted, and returns the answer's parts.
func (m *member) says(msg coalition.Message) []coalition.Message {
	m.lab.t.Helper()
	t, parts := m.exchange(frame(m.CoalitionID, part(msg.Text())), active...)
	if t.Status.State != "TASK_STATE_COMPLETED" || len(parts) == 0 {
		m.lab.t.Fatalf("%+v", t)
	}
	receipt := parts[len(parts)-1]
	if err := receipt.Verify(m.host); err != nil || receipt.Type != coalition.TypeReceipt {
		m.lab.t.Errorf("%s: %v", receipt.Text(), err)
	}
	return parts
}

// refused checks that an answer is one signed error, and returns it.
func (m *member) refused(t task, parts []coalition.Message, code coalition.Code) coalition.Refusal {
	m.lab.t.Helper()
	if t.Status.State != "TASK_STATE_REJECTED" || len(parts) != 1 {
		m.lab.t.Fatalf("%+v", t)
	}
	why, ok := parts[0].Body().(coalition.Refusal)
	if err := parts[0].Verify(m.host); err != nil || !ok || why.Code != code {
		m.lab.t.Errorf("got %s (%v), want %s", parts[0].Text(), err, code)
	}
	return why
}

func contains(t testing.TB, text []byte, parts ...string) {
	t.Helper()
	for _, p := range parts {
		if !strings.Contains(string(text), p) {
			t.Errorf("%s lacks %s", text, p)
		}
	}
}
