package door

import (
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

// Codes of requests that a browser was talked into.
const (
	CodeWrongHost     = "wrong_host"
	CodeForeignOrigin = "foreign_origin"
)

// ownNames refuses what does not come for this door by one of its names: an
// address, localhost, what the configuration and the certificate name. A page
// whose own name was made to lead here (DNS rebinding) gives itself away by the
// Host header, any other foreign page by Origin. The members' pages are not foreign.
func (l *Listener) ownNames(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if host := hostOf(r.Host); !l.isCalled(host) {
			l.refuse(w, machine.Refuse(CodeWrongHost, "call the node by its address, or add the name to http_names", "this node does not accept the host name %.100q", host))
			return
		}
		if origin := r.Header.Get("Origin"); origin != "" {
			if from, err := url.Parse(origin); err != nil || !strings.EqualFold(from.Host, r.Host) && origin != httpapi.BaseOf(r).Origin {
				if l.allowsOrigin(origin, r.URL.Path) {
					serveCORS(w, r, next)
					return
				}
				l.refuse(w, machine.Refuse(CodeForeignOrigin, "call the node from a program, or through a server of your own", "a page of %.100q may not call this node's HTTP API", origin))
				return
			}
		} else if isForeignSubresource(r) {
			l.refuse(w, machine.Refuse(CodeForeignOrigin, "call the node from a program, or through a server of your own", "a page of another site may not load from this node"))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// isForeignSubresource reports whether a browser sent a request without Origin for another
// origin's page, as it does for an image or a frame. Following a link is allowed.
func isForeignSubresource(r *http.Request) bool {
	site, dest := r.Header.Get("Sec-Fetch-Site"), r.Header.Get("Sec-Fetch-Dest")
	followsLink := r.Header.Get("Sec-Fetch-Mode") == "navigate" && (dest == "" || dest == "document")
	return (site == "cross-site" || site == "same-site") && !followsLink
}

// hostOf is a Host header without its port.
func hostOf(header string) string {
	if host, _, err := net.SplitHostPort(header); err == nil {
		return host
	}
	return strings.Trim(header, "[]")
}

func (l *Listener) isCalled(name string) bool {
	if _, err := netip.ParseAddr(name); err == nil || strings.EqualFold(name, "localhost") {
		return true
	}
	if slices.ContainsFunc(l.cfg.Names, func(own string) bool { return strings.EqualFold(own, name) }) {
		return true
	}
	if u, err := url.Parse(l.cfg.PublicURL); err == nil && name != "" && strings.EqualFold(u.Hostname(), name) {
		return true
	}
	pair := l.pair.Load()
	return pair != nil && pair.Leaf.VerifyHostname(name) == nil
}
