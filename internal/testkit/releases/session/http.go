package session

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
)

// Form is a body of the type multipart/form-data.
type Form map[string]string

// Send makes an HTTP request that must succeed, and returns the response's body. The
// request's body is an [Object], a [Form] or url.Values; with nil the request is a GET.
func (s *Session) Send(target, token string, body any) []byte {
	response := s.open(s.Ctx, target, token, body)
	defer response.Close()
	text, err := io.ReadAll(response)
	s.check(err)
	return text
}

func (s *Session) check(err error) {
	if err != nil {
		s.Fatalf("%v", err)
	}
}

func (s *Session) open(ctx context.Context, target, token string, body any) io.ReadCloser {
	method := http.MethodPost
	if body == nil {
		method = http.MethodGet
	}
	contentType, content := s.encode(body)
	request, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(content))
	s.check(err)
	request.Header.Set("Accept", "application/json, text/event-stream")
	if contentType != "" {
		request.Header.Set("Content-Type", contentType)
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := s.HTTP.Do(request)
	s.check(err)
	if response.StatusCode >= http.StatusMultipleChoices {
		defer response.Body.Close()
		text, _ := io.ReadAll(response.Body) // the status is the error to report
		s.Fatalf("%s %s: %s %s", method, target, response.Status, text)
	}
	return response.Body
}

func (s *Session) encode(body any) (contentType string, content []byte) {
	switch body := body.(type) {
	case nil:
		return "", nil
	case url.Values:
		return "application/x-www-form-urlencoded", []byte(body.Encode())
	case Form:
		var b bytes.Buffer
		w := multipart.NewWriter(&b)
		for name, value := range body {
			s.check(w.WriteField(name, value))
		}
		s.check(w.Close())
		return w.FormDataContentType(), b.Bytes()
	}
	content, err := json.Marshal(body)
	s.check(err)
	return "application/json", content
}
