// Package httpout is the policy for HTTP requests to other people's servers.
//
//   - A redirect is never followed: it could take credentials elsewhere, or turn a POST into a GET.
//   - Every failure is an [*Error] that names its problem, and holds no credential of the request.
//   - Transient failures are retried with exponential backoff, and never before Retry-After.
//
// Most callers need only [Policy.Do]. Those that stream, or schedule their own retries, use [Send]
// and [Check]. Which addresses may be called is the client's matter: see api/outbound.
package httpout

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Policy makes requests that are safe to repeat. The zero value works.
type Policy struct {
	Client  *http.Client // default http.DefaultClient
	Retry   Retry
	MaxBody int64 // of a response, in bytes; default 1 MiB
}

// Do returns the body of a 2xx response, or an [*Error]. The request's context bounds all attempts.
// A request with a body is repeated only if it has GetBody, as http.NewRequest sets for bytes and strings.
func (p Policy) Do(req *http.Request) ([]byte, error) {
	ctx := req.Context()
	for attempt := 1; ; attempt++ {
		body, failed := p.once(req)
		if failed == nil {
			return body, nil
		}
		failed.Attempts = attempt
		wait, again := p.Retry.Next(ctx, attempt, failed.RetryAfter)
		if !again || !failed.Transient || req.Body != nil && req.GetBody == nil || Sleep(ctx, wait) != nil {
			return nil, failed
		}
		if req = req.Clone(ctx); req.GetBody != nil {
			var err error
			if req.Body, err = req.GetBody(); err != nil {
				return nil, failed
			}
		}
	}
}

func (p Policy) once(req *http.Request) ([]byte, *Error) {
	res, failed := send(p.Client, req)
	if failed != nil {
		return nil, failed
	}
	defer res.Body.Close()
	if failed := Check(res); failed != nil {
		return nil, failed
	}
	limit := cmp.Or(p.MaxBody, 1<<20)
	body, err := io.ReadAll(io.LimitReader(res.Body, limit+1))
	switch {
	case err != nil:
		return nil, Classify(err, SecretsOf(req.URL, req.Header))
	case int64(len(body)) > limit:
		return nil, &Error{Problem: TooLarge, detail: fmt.Sprintf("the response is larger than %d bytes", limit)}
	}
	return body, nil
}

// Send makes one attempt with a client, by default http.DefaultClient. It returns the response whatever
// its status, a redirect too, or else an [*Error].
func Send(client *http.Client, req *http.Request) (*http.Response, error) {
	res, failed := send(client, req)
	if failed != nil {
		return nil, failed
	}
	return res, nil
}

func send(client *http.Client, req *http.Request) (*http.Response, *Error) {
	direct := *cmp.Or(client, http.DefaultClient)
	direct.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	res, err := direct.Do(req)
	if err != nil {
		return nil, Classify(err, SecretsOf(req.URL, req.Header))
	}
	res.Request = cmp.Or(res.Request, req)
	return res, nil
}

// Check is nil for a 2xx response from [Send]. Of any other it reads the start of the body, for the message.
func Check(res *http.Response) *Error {
	if res.StatusCode/100 == 2 {
		return nil
	}
	body, _ := io.ReadAll(io.LimitReader(res.Body, 4<<10)) // the status says enough
	return StatusError(res, body)
}

// StatusError describes a response that the caller cannot use, given the body as far as it was read.
func StatusError(res *http.Response, body []byte) *Error {
	code, secrets := res.StatusCode, SecretsOf(res.Request.URL, res.Request.Header)
	e := &Error{Problem: Status, Status: code, RetryAfter: max(0, RetryAfter(res.Header, time.Now()))}
	e.detail = fmt.Sprintf("HTTP %d", code)
	if name := http.StatusText(code); name != "" {
		e.detail += " " + name
	}
	e.Transient = code == http.StatusTooManyRequests || code >= http.StatusBadGateway && code <= http.StatusGatewayTimeout
	switch to, err := res.Location(); {
	case code/100 == 3 && err == nil:
		to.User, to.RawQuery, to.Fragment = nil, "", ""
		e.Problem, e.detail = Redirect, e.detail+", a redirect to "+secrets.Line(to.String())
	case secrets.Line(string(body)) != "":
		e.detail += ": " + secrets.Line(string(body))
	}
	return e
}

// As returns the [*Error] in err, or nil.
func As(err error) *Error {
	e, _ := errors.AsType[*Error](err)
	return e
}
