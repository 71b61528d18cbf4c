package rpc

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/machine"
)

// bufferWatcher notes how much memory a response keeps while a client reads it.
type bufferWatcher struct {
	*httptest.ResponseRecorder
	kept int
}

func (w *bufferWatcher) Write(p []byte) (int, error) {
	w.kept = max(w.kept, cap(p))
	return w.ResponseRecorder.Write(p)
}

func TestTheRefusedResultsOfABatchTakeNoMemory(t *testing.T) {
	b := apitest.New()
	b.Reads = []machine.Query{{
		Name: "acp.get", Summary: strings.Repeat("x", strangersAnswer/4), Schema: json.RawMessage(`{"type":"object"}`),
	}}
	handler, err := New(Config{Backend: b})
	if err != nil {
		t.Fatal(err)
	}
	const one = `{"jsonrpc":"2.0","id":1,"method":"rpc.discover"}`
	r := httptest.NewRequest(http.MethodPost, "/rpc", strings.NewReader("["+strings.Repeat(one+",", 19)+one+"]"))
	r.Header.Set("Content-Type", "application/json")
	w := &bufferWatcher{ResponseRecorder: httptest.NewRecorder()}
	handler.ServeHTTP(w, r.WithContext(api.WithConnection(t.Context(), func() {})))
	if served := bytes.Count(w.Body.Bytes(), []byte(`"openrpc"`)); served != 3 || w.kept > 2*strangersAnswer {
		t.Errorf("%d results are served from a buffer of %d bytes", served, w.kept)
	}
}
