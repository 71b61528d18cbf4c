package input

import "crypto/tls"

// KeyPair is [tls.LoadX509KeyPair] for PEM files in any encoding that [Decode] reads.
func KeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := Read(certFile, MaxValue)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := Read(keyFile, MaxValue)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert.Lines(), key.Lines())
}
