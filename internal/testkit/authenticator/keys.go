package authenticator

// The keys of the three algorithms, each derived from a name.

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/sha256"
	"math/big"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/machine"
)

func seed(name string) []byte { return digest([]byte("passkey " + name)) }

func digest(message []byte) []byte {
	sum := sha256.Sum256(message)
	return sum[:]
}

// holding does not check the key, so that tests can have bad ones.
func holding(key string, sign func([]byte) []byte) *Authenticator {
	jwk, _ := passkey.ParseKey(key)
	return &Authenticator{machine.Passkey{KID: passkey.KID(jwk), JWK: jwk, RPID: RPID, Origins: []string{Origin}}, sign}
}

// New makes the ES256 passkey with a name.
func New(name string) *Authenticator {
	key := must(ecdsa.ParseRawPrivateKey(elliptic.P256(), seed(name)))
	return holding("p256:"+encode(must(key.PublicKey.Bytes())), func(message []byte) []byte {
		return must(key.Sign(nil, digest(message), crypto.SHA256)) // RFC 6979
	})
}

// NewEdDSA makes the EdDSA passkey with a name.
func NewEdDSA(name string) *Authenticator {
	key := ed25519.NewKeyFromSeed(seed(name))
	return holding("eddsa:"+encode(key[ed25519.SeedSize:]), func(message []byte) []byte { return ed25519.Sign(key, message) })
}

// NewRSA makes the RS256 passkey with a name, a multiple of 64 bits and an odd exponent. Package rsa can neither derive
// a key nor choose its exponent. The modulus has many small primes, which are quick to find.
func NewRSA(name string, bits int, exponent int64) *Authenticator {
	one, e, n, totient := big.NewInt(1), big.NewInt(exponent), big.NewInt(1), big.NewInt(1)
	for p := new(big.Int).SetBytes(append([]byte{0xff}, seed(name)[:7]...)); n.BitLen() < bits; p.Add(p, one) {
		order := new(big.Int).Sub(p, one)
		if p.ProbablyPrime(0) && new(big.Int).ModInverse(e, order) != nil {
			n.Mul(n, p)
			totient.Mul(totient, order)
		}
	}
	d := new(big.Int).ModInverse(e, totient)
	return holding("rsa:"+encode(n.Bytes())+"."+encode(e.Bytes()), func(message []byte) []byte {
		const sha256Info = "\x30\x31\x30\x0d\x06\x09\x60\x86\x48\x01\x65\x03\x04\x02\x01\x05\x00\x04\x20" // RFC 8017 §9.2
		end := slices.Concat([]byte{0}, []byte(sha256Info), digest(message))
		padded := slices.Concat([]byte{0, 1}, bytes.Repeat([]byte{0xff}, bits/8-2-len(end)), end)
		return new(big.Int).Exp(new(big.Int).SetBytes(padded), d, n).FillBytes(padded)
	})
}
