// Package llm calls language models through the OpenAI-compatible chat and images APIs or
// Ollama's own, and reads their replies.
// docs/reference/agents.md is the user's side of it.
//
//	spec, err := llm.ParseSpec("llama3.2@http://localhost:11434")
//	reply, err := llm.New(spec, llm.Options{JSON: true}).Chat(ctx, []llm.Message{llm.User(prompt)})
//	object, err := llm.Object(reply.Text)
//
// Errors are *machine.Refusal values with one of this package's codes, or the cause of a
// context that has ended. Neither errors nor replies contain an API key or a URL's password.
//
// # Retries
//
// A retry waits as long as Retry-After or the error's retryDelay says. Without such a hint it waits
// about 4, 8, 16 and 32 s after a 429, and about 0.5, 1, 2 and 4 s after other failures. A wrong key,
// a lack of credit and a request that alone exceeds the account's tokens per minute fail at once,
// even where the provider reports them as 429.
//
// # Truncated replies
//
// A reply that the model did not end itself is truncated. It still counts if it begins with a whole
// JSON object, and has only white space or the same object again up to the token limit. From
// Ollama 0.13, a complete reply counts even if it goes beyond the window.
package llm

// Codes of this package's errors.
const (
	CodeBadModel      = "bad_model"          // a model's name, URL or key cannot be used as given
	CodeUnreachable   = "model_unreachable"  // no HTTP response
	CodeUnauthorized  = "model_unauthorized" // 401 or 403
	CodeNoQuota       = "model_no_quota"     // the account has no credit
	CodeNotFound      = "model_not_found"    // no such model, or no chat API at the URL
	CodeRateLimited   = "model_rate_limited" // 429 after all retries
	CodeUnavailable   = "model_unavailable"  // 5xx after all retries
	CodeRejected      = "model_rejected"     // any other refusal of the request
	CodeTimeout       = "model_timeout"      // no reply within [Options.Timeout]
	CodeTruncated     = "model_truncated"    // the reply was cut off before its end
	CodePromptTooLong = "prompt_too_long"    // the prompt does not fit the model's window, or the server dropped a part of it
	CodeBadReply      = "model_bad_reply"    // the response is no chat completion, is empty or is too large
	CodeUnreadable    = "unreadable_reply"   // the text does not hold what was asked for, or holds it ambiguously
)
