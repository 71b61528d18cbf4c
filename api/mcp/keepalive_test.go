package mcp

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

func TestACallThatWaitsIsKeptAlive(t *testing.T) {
	const stream, plain, beat, event = "text/event-stream", "application/json", ": keep-alive\n\n", "event: message\ndata: {}\n\n"
	type response struct {
		status     int
		kind, body string
	}
	for name, c := range map[string]struct {
		wait       time.Duration
		sent, want response
	}{
		"a late result":  {11 * time.Second, response{http.StatusOK, stream, event}, response{http.StatusOK, stream, beat + beat + event}},
		"an early error": {time.Second, response{http.StatusBadRequest, plain, "{}"}, response{http.StatusBadRequest, plain, "{}"}},
		"a late error":   {6 * time.Second, response{http.StatusBadRequest, plain, "{}"}, response{http.StatusOK, stream, beat + event}},
	} {
		synctest.Test(t, func(t *testing.T) {
			out := httptest.NewRecorder()
			w := keepAlive(out)
			time.Sleep(c.wait)
			w.Header().Set("Content-Type", c.sent.kind)
			w.WriteHeader(c.sent.status)
			_, _ = io.WriteString(w, c.sent.body)
			w.stop()
			time.Sleep(time.Minute)
			if got := (response{out.Code, out.Header().Get("Content-Type"), out.Body.String()}); got != c.want {
				t.Errorf("%s: got %+v, want %+v", name, got, c.want)
			}
		})
	}
}
