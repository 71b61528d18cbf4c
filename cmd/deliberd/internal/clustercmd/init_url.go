package clustercmd

import (
	"crypto/x509"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/input"
)

// ownURL is where commands on this machine reach its node. The listen address will not always do:
// it may stand for all interfaces, and with TLS the host must be one that the certificate names.
func (a *app) ownURL() (string, error) {
	host, port, err := net.SplitHostPort(a.Cfg.HTTP)
	if err != nil {
		return "", err
	}
	everywhere := host == "" || net.ParseIP(host).IsUnspecified()
	if everywhere {
		host = "127.0.0.1"
	}
	if a.Cfg.TLSCert == "" {
		return "http://" + net.JoinHostPort(host, port), nil
	}
	pair, err := input.KeyPair(a.Cfg.TLSCert, a.Cfg.TLSKey)
	if err != nil {
		return "", err
	}
	names := a.hostNames(pair.Leaf)
	switch {
	case everywhere:
	case host == "localhost" || net.ParseIP(host).IsLoopback():
		names = slices.Insert(names, 0, host, "localhost")
	default:
		names = slices.Insert(names, 0, host)
	}
	for _, name := range names {
		if !strings.Contains(name, "*") && pair.Leaf.VerifyHostname(name) == nil {
			return "https://" + net.JoinHostPort(name, port), nil
		}
	}
	a.Warn("the certificate names no single host: set node in " + a.ConfigPath() + " to a name that it covers")
	return "https://" + net.JoinHostPort(host, port), nil
}

// hostNames are what this machine may be called, the most likely first. A certificate may name other machines too.
func (a *app) hostNames(leaf *x509.Certificate) []string {
	names := slices.Clone(a.Cfg.HTTPNames)
	if public, err := url.Parse(a.Cfg.PublicURL); err == nil {
		names = append(names, public.Hostname())
	}
	if own, err := os.Hostname(); err == nil {
		names = append(names, own)
	}
	names = append(names, leaf.DNSNames...)
	for _, ip := range leaf.IPAddresses {
		names = append(names, ip.String())
	}
	return names
}
