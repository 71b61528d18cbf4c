package coalitions

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestAProvidersFailuresSayWhatToDo(t *testing.T) {
	t.Parallel()
	const hit = `{"title":"Tents","url":"https://tents.example/"}`
	for _, c := range []struct {
		statuses   []int // of the first responses; then 200
		body, want string
	}{
		{[]int{403}, "", "search.formats"},
		{[]int{429, 429}, "", "limiter"},
		{[]int{503}, `{"results":[` + hit + `]}`, "1 hits"},
		{nil, `{"results":[],"unresponsive_engines":[["google","CAPTCHA"],["bing","timeout"]]}`, "google: CAPTCHA, bing: timeout"},
		{nil, `{"results":[` + hit + `],"unresponsive_engines":[["google","CAPTCHA"]]}`, "1 hits"},
		{nil, `{"results":[],"unresponsive_engines":[]}`, "0 hits"},
		{nil, `<html>`, "no list of results"},
	} {
		var calls atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if i := int(calls.Add(1)) - 1; i < len(c.statuses) {
				w.WriteHeader(c.statuses[i])
			}
			fmt.Fprint(w, c.body)
		}))
		p, err := NewProvider(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		hits, err := p.search(t.Context(), "tents")
		server.Close()
		got := fmt.Sprint(len(hits), " hits")
		if r, ok := machine.IsRefusal(err); ok && r.Code == codeSearchFailed {
			got = r.Message + r.Fix
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%v %s: %s", c.statuses, c.body, got)
		}
	}
}
