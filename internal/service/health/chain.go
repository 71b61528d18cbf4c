package health

import (
	"crypto/tls"
	"crypto/x509"
	"time"

	"github.com/deliberd/deliberd/api"
)

// FirstToExpire is the certificate of a chain whose validity ends first.
func FirstToExpire(chain *tls.Certificate) *x509.Certificate {
	first := chain.Leaf
	for _, der := range chain.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil && c.NotAfter.Before(first.NotAfter) {
			first = c
		}
	}
	return first
}

// Chain is [Certificate] for all that a node serves; chain is nil without TLS. An intermediate certificate
// leaves the node ready, because clients may know another path to their authority.
func Chain(chain *tls.Certificate, now time.Time) []api.Problem {
	if chain == nil {
		return nil
	}
	worst := Certificate(chain.Leaf, now)
	if first := FirstToExpire(chain); len(worst) == 0 && first != chain.Leaf {
		worst = intermediate(first.Raw, now)
	}
	for _, der := range chain.Certificate[1:] {
		if problems := intermediate(der, now); Invalidity(problems) > Invalidity(worst) {
			worst = problems
		}
	}
	return worst
}

func intermediate(der []byte, now time.Time) []api.Problem {
	problems := []api.Problem{{Code: CodeCertificateInvalid, Message: "the TLS certificate cannot be parsed"}}
	if c, err := x509.ParseCertificate(der); err == nil {
		problems = Certificate(c, now)
	}
	for i := range problems {
		p := &problems[i]
		p.Message += ", because of an intermediate certificate"
		p.Fix, p.Unready = "replace or remove that one in tls_cert, and send the node SIGHUP", false
	}
	return problems
}

// Invalidity ranks a result of [Chain]: 0 if clients accept the chain now, 1 if some may reject it, and 2 if all do.
func Invalidity(problems []api.Problem) int {
	switch {
	case len(problems) == 0 || problems[0].Code != CodeCertificateInvalid:
		return 0
	case problems[0].Unready:
		return 2
	}
	return 1
}
