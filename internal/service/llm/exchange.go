package llm

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// maxResponse bounds a chat response's body in bytes, after decompression.
const maxResponse = 4 << 20

// send posts a form, or a request as JSON, or makes a GET if it is nil, and returns a body of at most limit
// bytes. It follows no redirect, which could take the key along.
func (c *Client) send(ctx context.Context, url string, request any, limit int) ([]byte, *failure) {
	r, err := c.newRequest(ctx, url, request)
	if err != nil {
		return nil, &failure{code: CodeRejected, message: err.Error()}
	}
	response, err := c.Transport.RoundTrip(r)
	if err != nil {
		return nil, unreachable(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, int64(limit)+1))
	if err != nil {
		return nil, unreachable(err)
	}
	if len(body) > limit {
		return nil, &failure{code: CodeBadReply, message: fmt.Sprintf("the response is larger than %d MiB", limit>>20)}
	}
	return body, failureIn(response.StatusCode, response.Header, body)
}

func (c *Client) newRequest(ctx context.Context, url string, request any) (r *http.Request, err error) {
	method, contentType, body := http.MethodGet, "application/json", []byte(nil)
	if f, ok := request.(form); ok {
		method, contentType, body = http.MethodPost, f.contentType, f.body
	} else if request != nil {
		method = http.MethodPost
		if body, err = json.Marshal(request); err != nil {
			return nil, err
		}
	}
	if r, err = http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body)); err != nil {
		return nil, err
	}
	r.URL.RawQuery = c.at.query
	r.Header.Set("Accept", "application/json")
	r.Header.Set("Content-Type", contentType)
	if c.key != "" {
		r.Header.Set("Authorization", "Bearer "+c.key)
	} else if user := c.at.user; user != nil {
		password, _ := user.Password()
		r.SetBasicAuth(user.Username(), password)
	}
	return r, nil
}

// url is the address of a path of the OpenAI API.
func (c *Client) url(d dialect, path string) string {
	if d.underV1 {
		return c.at.base + "/v1" + path
	}
	return c.at.base + path
}
