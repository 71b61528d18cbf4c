package llm_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm"
	mt "github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func TestRealModelsFollowASchemaAndTheRequestFields(t *testing.T) {
	ollama, _, llamaCpp := mt.Real(t)
	question := []llm.Message{llm.User("Write a long story about a dragon.")}
	for _, spec := range []string{ollama + "/v1", llamaCpp} {
		c := connect(t, spec, llm.Options{Request: map[string]any{"max_tokens": 12, "temperature": 0}})
		if c.Queues(t.Context()) != (spec != llamaCpp) {
			t.Errorf("%s: only Ollama queues", spec)
		}
		first, err := c.Chat(t.Context(), question)
		second, _ := c.Chat(t.Context(), question)
		if codeOf(err) != llm.CodeTruncated || first.Text == "" || first.Usage.CompletionTokens != 12 || first.Usage != second.Usage {
			t.Errorf("%s: %+v, %v, and from the cache %+v", spec, first, err, second)
		}
		// Neither server can build a grammar for such a length, which must cost neither the schema nor the reply.
		// The grammar allows white space, which can use up most of the twelve tokens.
		long := json.RawMessage(`{"type":"object","properties":{"z":{"enum":["x"]},"story":{"type":"string","minLength":500,"maxLength":16000}},"required":["z","story"],"additionalProperties":false}`)
		if reply, err := c.ChatAs(t.Context(), question, long); codeOf(err) != llm.CodeTruncated || !strings.HasPrefix(strings.Join(strings.Fields(reply.Text), ""), `{"z":`) {
			t.Errorf("%s: %q, %v", spec, reply.Text, err)
		}
	}
}

func TestRealModelsReadAPromptBeyondOllamasDefaultWindowOrSayThatTheyCannot(t *testing.T) {
	ollama, _, llamaCpp := mt.Real(t)
	for spec, fits := range map[string]bool{ollama: true, llamaCpp: false} {
		c := connect(t, spec, llm.Options{Request: map[string]any{"max_tokens": 1}})
		reply, err := c.Chat(t.Context(), []llm.Message{llm.User(strings.Repeat("word ", 4200))})
		if fits != (reply.Usage.PromptTokens >= 4200) || fits == (codeOf(err) == llm.CodePromptTooLong) {
			t.Errorf("%s: %+v, %v", spec, reply, err)
		}
		// Older turns are what Ollama drops first.
		_, err = c.Chat(t.Context(), []llm.Message{llm.User(strings.Repeat("word ", 9000)), llm.Assistant("Yes."), llm.User("Sure?")})
		if codeOf(err) != llm.CodePromptTooLong {
			t.Errorf("%s: %v", spec, err)
		}
	}
}
