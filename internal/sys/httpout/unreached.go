package httpout

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// Pings makes a transport drop an HTTP/2 connection that has been silent for 25 s.
// Otherwise every retry would use the same dead connection.
func Pings() *http.HTTP2Config {
	return &http.HTTP2Config{SendPingTimeout: 15 * time.Second, PingTimeout: 10 * time.Second, MaxReadFrameSize: 16 << 10}
}

// Unreached explains why a request to a node has failed, as the rest of a sentence about that node.
// The advice is usual, unless the node's certificate is at fault.
func Unreached(err error, usual string) (what, advice string) {
	failed, ok := errors.AsType[*tls.CertificateVerificationError](err)
	if !ok {
		for errors.Unwrap(err) != nil { // the outer layers repeat the URL
			err = errors.Unwrap(err)
		}
		return fmt.Sprintf("cannot be reached: %v", err), usual
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		const renew = "ask the node's operator to renew the certificate, or correct this machine's clock"
		if time.Now().Before(invalid.Cert.NotBefore) {
			return "has a certificate that is not valid before " + invalid.Cert.NotBefore.Format(time.RFC3339), renew
		}
		return "has a certificate that expired at " + invalid.Cert.NotAfter.Format(time.RFC3339), renew
	}
	if _, ok := errors.AsType[x509.HostnameError](err); ok {
		return fmt.Sprintf("has a certificate for another name: %v", failed.Err),
			"use a name that the certificate lists, or ask the node's operator to add this one"
	}
	return fmt.Sprintf("has a certificate that is not trusted: %v", failed.Err),
		"get the certificate of the node's authority from its operator, and trust it with --cacert FILE"
}
