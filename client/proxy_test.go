package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/api/apitest"
)

func TestABrokenProxyIsPassedOverWhateverItResponds(t *testing.T) {
	b := apitest.New()
	n := newNode(t, b)
	for _, status := range []int{200, 301, 401, 403, 404, 429, 500} {
		proxy := httptest.NewServer(http.RedirectHandler(n.url+"/rpc", status))
		defer proxy.Close()
		if _, err := ada(t, b, proxy.URL, n.url).Status(t.Context()); err != nil {
			t.Errorf("HTTP %d before a healthy node: %v", status, err)
		}
		if _, err := ada(t, b, proxy.URL, proxy.URL).Status(t.Context()); CodeOf(err) != CodeBadAnswer {
			t.Errorf("HTTP %d at every address: %v", status, err)
		}
	}
}

// scriptedHosts responds to each host with a fixed body.
type scriptedHosts map[string]string

func (s scriptedHosts) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(s[r.URL.Host]))}, nil
}

func clientOfHosts(t *testing.T, urls ...string) *Client {
	me, err := NewIdentity("ada")
	if err != nil {
		t.Fatal(err)
	}
	me.Cluster = strings.Repeat("a", 64)
	c, err := New(urls, As(me), WithPatience(time.Hour), WithHTTP(&http.Client{Transport: scriptedHosts{
		"busy":    `{"error":{"message":"busy","data":{"code":"busy","details":{"wait_ms":50000}}}}`,
		"failing": `{"error":{"message":"failed","data":{"code":"internal"}}}`,
		"proxy":   `<html>`,
		"garbled": `{"result":"ok"}`,
		"sound":   `{"result":{}}`,
	}}))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestOneBusyNodeDelaysAPatientClientOnlyBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		_, err := clientOfHosts(t, "https://busy", "https://proxy", "https://sound").Status(t.Context())
		if err != nil || time.Since(began) != longestHint {
			t.Errorf("after %v of virtual time: %v", time.Since(began), err)
		}
	})
}

func TestANodeWithUnreadableResultsIsLeft(t *testing.T) {
	c := clientOfHosts(t, "https://garbled", "https://sound")
	if _, err := c.Status(t.Context()); CodeOf(err) != CodeBadAnswer {
		t.Errorf("the first call: %v", err)
	}
	if _, err := c.Status(t.Context()); err != nil {
		t.Errorf("the second call: %v", err)
	}
}

func TestAnInboxIsNotAskedAgainAtANodeThatCannotServeIt(t *testing.T) {
	c := clientOfHosts(t, "https://garbled", "https://failing", "https://sound")
	for _, want := range []string{CodeBadAnswer, "internal", "", ""} {
		if _, _, err := c.Inbox(t.Context(), 0, ""); CodeOf(err) != want {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
