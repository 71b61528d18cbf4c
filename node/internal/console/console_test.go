package console

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func get(members []string, target string, headers ...string) *httptest.ResponseRecorder {
	mux := http.NewServeMux()
	for pattern, handler := range Routes(func() []string { return members }) {
		mux.Handle(pattern, handler)
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, target, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	mux.ServeHTTP(w, r)
	return w
}

func TestTheFirstLoadIsUnder200KBAndCachedByHash(t *testing.T) {
	t.Parallel()
	links := regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllStringSubmatch(get(nil, "/").Body.String(), -1)
	if len(links) < 2 {
		t.Fatalf("the page links %v", links)
	}
	total := get(nil, "/", "Accept-Encoding", "gzip").Body.Len()
	for _, link := range links {
		link[1] = strings.TrimPrefix(link[1], ".") // relative, for a proxy with a path prefix
		w := get(nil, link[1], "Accept-Encoding", "br, gzip")
		if !strings.HasPrefix(link[1], Prefix) || w.Code != http.StatusOK || !strings.Contains(w.Header().Get("Cache-Control"), "immutable") {
			t.Errorf("%s: %d %v", link[1], w.Code, w.Header())
		}
		total += w.Body.Len()
	}
	if t.Logf("%d bytes", total); total >= 200_000 {
		t.Errorf("the first load has %d bytes", total)
	}
}

func TestAFileIsCompressedOnlyForClientsThatAcceptIt(t *testing.T) {
	t.Parallel()
	plain := get(nil, Prefix+"app.js", "Accept-Encoding", "br, gzip; q=0")
	packed, err := gzip.NewReader(get(nil, Prefix+"app.js", "Accept-Encoding", "gzip;q=0.5").Body)
	if err != nil {
		t.Fatal(err)
	}
	if unpacked, err := io.ReadAll(packed); err != nil || !bytes.Equal(unpacked, plain.Body.Bytes()) {
		t.Errorf("the two encodings differ: %v", err)
	}
}

func TestAFileRequestedUnderAnotherHashIsRevalidated(t *testing.T) {
	t.Parallel()
	first := get(nil, Prefix+"app.js?v=0123")
	again := get(nil, Prefix+"app.js?v=0123", "If-None-Match", first.Header().Get("ETag"))
	if first.Header().Get("Cache-Control") != "no-cache" || again.Code != http.StatusNotModified {
		t.Errorf("%v, then %d", first.Header(), again.Code)
	}
}

func TestOtherPathsAreNotFound(t *testing.T) {
	t.Parallel()
	for _, target := range []string{"/app.js", Prefix, Prefix + "index.html", Prefix + "%2e%2e/console.go"} {
		if w := get(nil, target); w.Code != http.StatusNotFound {
			t.Errorf("%s: %d", target, w.Code)
		}
	}
}

func TestThePolicyAllowsOnlyThisNodeAndWellFormedMembers(t *testing.T) {
	t.Parallel()
	w := get([]string{"https://b.example:7700", "https://*", "https://c.example; script-src *", "data:"}, "/")
	policy := w.Header().Get("Content-Security-Policy")
	for _, want := range []string{"default-src 'none';", "connect-src 'self' https://b.example:7700;", "frame-ancestors 'none';", "require-trusted-types-for 'script';"} {
		if !strings.Contains(policy, want) {
			t.Errorf("%q lacks %q", policy, want)
		}
	}
	if strings.Contains(policy, "unsafe-inline") || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("%v", w.Header())
	}
}
