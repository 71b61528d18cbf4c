package hosting

import (
	"crypto/ecdh"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"io"

	"filippo.io/edwards25519"
	"golang.org/x/crypto/nacl/box"

	"github.com/deliberd/deliberd/internal/base/sign"
)

// A host key's seed is sealed to a voter's identity key: an anonymous box of
// libsodium ("sealed box") for the X25519 key that belongs to the Ed25519 key.

// seal closes a seed for the node with this peer id.
func seal(seed []byte, node string, random io.Reader) (string, error) {
	identity, err := sign.ParsePeerID(node)
	if err != nil {
		return "", err
	}
	point, err := new(edwards25519.Point).SetBytes(identity.Bytes())
	if err != nil {
		return "", fmt.Errorf("peer id %s: %w", node, err)
	}
	out, err := box.SealAnonymous(nil, seed, (*[32]byte)(point.BytesMontgomery()), random)
	return base64.RawURLEncoding.EncodeToString(out), err
}

// open is the seed in a box that was sealed to the holder of an identity.
func open(text string, identity sign.Key) ([]byte, error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return nil, err
	}
	sum := sha512.Sum512(identity.Seed())
	private := [32]byte(sum[:32])
	key, err := ecdh.X25519().NewPrivateKey(private[:])
	if err != nil {
		return nil, err
	}
	public := [32]byte(key.PublicKey().Bytes())
	seed, ok := box.OpenAnonymous(nil, raw, &public, &private)
	if !ok {
		return nil, fmt.Errorf("the box is not for this node")
	}
	return seed, nil
}
