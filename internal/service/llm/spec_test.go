package llm

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
)

func TestASpecIsReadAsPeopleWriteIt(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][2]string{
		"llama3.2:3b":                      {"llama3.2:3b"},
		"@cf/meta/llama-3":                 {"@cf/meta/llama-3"},
		"claude@20240229":                  {"claude@20240229"},
		"qwen2.5@q4_k_m":                   {"qwen2.5@q4_k_m"},
		"m@1.5":                            {"m@1.5"},
		"org/m:free@https://openrouter.ai": {"org/m:free", "https://openrouter.ai/api/v1"},
		"m@q4@http://box:8080/":            {"m@q4", "http://box:8080/v1"},
		"m@HTTPS://Llm.Example:443/v1/chat/completions/":  {"m", "https://llm.example/v1"},
		"m@http://box/chat/completions":                   {"m", "http://box"},
		"m@https://me:p@ss@llm.example/v1beta/openai?k=1": {"m", "https://llm.example/v1beta/openai"},
		"m@localhost:11434":                               {"m", "http://localhost:11434/v1"},
		"m@gpu:8000/v1":                                   {"m", "http://gpu:8000/v1"},
		"m@[::1]:8000":                                    {"m", "http://[::1]:8000/v1"},
		"m@llm.example/v1":                                {"m", "https://llm.example/v1"},
		"m@203.0.113.5:8000":                              {"m", "https://203.0.113.5:8000/v1"},
	} {
		spec, err := ParseSpec(text)
		if shown := strings.TrimSuffix(want[0]+"@"+want[1], "@"); err != nil || spec.Name != want[0] || spec.String() != shown {
			t.Errorf("%s gives %q at %v, %v", text, spec.Name, spec, err)
		}
	}
	for _, text := range []string{"", "m@", "a b", "@http://box", "http://me:hunter2@box", "m@ftp://box", "m@http://", "m@http:/box", "m@http://me:hunter2%@box", "m@http://me:12/hunter2@box"} {
		if spec, err := ParseSpec(text); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q gives %v, %v", text, spec, err)
		}
	}
}

func FuzzParseSpec(f *testing.F) {
	f.Add("m@q4@https://me:secret@llm.example:8443/api/v1/chat/completions?x=1")
	f.Add("m@localhost:11434")
	f.Fuzz(func(t *testing.T, text string) {
		spec, err := ParseSpec(text)
		if err != nil {
			return
		}
		if c := New(spec, Options{Getenv: func(string) string { return "" }}); c.Err() != nil || strings.Contains(c.Endpoint(), "@") {
			t.Fatalf("%q gives %s, %v", text, c, c.Err())
		}
	})
}

// recorder is a transport that sends nothing.
type recorder struct{ url, authorization string }

func (r *recorder) RoundTrip(request *http.Request) (*http.Response, error) {
	r.url, r.authorization = request.URL.String(), request.Header.Get("Authorization")
	return nil, errors.New("not sent")
}

func TestAKeyGoesOnlyToTheEndpointItWasConfiguredFor(t *testing.T) {
	t.Parallel()
	type env = map[string]string
	openAIKey := env{"OPENAI_API_KEY": "k1\n"}
	proxied := env{"OPENAI_API_KEY": "k1", "OPENAI_BASE_URL": "https://proxy.example/v1/"}
	several := env{"OPENAI_API_KEY": "k1", "OPENROUTER_API_KEY": "k2", "DELIBERD_API_KEYS": "https://a.example=k3==, b.example/team/v1=k4 d.example/openai/deployments/x?a=1&api-version=2024-10-21=k5=="}
	for _, c := range []struct {
		spec          string
		env           env
		base, bearing string
	}{
		{"m", nil, "http://127.0.0.1:11434/v1", ""},
		{"m", env{"OLLAMA_HOST": "0.0.0.0"}, "http://127.0.0.1:11434/v1", ""},
		{"m", env{"OLLAMA_HOST": "gpu.example:99", "OPENROUTER_API_KEY": "k2"}, "http://gpu.example:99/v1", ""},
		{"m", openAIKey, "https://api.openai.com/v1", "Bearer k1"},
		{"m@https://api.openai.com", openAIKey, "https://api.openai.com/v1", "Bearer k1"},
		{"m@http://api.openai.com", openAIKey, "http://api.openai.com/v1", ""},
		{"m@https://api.openai.com.example", openAIKey, "https://api.openai.com.example/v1", ""},
		{"m", proxied, "https://proxy.example/v1", "Bearer k1"},
		{"m@https://api.openai.com", proxied, "https://api.openai.com/v1", ""},
		{"m@https://proxy.example:444", proxied, "https://proxy.example:444/v1", ""},
		{"m@openrouter.ai", several, "https://openrouter.ai/api/v1", "Bearer k2"},
		{"m@https://a.example/v1", several, "https://a.example/v1", "Bearer k3=="},
		{"m@https://b.example/team/v1", several, "https://b.example/team/v1", "Bearer k4"},
		{"m@https://b.example/other/v1", several, "https://b.example/other/v1", ""},
		{"m@https://d.example/openai/deployments/x", several, "https://d.example/openai/deployments/x", "Bearer k5=="},
		{"m@https://me:pw@c.example", several, "https://c.example/v1", "Basic bWU6cHc="},
	} {
		spec, _ := ParseSpec(c.spec)
		sent := &recorder{}
		_, err := New(spec, Options{Transport: sent, Getenv: func(name string) string { return c.env[name] }}).Chat(context.Background(), []Message{User("hi")})
		if sent.url != c.base+chatPath || sent.authorization != c.bearing {
			t.Errorf("%s with %v went to %s with %q: %v", c.spec, c.env, sent.url, sent.authorization, err)
		}
	}
}

func TestAnUnusableEnvironmentIsReportedWithoutItsContent(t *testing.T) {
	t.Parallel()
	for _, bad := range [][2]string{{KeysVariable, "sk-secret"}, {KeysVariable, "d.example?api-version=sk-secret"}, {"OPENAI_API_KEY", "sk-secret\nx"}, {"OPENAI_BASE_URL", "ftp://me:sk-secret@box"}} {
		sent := &recorder{}
		c := New(Spec{Name: "m"}, Options{Transport: sent, Getenv: func(name string) string { return map[string]string{bad[0]: bad[1]}[name] }})
		_, err := c.Chat(context.Background(), []Message{User("hi")})
		if c.Err() == nil || err != c.Err() || sent.url != "" || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v, and a request to %q", bad[0], err, sent.url)
		}
	}
}

func TestTheKeyOfTheEntryWithTheSameQueryComesFirst(t *testing.T) {
	t.Parallel()
	at, _ := parseEndpoint("https://a.example/v1?tenant=b", "")
	if key, _, err := keyFor(at, func(string) string { return "a.example/v1?tenant=a=ka,a.example/v1?tenant=b=kb" }); key != "kb" {
		t.Errorf("got %q: %v", key, err)
	}
}
