package webhooks

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/webhook"
)

// postOnce sends one event, and returns the problem and the time before which no other is sent.
func postOnce(t *testing.T, url string) (string, time.Time) {
	s, to := newCluster(t).node("one", local), &receiver{Webhook: webhook.Webhook{ID: idOf("a"), URL: url}}
	defer s.client.CloseIdleConnections()
	return s.post(t.Context(), to, webhook.ID{Webhook: to.ID, Leaf: 2}, message{body: []byte(`{"type":"größe.1"}`)}), to.notBefore
}

func TestAReceiverIsLeftAloneForAsLongAsItAsks(t *testing.T) {
	t.Parallel()
	for after, want := range map[string]time.Duration{"120": 2 * time.Minute, "Tue, 01 Jan 2030 00:10:00 GMT": 10 * time.Minute, "86400": maxRetryAfter} {
		busy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Date", "Tue, 01 Jan 2030 00:00:00 GMT")
			w.Header().Set("Retry-After", after)
			w.WriteHeader(http.StatusTooManyRequests)
		}))
		before := time.Now()
		problem, until := postOnce(t, busy.URL)
		if busy.Close(); problem != "status_429" || until.Before(before.Add(want)) || until.After(time.Now().Add(want)) {
			t.Errorf("%s: %s, and a wait of %s", after, problem, until.Sub(before))
		}
	}
}

func TestAnUnknownCertificateIsAProblemOfItsOwn(t *testing.T) {
	t.Parallel()
	secure := httptest.NewUnstartedServer(http.NotFoundHandler())
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	defer secure.Close()
	if problem, _ := postOnce(t, secure.URL); problem != "tls" {
		t.Error(problem)
	}
}

func TestTheJavaScriptStandardWebhooksLibraryVerifiesADelivery(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	if os.Getenv("NPM_PREFIX") == "" {
		t.Skip("set NPM_PREFIX, as .ci/install does")
	}
	deliveries := make(chan []byte, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		headers := map[string]string{}
		for name := range r.Header {
			headers[name] = r.Header.Get(name)
		}
		text, _ := json.Marshal(map[string]any{"webhook": idOf("a"), "key": "whpk_" + base64.StdEncoding.EncodeToString(key.Public().Bytes()), "headers": headers, "body": string(body)})
		deliveries <- text
	}))
	defer server.Close()
	if problem, _ := postOnce(t, server.URL); problem != "" {
		t.Fatal(problem)
	}
	node := exec.CommandContext(t.Context(), "node", "testdata/verify.mjs")
	node.Stdin = bytes.NewReader(<-deliveries)
	if out, err := node.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != "größe.1" {
		t.Errorf("%v\n%s", err, out)
	}
}
