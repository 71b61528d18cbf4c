package sign

import (
	"crypto/ed25519"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// plain is the one rule of principals' signatures: cofactorless, as
// crypto/ed25519 has it. This implementation gives the same answers, also on
// crafted signatures, in about half the time.
var plain = &voi.Options{Verify: voi.VerifyOptionsStdLib}

func verifyPlain(key, message, sig []byte) bool {
	return len(key) == ed25519.PublicKeySize && len(sig) == ed25519.SignatureSize && voi.VerifyWithOptions(key, message, sig, plain)
}

// ExpandedKey is a public key with its point decompressed and multiples of it
// computed, about 1.5 KB. It accepts the same signatures as the key, in less time.
type ExpandedKey struct {
	key   PublicKey
	point *voi.ExpandedPublicKey // nil: not expanded
}

// Expand prepares a key for checking many signatures.
func (k PublicKey) Expand() ExpandedKey {
	point, _ := voi.NewExpandedPublicKey(k.raw[:]) // nil if it is no point, which verifyPlain refuses
	return ExpandedKey{k, point}
}

func (k ExpandedKey) verify(message, sig []byte) bool {
	if k.point == nil {
		return verifyPlain(k.key.raw[:], message, sig)
	}
	return len(sig) == ed25519.SignatureSize && voi.VerifyExpandedWithOptions(k.point, message, sig, plain)
}
