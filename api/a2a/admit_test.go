package a2a_test

import (
	"bytes"
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// admitting is a host that notes what the door lets through.
type admitting struct {
	a2a.Host
	heard []string
}

func (h *admitting) Admit(_ context.Context, id string, _ a2a.Admittance) (a2a.Admitted, error) {
	h.heard = append(h.heard, "admit "+id)
	return a2a.Admitted{}, nil
}

func (h *admitting) Respond(_ context.Context, id, knock string, _ bool) error {
	h.heard = append(h.heard, "respond "+id+" "+knock)
	return nil
}

func (h *admitting) Listed(_ context.Context, after string) (a2a.Listings, error) {
	h.heard = append(h.heard, "listed "+after)
	return a2a.Listings{}, nil
}

func (h *admitting) Knock(_ context.Context, id string, k a2a.Knock) error {
	h.heard = append(h.heard, "knock "+id+" "+k.Name)
	return nil
}

func (h *admitting) Answer(_ context.Context, id, secret string) (a2a.Answered, error) {
	h.heard = append(h.heard, "answer "+id+" "+secret)
	return a2a.Answered{}, nil
}

func TestTheWaysInAreOpenToThoseTheyAreFor(t *testing.T) {
	h := &admitting{}
	l := start(t, func(cfg *a2a.Config) { h.Host = cfg.Host; cfg.Host = h })
	for _, c := range []struct {
		method, path, token, body string
		status                    int
		heard                     string
	}{
		{"GET", "/coalitions?after=a", "", "", 200, "listed a"},
		{"POST", "/coalitions/c/knocks", "", `{"key":"k","name":"Eve"}`, 200, "knock c Eve"},
		{"POST", "/coalitions/c/knocks", "", `{"name":"Eve","more":1}`, 422, ""},
		{"POST", "/coalitions/c/knocks", "", `{"name":"` + strings.Repeat("e", 4096) + `"}`, 413, ""},
		{"POST", "/coalitions/c/knocks/answer", "", `{"secret":"s"}`, 200, "answer c s"},
		{"POST", "/admin/coalitions/c/admittance", "", `{"seats":1}`, 401, ""},
		{"POST", "/admin/coalitions/c/admittance", adminToken, `{"seats":1}`, 200, "admit c"},
		{"POST", "/admin/coalitions/c/knocks/k", "", `{"yes":true}`, 401, ""},
		{"POST", "/admin/coalitions/c/knocks/k", adminToken, `{}`, 422, ""}, // no answer is no "no"
		{"POST", "/admin/coalitions/c/knocks/k", adminToken, `{"yes":false}`, 200, "respond c k"},
	} {
		h.heard = nil
		status, text := l.call(c.method, c.path, c.token, []byte(c.body))
		if heard := strings.Join(h.heard, ", "); status != c.status || heard != c.heard {
			t.Errorf("%s %s %.40s: %d %s, heard %q", c.method, c.path, c.body, status, text, heard)
		}
	}
}

func TestAHostThatInvitesOnlySaysSo(t *testing.T) {
	l := start(t, nil)
	if status, text := l.call("GET", "/coalitions", "", nil); status != http.StatusNotImplemented || !bytes.Contains(text, []byte(a2a.CodeNotServed)) {
		t.Errorf("%d %s", status, text)
	}
}

func TestARedemptionNamesOneWayInAndNoWeakKey(t *testing.T) {
	l := start(t, nil)
	good, _ := memberCard(t, 9)
	r := a2a.Redemption{Invitation: "a", Code: "b", CardURL: "https://member.invalid/card", Card: good}
	if status, text := l.call("POST", "/invitations/redeem", "", canon.MustMarshal(r)); status != 422 {
		t.Errorf("two ways: %d %s", status, text)
	}
	r.Code = ""
	if status, text := l.call("POST", "/invitations/redeem", "", canon.MustMarshal(r), "Idempotency-Key", "1"); status != 422 {
		t.Errorf("a key that can be guessed: %d %s", status, text)
	}
}
