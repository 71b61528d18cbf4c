package oauth_test

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/node/internal/oauth"
	"github.com/deliberd/deliberd/registry"
)

const (
	origin   = "http://127.0.0.1:7700" // only a name: requests go straight to the handler
	callback = "http://127.0.0.1:9/cb"
	verifier = "0123456789012345678901234567890123456789012"
)

// flow is an MCP client and a person at an OAuth server with its own clock.
type flow struct {
	*testing.T
	cluster  *embedded.Cluster
	person   *client.Client
	keyFile  string
	ahead    time.Duration
	mux      *http.ServeMux
	clientID string
	tokenURL string
}

type reply struct {
	status int
	header http.Header
	body   map[string]any
}

func (r reply) text(name string) string { return fmt.Sprint(r.body[name]) }

func (f *flow) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// restart makes a new server on the same files. Its /mcp says which tool sets it was given.
func (f *flow) restart() {
	n := f.cluster.Node(0)
	s := oauth.New(oauth.Config{Cluster: f.cluster.Operator().Cluster, Backend: n, Tokens: n.Tokens(), KeyFile: f.keyFile, Log: slog.New(slog.DiscardHandler)})
	s.SetClock(func() time.Time { return time.Now().Add(f.ahead) })
	f.mux = http.NewServeMux()
	for pattern, handler := range s.Routes() {
		f.mux.Handle(pattern, handler)
	}
	f.mux.Handle("/mcp", s.Protect(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who, err := n.Tokens().Authenticate(r)
		f.must(err)
		c, err := who.Client()
		f.must(err)
		_, err = c.Do(r.Context(), "agora.vote", map[string]string{"roundId": "a/none", "choice": "yes"})
		f.must(json.NewEncoder(w).Encode(map[string]string{"tools": r.URL.Query().Get("tools"), "vote": client.CodeOf(err)}))
	})))
}

func (f *flow) send(method, target, bearer, body string) reply {
	r, w := httptest.NewRequest(method, target, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if bearer != "" {
		r.Header.Set("Authorization", "Bearer "+bearer)
	}
	f.mux.ServeHTTP(w, r)
	out := reply{status: w.Code, header: w.Header()}
	_ = json.Unmarshal(w.Body.Bytes(), &out.body) // some responses have no body
	return out
}

// want checks a status, and that the response contains a text.
func (f *flow) want(r reply, status int, part string) reply {
	f.Helper()
	if r.status != status || !strings.Contains(fmt.Sprint(r.body, r.header), part) {
		f.Fatalf("got %d %v %v, want %d with %q", r.status, r.body, r.header, status, part)
	}
	return r
}

func (f *flow) register() string {
	return f.want(f.send("POST", origin+"/oauth/register", "", `{"client_name":"Test","redirect_uris":["`+callback+`"]}`), 201, "none").text("client_id")
}

// encode sets pairs of names and values, and encodes the result.
func encode(values url.Values, pairs []string) string {
	for i := 0; i < len(pairs); i += 2 {
		values.Set(pairs[i], pairs[i+1])
	}
	return values.Encode()
}

func (f *flow) query(pairs ...string) string {
	sum := sha256.Sum256([]byte(verifier))
	return "?" + encode(url.Values{
		"response_type": {"code"}, "client_id": {f.clientID}, "redirect_uri": {callback}, "state": {"s 1"}, "resource": {origin + "/mcp"},
		"code_challenge": {base64.RawURLEncoding.EncodeToString(sum[:])}, "code_challenge_method": {"S256"},
	}, pairs)
}

func (f *flow) asPerson(path, body string) reply {
	bearer, err := f.person.Me().Token(time.Minute)
	f.must(err)
	return f.send("POST", origin+path, bearer, body)
}

// sign does what the page does up to the signature. It returns the body that asks for the code, and the key's id.
func (f *flow) sign(scope ...string) (body, kid string) {
	offer := f.want(f.asPerson("/oauth/consent/key"+f.query(), ""), 200, "proof")
	body = `{"nonce":"` + offer.text("nonce") + `"}`
	f.want(f.asPerson("/oauth/consent/code"+f.query(), body), 403, "has not signed")
	_, err := f.person.Do(f.Context(), "registry.delegate", map[string]any{"jwk": offer.body["jwk"], "proof": offer.body["proof"], "name": "Test", "scope": append([]string{}, scope...), "life_ms": 86_400_000})
	f.must(err)
	return body, offer.body["jwk"].(map[string]any)["kid"].(string)
}

func (f *flow) code(signed string) string {
	f.Helper()
	back, err := url.Parse(f.want(f.asPerson("/oauth/consent/code"+f.query(), signed), 200, callback+"?").text("redirect"))
	f.must(err)
	if q := back.Query(); q.Get("state") != "s 1" || q.Get("iss") != origin {
		f.Fatal(back)
	}
	return back.Query().Get("code")
}

func (f *flow) exchange(code string, pairs ...string) reply {
	return f.send("POST", f.tokenURL, "", encode(url.Values{"grant_type": {"authorization_code"}, "code": {code}, "client_id": {f.clientID}, "redirect_uri": {callback}, "code_verifier": {verifier}}, pairs))
}

func (f *flow) refresh(tokens reply, pairs ...string) reply {
	return f.send("POST", f.tokenURL, "", encode(url.Values{"grant_type": {"refresh_token"}, "refresh_token": {tokens.text("refresh_token")}, "client_id": {f.clientID}}, pairs))
}

func (f *flow) grant(scope ...string) (tokens reply, kid string) {
	signed, kid := f.sign(scope...)
	return f.want(f.exchange(f.code(signed)), 200, "dlba_"), kid
}

func (f *flow) call(tokens reply) reply {
	return f.send("POST", origin+"/mcp", tokens.text("access_token"), "")
}

func (f *flow) listed(kid string) bool {
	list, err := client.Query(f.Context(), f.person, registry.QueryKeys, registry.GetParams{ID: embedded.OperatorID})
	f.must(err)
	return strings.Contains(fmt.Sprint(list), kid)
}

func TestOAuth(t *testing.T) {
	t.Parallel()
	c := testcluster.Start(t, embedded.Config{})
	for name, test := range map[string]func(*flow){
		"a request without a token is told where to authorize": challenges,
		"a bad authorization request is refused":               badRequests,
		"a code works once, for its client and verifier":       codes,
		"a token is limited to its audience, scope and time":   limitedTokens,
		"refresh tokens rotate, and an old one ends nothing":   rotation,
		"the person or the client can revoke a grant":          revocation,
		"unauthenticated requests are bounded":                 bounds,
	} {
		t.Run(name, func(t *testing.T) {
			f := &flow{T: t, cluster: c, tokenURL: origin + "/oauth/token", keyFile: filepath.Join(t.TempDir(), "oauth.key")}
			person, err := c.Client(c.Operator())
			f.must(err)
			f.person = person
			f.restart()
			f.clientID = f.register()
			test(f)
		})
	}
}

func challenges(f *flow) {
	f.want(f.send("POST", origin+"/mcp", "", ""), 401, `Bearer resource_metadata="`+origin+`/.well-known/oauth-protected-resource/mcp"`)
	f.want(f.send("POST", origin+"/mcp", "dlba_AAAA", ""), 401, `error="invalid_token"`)
	f.want(f.send("GET", "https://node.example/.well-known/oauth-protected-resource/mcp", "", ""), 200, "resource:https://node.example/mcp")
	f.want(f.send("POST", origin+"/mcp?tools=core", "", ""), 401, `/.well-known/oauth-protected-resource/mcp?tools=core"`)
	f.want(f.send("GET", origin+"/.well-known/oauth-protected-resource/mcp?tools=core", "", ""), 200, "resource:"+origin+"/mcp?tools=core ")
	proxied, w := httptest.NewRequest("GET", "http://node.example/mcp", nil), httptest.NewRecorder()
	proxied.Header.Set("X-Forwarded-Proto", "https")
	f.mux.ServeHTTP(w, proxied)
	f.want(reply{status: w.Code, header: w.Header()}, 401, "https://node.example/")
	f.want(f.send("GET", origin+"/.well-known/oauth-authorization-server", "", ""), 200, "S256")
	f.want(f.send("GET", origin+"/oauth/authorize?client_id=x", "", ""), 302, "[/#/authorize?client_id=x]")
	issued, err := f.cluster.Node(0).Tokens().Issue(f.Context(), "plain", f.person.Me(), time.Hour)
	f.must(err)
	f.want(f.send("POST", origin+"/mcp?tools=coalition", issued.Token, ""), 200, "tools:coalition")
}

func badRequests(f *flow) {
	get := func(query string) reply { return f.send("GET", origin+"/oauth/consent"+query, "", "") }
	f.want(get(f.query("scope", "agora offline_access")), 200, "scope:[agora]")
	f.want(get(f.query("scope", "read")), 200, "scope:[]")
	f.want(get(f.query("resource", origin+"/mcp?tools=acp")), 200, "error=access_denied")
	for _, query := range []string{f.query("client_id", "x"), f.query("redirect_uri", "https://other.example/cb"), f.query("redirect_uri", ""), f.query() + "&state=2", f.query("state", strings.Repeat("s", 7000))} {
		if r := f.want(get(query), 400, oauth.CodeBadAuthorization); strings.Contains(r.text("error"), "redirect:") {
			f.Errorf("an unchecked redirect: %v", r.body)
		}
	}
	for _, bad := range [][]string{{"code_challenge", ""}, {"code_challenge_method", "plain"}, {"code_challenge_method", ""}, {"response_type", "token"}, {"resource", "http://other.example/mcp"}, {"resource", origin + "/a2a"}} {
		f.want(get(f.query(bad...)), 400, "redirect:"+callback+"?error=")
	}
	f.want(f.send("POST", origin+"/oauth/consent/key"+f.query(), "", ""), 400, "token_missing")
	signed, _ := f.sign()
	f.want(f.asPerson("/oauth/consent/code"+f.query("client_id", f.register()), signed), 403, "has not signed")

	offer := f.asPerson("/oauth/consent/key"+f.query(), "")
	_, err := f.person.Do(f.Context(), "registry.invite", map[string]any{"id": embedded.OperatorID, "jwk": offer.body["jwk"], "proof": offer.body["proof"], "life_ms": 60_000})
	f.must(err)
	f.want(f.asPerson("/oauth/consent/code"+f.query(), `{"nonce":"`+offer.text("nonce")+`"}`), 403, "has not signed")
}

func codes(f *flow) {
	signed, _ := f.sign("agora")
	f.tokenURL = "http://localhost:7700/oauth/token"
	f.want(f.exchange(f.code(signed)), 400, "another address")
	f.tokenURL = origin + "/oauth/token"
	for _, wrong := range [][]string{{"code_verifier", verifier + "x"}, {"client_id", f.register()}, {"redirect_uri", "http://127.0.0.1:10/cb"}, {"redirect_uri", "https://other.example/"}} {
		f.want(f.exchange(f.code(signed), wrong...), 400, "invalid_grant")
	}
	replaced, code := f.code(signed), f.code(signed)
	f.want(f.exchange(replaced), 400, "invalid_grant")
	f.want(f.exchange(code, "code_verifier", ""), 400, "invalid_request")
	f.want(f.exchange(code, "resource", "http://other.example/mcp"), 400, "invalid_target")
	f.want(f.exchange(code, "grant_type", "password", "username", "a", "password", "b"), 400, "unsupported_grant_type")
	first := f.want(f.exchange(code), 200, "scope:read agora")
	f.want(f.exchange(code), 400, "invalid_grant")
	f.want(f.call(f.exchange(f.code(signed))), 200, "")
	f.want(f.call(first), 401, "invalid_token") // one delegation is one grant
}

func limitedTokens(f *flow) {
	agora, _ := f.grant("agora")
	reader, _ := f.grant()
	f.restart()
	access := agora.text("access_token")
	f.want(f.call(agora), 200, "tools:agora vote:not_found")
	f.want(f.call(reader), 200, "tools:acp,agora,bounce,deliberatic vote:out_of_scope")
	f.want(f.send("POST", origin+"/mcp?tools=coalition,agora", access, ""), 200, "tools:agora ")
	f.want(f.send("POST", origin+"/mcp?tools=core,core.acp", access, ""), 200, "tools:core.agora ")
	f.want(f.send("POST", origin+"/mcp?tools=coalition", access, ""), 403, "insufficient_scope")
	f.want(f.send("POST", "http://localhost:7700/mcp", access, ""), 401, "is for "+origin)
	f.want(f.send("POST", origin+"/mcp", "dlba_"+agora.text("refresh_token")[5:], ""), 401, "not known")
	if _, err := f.cluster.Node(0).Tokens().Identify(f.Context(), "Bearer "+access); err == nil {
		f.Error("an access token works outside /mcp")
	}
	f.ahead = time.Hour
	f.want(f.call(agora), 401, "expired")
	f.want(f.call(f.want(f.refresh(agora, "scope", "read acp"), 200, "scope:read agora")), 200, "tools:agora ")

	f.must(os.WriteFile(f.keyFile, []byte("damaged"), 0o600))
	f.restart()
	f.want(f.refresh(reader), 400, "invalid_grant")
	again, _ := f.grant()
	f.want(f.call(again), 200, "")
}

func rotation(f *flow) {
	first, kid := f.grant()
	f.tokenURL = "http://localhost:7700/oauth/token"
	f.want(f.refresh(first), 400, "another address")
	f.tokenURL = origin + "/oauth/token"
	f.want(f.refresh(first, "client_id", f.register()), 400, "invalid_grant")
	f.want(f.refresh(first, "refresh_token", first.text("access_token")), 400, "invalid_grant")
	second := f.want(f.refresh(first), 200, "dlbr_")
	f.want(f.refresh(first), 200, "dlbr_") // a retry
	f.ahead = 2 * time.Minute
	f.restart()
	third := f.want(f.refresh(second), 200, "dlbr_")
	f.ahead = 4 * time.Minute
	otherWindow := f.want(f.refresh(second), 200, "dlbr_")
	f.want(f.call(otherWindow), 200, "tools:")
	f.want(f.refresh(first), 400, "has been replaced") // only the last one may be used again
	f.want(f.call(third), 200, "tools:")
	f.ahead = 25 * time.Hour
	f.want(f.refresh(second), 400, "has been replaced")
	f.want(f.refresh(third), 200, "dlbr_")
	if !f.listed(kid) {
		f.Error("an old refresh token has ended the delegation")
	}
}

func revocation(f *flow) {
	tokens, kid := f.grant("acp")
	_, _, err := client.Do(f.Context(), f.person, registry.KindRevoke, registry.Revoke{ID: embedded.OperatorID, KID: kid, Reason: "test"})
	f.must(err)
	f.want(f.call(tokens), 401, "resource_metadata")
	f.want(f.refresh(tokens), 400, "invalid_grant")

	tokens, next := f.grant("acp")
	if strings.Contains(fmt.Sprint(f.cluster.Node(0).Tokens().List()), kid) {
		f.Error("the node keeps a revoked grant's key")
	}
	revoke := func(id string) {
		f.want(f.send("POST", origin+"/oauth/revoke", "", "token="+tokens.text("refresh_token")+"&client_id="+id), 200, "")
	}
	revoke(f.register())
	f.want(f.call(tokens), 200, "")
	revoke(f.clientID)
	revoke(f.clientID)
	if f.want(f.call(tokens), 401, ""); f.listed(next) {
		f.Error("the revoked delegation is still listed")
	}
}

func bounds(f *flow) {
	register := func(body string) reply { return f.send("POST", origin+"/oauth/register", "", body) }
	f.want(register(`{"redirect_uris":["javascript:x"]}`), 400, "invalid_redirect_uri")
	f.want(register(`{"client_name":"a\u202eb","redirect_uris":["`+callback+`"]}`), 400, "invalid_client_metadata")
	f.want(register(`{"redirect_uris":["`+callback+strings.Repeat("x", 2000)+`"]}`), 400, "invalid_client_metadata")
	f.want(register(strings.Repeat(" ", 20_000)), 413, "invalid_request")
	for range 10_000 {
		if register("[").status == http.StatusTooManyRequests {
			return
		}
	}
	f.Error("no limit on the rate")
}
