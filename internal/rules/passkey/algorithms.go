package passkey

// A key's type decides its algorithm: ES256, EdDSA or RS256. Each key has one spelling, and so one kid.

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// The uncompressed form of a point (SEC 1, §2.3.3) is this tag, and then both coordinates.
const (
	uncompressed = 4
	coordinate   = 32
)

// RFC 8812 sets the least size of an RSA key. The other bounds limit the work.
const (
	minModulusBits  = 2048
	maxModulusBits  = 4096
	maxExponentBits = 31
)

var (
	errP256    = errors.New("the key is not a point of P-256")
	errEd25519 = errors.New("the key is not an Ed25519 public key")
	errRSA     = fmt.Errorf("the key is not an RSA key of %d to %d bits, with an odd exponent of 2 to %d bits",
		minModulusBits, maxModulusBits, maxExponentBits)
)

// Work is the cost of checking one assertion, in microseconds, for [machine.Work]. For RSA it is that of the
// costliest key.
func Work(jwk machine.PasskeyJWK) int {
	if jwk.Kty == "RSA" {
		return 2500
	}
	return 200
}

// FormatKey writes a valid key as the second word of its line in a keys file.
func FormatKey(jwk machine.PasskeyJWK) string {
	switch jwk.Kty {
	case "OKP":
		return "eddsa:" + jwk.X
	case "RSA":
		return "rsa:" + jwk.N + "." + jwk.E
	}
	return "p256:" + encode(point(jwk))
}

// ParseKey undoes [FormatKey]. known is false for a word with another prefix. [New] checks the key.
func ParseKey(word string) (jwk machine.PasskeyJWK, known bool) {
	sort, text, _ := strings.Cut(word, ":")
	switch sort {
	case "eddsa":
		return machine.PasskeyJWK{Kty: "OKP", Crv: "Ed25519", X: text}, true
	case "rsa":
		n, e, _ := strings.Cut(text, ".")
		return machine.PasskeyJWK{Kty: "RSA", N: n, E: e}, true
	case "p256":
		jwk = machine.PasskeyJWK{Kty: "EC", Crv: "P-256"}
		raw, _ := decode(text) // a failure leaves it too short
		if len(raw) == 1+2*coordinate && raw[0] == uncompressed {
			jwk.X, jwk.Y = encode(raw[1:1+coordinate]), encode(raw[1+coordinate:])
		}
		return jwk, true
	}
	return jwk, false
}

// A verifier reports whether its key has signed a message.
type verifier func(message, signature []byte) bool

func verifierOf(jwk machine.PasskeyJWK) (verifier, error) {
	again, _ := ParseKey(FormatKey(jwk))
	exact := again == jwk // it has no field of another type of key
	build, problem := es256, errP256
	switch jwk.Kty {
	case "OKP":
		build, problem = edDSA, errEd25519
	case "RSA":
		build, problem = rs256, errRSA
	}
	verify, valid := build(jwk)
	if !exact || !valid {
		return nil, problem
	}
	return verify, nil
}

func point(jwk machine.PasskeyJWK) []byte {
	x, _ := decode(jwk.X) // a failure leaves it too short
	y, _ := decode(jwk.Y)
	return slices.Concat([]byte{uncompressed}, x, y)
}

func es256(jwk machine.PasskeyJWK) (_ verifier, valid bool) {
	key, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), point(jwk))
	return func(message, signature []byte) bool {
		digest := sha256.Sum256(message)
		return ecdsa.VerifyASN1(key, digest[:], signature)
	}, err == nil
}

// edDSA follows ZIP 215, or an approver could sign so that nodes accept an approval which some verifiers refuse.
func edDSA(jwk machine.PasskeyJWK) (_ verifier, valid bool) {
	key, err := sign.ParseX(jwk.X)
	return func(message, signature []byte) bool {
		return sign.VerifyZIP215(key.Bytes(), message, signature)
	}, err == nil
}

func rs256(jwk machine.PasskeyJWK) (_ verifier, valid bool) {
	n, validN := oddNumber(jwk.N, minModulusBits, maxModulusBits)
	e, validE := oddNumber(jwk.E, 2, maxExponentBits)
	return func(message, signature []byte) bool {
		digest := sha256.Sum256(message)
		return rsa.VerifyPKCS1v15(&rsa.PublicKey{N: n, E: int(e.Int64())}, crypto.SHA256, digest[:], signature) == nil
	}, validN && validE
}

// oddNumber reads a number that has no leading zeros.
func oddNumber(text string, minBits, maxBits int) (_ *big.Int, valid bool) {
	raw, _ := decode(text) // a failure leaves it too short
	n := new(big.Int).SetBytes(raw)
	return n, n.BitLen() >= minBits && n.BitLen() <= maxBits && n.Bit(0) == 1 && raw[0] != 0
}
