// Package outbound calls addresses that others choose: members' agents, webhooks.
// Whoever names an address must not reach with it what only the node can reach, so
// each connection is judged by where it goes, after the name has been looked up.
package outbound

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/internal/sys/httpout"
)

// ErrPrivate is why an address is not called: it is in a network that the operator
// keeps for himself.
var ErrPrivate = httpout.ErrPrivate

// Policy says which addresses may be called besides public ones.
type Policy struct {
	Private  bool           // all of them
	Networks []netip.Prefix // those in these networks
	// Secure asks for https wherever the operator has not allowed the address.
	Secure bool
}

func (p Policy) allows(a netip.Addr, plain bool) bool {
	a = a.Unmap().WithZone("")
	return p.Private || slices.ContainsFunc(p.Networks, func(n netip.Prefix) bool { return n.Contains(a) }) || !(plain && p.Secure) && public(a)
}

// CheckURL errs for a URL that cannot be called, as far as its text shows: what a name
// leads to is judged with each connection.
func (p Policy) CheckURL(text string) error {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil {
		return errors.New("it is not an http or https URL with a host and without a user")
	}
	host, plain := u.Hostname(), u.Scheme == "http"
	if strings.EqualFold(host, "localhost") {
		host = "127.0.0.1"
	}
	addr, err := netip.ParseAddr(host)
	switch literal := err == nil; {
	case literal && !p.allows(addr, false):
		return ErrPrivate
	case literal && !p.allows(addr, plain), plain && p.Secure && !p.Private && len(p.Networks) == 0:
		return errors.New("a public address needs https")
	}
	return nil
}

// Client makes a client for what a policy allows. There are no proxies and no
// redirects. Each request needs a context with an end.
func Client(p Policy) *http.Client {
	return &http.Client{
		Transport:     transports{plain: p.transport(true), secure: p.transport(false)},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// transports keep connections without TLS apart: other addresses may be allowed there.
type transports struct{ plain, secure *http.Transport }

// RoundTrip implements http.RoundTripper.
func (t transports) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme == "https" {
		return t.secure.RoundTrip(r)
	}
	return t.plain.RoundTrip(r)
}

// CloseIdleConnections is called by http.Client.
func (t transports) CloseIdleConnections() {
	t.plain.CloseIdleConnections()
	t.secure.CloseIdleConnections()
}

func (p Policy) transport(plain bool) *http.Transport {
	dialer := &net.Dialer{Timeout: 5 * time.Second, ControlContext: func(_ context.Context, _, address string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(address)
		if err == nil && !p.allows(to.Addr(), plain) {
			err = ErrPrivate
		}
		return err
	}}
	return &http.Transport{
		DialContext: dialer.DialContext, ForceAttemptHTTP2: true, HTTP2: httpout.Pings(), TLSHandshakeTimeout: 5 * time.Second,
		MaxIdleConns: 256, MaxIdleConnsPerHost: 1, IdleConnTimeout: 30 * time.Second, MaxResponseHeaderBytes: 64 << 10,
	}
}

// notPublic are networks that lead to no public address, or hide another one (IANA
// special-purpose registries), and the address at which a cloud's machines find
// their own secrets.
var notPublic = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("192.0.0.0/24"),
	netip.MustParsePrefix("192.0.2.0/24"), netip.MustParsePrefix("192.88.99.0/24"), netip.MustParsePrefix("198.18.0.0/15"), netip.MustParsePrefix("198.51.100.0/24"),
	netip.MustParsePrefix("203.0.113.0/24"), netip.MustParsePrefix("240.0.0.0/4"), netip.MustParsePrefix("168.63.129.16/32"),
	netip.MustParsePrefix("2001::/23"), netip.MustParsePrefix("2001:db8::/32"), netip.MustParsePrefix("2002::/16"), netip.MustParsePrefix("3fff::/20"),
}

// allocated is all of IPv6 that leads to public addresses: others hide an IPv4
// address, as 64:ff9b::/96 does, or lead nowhere.
var allocated = netip.MustParsePrefix("2000::/3")

func public(a netip.Addr) bool {
	return a.IsGlobalUnicast() && !a.IsPrivate() && (a.Is4() || allocated.Contains(a)) &&
		!slices.ContainsFunc(notPublic, func(p netip.Prefix) bool { return p.Contains(a) })
}

// Pause is how long to leave a receiver alone after so many failures in a row: first,
// doubled each time, at most so many times, and between half and one and a half of that
// by chance, so that many who failed together do not come back together.
func Pause(first time.Duration, failures, doublings int) time.Duration {
	return httpout.Backoff(first, failures, doublings)
}
