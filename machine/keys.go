package machine

import (
	"io"

	"github.com/deliberd/deliberd/internal/base/sign"
)

// PrivateKey is an Ed25519 private key. It signs actions, and encodes to JSON as a private JWK.
type PrivateKey = sign.Key

// PublicKey is an Ed25519 public key that has been validated. The zero value is no key.
type PublicKey = sign.PublicKey

// ExpandedKey is a [PublicKey] prepared for verifying many signatures.
type ExpandedKey = sign.ExpandedKey

// JWK is a key as a JSON Web Key (RFC 8037). Its Public method validates it.
type JWK = sign.JWK

// Unverified is a well-formed action whose signature has not been checked. Its Verify
// method returns a [Verified].
type Unverified = sign.Unverified

// SignatureClaim is an action and a key, for verification in a batch.
type SignatureClaim = sign.Claim

// NewPrivateKey generates a key; random is usually crypto/rand.Reader.
func NewPrivateKey(random io.Reader) (PrivateKey, error) { return sign.NewKey(random) }

// PrivateKeyFromSeed derives a key from a seed of 32 bytes.
func PrivateKeyFromSeed(seed []byte) (PrivateKey, error) { return sign.KeyFromSeed(seed) }

// ParsePrivateKey reads a private JWK, as a [PrivateKey] encodes itself.
func ParsePrivateKey(text []byte) (PrivateKey, error) { return sign.ParseKey(text) }

// NewPublicKey validates the 32 bytes of an Ed25519 public key.
func NewPublicKey(raw []byte) (PublicKey, error) { return sign.NewPublicKey(raw) }

// ParseJWK reads and validates a public JWK.
func ParseJWK(text []byte) (PublicKey, error) { return sign.ParseJWK(text) }

// ReadAction reads the JSON text of a signed action and checks its shape. The caller must
// not change text afterwards.
func ReadAction(text []byte) (Unverified, error) { return sign.Read(text) }
