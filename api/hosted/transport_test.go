package hosted_test

import (
	"net/http"
	"net/netip"
	"testing"

	"github.com/deliberd/deliberd/api/hosted"
)

func TestEachTokenCallsFromANetworkOfItsOwn(t *testing.T) {
	networks := map[netip.Prefix]bool{}
	s, err := hosted.Open(hosted.Config{Dir: t.TempDir(), Door: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		network, _ := netip.MustParseAddrPort(r.RemoteAddr).Addr().Prefix(64)
		networks[network] = true
	})})
	must(t, err)
	for range 2 {
		issued, err := s.Issue(t.Context(), "guest", nil, 0)
		must(t, err)
		for range 2 {
			p, err := s.Unseal(t.Context(), issued.Token)
			must(t, err)
			res, err := p.HTTP().Get("http://localhost/")
			must(t, err)
			res.Body.Close()
		}
	}
	if len(networks) != 2 {
		t.Errorf("two tokens call from %v", networks)
	}
}
