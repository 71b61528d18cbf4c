package llm_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/internal/service/llm"
	mt "github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func TestAPromptThatTheServerHasCutIsNoticedByItsCount(t *testing.T) {
	t.Parallel()
	diff, prose := strings.Repeat("+\tif err := store.Put(ctx, key); err != nil {\n", 700), strings.Repeat("The invoice is due in thirty days. ", 600)
	for name, c := range map[string]struct {
		text, usage string
		cut         bool
	}{
		"whole":              {diff, `"prompt_tokens":9800`, false},
		"estimated":          {strings.Repeat("1 2 ", 8000), `"prompt_tokens":8000`, false},
		"cut":                {diff, `"prompt_tokens":4090`, true},
		"turns-dropped":      {diff, `"prompt_tokens":300`, true},
		"cut-to-a-window":    {prose, `"prompt_tokens":4096`, true},
		"cut-and-cached":     {diff, `"prompt_tokens":4090,"total_tokens":4100,"prompt_tokens_details":{"cached_tokens":4000}`, true},
		"cut-chinese":        {strings.Repeat("发票应在三十天内支付", 2000), `"prompt_tokens":4000`, true},
		"no-count":           {diff, ``, false},
		"placeholder":        {diff, `"prompt_tokens":100`, false},
		"short":              {prose[:4000], `"prompt_tokens":200`, false},
		"dense":              {strings.Repeat("x"+strings.Repeat(" ", 200)+strings.Repeat("=", 80), 300), `"prompt_tokens":1500`, false},
		"cache-apart":        {diff, `"prompt_tokens":300,"prompt_tokens_details":{"cached_tokens":9500}`, false},
		"cache-read-apart":   {diff, `"prompt_tokens":300,"cache_read_input_tokens":9500`, false},
		"cache-in-the-total": {diff, `"prompt_tokens":5000,"total_tokens":9810,"prompt_tokens_details":{"cached_tokens":4800}`, false},
	} {
		s := mt.New(t, mt.Models{"m": mt.Always(mt.Response{Body: `{"choices":[{"message":{"content":"yes"}}],"usage":{` + c.usage + `}}`})})
		reply, err := connect(t, s.Spec("m"), llm.Options{}).Chat(t.Context(), []llm.Message{llm.User(c.text)})
		if c.cut != (codeOf(err) == llm.CodePromptTooLong) || c.cut != (reply.Text == "") {
			t.Errorf("%s: %q, %v", name, reply.Text, err)
		}
	}
}

func TestEachServersWordsForALongPromptHaveOneCode(t *testing.T) {
	t.Parallel()
	for _, said := range []string{
		"request (9010 tokens) exceeds the available context size (4096 tokens), try increasing it",
		"This model's maximum context length is 8192 tokens. However, your messages resulted in 9010 tokens, including 20 in the response_format.",
		"prompt is too long: 210000 tokens > 200000 maximum",
		"The input token count (1200000) exceeds the maximum number of tokens allowed (1048576).",
	} {
		s := mt.New(t, mt.Models{"m": mt.Always(mt.Error(400, "bad", said))})
		if _, err := connect(t, s.Spec("m"), llm.Options{}).ChatAs(t.Context(), words(5), json.RawMessage(`{}`)); codeOf(err) != llm.CodePromptTooLong || len(s.Requests("m")) != 1 {
			t.Error(err)
		}
	}
}

func TestOnlyAFinishedReplyOrAnObjectBeforeRamblingCounts(t *testing.T) {
	t.Parallel()
	const object = `{"answer": "yes"}`
	for _, c := range []struct{ text, finish, code string }{
		{object, "eos", ""}, {object, "STOP", ""},
		{object, "abort", llm.CodeTruncated}, {object, "repetition", llm.CodeTruncated}, {object, "model_length", llm.CodeTruncated}, {object, "new_reason", llm.CodeTruncated},
		{object + " Or", "length", llm.CodeTruncated},
		{object + strings.Repeat("\n", 100), "length", ""},
		{"```json\n" + object + "\n```\n" + strings.Repeat(" ", 100), "length", ""},
		{object + strings.Repeat("\nWait, that is wrong.", 10) + `{"answer": "`, "length", llm.CodeTruncated},
		{strings.Repeat(object+"\n", 9) + `{"ans`, "length", ""},
		{strings.Repeat(object+"\n", 9) + `{"answer": "n`, "length", llm.CodeTruncated},
		{"A draft: " + object + strings.Repeat(" But wait.", 10), "length", llm.CodeTruncated},
		{"<think>" + object + strings.Repeat(" But wait.", 10), "length", llm.CodeTruncated},
	} {
		s := mt.New(t, mt.Models{"m": mt.Always(mt.Completion(map[string]any{"content": c.text}, c.finish))})
		reply, err := greet(t, connect(t, s.Spec("m"), llm.Options{JSON: true}))
		if codeOf(err) != c.code || err == nil && reply.Text != object || err != nil && reply.Text != c.text {
			t.Errorf("%+v: %q, %v", c, reply.Text, err)
		}
	}
}

func TestASchemaGivesWayStepByStep(t *testing.T) {
	t.Parallel()
	const schema = `{"properties": {"z": {"maxLength": 2000, "type": "string"}, "maxItems": {"type": "array", "maxItems": 1999}}}`
	for _, refusal := range []mt.Response{mt.Error(400, "bad", "unknown keyword"), mt.Error(500, "server_error", "Failed to parse input at pos 22: It seems")} {
		s := mt.New(t, mt.Models{"m": mt.Sequence(refusal, refusal, mt.Error(400, "bad", "response_format is not supported"), mt.Say("hi"))})
		c := connect(t, s.Spec("m"), llm.Options{})
		c.ChatAs(t.Context(), words(5), json.RawMessage(schema))
		c.ChatAs(t.Context(), words(5), json.RawMessage(schema))
		var formats []string
		for _, r := range s.Requests("m") {
			formats = append(formats, string(r.ResponseFormat))
		}
		const form = `{"json_schema":{"name":"reply","schema":{"properties":{"z":{"type":"string"},"maxItems":{"type":"array"%s}}},"strict":true},"type":"json_schema"}|`
		if got := strings.Join(formats, "|"); got != fmt.Sprintf(form+form, `,"maxItems":1999`, "")+`{"type":"json_object"}||` {
			t.Errorf("the formats were %s", got)
		}
	}
}

func TestARateLimitIsWaitedOutWithOrWithoutAHint(t *testing.T) {
	t.Parallel()
	gemini := func(message, details string) mt.Response {
		return mt.Response{Status: 429, Body: `[{"error":{"code":429,"message":"` + message + `","status":"RESOURCE_EXHAUSTED","details":[{"links":[]}` + details + `]}}]`}
	}
	var waits []time.Duration
	o := llm.Options{OnRetry: func(_ error, wait time.Duration) { waits = append(waits, wait) }}
	s := mt.New(t, mt.Models{"hints": mt.Sequence(gemini("", `,{"retryDelay":"0.02s"}`), gemini("Please retry in 30.5ms.", `,{"retryDelay":"0s"}`), mt.Say("hi")),
		"none": mt.Always(gemini("Slow down", ""))})
	if _, err := greet(t, connect(t, s.Spec("hints"), o)); err != nil || fmt.Sprint(waits) != "[20ms 30.5ms]" {
		t.Errorf("%v after %v", err, waits)
	}
	waits = nil
	// With the default backoff of 500 ms in place of 1 ms, the waits add up to a minute.
	if _, err := greet(t, connect(t, s.Spec("none"), o)); !strings.Contains(err.Error(), "429): Slow down") || waits[0]+waits[1]+waits[2]+waits[3] < 120*time.Millisecond {
		t.Errorf("%v after %v", err, waits)
	}
}

func TestARequestForMoreThanTheCreditCoversIsRepeatedWithALimit(t *testing.T) {
	t.Parallel()
	poor := mt.Error(402, "402", "This request requires more credits, or fewer max_tokens. You requested up to 65536 tokens, but can only afford 1000.")
	s := mt.New(t, mt.Models{"m": mt.Sequence(poor, mt.Say("hi")), "broke": mt.Always(poor)})
	if _, err := greet(t, connect(t, s.Spec("m"), llm.Options{})); err != nil || s.Requests("m")[1].MaxTokens != 900 {
		t.Errorf("%v after %+v", err, s.Requests("m"))
	}
	if _, err := greet(t, connect(t, s.Spec("broke"), llm.Options{})); codeOf(err) != llm.CodeNoQuota || len(s.Requests("broke")) != 2 {
		t.Error(err)
	}
}

func TestReviseRemovesReasoningButNotADocumentsOwnTags(t *testing.T) {
	t.Parallel()
	const plain, tagged = "  Pay now.\n", "<thought>a</thought>\nPay now.\n"
	for _, c := range []struct{ document, reply, finish, want string }{
		{plain, "<thought>Hm.</thought>" + plain, "stop", plain},
		{plain, "\n[THINK]Hm.[/THINK]\n<reasoning>So.</reasoning>\n\n" + plain, "stop", plain},
		{plain, "Hm.\n</thought>\n" + plain, "stop", plain},
		{plain, "Write </thought> to end it.\n", "stop", "Write </thought> to end it.\n"},
		{plain, "<thought>Hm. " + plain, "stop", ""},
		{plain, "  Pay", "abort", ""},
		{tagged, tagged, "stop", tagged},
		{tagged, "<thought>Hm.</thought>" + tagged, "stop", tagged},
	} {
		s := mt.New(t, mt.Models{"m": mt.Always(mt.Completion(map[string]any{"content": c.reply}, c.finish))})
		got, err := connect(t, s.Spec("m"), llm.Options{}).Revise(t.Context(), "Edit.\n"+bounce.DocumentLine+"\n"+c.document)
		if got != c.want || (c.want == "") != llm.WorthRepeating(err) {
			t.Errorf("%q gives %q, %v", c.reply, got, err)
		}
	}
}

func TestReviseRefusesAnotherTextUnlessATaskMayAskForOne(t *testing.T) {
	t.Parallel()
	const terms = "# Terms\n\nInvoices are due in 30 days.\nBackups are kept for a week.\n"
	invented, _ := os.ReadFile("testdata/smollm2-invented-document.md")
	for _, c := range []struct{ task, document, reply, code string }{
		{"", terms, string(invented), llm.CodeBadReply},
		{"", terms, string(invented) + "It was not resolved in 30 days.\n", llm.CodeBadReply},
		{"", terms, terms + strings.Repeat(string(invented), 3), ""},
		{"Rewrite it.", terms, string(invented), ""},
		{"", terms + "[CONTESTED] Replace both.\n", string(invented), ""},
		{"", terms, "# Terms\n\nInvoices are payable within a month.\nWe keep each backup for 35 days.\n", ""},
	} {
		s := mt.New(t, mt.Models{"m": mt.Always(mt.Say(c.reply))})
		turn := "Edit.\n" + bounce.DocumentLine + "\n" + c.document
		if c.task != "" {
			turn = "Edit.\nThe task: " + c.task + turn
		}
		if _, err := connect(t, s.Spec("m"), llm.Options{}).Revise(t.Context(), turn); codeOf(err) != c.code {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
