package oauth

import (
	"net/url"
	"strings"
	"testing"
)

func TestOnlySafeRedirectsCanBeRegistered(t *testing.T) {
	t.Parallel()
	for uri, want := range map[string]bool{
		"https://app.example/cb?x=1": true, "http://127.0.0.1:8/cb": true, "http://localhost/cb": true, "http://[::1]:8/": true,
		"com.example.app:/cb": true, "cursor://anysphere.cursor-mcp/oauth/callback": true,
		"warp://mcp/oauth2callback": true, "windsurf://cb": true, "vscode-insiders://cb": true,
		"blob:https://app.example/1": false, "VBScript:x": false, "about:blank": false, "ws://app.example/": false, "java\tscript:x": false,
		"http://app.example/cb": false, "http://localhost.app.example/": false, "http://localhost@app.example/": false, "https://a@app.example/": false,
		"javascript:alert(1)": false, "JavaScript://a.b/%0aalert(1)": false, "data:text/html,x": false, "file:///x": false, "/cb": false, "//app.example": false, "": false,
		"https://app.example/#x": false, "https:///cb": false, "https://app.example/a b": false, `https://app.example/\x`: false, "https://äpp.example/": false,
	} {
		if got := safeRedirect(uri); got != want {
			t.Errorf("%q: %v", uri, got)
		}
	}
}

func TestARedirectMustMatchExactlyExceptForALoopbackPort(t *testing.T) {
	t.Parallel()
	const registered = "https://app.example/cb http://127.0.0.1:8000/cb http://[::1]/cb"
	for uri, want := range map[string]bool{
		"https://app.example/cb": true, "http://127.0.0.1:8000/cb": true, "http://127.0.0.1:9/cb": true, "http://127.0.0.1/cb": true, "http://[::1]:9/cb": true,
		"https://app.example:8443/cb": false, "https://app.example/cb/": false, "https://app.example/cb?x": false, "https://x.app.example/cb": false,
		"https://APP.example/cb": false, "http://localhost:8000/cb": false, "http://127.0.0.1:9/other": false, "": false, registered: false,
	} {
		if err := checkRedirect(registered, uri); (err == nil) != want {
			t.Errorf("%q: %v", uri, err)
		}
	}
}

func FuzzAClientIDHoldsOnlyWhatCouldBeRegistered(f *testing.F) {
	for _, uri := range []string{"https://app.example/cb", "http://localhost:1/", "javascript:x", "https://a/ https://b/"} {
		f.Add(registration{Name: "x", Redirects: []string{uri}}.id(), uri)
	}
	f.Fuzz(func(t *testing.T, id, uri string) {
		c, err := parseClient(id)
		if err != nil || checkRedirect(strings.Join(c.Redirects, " "), uri) != nil {
			return
		}
		if u, err := url.Parse(uri); len(id) > maxClientID || err != nil || u.Scheme == "javascript" || u.Scheme == "http" && !isLoopback(u) {
			t.Errorf("%+v may redirect to %q", c, uri)
		}
	})
}
