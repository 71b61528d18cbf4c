package hosted

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"golang.org/x/crypto/chacha20poly1305"
)

const (
	tokenPrefix  = "dlb_" // lets secret scanners recognize a token
	sealOverhead = chacha20poly1305.NonceSizeX + chacha20poly1305.Overhead
)

// IsToken reports whether a text has the form of this package's tokens.
func IsToken(text string) bool {
	return len(text) == len(tokenPrefix)+64 && text[:len(tokenPrefix)] == tokenPrefix
}

// IDOf is the public ID of a token, as in [Info].
func IDOf(token string) string { return idOf(token) }

func newToken() string { return tokenPrefix + hex.EncodeToString(random(32)) }

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // it never fails
	return b
}

// derive is 32 bytes that follow from a secret, for one purpose.
func derive(secret []byte, purpose string) []byte {
	key, err := hkdf.Key(sha256.New, secret, nil, "deliberd/hosted/v1/"+purpose, 32)
	if err != nil {
		panic(err) // only for lengths that SHA-256 cannot give
	}
	return key
}

func idOf(token string) string { return hex.EncodeToString(derive([]byte(token), "id")[:8]) }

// sealer encrypts under one token. A label binds a text to its place.
type sealer struct{ aead cipher.AEAD }

func sealerOf(token string) sealer {
	aead, err := chacha20poly1305.NewX(derive([]byte(token), "seal"))
	if err != nil {
		panic(err) // only for keys of another length
	}
	return sealer{aead}
}

func (s sealer) seal(label string, plain []byte) []byte {
	nonce := random(s.aead.NonceSize())
	return s.aead.Seal(nonce, nonce, plain, []byte(label))
}

func (s sealer) open(label string, sealed []byte) ([]byte, error) {
	if len(sealed) < sealOverhead {
		return nil, errors.New("the sealed text is cut short")
	}
	n := s.aead.NonceSize()
	return s.aead.Open(nil, sealed[:n], sealed[n:], []byte(label))
}
