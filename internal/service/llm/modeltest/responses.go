package modeltest

import (
	"bytes"
	"encoding/base64"
	"image"
	"image/png"
	"net/http"

	"github.com/deliberd/deliberd/internal/base/canon"
)

type object = map[string]any

// The token counts of every completion.
const (
	PromptTokens     = 100
	CompletionTokens = 20
)

// Say is a completion with the given content.
func Say(text string) Response { return Completion(object{"content": text}, "stop") }

// Completion is a completion with any message and finish_reason.
func Completion(message map[string]any, finish string) Response {
	message["role"] = "assistant"
	return Response{Body: string(canon.MustMarshal(object{
		"id": "chatcmpl-1", "object": "chat.completion", "created": 1, "model": "test",
		"choices": []object{{"index": 0, "message": message, "finish_reason": finish}},
		"usage":   object{"prompt_tokens": PromptTokens, "completion_tokens": CompletionTokens, "total_tokens": PromptTokens + CompletionTokens},
	}))}
}

// Image is the answer of an images endpoint with one file.
func Image(file []byte) Response {
	return Response{Body: `{"created":1,"data":[{"b64_json":"` + base64.StdEncoding.EncodeToString(file) + `"}]}`}
}

// PNG is a transparent picture.
func PNG(width, height int) []byte {
	var file bytes.Buffer
	_ = png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, width, height))) // to memory
	return file.Bytes()
}

// Error is a failure in OpenAI's shape.
func Error(status int, code, message string) Response {
	return Response{Status: status, Body: string(canon.MustMarshal(object{"error": object{"message": message, "type": code, "param": nil, "code": code}}))}
}

// RateLimited is a 429 with the given Retry-After, such as "1" or "0.05".
func RateLimited(retryAfter string) Response {
	r := Error(http.StatusTooManyRequests, "rate_limit_exceeded", "Rate limit reached for requests")
	r.Header = http.Header{"Retry-After": {retryAfter}}
	return r
}

// Always gives every request the same response.
func Always(r Response) Model { return Sequence(r) }

// Sequence gives the responses in order, and then repeats the last.
func Sequence(responses ...Response) Model {
	return func(r Request) Response { return responses[min(r.Number, len(responses)-1)] }
}

// Hang never answers.
func Hang(r Request) Response {
	<-r.Context.Done()
	return Response{Status: http.StatusGatewayTimeout}
}

// RequireKey refuses any other API key with a 401 that echoes it.
func RequireKey(key string, m Model) Model {
	return func(r Request) Response {
		if given := r.Header.Get("Authorization"); given != "Bearer "+key {
			return Error(http.StatusUnauthorized, "invalid_api_key", "Incorrect API key provided: "+given)
		}
		return m(r)
	}
}
