package doctor

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/sys/input"
)

func (e *exam) checkCertificate() []Finding {
	if e.Node.TLSCert == "" {
		return []Finding{e.withoutTLS()}
	}
	pair, err := input.KeyPair(e.Node.TLSCert, e.Node.TLSKey)
	if err != nil {
		return []Finding{found(Problem, "set tls_cert to a PEM certificate and tls_key to its PEM key, readable by the node's user", "the certificate cannot be used: %v", err)}
	}
	out := []Finding{judgeValidity(&pair, e.now)}
	if err := e.verifyChain(pair); err != nil && out[0].Level != Problem {
		out = append(out, found(Warning, "append the intermediate certificates to tls_cert, or give clients the authority's certificate with cacert", "clients on this machine do not trust it: %v", err))
	}
	if hosts := e.httpsHosts(); len(hosts) > 0 && !slices.ContainsFunc(hosts, func(host string) bool { return pair.Leaf.VerifyHostname(host) == nil }) {
		out = append(out, found(Warning, "set node to a name in the certificate, or get a certificate for the name that clients use", "it is not valid for %s", strings.Join(hosts, " or ")))
	}
	if e.served != nil && !bytes.Equal(e.served, pair.Leaf.Raw) {
		out = append(out, found(Warning, "send the node SIGHUP, as `systemctl reload deliberd` does", "the node still serves another certificate than %s", e.Node.TLSCert))
	}
	return out
}

func (e *exam) withoutTLS() Finding {
	host, _, err := net.SplitHostPort(e.Node.HTTP)
	switch {
	case err != nil || isLoopback(host):
		return found(Skipped, "", "none is needed: the HTTP API listens only on this machine; a proxy's certificate is not checked")
	case e.Node.InsecureHTTP:
		return found(Warning, "set tls_cert and tls_key, unless a proxy terminates TLS and the network between is private", "the HTTP API at %s has no TLS, so tokens travel in the clear", e.Node.HTTP)
	}
	return found(Problem, "set tls_cert and tls_key, or set http to a loopback address", "the node refuses to serve %s without TLS", e.Node.HTTP)
}

func judgeValidity(chain *tls.Certificate, now time.Time) Finding {
	problems := health.Chain(chain, now)
	if len(problems) == 0 {
		return found(OK, "", "valid until %s", health.FirstToExpire(chain).NotAfter.UTC().Format(time.RFC3339))
	}
	level := Warning
	if problems[0].Code == health.CodeCertificateInvalid {
		level = Problem
	}
	return found(level, problems[0].Fix, "%s", problems[0].Message)
}

func (e *exam) verifyChain(pair tls.Certificate) error {
	roots, _, err := input.Authorities(e.CACert)
	if err != nil {
		return err
	}
	intermediates := x509.NewCertPool()
	for _, der := range pair.Certificate[1:] {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return err
		}
		intermediates.AddCert(c)
	}
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates, CurrentTime: e.now})
	return err
}

// httpsHosts are the host names that clients are configured to use with TLS.
func (e *exam) httpsHosts() (hosts []string) {
	for _, text := range append([]string{e.Node.PublicURL}, e.URLs...) {
		if u, err := url.Parse(text); err == nil && u.Scheme == "https" && !slices.Contains(hosts, u.Hostname()) {
			hosts = append(hosts, u.Hostname())
		}
	}
	return hosts
}
