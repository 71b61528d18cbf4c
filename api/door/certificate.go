package door

import (
	"crypto/tls"
	"net/url"
	"time"

	nodehealth "github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
)

// Reload reads the certificate and its key again, for connections from now on. It refuses with bad_tls,
// also if clients would reject the new certificate and accept the old one, which then stays in use.
func (l *Listener) Reload() error {
	pair, err := l.cfg.certificate()
	if err != nil || pair == nil {
		return err
	}
	if err := l.checkRenewal(l.pair.Load(), pair); err != nil {
		return err
	}
	l.pair.Store(pair)
	return nil
}

// checkRenewal refuses a chain that has a defect which the served one does not have.
func (l *Listener) checkRenewal(served, renewed *tls.Certificate) error {
	before, after := nodehealth.Chain(served, time.Now()), nodehealth.Chain(renewed, time.Now())
	if nodehealth.Invalidity(after) > nodehealth.Invalidity(before) {
		return machine.Refuse(CodeBadTLS, "install a chain whose certificates are all valid now, and reload again",
			"the new files are not used: %s", after[0].Message)
	}
	public, err := url.Parse(l.cfg.PublicURL)
	if err == nil && served.Leaf.VerifyHostname(public.Hostname()) == nil && renewed.Leaf.VerifyHostname(public.Hostname()) != nil {
		return machine.Refuse(CodeBadTLS, "install a certificate for that name, or restart the node to use this one",
			"the new certificate is not valid for %s, the host of public_url", public.Hostname())
	}
	return nil
}

// Certificate is the chain that new connections get, which must not be modified; nil without TLS.
func (l *Listener) Certificate() *tls.Certificate { return l.pair.Load() }
