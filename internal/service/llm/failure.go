package llm

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// failure is why one request gave no reply.
type failure struct {
	code      string
	status    int    // of the response, or of the error inside it; 0 if there is none
	message   string // as received: it may hold secrets
	fix       string // in place of the code's own
	header    http.Header
	wait      time.Duration // before the next attempt, if the body names one
	transient bool
	foreign   bool // the response is not in the API that was called
}

// unreachable is a failure without a response. Only a broken connection is retried: a
// refused one, an unknown host or a bad certificate needs the user.
func unreachable(err error) *failure {
	e := httpout.Classify(err, nil)
	if e.Problem == httpout.TLS {
		return &failure{code: CodeUnreachable, message: "TLS failed: " + err.Error(), fix: e.Advice()}
	}
	return &failure{code: CodeUnreachable, message: err.Error(), transient: e.Broken}
}

// apiError is an error as any of the servers writes it: an object, or a string alone.
type apiError struct {
	Message, Type, Code, Param any
	Metadata                   struct{ Raw any }             // OpenRouter: the provider's own error
	Details                    []struct{ RetryDelay string } // Gemini
}

func (e *apiError) UnmarshalJSON(raw []byte) error {
	type fields apiError
	if json.Unmarshal(raw, (*fields)(e)) != nil && e.Message == nil {
		return json.Unmarshal(raw, &e.Message)
	}
	return nil
}

func (e *apiError) text() string {
	var parts []string
	for _, part := range []any{e.Message, e.Metadata.Raw} {
		if part != nil {
			parts = append(parts, fmt.Sprint(part))
		}
	}
	if param, _ := e.Param.(string); param != "" {
		parts = append(parts, "("+param+")")
	}
	return strings.Join(parts, " ")
}

var retryHint = lazyregexp.New(`(?i)(?:retry|try again) (?:in|after) ((?:[\d.]+ ?(?:ms|h|m|s))+)(?:\b|ec)`)

// wait is how long the error asks the client to wait; 0 if it does not.
func (e *apiError) wait() (longest time.Duration) {
	var hints []string
	for _, detail := range e.Details {
		hints = append(hints, detail.RetryDelay)
	}
	if m := retryHint.FindStringSubmatch(e.text()); m != nil {
		hints = append(hints, strings.ReplaceAll(m[1], " ", ""))
	}
	for _, hint := range hints {
		wait, _ := time.ParseDuration(hint)
		longest = max(longest, wait)
	}
	return longest
}

// overflow matches how servers say that a prompt does not fit the model's window.
var overflow = lazyregexp.New(`(?i)context.length.exceeded|exceed.{0,40}context.(length|size|window)|maximum (context|model|prompt) length|` +
	`(prompt|input) is too long|input token count.{0,40}exceeds|longer than the context|context length of only`)

// errorIn finds the error in a body. OpenRouter also puts errors into a 200 and into a
// choice, and older versions of vLLM write the fields at the top level. Gemini sends a list of errors.
func errorIn(body []byte) *apiError {
	var list []json.RawMessage
	if json.Unmarshal(body, &list) == nil && len(list) > 0 {
		body = list[0]
	}
	var said struct {
		Object  string
		Error   *apiError
		Choices []struct{ Error *apiError }
	}
	_ = json.Unmarshal(body, &said) // what did decode is enough
	if said.Error == nil && len(said.Choices) > 0 {
		said.Error = said.Choices[0].Error
	}
	if said.Error == nil && said.Object == "error" {
		_ = json.Unmarshal(body, &said.Error)
	}
	if e := said.Error; e == nil || e.Code == nil && (e.Message == nil || e.Message == "" || e.Message == false) {
		return nil
	}
	return said.Error
}

// failureIn classifies a response; nil if it reports no error.
func failureIn(status int, header http.Header, body []byte) *failure {
	e := errorIn(body)
	if e == nil && status < 300 {
		return nil
	}
	f := &failure{status: status, header: header, message: string(body), code: CodeRejected}
	if e != nil {
		f.message, f.wait = e.text(), e.wait()
		if inner, _ := strconv.Atoi(fmt.Sprint(e.Code)); status < 300 && inner >= 400 && inner < 600 {
			f.status = inner
		}
	}
	switch s, shorten := f.status, overTokenLimit(f.message); {
	case s == http.StatusPaymentRequired, e.noCredit():
		f.code = CodeNoQuota
	case shorten != "":
		f.code, f.fix = CodePromptTooLong, shorten
	case s == http.StatusUnauthorized, e.badKey():
		f.code, f.message = CodeUnauthorized, "" // servers echo the key here, in forms that cannot all be recognized
	case s == http.StatusForbidden:
		f.code = CodeUnauthorized
	case s == http.StatusNotFound, s == http.StatusMethodNotAllowed:
		f.code = CodeNotFound
	case s == http.StatusTooManyRequests:
		f.code, f.transient = CodeRateLimited, true
	case s == http.StatusRequestEntityTooLarge, overflow.MatchString(f.message), e != nil && e.Code == "context_length_exceeded":
		f.code = CodePromptTooLong
	case s < 300, s == http.StatusRequestTimeout, s >= 500 && s != http.StatusNotImplemented:
		f.code, f.transient = CodeUnavailable, true
	case s < 400:
		location, _, _ := strings.Cut(header.Get("Location"), "?")
		f.code, f.message = CodeNotFound, "redirects are not followed; this one leads to "+location
	}
	return f
}

// explanations has, for each code, what happened and what to do.
var explanations = map[string][2]string{
	CodeUnreachable:   {"cannot be reached", "start the server, or name another with NAME@BASE_URL"},
	CodeUnauthorized:  {"refused access", ""},
	CodeNoQuota:       {"has no credit left for this key", "check the account's plan and billing"},
	CodeNotFound:      {"was not found", "check the model's name and the base URL; with Ollama, run `ollama pull NAME`"},
	CodeRateLimited:   {"is rate-limited", "try again later, or make fewer calls at once"},
	CodeUnavailable:   {"is unavailable", "try again later, or see the server's log"},
	CodeRejected:      {"rejected the request", "check the model's request fields and the server's log; if the prompt is too long, shorten it"},
	CodePromptTooLong: {"cannot read the whole prompt", "shorten the input, raise the server's context size, or use a model with a larger window"},
	CodeTruncated:     {"did not finish its reply", "shorten the input, or raise the server's context size or output limit"},
	CodeBadReply:      {"gave no usable reply", "check that the base URL is that of an OpenAI-compatible API, or try another model"},
}

// refusal is the failure as a caller sees it.
func (c *Client) refusal(f *failure) *machine.Refusal {
	message, fix := c.String()+" "+explanations[f.code][0], cmp.Or(f.fix, explanations[f.code][1])
	if f.status >= 300 {
		message += fmt.Sprintf(" (HTTP %d)", f.status)
	}
	if said := Excerpt(c.secrets.Mask(f.message)); said != "" {
		message += ": " + said
	}
	switch {
	case f.code != CodeUnauthorized:
	case c.key != "":
		fix = "check the key in " + cmp.Or(c.keyVar, "the model's configuration")
	case c.at.user != nil:
		fix = "check the user name and password in the URL"
	default:
		fix = "no key is configured for this endpoint: set " + KeysVariable + "=" + c.at.base + "=KEY"
	}
	return machine.Refuse(f.code, fix, "%s", message)
}
