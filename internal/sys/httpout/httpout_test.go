package httpout

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// post sends "body" with credentials in the URL and in a header.
func post(t *testing.T, p Policy, address string) ([]byte, *Error) {
	t.Helper()
	address = strings.Replace(address, "://", "://ada:hunter2@", 1) + "/in?key=query-secret"
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, strings.NewReader("body"))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("X-Key", "header-secret-0123456789")
	p.Retry.Backoff = time.Millisecond
	body, err := p.Do(req)
	for _, secret := range []string{"hunter2", "query-secret", "header-secret", "0123456789"} {
		if strings.Contains(fmt.Sprint(err), secret) {
			t.Errorf("%q shows %s", err, secret)
		}
	}
	return body, As(err)
}

func TestOnlyTransientStatusesAreRetried(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]int32{429: 3, 502: 3, 503: 3, 504: 3, 400: 1, 401: 1, 500: 1, 501: 1, 505: 1, 302: 1, 307: 1} {
		var calls atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if calls.Add(1) < 3 {
				w.Header().Set("Location", "/login?next="+r.URL.RawQuery)
				http.Error(w, fmt.Sprint(r.URL, r.Header, "hunter2 ...0123456789"), status)
				return
			}
			_, _ = io.Copy(w, r.Body)
		}))
		body, failed := post(t, Policy{}, server.URL)
		server.Close()
		switch {
		case calls.Load() != want:
			t.Errorf("%d: %d calls, want %d", status, calls.Load(), want)
		case want == 3 && string(body) != "body":
			t.Errorf("%d: the last attempt sent %q: %v", status, body, failed)
		case want == 1 && (failed.Status != status || (failed.Problem == Redirect) != (status/100 == 3)):
			t.Errorf("%d: %+v", status, *failed)
		}
	}
}

func TestAServerThatAsksForALongWaitIsNotCalledSooner(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "120")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()
	if _, failed := post(t, Policy{}, server.URL); failed.Attempts != 1 || !strings.Contains(failed.Error(), "Retry-After: 120 s") {
		t.Errorf("%d attempts: %v", failed.Attempts, failed)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Second)
	defer cancel()
	if wait, again := (Retry{}).Next(ctx, 1, 55*time.Second); again || wait != 55*time.Second {
		t.Errorf("a wait past the deadline: %s, %v", wait, again)
	}
}

func TestEachFailureNamesItsProblem(t *testing.T) {
	t.Parallel()
	long := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, 11)) })
	plain, secure := httptest.NewServer(long), httptest.NewUnstartedServer(long)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	broken := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer plain.Close()
	defer secure.Close()
	defer broken.Close()
	failing := func(err error) *http.Client {
		return &http.Client{Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Err: err}
		}}}
	}
	if body, failed := post(t, Policy{MaxBody: 11}, plain.URL); len(body) != 11 {
		t.Error("a body of the largest size:", failed)
	}
	for i, c := range []struct {
		client   *http.Client
		url      string
		problem  Problem
		attempts int
		unsent   bool
	}{
		{nil, secure.URL, TLS, 1, true},
		{nil, strings.Replace(plain.URL, "http", "https", 1), TLS, 1, true},
		{nil, plain.URL, TooLarge, 1, false},
		{nil, broken.URL, Unreachable, 4, false},
		{failing(ErrPrivate), plain.URL, Private, 1, true},
		{failing(context.DeadlineExceeded), plain.URL, Timeout, 4, true},
		{failing(&net.DNSError{IsNotFound: true}), plain.URL, Unreachable, 1, true},
	} {
		if _, e := post(t, Policy{Client: c.client, MaxBody: 10}, c.url); e == nil || e.Problem != c.problem || e.Attempts != c.attempts || e.Unsent != c.unsent {
			t.Errorf("case %d: %#v", i, e)
		}
	}
}

func TestRetryAfterIsReadInEveryForm(t *testing.T) {
	t.Parallel()
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	at := func(d time.Duration) []string { return []string{now.Add(d).Format(http.TimeFormat)} }
	for want, header := range map[time.Duration]http.Header{
		7 * time.Second:        {"Retry-After": {"7"}},
		250 * time.Millisecond: {"Retry-After": {"1"}, "Retry-After-Ms": {"250"}},
		9 * time.Second:        {"Retry-After": at(9 * time.Second)},
		3 * time.Second:        {"Retry-After": at(time.Hour + 3*time.Second), "Date": at(time.Hour)},
		1e9 * time.Second:      {"Retry-After": {"1e99"}},
		0:                      {"Retry-After": {"NaN"}, "Retry-After-Ms": {"-1"}},
	} {
		if got := RetryAfter(header, now); got != want {
			t.Errorf("%v gives %s, want %s", header, got, want)
		}
	}
}

func TestAMaskedURLKeepsOnlyWhereItLeads(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"https://example.org:4318/v1/traces": "https://example.org:4318/v1/traces",
		"https://ada:pw@example.org/x?k=v#f": "https://[redacted]@example.org/x?[redacted]",
		"https://token@example.org":          "https://[redacted]@example.org",
		"ada:p/w@example.org":                "[redacted]@example.org",
		"http://ada:p?w@example.org":         "http://[redacted]",
		"http://example.org?k=a@b":           "http://[redacted]",
	} {
		if got := MaskURL(address); got != want {
			t.Errorf("%s gives %s, want %s", address, got, want)
		}
	}
}

func TestAShortTokenIsMaskedAloneAndAsTheStartOfAnother(t *testing.T) {
	t.Parallel()
	secrets := SecretsOf(&url.URL{}, http.Header{"Authorization": {"Bearer abcd"}, "X-Key": {"abcd!!"}, "Accept": {"text/plain"}})
	if got := secrets.Line("abcd, abcd!!\n\x1b text/plain"); got != "[redacted], [redacted] text/plain" {
		t.Error(got)
	}
}

func FuzzMaskURL(f *testing.F) {
	f.Add("https://ada", "example.org/x?y")
	f.Fuzz(func(t *testing.T, before, after string) {
		const password = "hunter2"
		if strings.Contains(before+after, password) || strings.Contains(after, "://") {
			return
		}
		if got := MaskURL(before + ":" + password + "@" + after); strings.Contains(got, password) {
			t.Error(got)
		}
	})
}
