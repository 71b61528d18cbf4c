package llm_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/service/llm"
	mt "github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/machine"
)

const key = "sk-test-0123456789abcdef"

func connect(t *testing.T, spec string, o llm.Options) *llm.Client {
	t.Helper()
	parsed, err := llm.ParseSpec(spec)
	if err != nil {
		t.Fatal(err)
	}
	o.Backoff, o.Getenv = time.Millisecond, func(string) string { return "" }
	return llm.New(parsed, o)
}

func greet(t *testing.T, c *llm.Client) (llm.Reply, error) {
	return c.Chat(t.Context(), []llm.Message{llm.System("Be brief."), llm.User("Hello")})
}

func codeOf(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return ""
}

func TestEveryDocumentedResponseIsReadOrExplained(t *testing.T) {
	t.Parallel()
	type message = map[string]any
	for name, c := range map[string]struct {
		response   mt.Response
		code, says string
		requests   int
	}{
		"plain":        {mt.Say("hi"), "", "hi", 1},
		"reasoning":    {mt.Completion(message{"content": "hi", "reasoning": "hm", "reasoning_content": "hm"}, "stop"), "", "hi", 1},
		"parts":        {mt.Completion(message{"content": []message{{"type": "thinking", "text": "hm"}, {"type": "text", "text": "h"}, {"type": "text", "text": "i"}}}, "stop"), "", "hi", 1},
		"null-error":   {mt.Response{Body: `{"error":null,"choices":[{"message":{"content":"hi"}}]}`}, "", "hi", 1},
		"null-content": {mt.Completion(message{"content": nil, "reasoning_content": "hm"}, "stop"), llm.CodeBadReply, "only reasoning", 1},
		"length":       {mt.Completion(message{"content": "h"}, "length"), llm.CodeTruncated, "token limit", 1},
		"refusal":      {mt.Completion(message{"content": nil, "refusal": "I cannot"}, "stop"), llm.CodeRejected, "I cannot", 1},
		"filtered":     {mt.Completion(message{"content": "h"}, "content_filter"), llm.CodeRejected, "filter", 1},
		"401":          {mt.Error(401, "invalid_api_key", "no"), llm.CodeUnauthorized, "check the key", 1},
		"quota":        {mt.Error(429, "insufficient_quota", "You exceeded your quota"), llm.CodeNoQuota, "exceeded", 1},
		"credits":      {mt.Response{Status: 402, Body: `{"error":{"code":402,"message":"Insufficient credits"}}`}, llm.CodeNoQuota, "credits", 1},
		"429":          {mt.RateLimited("0"), llm.CodeRateLimited, "HTTP 429", 5},
		"long-wait":    {mt.RateLimited("61"), llm.CodeRateLimited, "1m1s", 1},
		"inside-200":   {mt.Response{Body: "\n\n" + `{"error":{"code":429,"message":"Provider error","metadata":{"raw":"upstream"}}}`}, llm.CodeRateLimited, "upstream", 5},
		"in-a-choice":  {mt.Response{Body: `{"choices":[{"message":{"content":"h"},"error":{"code":502,"message":"gone"}}]}`}, llm.CodeUnavailable, "gone", 5},
		"top-level":    {mt.Response{Status: 400, Body: `{"object":"error","message":"too long","code":400}`}, llm.CodeRejected, "400): too long", 1},
		"string":       {mt.Response{Status: 404, Body: `{"error":"no such model"}`}, llm.CodeNotFound, "404): no such model", 1},
		"proxy":        {mt.Response{Status: 502, Body: "<html>\n\x1b[2JBad Gateway"}, llm.CodeUnavailable, "<html> [2JBad", 5},
		"web-page":     {mt.Response{Body: "<html>"}, llm.CodeBadReply, "not a chat completion", 1},
		"no-choices":   {mt.Response{Body: `{"choices":null}`}, llm.CodeBadReply, "not a chat completion", 1},
		"huge":         {mt.Response{Body: strings.Repeat(" ", 4<<20) + mt.Say("hi").Body}, llm.CodeBadReply, "4 MiB", 1},
	} {
		s := mt.New(t, mt.Models{name: mt.Always(c.response)})
		reply, err := greet(t, connect(t, s.Spec(name), llm.Options{APIKey: key}))
		if codeOf(err) != c.code || err == nil && reply.Text != c.says || err != nil && !strings.Contains(err.Error(), c.says) || len(s.Requests(name)) != c.requests {
			t.Errorf("%s: %q, %v, after %d requests", name, reply.Text, err, len(s.Requests(name)))
		}
	}
}

func TestTransientFailuresAreRetriedAfterTheWaitThatTheServerAsksFor(t *testing.T) {
	t.Parallel()
	s := mt.New(t, mt.Models{"m": mt.Sequence(mt.RateLimited("0.03"), mt.Error(503, "unavailable_error", "Loading model"), mt.Completion(map[string]any{}, "error"), mt.Say("hi"))})
	var waits []time.Duration
	began := time.Now()
	reply, err := greet(t, connect(t, s.Spec("m"), llm.Options{OnRetry: func(_ error, wait time.Duration) { waits = append(waits, wait) }}))
	if err != nil || reply.Usage.Total() != 2*(mt.PromptTokens+mt.CompletionTokens) {
		t.Fatalf("%+v, %v", reply, err)
	}
	if len(waits) != 3 || waits[0] != 30*time.Millisecond || waits[1] >= 3*time.Millisecond || waits[2] < 2*time.Millisecond || time.Since(began) < waits[0] {
		t.Errorf("it waited %v", waits)
	}
}

func TestACallEndsWithItsContextOrItsTimeout(t *testing.T) {
	t.Parallel()
	s := mt.New(t, mt.Models{"stuck": mt.Hang, "busy": mt.Always(mt.RateLimited("50"))})
	if _, err := greet(t, connect(t, s.Spec("stuck"), llm.Options{Timeout: 20 * time.Millisecond})); codeOf(err) != llm.CodeTimeout {
		t.Errorf("a model that hangs: %v", err)
	}
	if _, err := greet(t, connect(t, s.Spec("busy"), llm.Options{Timeout: 40 * time.Second})); codeOf(err) != llm.CodeRateLimited {
		t.Errorf("a wait beyond the timeout: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := connect(t, s.Spec("busy"), llm.Options{OnRetry: func(error, time.Duration) { cancel() }})
	if _, err := c.Chat(ctx, []llm.Message{llm.User("Hello")}); !errors.Is(err, context.Canceled) {
		t.Errorf("a canceled wait: %v", err)
	}
}

func TestWhatAServerRefusesIsLeftOutFromThenOn(t *testing.T) {
	t.Parallel()
	s := mt.New(t, mt.Models{"m": func(r mt.Request) mt.Response {
		switch {
		case r.ResponseFormat != nil:
			return mt.Error(400, "invalid_request_error", "'response_format' of type 'json_object' is not supported with this model")
		case r.Messages[0].Role == "system":
			return mt.Error(400, "BadRequestError", "System role not supported")
		}
		return mt.Say("hi")
	}, "never": mt.Always(mt.Error(400, "invalid_request_error", "response_format, system role"))})
	c := connect(t, s.Spec("m"), llm.Options{JSON: true})
	for range 2 {
		if _, err := greet(t, c); err != nil {
			t.Fatal(err)
		}
	}
	if all := s.Requests("m"); len(all) != 4 || !slices.Equal(all[3].Messages, []llm.Message{llm.User("Be brief.\n\nHello")}) {
		t.Errorf("the requests were %+v", all)
	}
	if _, err := greet(t, connect(t, s.Spec("never"), llm.Options{JSON: true})); codeOf(err) != llm.CodeRejected || len(s.Requests("never")) != 3 {
		t.Errorf("%v after %d requests", err, len(s.Requests("never")))
	}
}

func TestAPathWithoutAVersionIsAlsoTriedUnderV1AndABrokenConnectionAgain(t *testing.T) {
	t.Parallel()
	s := mt.New(t, mt.Models{"m": mt.Always(mt.Say("hi"))})
	origin, _ := url.Parse(strings.TrimSuffix(s.URL, "/v1"))
	var broke atomic.Bool
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !broke.Swap(true) {
			panic(http.ErrAbortHandler)
		}
		http.StripPrefix("/llm", httputil.NewSingleHostReverseProxy(origin)).ServeHTTP(w, r)
	}))
	defer front.Close()
	if reply, err := greet(t, connect(t, "m@"+front.URL+"/llm", llm.Options{})); reply.Text != "hi" {
		t.Errorf("%+v, %v", reply, err)
	}
}

func TestNoSecretFollowsARedirectOrAppearsInAnErrorOrAReply(t *testing.T) {
	t.Parallel()
	elsewhere := mt.New(t, mt.Models{"moved": mt.Always(mt.Say("hi"))})
	s := mt.New(t, mt.Models{
		"moved":   mt.Always(mt.Response{Status: 307, Header: http.Header{"Location": {elsewhere.URL + "/chat/completions"}}}),
		"401":     mt.RequireKey("another", mt.Always(mt.Say("hi"))),
		"echo":    func(r mt.Request) mt.Response { return mt.Error(400, "bad", "got "+r.Header.Get("Authorization")) },
		"partial": mt.Always(mt.Error(403, "bad", "the key ****"+key[12:]+" may not")),
		"parrot":  func(r mt.Request) mt.Response { return mt.Say("I saw " + r.Header.Get("Authorization")) },
	})
	for _, name := range []string{"moved", "401", "echo", "partial", "parrot"} {
		reply, err := greet(t, connect(t, s.Spec(name), llm.Options{APIKey: key}))
		if err != nil {
			reply.Text = err.Error()
		}
		if reply.Text == "hi" || strings.Contains(reply.Text, key[12:]) {
			t.Errorf("%s: %s", name, reply.Text)
		}
	}
	if got := elsewhere.Requests("moved"); len(got) > 0 {
		t.Errorf("the redirect was followed: %v", got)
	}
	_, err := greet(t, connect(t, strings.Replace(s.Spec("echo"), "//", "//me:hunter2@", 1), llm.Options{}))
	if err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), "got Basic [redacted]") {
		t.Errorf("a URL with a password: %v", err)
	}
}

func TestAKeyInTheQueryOfAURLAppearsInNoError(t *testing.T) {
	t.Parallel()
	s := mt.New(t, mt.Models{"echo": mt.Always(mt.Error(400, "bad", "got "+key))})
	_, err := greet(t, connect(t, s.Spec("echo")+"?key="+key, llm.Options{}))
	if err == nil || strings.Contains(err.Error(), key) || !strings.Contains(err.Error(), "got ") {
		t.Errorf("got %v", err)
	}
}
