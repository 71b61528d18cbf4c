package door

import (
	"net"
	"net/http"

	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/token"
)

// metrics guards the numbers. What counts is where the door listens, not who
// calls: behind a proxy on this machine every caller comes from loopback, and a
// proxy that serves others must not pass /metrics on.
func (l *Listener) metrics(tokens token.Verifier) http.Handler {
	host, _, err := net.SplitHostPort(l.cfg.Addr)
	if err == nil && loopback(host) || l.cfg.PublicMetrics {
		return l.cfg.Metrics
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := tokens.Reader(r.Context(), r.Header.Get("Authorization")); err != nil {
			l.refuse(w, httpapi.BadToken(err))
			return
		}
		l.cfg.Metrics.ServeHTTP(w, r)
	})
}
