package cli

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/client"
)

// outage is a node that is not ready until some time.
type outage struct{ until time.Time }

func (o outage) RoundTrip(*http.Request) (*http.Response, error) {
	body := `{"result":{}}`
	if time.Now().Before(o.until) {
		body = `{"error":{"message":"starting","data":{"code":"not_ready"}}}`
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func TestALongerTimeoutWaitsOutAnOutage(t *testing.T) {
	for timeout, want := range map[time.Duration]string{DefaultTimeout: "not_ready", time.Minute: ""} {
		synctest.Test(t, func(t *testing.T) {
			a, node := &App{Timeout: timeout}, outage{time.Now().Add(20 * time.Second)}
			c, err := a.DialTo([]string{"https://node"}, true, client.WithHTTP(&http.Client{Transport: node}))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := c.Status(t.Context()); client.CodeOf(err) != want {
				t.Errorf("with --timeout %v: got %v, want %q", timeout, err, want)
			}
		})
	}
}
