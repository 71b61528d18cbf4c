package hosted_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("os/signal.NotifyContext.func1"))
}

type lab struct {
	*hosted.Store
	t       testing.TB
	cfg     hosted.Config
	backend *apitest.Backend
	ada     *client.Identity
	ahead   atomic.Int64 // of the store's clock, ns
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func newLab(t testing.TB) *lab {
	l := &lab{t: t, backend: apitest.New()}
	l.backend.Answers = map[string]string{"ada": "ops"}
	l.backend.Actions = []machine.Kind{{Name: "test.say"}}
	l.ada = client.IdentityOf(apitest.Cluster, "ada", l.backend.AddKey(t, "ada"))
	port := must(door.Listen(door.Config{Addr: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)}))
	ctx, done := t.Context(), make(chan error)
	go func() { done <- door.Serve(ctx, port, l.backend, apitest.Cluster, nil) }()
	t.Cleanup(func() { <-done })
	start := time.Now().Truncate(time.Second)
	l.cfg = hosted.Config{Dir: filepath.Join(t.TempDir(), "tokens"), Cluster: apitest.Cluster, Backend: l.backend, Door: port, MaxTokens: 3,
		Now: func() time.Time { return start.Add(time.Duration(l.ahead.Load())) }}
	l.restart()
	return l
}

func (l *lab) restart() { l.Store = must(hosted.Open(l.cfg)) }

func (l *lab) issue(me *client.Identity) (string, *hosted.Participant) {
	token := must(l.Issue(l.t.Context(), "laptop", me, time.Hour)).Token
	return token, must(l.Unseal(l.t.Context(), token))
}

func second[T any](_ T, err error) error { return err }

func wantCode(t testing.TB, err error, want string) {
	t.Helper()
	got := client.CodeOf(err)
	if r, ok := machine.IsRefusal(err); ok && got == "" {
		got = r.Code
	}
	if got != want {
		t.Fatalf("got %v, want %s", err, want)
	}
}

func TestATokenSignsAndKeepsItsBlobsAcrossARestart(t *testing.T) {
	l := newLab(t)
	token, before := l.issue(l.ada)
	check(before.Put("../a", []byte("one")))
	check(before.Put("b", nil))
	check(before.Delete("b"))
	l.restart()
	p := must(l.Unseal(t.Context(), token))
	must(must(p.Client()).Do(t.Context(), "test.say", map[string]int{"n": 1}))
	if data, ok, err := p.Get("../a"); string(data) != "one" || !ok || !slices.Equal(must(p.Names()), []string{"../a"}) {
		t.Errorf("got %q, %v, %v among %q", data, ok, err, must(p.Names()))
	}
	_, other := l.issue(nil)
	if _, ok, err := other.Get("../a"); ok || err != nil {
		t.Errorf("another token finds the blob: %v, %v", ok, err)
	}
	if x := p.Secret("x"); !bytes.Equal(x, before.Secret("x")) || bytes.Equal(x, p.Secret("y")) || bytes.Equal(x, other.Secret("x")) {
		t.Error("a secret is not a function of token and purpose")
	}
	wantCode(t, second(other.Client()), hosted.CodeNoPrincipal)
}

func TestACopiedFolderRevealsNoSecret(t *testing.T) {
	l := newLab(t)
	token, p := l.issue(l.ada)
	check(p.Put("a", []byte("a private note")))
	var all []byte
	for _, path := range must(filepath.Glob(filepath.Join(l.cfg.Dir, "*", "*"))) {
		text := must(os.ReadFile(path))
		var record struct{ Sealed []byte }
		_ = json.Unmarshal(text, &record) // blobs are no JSON
		all = slices.Concat(all, []byte(path), text, record.Sealed)
	}
	for _, secret := range [][]byte{[]byte(token[4:20]), l.ada.Key().Seed(), []byte("a private note")} {
		for _, form := range []string{string(secret), base64.RawStdEncoding.EncodeToString(secret), base64.RawURLEncoding.EncodeToString(secret)} {
			if bytes.Contains(all, []byte(form)) {
				t.Errorf("the folder holds %q", form)
			}
		}
	}
	wantCode(t, second(l.Unseal(t.Context(), p.ID)), hosted.CodeUnauthenticated)
}

func TestFilesThatWereTamperedWithDoNotOpen(t *testing.T) {
	l := newLab(t)
	token, p := l.issue(l.ada)
	file := func(name string) string { return filepath.Join(l.cfg.Dir, p.ID, name) }
	check(p.Put("a", []byte("one")))
	check(os.Rename(file("61.blob"), file("62.blob")))
	check(os.WriteFile(file("63.blob"), []byte("short"), 0o600))
	for _, name := range []string{"b", "c"} {
		if _, _, err := p.Get(name); err == nil {
			t.Errorf("%s opens", name)
		}
	}
	later := strings.Replace(string(must(os.ReadFile(file("token.json")))), `"expires_at":"2`, `"expires_at":"3`, 1)
	for _, text := range []string{later, "{"} {
		check(os.WriteFile(file("token.json"), []byte(text), 0o600))
		l.restart()
		wantCode(t, second(l.Unseal(t.Context(), token)), hosted.CodeUnauthenticated)
	}
}

func TestCallsAndStreamsEndWithTheirToken(t *testing.T) {
	for name, end := range map[string]func(*lab, string){
		"revoked":           func(l *lab, id string) { must(l.Revoke(id)) },
		"expired":           func(l *lab, _ string) { l.ahead.Store(int64(time.Hour)) },
		"principal revoked": func(l *lab, _ string) { l.backend.Revoke("ada") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			token, p := l.issue(l.ada)
			watched, stop := p.Watch(ctx)
			defer stop()
			c := must(p.Client())
			must(c.Status(ctx))
			l.backend.Emit("test.said", "s", nil, 1)
			var last error
			for _, last = range c.Events(ctx, 0, false) {
				if last == nil {
					end(l, p.ID)
				}
			}
			<-watched.Done()
			again := second(l.Unseal(ctx, token))
			l.restart()
			for _, err := range []error{last, context.Cause(watched), second(c.Do(ctx, "test.say", struct{}{})), again, second(l.Unseal(ctx, token))} {
				wantCode(t, err, hosted.CodeUnauthenticated)
			}
		})
	}
}

func TestEveryRequestOfARevokedTokenGetsTheWholeRefusal(t *testing.T) {
	l := newLab(t)
	_, p := l.issue(nil)
	must(l.Revoke(p.ID))
	for range 200 {
		res := must(p.HTTP().Get("http://localhost/healthz"))
		if text := must(io.ReadAll(res.Body)); !bytes.Contains(text, []byte("has been revoked")) {
			t.Fatalf("%s %s", res.Status, text)
		}
		res.Body.Close()
	}
}

func TestATokenVouchesForItsConnectionInItsOwnClusterOnly(t *testing.T) {
	l := newLab(t)
	token, _ := l.issue(nil)
	for cluster, want := range map[string]bool{apitest.Cluster: true, strings.Repeat("a", 64): false} {
		l.cfg.Cluster = cluster
		l.restart()
		ctx := api.WithConnection(t.Context(), func() {})
		if _, err := l.Unseal(ctx, token); (err == nil) != want || api.Vouched(ctx) != want {
			t.Errorf("%s: vouched %v, %v", cluster, api.Vouched(ctx), err)
		}
	}
}

func TestTheSameBlobIsNeverSealedAlike(t *testing.T) {
	l := newLab(t)
	_, p := l.issue(nil)
	sealed := func() []byte {
		check(p.Put("a", []byte("one")))
		return must(os.ReadFile(filepath.Join(l.cfg.Dir, p.ID, "61.blob")))
	}
	if first, again := sealed(), sealed(); bytes.Equal(first, again) {
		t.Error("a nonce is used twice")
	}
}

func TestRevokingLeavesNothingOnTheDisk(t *testing.T) {
	l := newLab(t)
	_, p := l.issue(nil)
	check(p.Put("a", nil))
	must(l.Revoke(p.ID))
	wantCode(t, p.Put("a", nil), hosted.CodeUnauthenticated)
	wantCode(t, second(l.Revoke(p.ID)), machine.CodeNotFound)
	if left := must(os.ReadDir(l.cfg.Dir)); len(left)+len(l.List()) > 0 {
		t.Errorf("left: %v, %v", left, l.List())
	}
}

func TestTokensAndBlobsAreBounded(t *testing.T) {
	l := newLab(t)
	l.issue(nil)
	_, large := l.issue(nil)
	_, many := l.issue(nil)
	wantCode(t, second(l.Issue(t.Context(), "x", nil, 0)), machine.CodeOverQuota)
	check(large.Put("a", []byte("replaced")))
	check(large.Put("a", make([]byte, hosted.MaxBlobBytes)))
	wantCode(t, large.Put("b", []byte{1}), machine.CodeOverQuota)
	wantCode(t, large.Put(strings.Repeat("n", hosted.MaxBlobName+1), nil), machine.CodeMalformed)
	for i := range hosted.MaxBlobs - 1 {
		check(os.WriteFile(filepath.Join(l.cfg.Dir, many.ID, fmt.Sprintf("%04x.blob", i)), nil, 0o600))
	}
	check(many.Put(strings.Repeat("n", hosted.MaxBlobName), nil))
	wantCode(t, many.Put("b", nil), machine.CodeOverQuota)
}

func TestAHandlersPanicCostsOneRequest(t *testing.T) {
	l := newLab(t)
	l.cfg.Door = http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("a bug") })
	l.restart()
	_, p := l.issue(nil)
	res := must(p.HTTP().Get("http://localhost/"))
	defer res.Body.Close()
	if _, err := io.ReadAll(res.Body); err == nil || res.StatusCode != http.StatusInternalServerError {
		t.Errorf("got %s, %v", res.Status, err)
	}
}

func (l *lab) post(body string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	routes := l.Routes(func(h http.HandlerFunc) http.Handler { return h })
	routes["POST "+hosted.AdminPath].ServeHTTP(w, httptest.NewRequest(http.MethodPost, hosted.AdminPath, strings.NewReader(body)))
	return w
}

func requestFor(me *client.Identity) string {
	return fmt.Sprintf(`{"name":"n","identity":%s}`, must(me.Encode()))
}

func TestOnlyCurrentKeysOfAgentsAndHumansAreHosted(t *testing.T) {
	l := newLab(t)
	for body, want := range map[string]string{
		requestFor(l.ada): `"token":"dlb_`,
		requestFor(must(client.NewIdentity("ada"))):                                machine.CodeBadSignature,
		requestFor(client.IdentityOf("", "ops", l.backend.AddKey(t, "ops"))):       machine.CodeNotAuthorized,
		requestFor(client.IdentityOf(strings.Repeat("a", 64), "ada", l.ada.Key())): machine.CodeWrongCluster,
		`{"name":"n","life_ms":9007199254740991}`:                                  machine.CodeOutOfRange,
		`{"name":"n","identity":{}}`:                                               machine.CodeMalformed,
		`{"name":"a b"}`:                                                           machine.CodeMalformed,
	} {
		if got := l.post(body).Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", body, got, want)
		}
	}
}

func FuzzIssueRequest(f *testing.F) {
	l := newLab(f)
	f.Add(requestFor(l.ada))
	f.Add(`{"name":"n","life_ms":5}`)
	f.Fuzz(func(t *testing.T, body string) {
		if w := l.post(body); w.Code >= 500 || !json.Valid(w.Body.Bytes()) {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
	})
}

func FuzzAuthorizationHeader(f *testing.F) {
	l := newLab(f)
	_, p := l.issue(l.ada)
	f.Add("Bearer dlb_" + p.ID)
	f.Add("")
	f.Fuzz(func(t *testing.T, header string) {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
		r.Header.Set("Authorization", header)
		l.Refuse(w, r, second(l.Authenticate(r)))
		if w.Code != http.StatusUnauthorized || w.Header().Get("WWW-Authenticate") != "Bearer" {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
	})
}

func TestAPrivateKeyFollowsNoRedirectAndNeverTravelsInTheClear(t *testing.T) {
	server := httptest.NewServer(http.RedirectHandler("/elsewhere", http.StatusTemporaryRedirect))
	defer server.Close()
	ada := must(client.NewIdentity("ada"))
	wantCode(t, second(hosted.Admin{Node: server.URL}.Issue(t.Context(), "n", ada, 0)), client.CodeBadAnswer)
	wantCode(t, second(hosted.Admin{Node: "http://node.invalid"}.Issue(t.Context(), "n", ada, 0)), client.CodeBadEndpoint)
}
