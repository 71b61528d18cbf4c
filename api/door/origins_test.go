package door

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestOnlyMembersPagesMayCallAcrossOriginsAndOnlyTheAPI(t *testing.T) {
	t.Parallel()
	const member = "https://node2.example:7700"
	l := &Listener{cfg: Config{MemberOrigins: func() []string { return []string{member} }}}
	handler := l.ownNames(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for _, c := range []struct {
		method, url, origin string
		status              int
		allowed             string
	}{
		{"POST", "http://localhost/rpc", member, 200, member},
		{"OPTIONS", "http://localhost/events", member, 204, member},
		{"POST", "http://localhost/rpc", "http://localhost", 200, ""},
		{"OPTIONS", "http://localhost/v1/room/say", member, 204, member},
		{"GET", "http://localhost/v1/feed", member, 200, member},
		{"GET", "http://localhost/v1/feed", "https://other.example", 403, ""},
		{"POST", "http://localhost/v1/genesis/start", member, 403, ""},
		{"GET", "http://localhost/log", member, 403, ""},
		{"GET", "http://localhost/metrics", member, 403, ""},
		{"POST", "http://localhost/mcp", member, 403, ""},
		{"OPTIONS", "http://localhost/rpc", "https://node2.example", 403, ""},
		{"POST", "http://localhost/rpc", "http://node2.example:7700", 403, ""},
		{"POST", "http://localhost/rpc", "null", 403, ""},
		{"POST", "http://rebound.example/rpc", member, 421, ""},
	} {
		r, w := httptest.NewRequest(c.method, c.url, nil), httptest.NewRecorder()
		r.Header.Set("Origin", c.origin)
		handler.ServeHTTP(w, r)
		if allowed := w.Header().Get("Access-Control-Allow-Origin"); w.Code != c.status || allowed != c.allowed {
			t.Errorf("%+v: status %d, allows %q", c, w.Code, allowed)
		}
	}
}

func TestAListenerKnowsItsOrigins(t *testing.T) {
	t.Parallel()
	cert, key, _ := selfSigned(t)
	for _, c := range []struct {
		cfg  Config
		want []string
	}{
		{Config{}, []string{"http://127.0.0.1:PORT", "http://localhost:PORT"}},
		{Config{Names: []string{"Node.example"}}, []string{"https://node.example", "http://node.example:PORT", "http://127.0.0.1:PORT", "http://localhost:PORT"}},
		{Config{CertFile: cert, KeyFile: key, Names: []string{"node.example", "*.example"}}, []string{"https://node.example:PORT", "https://node.test:PORT", "https://127.0.0.1:PORT"}},
	} {
		c.cfg.Addr = "127.0.0.1:0"
		l, err := Listen(c.cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		got := l.Origins()
		for i := range got {
			got[i] = strings.Replace(got[i], strings.TrimPrefix(l.Addr().String(), "127.0.0.1"), ":PORT", 1)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("got %v, want %v", got, c.want)
		}
	}
}

func TestAForeignPageMayLinkToANodeButLoadNothingFromIt(t *testing.T) {
	t.Parallel()
	handler := new(Listener).ownNames(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for fetch, status := range map[[3]string]int{
		{"cross-site", "no-cors", "image"}:     403,
		{"cross-site", "", ""}:                 403,
		{"cross-site", "navigate", "iframe"}:   403,
		{"same-site", "no-cors", "script"}:     403, // another port of localhost
		{"cross-site", "navigate", "document"}: 200,
		{"same-origin", "no-cors", "image"}:    200,
		{"", "cors", ""}:                       200, // Node.js
	} {
		r, w := httptest.NewRequest("GET", "http://localhost/v1/door/AAAA-AAAA", nil), httptest.NewRecorder()
		r.Header = http.Header{"Sec-Fetch-Site": {fetch[0]}, "Sec-Fetch-Mode": {fetch[1]}, "Sec-Fetch-Dest": {fetch[2]}}
		if handler.ServeHTTP(w, r); w.Code != status {
			t.Errorf("%q: status %d, want %d", fetch, w.Code, status)
		}
	}
}
