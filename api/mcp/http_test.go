package mcp_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/mcptest"
)

// site serves the probes to a lab's tokens.
type site struct {
	*mcptest.Lab
	t    *testing.T
	url  string
	held <-chan context.Context
	stop context.CancelFunc

	server  *mcp.Server
	handler http.Handler
}

func newSite(t *testing.T, sessions int) *site {
	t.Parallel()
	l := mcptest.Start(t)
	s, held := probes()
	ctx, stop := context.WithCancel(t.Context())
	h := s.Handler(ctx, l.Node(0).Tokens())
	mcp.LimitSessions(h, sessions)
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return &site{l, t, server.URL, held, stop, s, h}
}

// caller speaks plain HTTP.
type caller struct {
	ctx          context.Context
	url, session string
	hosted.Issued
}

func (s *site) caller() caller { return caller{ctx: s.t.Context(), url: s.url, Issued: s.Token("ada")} }

// do returns status and body in one text, or the error's.
func (c caller) do(method, body string, headers ...string) (string, http.Header) {
	req, _ := http.NewRequestWithContext(c.ctx, method, c.url, strings.NewReader(body))
	headers = append([]string{"Authorization", "Bearer " + c.Token, "Mcp-Session-Id", c.session, "Content-Type", "application/json", "Accept", "*/*"}, headers...)
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	res, err := mcptest.NewHTTP().Do(req)
	if err != nil {
		return err.Error(), nil
	}
	defer res.Body.Close()
	text, _ := io.ReadAll(res.Body)
	return fmt.Sprintf("%s %s", res.Status, text), res.Header
}

func (c caller) post(body string, headers ...string) string {
	text, _ := c.do(http.MethodPost, body, headers...)
	return text
}

// open begins a session.
func (s *site) open(c caller) caller {
	s.t.Helper()
	c.session = ""
	text, header := c.do(http.MethodPost, initialize)
	if c.session = header.Get("Mcp-Session-Id"); c.session == "" || !strings.Contains(text, "serverInfo") {
		s.t.Fatalf("no session: %s", text)
	}
	return c
}

// hold begins a call, and returns its handler's context and its answer to come.
func (s *site) hold(c caller, id int) (context.Context, <-chan string) {
	answer := make(chan string, 1)
	go func() { answer <- c.post(call(id, "hold")) }()
	return next(s.t, s.held), answer
}

const pong = `"result":{}`

func TestBadRequestsGetErrorsOfJSONRPC(t *testing.T) {
	s := newSite(t, 9)
	c := s.caller()
	c.url = s.URLs()[0] + mcp.Path
	has(t, c.post(ping), "200 OK", pong)
	has(t, c.post(ping, "Authorization", ""), "401 ", "deliberd token issue")
	has(t, c.post(ping, "Authorization", "Bearer "+c.ID), "401 ")
	has(t, c.post(ping, "Origin", "https://evil.example"), "403 ")
	has(t, c.post("{"), "400 ", "-32700")
	has(t, c.post("["+ping+"]"), "400 ", "-32600")
	has(t, c.post(strings.Repeat(" ", 1<<20+1)), "413 ", "too_large")
	has(t, c.post(strings.Replace(initialize, "test", strings.Repeat("x", 40000), 1)), "413 ", "too_large")
	has(t, c.post(`{"id":`+strings.Repeat("[", 900)+strings.Repeat("]", 900)+`}`), "413 ", "levels")
	has(t, c.post(`{"jsonrpc":"2.0","method":"notifications/progress","params":{"message":"`+strings.Repeat("x", 9000)+`"}}`), "413 ", "too_large")
	has(t, c.post(strings.Replace(ping, "ping", "pong", 1)), "200 OK", "-32601", `"id":"p"`)
	has(t, c.post(ping, "Content-Type", "text/plain"), "415 ", "-32600")
	has(t, c.post(ping, "Mcp-Protocol-Version", "1999-01-01"), "400 ", "2026-07-28", `"jsonrpc"`)
	for _, method := range []string{http.MethodGet, http.MethodDelete} {
		text, _ := c.do(method, "")
		has(t, text, "405 ")
	}
	c.url += "?tools=acp,agora"
	has(t, c.post(call(1, "acp_list"))+c.post(call(1, "agent_whoami"))+c.post(call(1, "deliberatic_list")), "proposals", "id: ada", "switched off")
	c.url += ",nonsense"
	has(t, c.post(ping), "400 ", "choose among")
}

func TestANotificationEndsACallWithoutASessionAndFreesItsSlot(t *testing.T) {
	s := newSite(t, 9)
	own, other := s.caller(), s.caller()
	foreign, _ := s.hold(other, 1)
	var answers []<-chan string
	for id := range 32 {
		_, answer := s.hold(own, id)
		answers = append(answers, answer)
	}
	for id, answer := range answers {
		has(t, own.post(cancellation(id)), "202 ")
		if got := next(t, answer); got != "200 OK " {
			t.Errorf("a cancelled call got %q", got)
		}
	}
	has(t, own.post(call(32, "who")), "I am")

	// Two clients share a token and an id: one cancellation could be either's.
	first, _ := s.hold(own, 1)
	second, _ := s.hold(own, 1)
	has(t, own.post(cancellation(1)), "202 ")
	has(t, own.post(ping), pong)
	if first.Err() != nil || second.Err() != nil || foreign.Err() != nil {
		t.Error("a call has ended that nobody may have cancelled")
	}
	has(t, own.post(cancellation(1)), "202 ")
	next(t, first.Done())
	next(t, second.Done())
}

func TestASessionBelongsToItsToken(t *testing.T) {
	s := newSite(t, 9)
	own, other := s.open(s.caller()), s.caller()
	if _, header := other.do(http.MethodPost, strings.Replace(initialize, "elicitation", "roots", 1)); header.Get("Mcp-Session-Id") != "" {
		t.Error("a client that cannot ask has a session")
	}
	other.session = own.session
	deleted, _ := other.do(http.MethodDelete, "")
	has(t, deleted, "404 ")
	has(t, other.post(call(1, "who")), "404 ", "unknown_session")
	has(t, own.post(call(1, "who")), "I am "+own.ID)

	running, answer := s.hold(own, 2)
	deleted, _ = own.do(http.MethodDelete, "")
	has(t, deleted, "204 ")
	next(t, running.Done())
	has(t, next(t, answer), "unknown_session")
	has(t, own.post(ping), "404 ")
}

func TestATokenWithTooManySessionsLosesItsOwn(t *testing.T) {
	s := newSite(t, 18)
	other, first := s.open(s.caller()), s.open(s.caller())
	second := s.open(first)
	for range 14 {
		s.open(first)
	}
	has(t, first.post(ping), pong)
	s.open(first)
	has(t, second.post(ping), "404 ")
	has(t, first.post(ping), pong)

	last := s.open(s.caller())
	s.open(last)
	has(t, last.post(ping), "404 ")
	has(t, other.post(ping), pong)
}

func TestAFullNodeTakesASessionFromTheTokenWithMostButNobodysOnlyOne(t *testing.T) {
	s := newSite(t, 3)
	other, first := s.open(s.caller()), s.open(s.caller())
	second := s.open(first)
	has(t, s.open(s.caller()).post(ping), pong)
	has(t, first.post(ping), "404 ")
	has(t, s.caller().post(initialize), "busy")
	has(t, second.post(ping), pong)
	has(t, other.post(ping), pong)
}

func TestAnExpiredSessionGivesItsPlaceBack(t *testing.T) {
	s := newSite(t, 1)
	s.open(s.caller())
	for session := range s.server.SDK().Sessions() {
		must(t, session.Close()) // as the SDK does with an idle one
	}
	for c, began := s.caller(), time.Now(); !strings.Contains(c.post(initialize), "serverInfo"); time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("there is still no room")
		}
	}
}

// timedWriter drops what is written without a deadline.
type timedWriter struct {
	*httptest.ResponseRecorder
	deadline time.Time
}

func (w *timedWriter) SetWriteDeadline(at time.Time) error {
	w.deadline = at
	return nil
}

func (w *timedWriter) Write(b []byte) (int, error) {
	if w.deadline.IsZero() {
		return len(b), nil
	}
	return w.ResponseRecorder.Write(b)
}

func TestWritesHaveADeadlineAndSilenceHasNone(t *testing.T) {
	s := newSite(t, 1)
	r := httptest.NewRequest(http.MethodPost, mcp.Path, strings.NewReader(ping))
	r.Header = http.Header{"Authorization": {"Bearer " + s.caller().Token}, "Content-Type": {"application/json"}, "Accept": {"*/*"}}
	w := &timedWriter{ResponseRecorder: httptest.NewRecorder()}
	s.handler.ServeHTTP(w, r)
	has(t, w.Body.String(), pong)
	if !w.deadline.IsZero() {
		t.Error("the deadline outlasts the write")
	}
}

func TestATokensCallsAreBoundedAndItsOtherMessagesGetThrough(t *testing.T) {
	s := newSite(t, 9)
	c := s.open(s.caller())
	first, _ := s.hold(c, 1)
	for id := 2; id <= 32; id++ {
		s.hold(c, id)
	}
	has(t, c.post(ping), "503 ", "busy")
	has(t, s.caller().post(ping), pong)
	has(t, c.post(`{"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":1}}`), "202 ")
	next(t, first.Done())
}

// begin hands the handler a request without a connection. It ends with the test.
func (s *site) begin(token string, body io.Reader) {
	r := httptest.NewRequestWithContext(s.t.Context(), http.MethodPost, mcp.Path, body)
	r.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}, "Accept": {"*/*"}}
	var served sync.WaitGroup
	served.Go(func() { s.handler.ServeHTTP(httptest.NewRecorder(), r) })
	s.t.Cleanup(served.Wait)
}

func TestATokensRequestsAreCountedBeforeTheyAreRead(t *testing.T) {
	s := newSite(t, 1)
	c := s.caller()
	for range 96 {
		body, sender := io.Pipe()
		defer sender.Close()
		s.begin(c.Token, body)
		io.WriteString(sender, "{") // returns once it is read
	}
	has(t, c.post(ping), "503 ", "busy")
	has(t, s.caller().post(ping), pong)
}

func TestTokensWithoutAnAccountLeaveHalfOfTheCallsToOthers(t *testing.T) {
	s := newSite(t, 1)
	for range 16 {
		guest := s.Token("guest")
		for id := range 32 {
			s.begin(guest.Token, strings.NewReader(call(id, "hold")))
			next(t, s.held)
		}
	}
	c := s.caller()
	has(t, c.post(ping), pong)
	c.Issued = s.Token("guest")
	has(t, c.post(ping), "429 ", "over_quota")
}

func TestACallEndsWithItsRequestItsTokenAndTheNode(t *testing.T) {
	s := newSite(t, 9)
	for _, c := range []caller{s.caller(), s.open(s.caller())} {
		leaving := c
		ctx, leave := context.WithCancel(c.ctx)
		leaving.ctx = ctx
		running, _ := s.hold(leaving, 1)
		leave()
		next(t, running.Done())

		_, answer := s.hold(c, 2)
		_, err := s.Node(0).Tokens().Revoke(c.ID)
		must(t, err)
		has(t, next(t, answer), "unauthenticated")
		has(t, c.post(ping), "401 ")
	}
	_, alone := s.hold(s.caller(), 1)
	_, inSession := s.hold(s.open(s.caller()), 1)
	s.stop()
	has(t, next(t, alone), "stopping")
	has(t, next(t, inSession), "stopping")
}
