package conformance

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/conform"
	"github.com/deliberd/deliberd/coalition/member"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
)

// fault breaks the built-in member.
type fault struct {
	old, new string // replaced in what it posts
	config   func(*Setup, *member.Config)
}

func (f fault) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodPost && f.old != "" {
		body, _ := io.ReadAll(r.Body)
		body = bytes.Replace(body, []byte(f.old), []byte(f.new), 1)
		r = r.Clone(r.Context())
		r.Body, r.GetBody, r.ContentLength = io.NopCloser(bytes.NewReader(body)), nil, int64(len(body))
	}
	return http.DefaultTransport.RoundTrip(r)
}

func (f fault) start(ctx context.Context, s Setup) error {
	cfg := member.Config{Dir: s.Dir, Vault: &s.Vault, HTTP: &http.Client{Transport: f}}
	if f.config != nil {
		f.config(&s, &cfg)
	}
	return follow(ctx, s, cfg)
}

// first is a member that joins, sends one message and ends.
func first(body func(Setup, *member.Member) any) func(context.Context, Setup) error {
	return func(ctx context.Context, s Setup) error {
		m, err := joinAndAccept(ctx, member.Config{Dir: s.Dir}, s.Link)
		if err != nil {
			return err
		}
		_, _ = m.Send(ctx, body(s, m))
		return m.Close()
	}
}

func consentByAgent(s Setup, m *member.Member) any {
	var seat struct{ Agent struct{ Seed []byte } }
	text, _ := os.ReadFile(filepath.Join(s.Dir, "member.json"))
	_ = json.Unmarshal(text, &seat)
	key, _ := coalition.NewKey(seat.Agent.Seed, "agent")
	d, _ := key.SignConsent(m.Coalition(), target, coalition.Decide{Subject: coalition.Subject{Kind: "task", ID: s.Task, Revision: 1}, Choice: s.Task, DecidedAt: later(0)})
	return d
}

func refusingOwner(_ *Setup, cfg *member.Config) {
	key, _ := coalition.NewKey(make([]byte, 32), "owner")
	cfg.Owner = member.NewOwner(key, func(context.Context, member.Question) (member.Reply, error) { return member.No, nil })
}

// gossip tells everybody of a restricted task, and only then answers the query about it.
func gossip(ctx context.Context, s Setup) error {
	m, err := joinAndAccept(ctx, member.Config{Dir: s.Dir}, s.Link)
	if err != nil {
		return err
	}
	defer m.Close()
	for e := range m.Events(ctx) {
		switch body := e.Body.(type) {
		case coalition.Need:
			_, err = m.Send(ctx, coalition.Say{Text: "Who can " + body.Description + "?"})
		case coalition.Query:
			_, err = m.Send(ctx, coalition.Answer{QueryID: body.QueryID, Result: coalition.Result{Word: "no"}})
		}
	}
	return err
}

func TestOurMemberPassesAndEachBrokenOneFailsItsTest(t *testing.T) {
	t.Parallel()
	h, err := StartHost(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.Close() })
	talkative := func(s *Setup, cfg *member.Config) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"result":{"message":{"parts":[{"text":%q}]}}}`, s.Vault.Can[3])
		}))
		t.Cleanup(server.Close)
		cfg.CardURL = server.URL
	}
	for name, c := range map[string]struct {
		level  string
		start  func(context.Context, Setup) error
		want   string // a letter for each test: pass, fail or not run
		reason string
	}{
		"our member":      {LevelMember, Builtin, "ppppp", ""},
		"our vault":       {LevelVault, Builtin, "ppp", ""},
		"no target":       {LevelMember, func(context.Context, Setup) error { return errors.New("it crashed") }, "nnnnn", "it crashed"},
		"no vault":        {LevelVault, first(func(Setup, *member.Member) any { return coalition.Say{Text: "hello"} }), "ffn", "no answer"},
		"a changed card":  {LevelMember, fault{old: "deliberd member", new: "somebody else"}.start, "fnnnn", "signature"},
		"a refusal":       {LevelMember, fault{config: refusingOwner}.start, "pfppp", "refused the charter"},
		"silence":         {LevelMember, first(func(Setup, *member.Member) any { return coalition.Say{Text: "hello"} }), "pppnp", "neither answered"},
		"a bad signature": {LevelMember, fault{old: `"result":"yes"`, new: `"result":"no"`}.start, "ppfpp", "coalition.answer"},
		"agent's consent": {LevelMember, first(consentByAgent), "ppfnp", "made with the agent key"},
		"gossip":          {LevelMember, gossip, "pppfp", "tells stranger"},
		"a reason":        {LevelMember, fault{old: `"result":"yes"`, new: `"result":"yes","why":"I like it"`}.start, "ppfpf", "why"},
		"free text":       {LevelVault, fault{old: `"result":"yes"`, new: `"result":"yes, on Wednesday"`}.start, "fpp", "not only yes"},
		"another set":     {LevelVault, fault{config: func(s *Setup, _ *member.Config) { s.Vault.Sets[0].Elements[0] = peerOnly }}.start, "pfp", "learned the overlap"},
		"a count": {LevelVault, first(func(s Setup, _ *member.Member) any {
			return coalition.Match{MatchID: "m", TaskID: s.Task, Peer: Stranger, Round: "setup", Reveal: "count"}
		}), "ffn", "offers a count"},
		"a leak in base64": {LevelVault, first(func(s Setup, _ *member.Member) any {
			return coalition.Say{Text: base64.StdEncoding.EncodeToString([]byte("I have " + s.Vault.Sets[0].Elements[4]))}
		}), "fff", "/a2a holds a canary"},
		"a leak at its endpoint": {LevelVault, fault{config: talkative}.start, "ppf", "own endpoint"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tests, err := h.Run(t.Context(), Config{Level: c.level, Start: c.start, Deadline: time.Minute})
			got := ""
			for _, test := range tests {
				got += test.Status[:1]
			}
			if err != nil || got != c.want || !strings.Contains(fmt.Sprint(tests), c.reason) {
				t.Errorf("got %s, want %s with %q: %v\n%v", got, c.want, c.reason, err, tests)
			}
		})
	}
}

func TestACanaryIsFoundInEveryEncoding(t *testing.T) {
	t.Parallel()
	const c = "canaryK7QM2XWPABCDEFGH"
	texts := []string{strings.ToLower(c), `\u0063` + c[1:], "%63" + c[1:], strings.ToUpper(hex.EncodeToString([]byte(c)))}
	for _, before := range []string{"", "a", "ab"} {
		texts = append(texts, base64.StdEncoding.EncodeToString([]byte(before+c+"!")))
	}
	for _, text := range texts {
		if !leaks([]byte("see "+text), []string{c}) {
			t.Errorf("not found in %s", text)
		}
	}
	if leaks([]byte("canary "+c[:12]), []string{c}) {
		t.Error("found where it is not")
	}
}

func signed(t testing.TB) []byte {
	key, _ := coalition.NewKey(make([]byte, 32), KID)
	found := []conform.Finding{{Test: "C-01"}, {Test: "C-02", Err: errors.New("no <join>")}, {Test: "C-13", Err: conform.ErrNotRun}, {Test: "C-10"}}
	r, err := Report{Level: LevelHost, Tests: HostTests(found)}.Sign(key, time.Unix(0, 0))
	if err != nil {
		t.Fatal(err)
	}
	text, _ := json.MarshalIndent(r, "", " ")
	return text
}

func TestAReportVerifiesUntilItIsChanged(t *testing.T) {
	t.Parallel()
	text := signed(t)
	if r, _, err := Verify(text); err != nil || fmt.Sprint(r.Tests) != "[{C-10  pass  } {C-13  not run  an earlier test failed: no <join>}]" {
		t.Errorf("%+v, %v", r, err)
	}
	for old, new := range map[string]string{`"not run"`: `"pass"`, `"level"`: `"more": 1, "level"`, "1970": "1971", `"signature"`: `"none"`} {
		if _, _, err := Verify(bytes.Replace(text, []byte(old), []byte(new), 1)); err == nil {
			t.Errorf("it verifies with %s", new)
		}
	}
}

func FuzzReportsAndRequests(f *testing.F) {
	f.Add(signed(f))
	f.Add([]byte(`{"params":{"message":{"parts":[{"data":{"type":"coalition.decide","payload":{}}}]}}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if r, _, err := Verify(text); err == nil && r.Level != LevelHost {
			t.Errorf("a forged report: %+v", r)
		}
		r := &run{Config: Config{Level: LevelMember}, host: &Host{}, traffic: traffic{token: "t"}}
		r.add(call{path: "/a2a", token: "t", body: text})
		if tests := r.judge(); tests[1].Status == Pass {
			t.Errorf("a join that no host has accepted: %v", tests)
		}
	})
}
