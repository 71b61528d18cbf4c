package card

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Most keys and signatures that a card may have.
const (
	maxKeys       = 8
	maxSignatures = 8
)

// Card is an agent card that has been read, not verified.
type Card struct {
	keys       []Key
	endpoint   string
	signatures []signature
	signed     [][]byte // what a signature may be over
}

// Key is a key that signs cards and envelopes.
type Key struct {
	coalition.PublicKey
	NotAfter time.Time // zero: it does not expire
	Revoked  bool      // a card does not say so: whoever verifies it does
}

type signature struct{ protected, signature string }

// Parse reads a card. It refuses with card_malformed what is no A2A 1.0 card, or
// does not declare Coalition Protocol with keys that can be used.
func Parse(raw []byte) (*Card, error) {
	all, err := decode(raw)
	if err != nil {
		return nil, err
	}
	full, err := present("the card", all, agentCard)
	if err != nil {
		return nil, err
	}
	c := &Card{}
	if c.signed, err = signedTexts(full); err != nil {
		return nil, err
	}
	for _, s := range list(all, "signatures") {
		c.signatures = append(c.signatures, signature{str(s, "protected"), str(s, "signature")})
	}
	if len(c.signatures) > maxSignatures {
		return nil, malformed("the card has %d signatures; at most %d are accepted", len(c.signatures), maxSignatures)
	}
	// From here on only what is signed is looked at.
	for _, i := range list(full, "supportedInterfaces") {
		if c.endpoint == "" && str(i, "protocolBinding") == "JSONRPC" && str(i, "protocolVersion") == "1.0" {
			c.endpoint = str(i, "url")
		}
	}
	for _, e := range list(full["capabilities"], "extensions") {
		if str(e, "uri") == Extension {
			c.keys, err = readKeys(list(get(e, "params"), "keys"))
			return c, err
		}
	}
	return nil, malformed("the card does not declare the extension %s", Extension)
}

func decode(raw []byte) (map[string]tree, error) {
	if len(raw) > MaxBytes {
		return nil, malformed("the card has %d bytes; at most %d are accepted", len(raw), MaxBytes)
	}
	if err := canon.Check(raw); err != nil {
		return nil, malformed("the card is not plain JSON: %s", canon.Detail(err))
	}
	var all map[string]tree
	if err := json.Unmarshal(raw, &all); err != nil || all == nil {
		return nil, malformed("the card is not an object")
	}
	return all, nil
}

// get, str and list read a member of an object; nothing where it is not of the
// type. encoding/json would match names in another case, too.
func get(t tree, name string) tree {
	m, _ := t.(map[string]tree)
	return m[name]
}

func str(t tree, name string) string {
	s, _ := get(t, name).(string)
	return s
}

func list(t tree, name string) []tree {
	l, _ := get(t, name).([]tree)
	return l
}

func readKeys(keys []tree) ([]Key, error) {
	if len(keys) == 0 || len(keys) > maxKeys {
		return nil, malformed("the extension's parameters must hold 1 to %d keys", maxKeys)
	}
	var out []Key
	for _, k := range keys {
		key, err := readKey(k)
		if err != nil {
			return nil, err
		}
		if _, twice := find(out, key.KID()); twice {
			return nil, malformed("two keys of the card are called %.64q", key.KID())
		}
		out = append(out, key)
	}
	return out, nil
}

func readKey(k tree) (Key, error) {
	public, err := coalition.OwnerKey{KTY: str(k, "kty"), CRV: str(k, "crv"), X: str(k, "x"), KID: str(k, "kid")}.Public()
	if err != nil {
		return Key{}, malformed("a key of the card cannot be used: %v", err)
	}
	key := Key{PublicKey: public}
	if end := get(k, "not_after"); end != nil {
		text, _ := end.(string)
		if key.NotAfter, err = coalition.ParseTime(text); err != nil {
			return Key{}, malformed("not_after of the card's key %q is no RFC 3339 time", key.KID())
		}
	}
	return key, nil
}

func find(keys []Key, kid string) (Key, bool) {
	for _, k := range keys {
		if k.KID() == kid {
			return k, true
		}
	}
	return Key{}, false
}

// Keys are the keys that the card names for itself. They count for something
// once one of them has signed it.
func (c *Card) Keys() []Key { return append([]Key(nil), c.keys...) }

// Endpoint is where the agent takes messages over JSON-RPC 1.0; empty when it
// has no such interface.
func (c *Card) Endpoint() string { return c.endpoint }

// Verify finds the signature of one of the given keys and returns that key: the
// card's own keys where an agent is met for the first time, afterwards the one
// pinned then. It refuses with card_unsigned, card_key_unknown,
// card_key_revoked, card_key_expired or card_bad_signature.
func (c *Card) Verify(keys []Key, at time.Time) (Key, error) {
	if len(c.signatures) == 0 {
		return Key{}, machine.Refuse(CodeUnsigned, "sign the card with the key in its extension", "the card is not signed")
	}
	var first error
	for _, s := range c.signatures {
		key, err := s.key(keys, at)
		if err == nil && c.isSigned(s, key) {
			return key, nil
		}
		if err == nil {
			err = machine.Refuse(CodeBadSignature, "sign the card again after changing it", "the card's signature by key %q does not verify", key.KID())
		}
		if first == nil {
			first = err
		}
	}
	return Key{}, first
}

// header is a signature's protected header. jku is where others may look for
// the key; here nobody does.
type header struct {
	Alg string `json:"alg"`
	KID string `json:"kid"`
	Typ string `json:"typ"`
	JKU string `json:"jku"`
}

// key finds the key that a signature names and may be made with.
func (s signature) key(keys []Key, at time.Time) (Key, error) {
	var h header
	text, err := decode64(s.protected)
	if err != nil || canon.Decode(text, &h) != nil || h.Alg != "EdDSA" || h.Typ != "JOSE" {
		return Key{}, machine.Refuse(CodeBadSignature, `sign with the protected header {"alg":"EdDSA","kid":"…","typ":"JOSE"}`, "a signature's protected header is another than the protocol's")
	}
	key, ok := find(keys, h.KID)
	switch {
	case !ok:
		return Key{}, machine.Refuse(CodeUnknownKey, "name the key in the card's extension; one that was pinned can only be replaced by joining anew", "the card is signed by a key %.64q that is not known for it", h.KID)
	case key.Revoked:
		return Key{}, machine.Refuse(CodeRevokedKey, "sign the card with another key", "the key %q has been revoked", key.KID())
	case !key.NotAfter.IsZero() && !at.Before(key.NotAfter):
		return Key{}, machine.Refuse(CodeExpiredKey, "sign the card with another key", "the key %q has expired", key.KID())
	}
	return key, nil
}

func (c *Card) isSigned(s signature, key Key) bool {
	sig, err := decode64(s.signature)
	public, bad := decode64(key.JWK().X)
	if err != nil || bad != nil || len(public) != ed25519.PublicKeySize {
		return false
	}
	for _, text := range c.signed {
		input := s.protected + "." + base64.RawURLEncoding.EncodeToString(text)
		if ed25519.Verify(public, []byte(input), sig) {
			return true
		}
	}
	return false
}

func decode64(s string) ([]byte, error) {
	if strings.ContainsAny(s, "\r\n") { // which even the strict decoder skips
		return nil, base64.CorruptInputError(0)
	}
	return base64.RawURLEncoding.Strict().DecodeString(s)
}
