package sso

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func TestATokenThatFailsACheckRegistersNobody(t *testing.T) {
	w := newWorld(t)
	ada := member("ada", "developers")
	thin := ada.with("groups", nil)
	for name, c := range map[string]struct {
		who  account
		says string
	}{
		"the nonce of another key": {ada.with("nonce", w.begin(forBrowser).request.Get("nonce")), "nonce"},
		"no nonce":                 {ada.with("nonce", ""), "nonce"},
		"another audience":         {ada.with("aud", "other"), "expected audience"},
		"two audiences":            {ada.with("aud", []string{"other", "deliberd"}), "another client"},
		"another party":            {ada.with("azp", "other"), "another client"},
		"another issuer":           {ada.with("iss", "https://other.example"), "different provider"},
		"expired":                  {ada.with("exp", time.Now().Add(-time.Minute).Unix()), "expired"},
		"no subject":               {ada.with("sub", nil), "no subject"},
		"another signer":           {account{claims: ada.claims, signer: newProviderKey()}, "signature"},
		"another person's groups":  {account{claims: thin.claims, info: claims{"sub": "ben", "groups": "leads"}}, "another subject"},
	} {
		t.Run(name, func(t *testing.T) { wantRefused(t, w.begin(forBrowser).signInAs(c.who), CodeProvider, c.says) })
	}
	if _, err := w.get(w.idOf("ada")); client.CodeOf(err) != machine.CodeNotFound {
		t.Errorf("ada is registered, or: %v", err)
	}
}

func TestAResponseCountsOnceAndOnlyInTheBrowserThatAsked(t *testing.T) {
	w := newWorld(t)
	ada, other := w.begin(forBrowser), w.begin(forBrowser)
	respond := func() url.Values { return w.provider.authorize(ada.request, member("ada", "developers")) }
	if c := ada.cookies[0]; c.Name != "__Host-deliberd-sso" || !c.Secure || !c.HttpOnly {
		t.Errorf("the cookie is %v", c)
	}
	wantRefused(t, (&browser{world: w}).bring(respond()), CodeAttempt)
	wantRefused(t, other.bring(respond()), CodeAttempt)
	stolen := respond()
	stolen.Set("state", other.request.Get("state"))
	wantRefused(t, other.bring(stolen), CodeProvider, "invalid_grant")
	wantRefused(t, ada.bring(url.Values{"state": ada.request["state"], "error": {"<b>denied"}}), "&lt;b&gt;denied")

	response := respond()
	if got := ada.bring(response); got.Code != http.StatusSeeOther {
		t.Fatalf("status %d: %s", got.Code, got.Body)
	}
	wantRefused(t, ada.bring(response), CodeProvider, "invalid_grant")
	w.now = func() time.Time { return time.Now().Add(attemptLife) }
	wantRefused(t, ada.bring(respond()), CodeAttempt)
}

func TestATicketEnrolsOneDeviceOfItsOwnKey(t *testing.T) {
	w := newWorld(t)
	ada, other := w.begin(forBrowser), w.begin(forBrowser)
	id, ticket := ada.ticketAs(member("ada", "developers"))
	wantRefused(t, other.prove(id, ticket), CodeAttempt)
	unproven := must(registry.NewHeldKey(w.clusterID, id, other.key))
	unproven.JWK = ada.key.Public().JWK()
	wantRefused(t, w.post(proven{ticket, unproven}), registry.CodeBadProof)
	wantRefused(t, ada.prove(w.operator, ticket), registry.CodeBadProof)
	wantRefused(t, ada.prove(id, ada.cookies[0].Value), CodeAttempt)
	if keys := w.keysOf(id); len(keys) != 0 {
		t.Fatalf("refused requests have added %v", keys)
	}

	for _, want := range []string{"", registry.CodeLinkUsed} {
		if got := ada.prove(id, ticket); got.Code != http.StatusOK {
			t.Fatalf("status %d: %s", got.Code, got.Body)
		}
		if _, err := w.enrol(id, ada.key); client.CodeOf(err) != want {
			t.Errorf("the enrolment gives %v, want the code %q", err, want)
		}
	}
	if keys := w.keysOf(id); len(keys) != 1 {
		t.Errorf("one ticket has added %v", keys)
	}
	w.now = func() time.Time { return time.Now().Add(ticketLife) }
	wantRefused(t, ada.prove(id, ticket), CodeAttempt)
}

func TestOnlyAListedConsoleStartsASignIn(t *testing.T) {
	w := newWorld(t)
	key := w.begin(forBrowser).key.Public().X()
	start := func(console, key, purpose string) *httptest.ResponseRecorder {
		query := url.Values{"key": {key}, "console": {console}, "for": {purpose}}
		return w.startFrom(console+"/", query)
	}
	for _, address := range []string{"", "https://other.example", console + ".other.example", console + "@other.example", console + "/x"} {
		wantRefused(t, start(address, key, "browser"), CodeAttempt, `href="`+console+`/"`)
	}
	wantRefused(t, start(console, key[1:], "browser"), CodeAttempt)
	wantRefused(t, start(console, key, "operator"), CodeAttempt)
	for _, referer := range []string{"", "https://other.example/", console + ".other.example/", console + ":8443/"} {
		query := url.Values{"key": {key}, "console": {console}, "for": {"browser"}}
		wantRefused(t, w.startFrom(referer, query), CodeAttempt, "not started by the console")
	}

	for origin, want := range map[string]string{console: console, "https://other.example": ""} {
		r := httptest.NewRequest(http.MethodPost, "/finish", nil)
		r.Header.Set("Origin", origin)
		if got := w.send(r).Header().Get("Access-Control-Allow-Origin"); got != want {
			t.Errorf("%s may read as %q, want %q", origin, got, want)
		}
	}
	for range maxWorking {
		w.working <- struct{}{}
	}
	wantRefused(t, w.begin(forBrowser).signInAs(member("ada", "developers")), "busy")
}

func TestTheScopesFitTheClaimAndARefusedScopeHasAdvice(t *testing.T) {
	w := newWorld(t)
	for claim, want := range map[string]string{"groups": "openid profile", "hd": "email openid profile", "email": "email openid profile"} {
		cfg := w.cfg
		cfg.GroupsClaim, cfg.Scopes = claim, nil
		p := must(discover(t.Context(), cfg, w.provider.Client().Transport))
		if got := strings.Join(p.oauth.Scopes, " "); got != want {
			t.Errorf("%s asks for %q, want %q", claim, got, want)
		}
	}
	b := w.begin(forBrowser)
	wantRefused(t, b.bring(url.Values{"state": b.request["state"], "error": {"invalid_scope"}}), CodeProvider, "create the scope")
}
