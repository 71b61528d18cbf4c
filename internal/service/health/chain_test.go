package health

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"
)

func TestAnIntermediateCertificateIsReportedAndLeavesTheNodeReady(t *testing.T) {
	now, key := time.Now(), ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	validFor := func(days int) *x509.Certificate {
		return &x509.Certificate{NotBefore: now.AddDate(-1, 0, 0), NotAfter: now.AddDate(0, 0, days)}
	}
	for days, want := range map[int]string{-1: CodeCertificateInvalid, 1: CodeCertificateExpiring, 30: ""} {
		der, err := x509.CreateCertificate(rand.Reader, validFor(days), validFor(days), key.Public(), key)
		if err != nil {
			t.Fatal(err)
		}
		got := Chain(&tls.Certificate{Leaf: validFor(90), Certificate: [][]byte{nil, der}}, now)
		if (len(got) == 0) != (want == "") || len(got) > 0 && (got[0].Code != want || got[0].Unready) {
			t.Errorf("with %d days left: %+v, want %q", days, got, want)
		}
	}
}
