package client

import (
	"net/http"
	"net/http/httptest"
	"testing"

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
