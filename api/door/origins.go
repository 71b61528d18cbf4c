package door

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// crossOriginPaths are the routes that the console calls at other members. None of them
// trusts a request for where it comes from, as /metrics does on loopback.
var crossOriginPaths = []string{"/rpc", "/events", "/healthz", "/readyz", "/console/verifier.wasm.gz"}

// isRoomPath reports whether the pages of rooms call a route at other members. Starting a
// room is not among them, since it may trust a request for coming from loopback.
func isRoomPath(path string) bool {
	first, _, _ := strings.Cut(strings.TrimPrefix(path, "/v1/"), "/")
	return slices.Contains([]string{"feed", "log", "agent", "room", "invitations", "door", "coalition", "packs", "standing"}, first)
}

// Origins lists the origins, such as https://node1.example:7700, at which a browser may reach
// this listener, as far as its address, its certificate and [Config.Names] tell.
func (l *Listener) Origins() []string {
	host, port, _ := net.SplitHostPort(l.Addr().String()) // a TCP address has both
	ip, _ := netip.ParseAddr(host)
	scheme, hosts := "http", slices.Clone(l.cfg.Names)
	var out []string
	if pair := l.pair.Load(); pair != nil {
		scheme, hosts = "https", append(hosts, pair.Leaf.DNSNames...)
		for _, certified := range pair.Leaf.IPAddresses {
			hosts = append(hosts, certified.String())
		}
	} else {
		for _, name := range hosts { // behind a proxy that terminates TLS
			out = append(out, "https://"+strings.ToLower(name))
		}
		if ip.IsUnspecified() {
			host = "127.0.0.1"
		}
		if hosts = append(hosts, host); loopback(host) {
			hosts = append(hosts, "localhost")
		}
	}
	defaultPort := map[string]string{"http": ":80", "https": ":443"}[scheme]
	for _, name := range hosts {
		origin := strings.TrimSuffix(scheme+"://"+net.JoinHostPort(strings.ToLower(name), port), defaultPort)
		if !strings.Contains(name, "*") && !slices.Contains(out, origin) {
			out = append(out, origin)
		}
	}
	return out
}

func (l *Listener) allowsOrigin(origin, path string) bool {
	return l.cfg.MemberOrigins != nil && (slices.Contains(crossOriginPaths, path) || isRoomPath(path)) && slices.Contains(l.cfg.MemberOrigins(), origin)
}

// serveCORS serves a request from the console of another member. Cookies stay forbidden.
func serveCORS(w http.ResponseWriter, r *http.Request, next http.Handler) {
	h := w.Header()
	h.Set("Access-Control-Allow-Origin", r.Header.Get("Origin"))
	h.Add("Vary", "Origin")
	if r.Method != http.MethodOptions {
		next.ServeHTTP(w, r)
		return
	}
	h.Set("Access-Control-Allow-Methods", "GET, POST")
	h.Set("Access-Control-Allow-Headers", "Authorization, Content-Type, Idempotency-Key, Last-Event-ID")
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
}
