package llm_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm"
	mt "github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/machine"
)

func TestAProblemOfTheAccountIsNamedAtOnceWhateverItsStatus(t *testing.T) {
	t.Parallel()
	const (
		gemini   = `[{"error":{"code":400,"message":"API key not valid. Please pass a valid API key."}}]`
		xai      = `{"code":"Client specified an invalid argument","error":"Incorrect API key provided: sk***ef."}`
		tooLarge = "Request too large for gpt-4o on tokens per min (TPM): Limit 30000, Requested %d."
		invalid  = "invalid_request_error"
	)
	limited := func(status, requested int) mt.Response {
		return mt.Error(status, "rate_limit_exceeded", fmt.Sprintf(tooLarge, requested))
	}
	for name, c := range map[string]struct {
		response  mt.Response
		code, fix string
		requests  int
	}{
		"gemini":   {mt.Response{Status: 400, Body: gemini}, llm.CodeUnauthorized, "check the key", 1},
		"xai":      {mt.Response{Status: 400, Body: xai}, llm.CodeUnauthorized, "check the key", 1},
		"balance":  {mt.Error(400, invalid, "Your credit balance is too low to access"), llm.CodeNoQuota, "billing", 1},
		"cap":      {mt.Error(400, invalid, "You have reached your specified API usage limits."), llm.CodeNoQuota, "billing", 1},
		"tier":     {mt.Error(429, "rate_limit_error", "You have reached your API usage limits:"), llm.CodeNoQuota, "billing", 1},
		"team":     {mt.Error(403, "denied", "Your team 1-a has either used all available credits"), llm.CodeNoQuota, "billing", 1},
		"inactive": {mt.Error(429, "billing_not_active", "Your account is not active"), llm.CodeNoQuota, "billing", 1},
		"openai":   {limited(429, 61337), llm.CodePromptTooLong, "limit of 30000 tokens", 1},
		"groq":     {limited(413, 61337), llm.CodePromptTooLong, "limit of 30000 tokens", 1},
		"fits":     {limited(429, 30000), llm.CodeRateLimited, "try again later", 5},
		"quoted":   {mt.Error(400, invalid, `bad input "Invalid API key"`), llm.CodeRejected, "request fields", 3},
	} {
		s := mt.New(t, mt.Models{name: mt.Always(c.response)})
		client := connect(t, s.Spec(name), llm.Options{APIKey: key})
		_, err := client.ChatAs(t.Context(), words(5), json.RawMessage(`{"type":"object"}`))
		refusal, _ := machine.IsRefusal(err)
		if codeOf(err) != c.code || !strings.Contains(refusal.Fix, c.fix) || len(s.Requests(name)) != c.requests {
			t.Errorf("%s: %v, after %d requests", name, err, len(s.Requests(name)))
		}
	}
}

func TestOpenRouterCompressesAPromptOnlyIfTheRequestFieldsAskForIt(t *testing.T) {
	t.Parallel()
	const off = `{"enabled":false,"id":"context-compression"}`
	for given, want := range map[string]string{
		`{}`:                         `[] [` + off + `]`,
		`{"plugins":[{"id":"web"}]}`: `[] [{"id":"web"},` + off + `]`,
		`{"plugins":[{"id":"context-compression"}]}`: ` [{"id":"context-compression"}]`,
		`{"transforms":["middle-out"]}`:              `["middle-out"] `,
	} {
		var sent struct{ Transforms, Plugins json.RawMessage }
		options := llm.Options{APIKey: key, Transport: transport(func(r *http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			fmt.Fprint(w, mt.Say("hi").Body)
			return w.Result(), json.NewDecoder(r.Body).Decode(&sent)
		})}
		if err := json.Unmarshal([]byte(given), &options.Request); err != nil {
			t.Fatal(err)
		}
		_, err := greet(t, connect(t, "m@https://openrouter.ai/api/v1", options))
		if got := fmt.Sprintf("%s %s", sent.Transforms, sent.Plugins); err != nil || got != want {
			t.Errorf("%s: sent %s, %v", given, got, err)
		}
	}
}
