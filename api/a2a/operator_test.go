package a2a_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

var errUnheard = errors.New("unheard of")

func TestTheCardIsServedToAnybodyAndVerifies(t *testing.T) {
	l := start(t, nil)
	res, err := http.Get(l.url + "/.well-known/agent-card.json")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	c, err := card.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Verify(c.Keys(), time.Now()); err != nil || c.Endpoint() != l.url+"/a2a" {
		t.Errorf("%v, endpoint %s", err, c.Endpoint())
	}
	if status, _ := l.call("GET", "/.well-known/agent-card.json", "", nil, "If-None-Match", res.Header.Get("ETag")); status != 304 {
		t.Errorf("who has the card already gets %d", status)
	}
}

func TestACharterThatDoesNotFitIsRefused(t *testing.T) {
	l := start(t, nil)
	for _, body := range []string{`{"goal":1}`, `[]`, `{"goal":"x","goal":"y"}`, `{`} {
		if status, text := l.call("POST", "/admin/coalitions", adminToken, []byte(body)); status != 422 {
			t.Errorf("%s: %d %s", body, status, text)
		}
	}
}

func TestAnOperatorLetsTheHostSpeak(t *testing.T) {
	l := start(t, nil)
	c := l.open()
	path := "/admin/coalitions/" + c.CoalitionID + "/host-events"
	need := `{"description":"a room","requirements":[],"window":{"start":"2030-01-01T00:00:00Z","end":"2030-01-02T00:00:00Z"}}`
	status, text := l.call("POST", path, adminToken, []byte(`{"type":"need","payload":`+need+`,"scope":{"audience":"coalition"}}`))
	var a struct {
		Accepted coalition.Envelope `json:"accepted"`
		Receipt  coalition.Envelope `json:"receipt"`
	}
	if err := json.Unmarshal(text, &a); err != nil || status != 200 || a.Accepted.Type != coalition.TypeNeed || a.Accepted.Scope.Audience != coalition.Everybody || a.Receipt.Type != coalition.TypeReceipt {
		t.Errorf("%d %s: %v", status, text, err)
	}
	status, text = l.call("POST", path, adminToken, []byte(`{"type":"need","payload":{}, "sources":[]}`))
	if e, err := coalition.Read(text); err != nil || status != 200 || e.Type != coalition.TypeError {
		t.Errorf("a refusal: %d %s: %v", status, text, err)
	}
	if status, text := l.call("POST", "/admin/coalitions/none/host-events", adminToken, []byte(`{"type":"need","payload":`+need+`}`)); status != 404 {
		t.Errorf("no such Coalition: %d %s", status, text)
	}
	if status, text := l.call("POST", path, adminToken, []byte(`{"kind":"need"}`)); status != 422 {
		t.Errorf("an unknown member: %d %s", status, text)
	}
}

// gatekeeper counts the redemptions that reach the host.
type gatekeeper struct {
	a2a.Host
	asked atomic.Int32
}

func (g *gatekeeper) Redeem(ctx context.Context, r a2a.Redemption) (a2a.Admission, error) {
	g.asked.Add(1)
	return g.Host.Redeem(ctx, r)
}

func TestAnInvitationIsRedeemedOnceAndWithAGoodCard(t *testing.T) {
	g := &gatekeeper{}
	l := start(t, func(cfg *a2a.Config) { g.Host = cfg.Host; cfg.Host = g })
	c := l.open()
	good, _ := memberCard(t, 9)
	other, _ := memberCard(t, 8)
	redeem := func(r a2a.Redemption) (int, []byte) {
		return l.call("POST", "/invitations/redeem", "", canon.MustMarshal(r))
	}
	code, url := c.Invitations[0].Invitation, "https://member.invalid/card"
	for name, test := range map[string]struct {
		r      a2a.Redemption
		status int
		code   string
	}{
		"a changed card":   {a2a.Redemption{Invitation: code, CardURL: url, Card: bytes.Replace(good, []byte("probe"), []byte("prose"), 1)}, 400, card.CodeBadSignature},
		"an unsigned card": {a2a.Redemption{Invitation: code, CardURL: url, Card: unsigned(t, good)}, 400, card.CodeUnsigned},
		"no card":          {a2a.Redemption{Invitation: code, CardURL: url}, 422, "malformed"},
		"no URL":           {a2a.Redemption{Invitation: code, Card: good}, 422, "malformed"},
		"no invitation":    {a2a.Redemption{CardURL: url, Card: good}, 422, "malformed"},
		"a guessed one":    {a2a.Redemption{Invitation: "guess", CardURL: url, Card: good}, 400, "invitation_refused"},
	} {
		if status, text := redeem(test.r); status != test.status || !bytes.Contains(text, []byte(`"`+test.code+`"`)) {
			t.Errorf("%s: %d %s", name, status, text)
		}
	}
	if n := g.asked.Load(); n != 1 {
		t.Errorf("the host was asked %d times, though only the guessed invitation came with a good card", n)
	}
	if status, text := redeem(a2a.Redemption{Invitation: code, CardURL: url, Card: good}); status != 200 {
		t.Errorf("a good card: %d %s", status, text)
	}
	if status, _ := redeem(a2a.Redemption{Invitation: code, CardURL: url, Card: other}); status != 400 {
		t.Errorf("a second time: %d", status)
	}
}

// meeting lets nobody in before two have come.
type meeting struct {
	a2a.Host
	come chan struct{}
}

func (m *meeting) Redeem(ctx context.Context, r a2a.Redemption) (a2a.Admission, error) {
	select {
	case m.come <- struct{}{}: // the first
	case <-m.come: // the second
	case <-ctx.Done():
		return a2a.Admission{}, ctx.Err()
	}
	return m.Host.Redeem(ctx, r)
}

// Checking a card takes turns. Waiting for the cluster does not, or one slow
// redemption would keep everybody else out.
func TestStrangersDoNotWaitForTheClustersAnswerToOthers(t *testing.T) {
	l := start(t, func(cfg *a2a.Config) { cfg.Host = &meeting{cfg.Host, make(chan struct{})} })
	c := l.open()
	answers := make(chan int, 2)
	for i, invited := range c.Invitations {
		text, _ := memberCard(t, byte(i+1))
		go func() {
			status := 0
			defer func() { answers <- status }()
			status, _ = l.call("POST", "/invitations/redeem", "", canon.MustMarshal(a2a.Redemption{Invitation: invited.Invitation, CardURL: "https://member.invalid/card", Card: text}))
		}()
	}
	for range c.Invitations {
		if status := <-answers; status != 200 {
			t.Errorf("a redemption gets %d", status)
		}
	}
}

func unsigned(t *testing.T, text []byte) []byte {
	t.Helper()
	var c map[string]any
	if err := json.Unmarshal(text, &c); err != nil {
		t.Fatal(err)
	}
	delete(c, "signatures")
	return canon.MustMarshal(c)
}

func TestWithoutATokenOfTheOperatorNobodyIsOne(t *testing.T) {
	for _, admin := range [][32]byte{{}, sha256.Sum256(nil)} { // the latter of a token that got lost
		l := start(t, func(cfg *a2a.Config) { cfg.Admin = admin })
		for _, token := range []string{"", adminToken} {
			if status, _ := l.call("POST", "/admin/coalitions", token, []byte(charter)); status != 401 {
				t.Errorf("%q: %d", token, status)
			}
		}
	}
}

// timed notes by when a connection is to be read and written.
type timed struct {
	*httptest.ResponseRecorder
	read, write time.Time
}

func (w *timed) SetReadDeadline(at time.Time) error  { w.read = at; return nil }
func (w *timed) SetWriteDeadline(at time.Time) error { w.write = at; return nil }

func TestWhoIsRefusedCannotHoldTheConnection(t *testing.T) {
	l := start(t, nil)
	w := &timed{ResponseRecorder: httptest.NewRecorder()}
	l.door.Routes()["POST /a2a"].ServeHTTP(w, httptest.NewRequest("POST", "/a2a", nil))
	if w.Code != 401 || time.Until(w.read) <= 0 || time.Until(w.write) <= 0 {
		t.Errorf("%d, read until %s, written until %s", w.Code, w.read, w.write)
	}
}

func TestBehindTheNodesDoorForeignPagesGetNothing(t *testing.T) {
	l := start(t, nil)
	listener, err := door.Listen(door.Config{Addr: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- door.Serve(ctx, listener, apitest.New(), apitest.Cluster, l.door.Routes()) }()
	defer func() { cancel(); <-done }()
	l.url = listener.URL()
	const path = "/.well-known/agent-card.json"
	if status, text := l.call("GET", path, "", nil); status != 200 {
		t.Errorf("%d %s", status, text)
	}
	if status, _ := l.call("GET", path, "", nil, "Origin", "https://elsewhere.example"); status != 403 {
		t.Errorf("a foreign page: %d", status)
	}
	if status, _ := l.call("POST", path, "", []byte("{}")); status != 405 {
		t.Errorf("POST: %d", status)
	}
}

// lagging is a host that cannot say yet whom a token belongs to.
type lagging struct{ a2a.Host }

func (lagging) Authenticate(context.Context, string) (a2a.Caller, error) {
	return a2a.Caller{}, machine.Refuse(api.CodeNotReady, "try again", "the node is starting")
}

func TestAnAgentDoesNotThrowItsTokenAwayBecauseANodeStarts(t *testing.T) {
	l := start(t, func(cfg *a2a.Config) { cfg.Host = lagging{cfg.Host} })
	if status, text := l.call("GET", "/v1/feed", "a token", nil); status != 503 {
		t.Errorf("%d %s", status, text)
	}
}
