package llm_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm"
	mt "github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

// ollama serves a model with a window of 32,768 tokens of two bytes each, as Ollama 0.24 does.
type ollama struct {
	url     string
	old     bool   // it ignores truncate and shift
	soft    bool   // it goes beyond the window, as the MLX runner does
	loaded  int    // the model's window in memory
	thinks  int    // tokens of reasoning before a reply
	end     string // the response's fields done and done_reason
	windows []int
	last    string // request
}

func newOllama(t *testing.T) *ollama {
	o := &ollama{end: `"done":true,"done_reason":"stop"`}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/version", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"version":%q}`, map[bool]string{false: "0.24.0", true: "0.9.6"}[o.old])
	})
	mux.HandleFunc("GET /api/ps", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"models":[{"name":"other","context_length":99},{"name":"m:latest","context_length":%d}]}`, o.loaded)
	})
	mux.HandleFunc("POST /api/show", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"model_info":{"general.architecture":"llama","llama.context_length":32768}}`)
	})
	mux.HandleFunc("POST /api/chat", o.chat)
	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	o.url = s.URL
	return o
}

func (o *ollama) chat(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Messages []llm.Message
		Truncate *bool
		Options  struct {
			Window int `json:"num_ctx"`
		}
	}
	body, _ := io.ReadAll(r.Body)
	json.Unmarshal(body, &request)
	window, tokens := request.Options.Window, len(mt.Request{Messages: request.Messages}.Prompt())/2
	o.windows, o.last = append(o.windows, window), string(body)
	switch {
	case o.soft, o.old && tokens <= window:
		fmt.Fprintf(w, `{"message":{"content":"hi"},%s,"prompt_eval_count":%d,"eval_count":%d}`, o.end, tokens, o.thinks+1)
	case tokens > window && !o.old && request.Truncate != nil && !*request.Truncate:
		http.Error(w, `{"error":"the input length exceeds the context length"}`, http.StatusBadRequest)
	case tokens <= window && tokens+o.thinks > window:
		fmt.Fprint(w, `{"message":{"content":"","thinking":"hm"},"done":true,"done_reason":"length"}`)
	default:
		fmt.Fprintf(w, `{"message":{"content":"hi"},%s,"prompt_eval_count":%d,"eval_count":1}`, o.end, min(tokens, window))
	}
}

func words(bytes int) []llm.Message { return []llm.Message{llm.User(strings.Repeat("word ", bytes/5))} }

func TestOllamasWindowGrowsToThePromptAndNoFurtherThanTheModelSupports(t *testing.T) {
	t.Parallel()
	for _, old := range []bool{false, true} {
		o := newOllama(t)
		o.old = old
		c := connect(t, "m@"+o.url+"/v1", llm.Options{})
		for _, bytes := range []int{100, 200, 34_000, 100} {
			if reply, err := c.Chat(t.Context(), words(bytes)); err != nil || reply.Text != "hi" {
				t.Fatalf("%d bytes: %+v, %v", bytes, reply, err)
			}
		}
		reply, err := c.Chat(t.Context(), words(66_000))
		if codeOf(err) != llm.CodePromptTooLong || reply.Text != "" || !slices.Equal(o.windows, []int{8192, 8192, 16384, 32768, 32768, 32768}) || !c.Queues(t.Context()) {
			t.Errorf("%+v, %v, in the windows %v", reply, err, o.windows)
		}
	}
}

func TestOllamaKeepsALoadedWindowAndWidensItOnceForReasoning(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		loaded, thinks int
		code           string
		windows        []int
	}{{20_000, 0, "", []int{20_000}}, {4096, 10_000, "", []int{8192, 16384}}, {0, 20_000, llm.CodeTruncated, []int{8192, 16384}}} {
		o := newOllama(t)
		o.loaded, o.thinks = c.loaded, c.thinks
		if _, err := greet(t, connect(t, "m@"+o.url, llm.Options{})); codeOf(err) != c.code || !slices.Equal(o.windows, c.windows) {
			t.Errorf("%+v: %v in the windows %v", c, err, o.windows)
		}
	}
}

func TestAReplyBeyondTheWindowCountsUnlessOllamaIsOldEnoughToDropText(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		old           bool
		bytes, thinks int
		windows       []int
	}{
		"long reasoning": {false, 100, 17_000, []int{8192}},
		"long prompt":    {false, 34_000, 0, []int{16384}},
		"shifted":        {true, 100, 17_000, []int{8192, 16384, 32768}},
	} {
		o := newOllama(t)
		o.old, o.soft, o.thinks = c.old, !c.old, c.thinks
		reply, err := connect(t, "m@"+o.url, llm.Options{}).Chat(t.Context(), words(c.bytes))
		if err != nil || reply.Text != "hi" || !slices.Equal(o.windows, c.windows) {
			t.Errorf("%s: %q, %v, in the windows %v", name, reply.Text, err, o.windows)
		}
	}
}

func TestRequestFieldsHaveTheirEffectOnOllama(t *testing.T) {
	t.Parallel()
	o := newOllama(t)
	c := connect(t, "m@"+o.url, llm.Options{Request: map[string]any{"max_completion_tokens": 9, "seed": 1<<62 + 1, "stop": "x", "reasoning_effort": "none",
		"keep_alive": "1h", "truncate": true, "options": map[string]int{"num_ctx": 3000}}})
	c.ChatAs(t.Context(), words(5), json.RawMessage(`{"z": 1, "a": 2}`))
	const want = `{"format":{"z":1,"a":2},"keep_alive":"1h","messages":[{"content":"word ","role":"user"}],"model":"m",` +
		`"options":{"num_ctx":3000,"num_predict":9,"seed":4611686018427387905,"stop":["x"]},"shift":false,"stream":false,"think":false,"truncate":false}`
	if o.last != want {
		t.Errorf("the request was %s", o.last)
	}
	if _, err := c.Chat(t.Context(), words(7000)); codeOf(err) != llm.CodePromptTooLong || len(o.windows) != 2 {
		t.Errorf("a fixed window: %v in %v", err, o.windows)
	}
	o.end = `"done":false`
	if reply, err := greet(t, c); codeOf(err) != llm.CodeTruncated || reply.Text != "hi" {
		t.Errorf("an aborted reply: %+v, %v", reply, err)
	}
	for _, name := range []string{"model", "messages", "stream"} {
		if err := connect(t, "m@"+o.url, llm.Options{Request: map[string]any{name: true}}).Err(); codeOf(err) != llm.CodeBadModel {
			t.Errorf("%s: %v", name, err)
		}
	}
}

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestOtherServersAreProbedOnceAndHostedOnesNever(t *testing.T) {
	t.Parallel()
	for base, want := range map[string]string{
		"https://api.openai.com":  "/v1/chat/completions /v1/chat/completions",
		"http://localhost:1":      "/api/version /v1/chat/completions /v1/chat/completions",
		"http://localhost:1/like": "/like/api/version /like/api/show /like/api/ps /like/api/chat /like/chat/completions /like/chat/completions",
	} {
		var paths []string
		c := connect(t, "m@"+base, llm.Options{Transport: transport(func(r *http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			switch paths = append(paths, r.URL.Path); {
			case r.URL.Path == "/like/api/version":
				fmt.Fprint(w, `{"version":"1"}`)
			case strings.HasSuffix(r.URL.Path, "/completions"):
				fmt.Fprint(w, mt.Say("hi").Body)
			default:
				http.NotFound(w, r)
			}
			return w.Result(), nil
		})})
		greet(t, c)
		if _, err := greet(t, c); err != nil || c.Queues(t.Context()) || strings.Join(paths, " ") != want {
			t.Errorf("%s: %v after %v", base, err, paths)
		}
	}
}

func TestOllamaIsRecognizedAfterABusyMomentAndNoOtherServerIs(t *testing.T) {
	t.Parallel()
	for chat, want := range map[string]string{`{"message":{"content":"native"},"done":true}`: "native", "<html>": "compatible"} {
		probes := 0
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/api/version":
				if probes++; probes == 1 {
					w.WriteHeader(http.StatusServiceUnavailable)
				}
				fmt.Fprint(w, `{"version":"0.24.0"}`)
			case "/v1/chat/completions":
				fmt.Fprint(w, mt.Say("compatible").Body)
			default:
				fmt.Fprint(w, chat)
			}
		}))
		t.Cleanup(s.Close)
		if reply, err := greet(t, connect(t, "m@"+s.URL+"/v1", llm.Options{})); err != nil || reply.Text != want {
			t.Errorf("got %q, want %q: %v", reply.Text, want, err)
		}
	}
}

func TestACutOfChecksumsIsNoticedAndAFullWindowAtLlamaCppIsNone(t *testing.T) {
	t.Parallel()
	for usage, c := range map[string]struct{ prompt, code string }{
		`"usage":{"prompt_tokens":4095}`:                             {strings.Repeat("9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08\n", 500), llm.CodePromptTooLong},
		`"usage":{"prompt_tokens":2048},"timings":{"prompt_n":2048}`: {strings.Repeat("word ", 2000), ""},
	} {
		s := mt.New(t, mt.Models{"m": mt.Always(mt.Response{Body: `{"choices":[{"message":{"content":"hi"},"finish_reason":"stop"}],` + usage + "}"})})
		if _, err := connect(t, s.Spec("m"), llm.Options{}).Chat(t.Context(), []llm.Message{llm.User(c.prompt)}); codeOf(err) != c.code {
			t.Errorf("%s: %v", usage, err)
		}
	}
}
