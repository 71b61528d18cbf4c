package coalition

import (
	"encoding/base64"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
)

// PublicKey is an Ed25519 key as it was pinned for a participant or the host:
// under a kid, which is free text. Many participants may share a kid, so keys
// are looked up by participant. The zero value verifies nothing.
type PublicKey struct {
	key sign.PublicKey
	kid string
}

// Public is the key of a JWK. It errs with bad_signature on what the schema lets
// through and yet is no key: an x with unused bits set, which would be a second
// spelling of a key, and points of small order, under which any text verifies.
func (k OwnerKey) Public() (PublicKey, error) {
	raw, err := k.raw()
	if err != nil {
		return PublicKey{}, err
	}
	key, err := sign.NewPublicKey(raw[:])
	if err != nil {
		return PublicKey{}, refuse(BadSignature, "%v", err)
	}
	return PublicKey{key, k.KID}, nil
}

// Stored is [OwnerKey.Public] of a key that was checked when it was stored with
// its thumbprint. It costs no arithmetic.
func (k OwnerKey) Stored(thumbprint string) (PublicKey, error) {
	if _, err := k.raw(); err != nil {
		return PublicKey{}, err
	}
	key, err := sign.StoredKey(k.X, thumbprint)
	if err != nil {
		return PublicKey{}, refuse(BadSignature, "%v", err)
	}
	return PublicKey{key, k.KID}, nil
}

func (k OwnerKey) raw() (raw [32]byte, err error) {
	if n := utf8.RuneCountInString(k.KID); k.KTY != "OKP" || k.CRV != "Ed25519" || n < 1 || n > 128 {
		return raw, refuse(SchemaInvalid, "a key has kty OKP, crv Ed25519 and a kid of 1 to 128 characters")
	}
	if raw, err = sign.RawX(k.X); err != nil {
		return raw, refuse(BadSignature, "%v", err)
	}
	return raw, nil
}

// KID is the name that signatures by the key bear.
func (k PublicKey) KID() string { return k.kid }

// Thumbprint is the key's RFC 7638 thumbprint: equal exactly for equal keys,
// whatever their kid.
func (k PublicKey) Thumbprint() string { return k.key.KID() }

// JWK is the key with its kid.
func (k PublicKey) JWK() OwnerKey {
	return OwnerKey{KTY: "OKP", CRV: "Ed25519", X: base64.RawURLEncoding.EncodeToString(k.key.Bytes()), KID: k.kid}
}

// verify checks a detached JWS over canonical JSON.
func (k PublicKey) verify(text []byte, jws string) error {
	if err := k.key.VerifyDetachedAs(k.kid, sign.TypJOSE, text, jws); err != nil {
		return refuse(BadSignature, "%v", err)
	}
	return nil
}

// Verify checks the sender's signature under the key pinned for it.
func (m Message) Verify(key PublicKey) error { return key.verify(m.SigningText(), m.Sig) }

// Key is a private key: an agent's, an owner's or the host's.
type Key struct {
	key sign.Key
	kid string
}

// NewKey makes the key of a 32-byte seed (RFC 8032), known to others by kid: 1
// to 128 characters.
func NewKey(seed []byte, kid string) (Key, error) {
	key, err := sign.KeyFromSeed(seed)
	if err != nil {
		return Key{}, err
	}
	k := Key{key, kid}
	_, err = k.Public().JWK().Public()
	return k, err
}

// Public is the key's public half.
func (k Key) Public() PublicKey { return PublicKey{k.key.Public(), k.kid} }

// SignText is the detached JWS of a text that this package has no type for, such
// as an agent card.
func (k Key) SignText(text []byte) (string, error) { return k.sign(text) }

func (k Key) sign(text []byte) (string, error) { return k.key.DetachedAs(k.kid, sign.TypJOSE, text) }

// Sign makes a message of an envelope and a payload of this package, such as an
// [Offer]. It fills in the version, the type, the payload and the signature, and
// errs with schema_invalid where the result does not fit the schemas.
func (k Key) Sign(e Envelope, body any) (Message, error) {
	var ok bool
	if e.Type, ok = typeOf(body); !ok {
		return Message{}, refuse(SchemaInvalid, "%T is no payload", body)
	}
	var err error
	if e.Payload, err = canon.Marshal(body); err != nil {
		return Message{}, refuse(SchemaInvalid, "%v", err)
	}
	e.ExtVersion = Version
	e.Sig, e.Seq, e.TS, e.PrevHash = "", 0, "", ""
	text, err := canon.Marshal(e)
	if err != nil {
		return Message{}, refuse(SchemaInvalid, "%v", err)
	}
	if e.Sig, err = k.sign(without(text, "sig")); err != nil {
		return Message{}, err
	}
	return Submission{text: with(text, member{"sig", canon.AppendText(nil, e.Sig)})}.Check()
}
