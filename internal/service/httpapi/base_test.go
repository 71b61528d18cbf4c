package httpapi

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestALocationKeepsThePrefixByWhichTheCallerCame(t *testing.T) {
	t.Parallel()
	const public = "https://Example.org:443/deliberd/"
	for _, c := range []struct{ public, host, header, value, want string }{
		{"", "node", "", "", "/a/b"},
		{"https://example.org", "example.org", "", "", "/a/b"},
		{public, "example.org", "", "", "/deliberd/a/b"},
		{public, "node", "X-Forwarded-Host", "example.org", "/deliberd/a/b"},
		{public, "node", "", "", "./../../a/b"},
		{public, "example.org", "X-Forwarded-Prefix", "/n1/", "/n1/a/b"},
		{"", "node", "X-Forwarded-Prefix", "/one/two", "/one/two/a/b"},
		{"", "node", "X-Forwarded-Prefix", "//elsewhere.example", "/a/b"},
		{"", "node", "X-Forwarded-Prefix", `/"><script>`, "/a/b"},
		{"", "node", "X-Forwarded-Prefix", "/..", "/a/b"},
	} {
		r, w := httptest.NewRequest("GET", "http://"+c.host+"/x/y/z", nil), httptest.NewRecorder()
		r.Header.Set(c.header, c.value)
		Behind(ParseBase(c.public), http.RedirectHandler("/a/b", http.StatusFound)).ServeHTTP(w, r)
		if got := w.Header().Get("Location"); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
