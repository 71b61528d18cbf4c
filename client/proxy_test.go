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

func TestOneBusyNodeDelaysAPatientClientOnlyBriefly(t *testing.T) {
	hosts := scriptedHosts{
		"busy":  `{"error":{"message":"busy","data":{"code":"busy","details":{"wait_ms":50000}}}}`,
		"proxy": `<html>`,
		"sound": `{"result":{}}`,
	}
	synctest.Test(t, func(t *testing.T) {
		urls := []string{"https://busy", "https://proxy", "https://sound"}
		c, err := New(urls, WithPatience(time.Hour), WithHTTP(&http.Client{Transport: hosts}))
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if _, err := c.Status(t.Context()); err != nil || time.Since(began) != longestHint {
			t.Errorf("after %v of virtual time: %v", time.Since(began), err)
		}
	})
}
