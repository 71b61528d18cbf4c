// Package signtest crafts signatures for tests.
package signtest

import (
	"bytes"
	"crypto/sha512"
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"filippo.io/edwards25519"

	"github.com/deliberd/deliberd/internal/base/sign"
)

// WithTorsion signs an action again, with a point of order two added to R. ZIP-215 accepts
// that signature, and crypto/ed25519 does not.
func WithTorsion(t testing.TB, action []byte, key sign.Key) []byte {
	t.Helper()
	a, err := sign.Decode(action)
	if err != nil {
		t.Fatal(err)
	}
	payload, _ := a.Payload() // it was decoded from JSON
	header, _, _ := strings.Cut(a.Sig, "..")
	message := []byte(header + "." + base64.RawURLEncoding.EncodeToString(payload))
	expanded := sha512.Sum512(key.Seed())
	secret, _ := new(edwards25519.Scalar).SetBytesWithClamping(expanded[:32])
	nonce := scalarOf(expanded[32:], message)
	orderTwo, _ := new(edwards25519.Point).SetBytes(slices.Concat([]byte{0xec}, bytes.Repeat([]byte{0xff}, 30), []byte{0x7f}))
	r := new(edwards25519.Point).Add(new(edwards25519.Point).ScalarBaseMult(nonce), orderTwo).Bytes()
	s := new(edwards25519.Scalar).MultiplyAdd(scalarOf(r, key.Public().Bytes(), message), secret, nonce)
	return bytes.Replace(action, []byte(a.Sig), []byte(header+".."+base64.RawURLEncoding.EncodeToString(append(r, s.Bytes()...))), 1)
}

func scalarOf(parts ...[]byte) *edwards25519.Scalar {
	sum := sha512.Sum512(slices.Concat(parts...))
	s, _ := new(edwards25519.Scalar).SetUniformBytes(sum[:]) // it has 64 bytes
	return s
}
