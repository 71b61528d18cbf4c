package llm

import (
	"bytes"
	"context"
	"encoding/json"
	"mime/multipart"
)

// form is a request body that is not JSON.
type form struct {
	contentType string
	body        []byte
}

// Transcribe returns the words of a WAV recording, from a server with OpenAI's /audio/transcriptions.
func (c *Client) Transcribe(ctx context.Context, wav []byte) (words string, err error) {
	var request bytes.Buffer // writing to it cannot fail
	parts := multipart.NewWriter(&request)
	_ = parts.WriteField("model", c.name)
	file, _ := parts.CreateFormFile("file", "recording.wav")
	_, _ = file.Write(wav)
	_ = parts.Close()
	err = c.call(ctx, plainText, func(ctx context.Context, d dialect) *failure {
		body, failed := c.send(ctx, c.url(d, "/audio/transcriptions"), form{parts.FormDataContentType(), request.Bytes()}, maxResponse)
		if failed != nil {
			return failed
		}
		var said struct {
			Text  *string
			Usage struct {
				Total int `json:"total_tokens"`
			}
		}
		if json.Unmarshal(body, &said) != nil || said.Text == nil {
			return &failure{code: CodeBadReply, message: "the response is not a transcription"}
		}
		meter(ctx, Usage{PromptTokens: max(0, said.Usage.Total)})
		words = c.Redact(*said.Text)
		return nil
	})
	return words, err
}
