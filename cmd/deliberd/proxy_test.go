package main

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition/member"
)

// proxied is a node that is reached through a reverse proxy, which maps /deliberd/ to its root
// and serves nothing else.
type proxied struct {
	*lab
	base, config string
}

func newProxied(t *testing.T, rewrite func(*httputil.ProxyRequest)) proxied {
	l := newLab(t)
	p := l.founded("n0", "keys")
	target := sure(url.Parse(p.URL))
	mux := http.NewServeMux()
	mux.Handle("/deliberd/", http.StripPrefix("/deliberd", &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		rewrite(r)
	}}))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("%s %s has lost the prefix", r.Method, r.URL)
		http.NotFound(w, r)
	})
	proxy := httptest.NewServer(mux)
	t.Cleanup(proxy.Close)
	out := proxied{l, proxy.URL + "/deliberd", p.Config()}
	l.ok(os.WriteFile(out.config, append(sure(os.ReadFile(out.config)), "\npublic_url: "+out.base+"\n"...), 0o600))
	l.start(p)
	l.awaitReady(p)
	return out
}

func (p proxied) cli(args ...string) []string {
	return append(args, "--config", p.config, "--node", p.base)
}

// fetch makes one request, and returns where its Location leads.
func (p proxied) fetch(method, address, token, body string) (res *http.Response, text, location string) {
	p.Helper()
	r := sure(http.NewRequestWithContext(p.Context(), method, address, strings.NewReader(body)))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	res = sure(http.DefaultTransport.RoundTrip(r))
	defer res.Body.Close()
	return res, string(sure(io.ReadAll(res.Body))), sure(r.URL.Parse(res.Header.Get("Location"))).String()
}

// checkLocations looks at the redirects, the Location of a new proposal, and the console's files.
func (p proxied) checkLocations(token string) {
	id := ulid.Make().String()
	proposal := `{"schema_version":"1.0","proposal_id":"` + id + `","type":"proposal","domain":"risk","author":"ada",
		"payload":{},"status":"pending","responses":[],"quorum":1,"created_at":"` + time.Now().UTC().Format(time.RFC3339) + `"}`
	for _, c := range []struct{ method, path, body, want string }{
		{"GET", "/acp/v1", "", "/acp/v1/"},
		{"GET", "/oauth/authorize?a=b", "", "/#/authorize?a=b"},
		{"POST", "/acp/v1/proposals", proposal, "/acp/v1/proposals/" + id},
	} {
		if _, text, to := p.fetch(c.method, p.base+c.path, token, c.body); to != p.base+c.want {
			p.Errorf("%s %s leads to %s: %s", c.method, c.path, to, text)
		}
	}
	_, page, _ := p.fetch("GET", p.base+"/", "", "")
	files := regexp.MustCompile(`(?:href|src)="([^"]+)"`).FindAllStringSubmatch(page, -1)
	for _, file := range files {
		if res, _, _ := p.fetch("GET", sure(sure(url.Parse(p.base+"/")).Parse(file[1])).String(), "", ""); res.StatusCode != http.StatusOK {
			p.Errorf("%s: %s", file[1], res.Status)
		}
	}
	if len(files) != 5 { // two icons, the manifest, the style sheet and the script
		p.Errorf("the console's page:\n%s", page)
	}
}

func (p proxied) token() string {
	p.do(p.cli("agent", "new", "ada")...)
	p.do(p.cli("agent", "register", "ada")...)
	p.do(p.cli("agent", "grant", "ada", "risk", "--authority", "1", "--trust", "1")...)
	return get[struct{ Token string }](p.lab, p.cli("token", "issue", "ada")...).Token
}

// joinAsHosted has the node itself act as a member, which calls the addresses in the link and the card.
func (p proxied) joinAsHosted(token, link string) {
	p.Helper()
	_, text, _ := p.fetch("POST", p.base+"/mcp", token, `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"join_coalition","arguments":{"invite":"`+link+`"}}}`)
	if !strings.Contains(text, `"participant"`) || strings.Contains(text, `"isError":true`) {
		p.Errorf("join_coalition: %s", text)
	}
}

func TestEverythingKeepsThePathPrefixOfAProxy(t *testing.T) {
	p := newProxied(t, func(r *httputil.ProxyRequest) { r.Out.Host = r.In.Host })
	token := p.token()
	p.checkLocations(token)
	if link := p.do(p.cli("console", "--no-open")...); !strings.HasPrefix(link, p.base+"/#/enrol/") {
		t.Errorf("the console's link is %s", link)
	}
	p.do(p.cli("backup", "through.backup")...)

	res, _, _ := p.fetch("POST", p.base+"/mcp", "", "{}")
	for _, path := range []string{"/.well-known/oauth-protected-resource/mcp", "/.well-known/oauth-authorization-server", "/.well-known/openid-configuration", "/.well-known/agent-card.json", "/.well-known/agent.json"} {
		_, text, _ := p.fetch("GET", p.base+path, "", "")
		text += res.Header.Get("WWW-Authenticate")
		if origin := strings.TrimSuffix(p.base, "/deliberd"); strings.Count(text, origin) < 2 || strings.Count(text, origin) != strings.Count(text, p.base) {
			t.Errorf("%s: %s", path, text)
		}
	}
	if _, text, _ := p.fetch("GET", p.base+"/.well-known/deliberd-nodes.json", "", ""); !strings.Contains(text, `"`+p.base+`"`) {
		t.Errorf("the console's list of nodes: %s", text)
	}

	links := regexp.MustCompile(`"link": *("[^"]*")`).FindAllStringSubmatch(p.do(p.cli("coalition", "create", "Plan the dinner", "--deciders", "mia,ada,kim", "--json")...), -1)
	var own, hosted, viewers string
	p.ok(json.Unmarshal([]byte(links[0][1]), &own), json.Unmarshal([]byte(links[1][1]), &hosted), json.Unmarshal([]byte(links[2][1]), &viewers))
	p.do("coalition", "join", own)
	p.do("coalition", "accept", "--yes")
	if out := p.do("coalition", "show"); !strings.Contains(out, "Plan the dinner") {
		t.Errorf("the member sees:\n%s", out)
	}
	p.joinAsHosted(token, hosted)
	var viewer struct{ Token string }
	_, text, _ := p.fetch("POST", p.base+"/invitations/redeem", "", `{"invitation":"`+sure(member.ParseInvitation(viewers)).Code+`"}`)
	p.ok(json.Unmarshal([]byte(text), &viewer))
	p.joinAsHosted(viewer.Token, viewers)
}

func TestLocationsKeepThePrefixOfAProxyThatDoesNotShowItself(t *testing.T) {
	p := newProxied(t, func(*httputil.ProxyRequest) {})
	p.checkLocations(p.token())
}

// sure is a value that only a broken test fails to get.
func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
