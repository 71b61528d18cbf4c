package door

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"
)

func TestAReloadRefusesOnlyADefectThatIsNew(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	chain := func(name string, leafDays, intermediateDays int) *tls.Certificate {
		validFor := func(days int) *x509.Certificate {
			end := time.Now().AddDate(0, 0, days)
			return &x509.Certificate{DNSNames: []string{name}, NotBefore: end.AddDate(-1, 0, 0), NotAfter: end}
		}
		der, err := x509.CreateCertificate(rand.Reader, validFor(intermediateDays), validFor(intermediateDays), key.Public(), key)
		if err != nil {
			t.Fatal(err)
		}
		return &tls.Certificate{Leaf: validFor(leafDays), Certificate: [][]byte{nil, der}}
	}
	const public, other = "node.example", "other.example"
	l, sound := &Listener{cfg: Config{PublicURL: "https://" + public + ":7700"}}, chain(public, 90, 90)
	for name, c := range map[string]struct {
		served, renewed *tls.Certificate
		refused         bool
	}{
		"soon to expire":                   {sound, chain(public, 1, 90), false},
		"an expired intermediate":          {sound, chain(public, 90, -1), true},
		"the same behind an expiring leaf": {sound, chain(public, 1, -1), true},
		"the same as before":               {chain(public, 1, -1), chain(public, 90, -1), false},
		"the leaf has expired too":         {chain(public, 90, -1), chain(public, -1, -1), true},
		"an intermediate of next year":     {sound, chain(public, 90, 700), true},
		"a damaged intermediate":           {sound, &tls.Certificate{Leaf: sound.Leaf, Certificate: [][]byte{nil, {1}}}, true},
		"another name":                     {sound, chain(other, 90, 90), true},
		"a proxy has the public name":      {chain(other, 1, 90), chain(other, 90, 90), false},
	} {
		if err := l.checkRenewal(c.served, c.renewed); (err != nil) != c.refused {
			t.Errorf("%s: %v", name, err)
		}
	}
}
