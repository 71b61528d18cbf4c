package conform

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"strings"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/plainjson"
)

// object is a JSON object.
type object = map[string]any

// canonical is RFC 8785 for what this package sends and a host answers:
// encoding/json sorts members and writes numbers in the same way.
func canonical(v any) []byte { return plainjson.MustMarshal(v) }

// plain is a value as it is read from JSON: a copy, with every number a float64.
func plain(v object) (out object) {
	if err := json.Unmarshal(canonical(v), &out); err != nil {
		panic(err) // canonical wrote it
	}
	return out
}

// floats writes whole numbers as 1.0, as Python's A2A SDK does.
func floats(v any) any {
	switch v := v.(type) {
	case float64:
		if v == math.Trunc(v) {
			return json.Number(fmt.Sprintf("%.1f", v))
		}
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = floats(item)
		}
		return out
	case object:
		out := object{}
		for name, item := range v {
			out[name] = floats(item)
		}
		return out
	}
	return v
}

// without is a copy less some members.
func without(v object, names ...string) object {
	out := object{}
	maps.Copy(out, v)
	for _, name := range names {
		delete(out, name)
	}
	return out
}

// at is what stands under a path in nested objects and lists; nil if nothing does.
func at(v any, path ...any) any {
	for _, step := range path {
		switch step := step.(type) {
		case string:
			o, _ := v.(object)
			v = o[step]
		case int:
			l, _ := v.([]any)
			if step >= len(l) {
				return nil
			}
			v = l[step]
		}
	}
	return v
}

// text is at for strings.
func text(v any, path ...any) string {
	s, _ := at(v, path...).(string)
	return s
}

func hash(v object) string {
	sum := sha256.Sum256(canonical(v))
	return hex.EncodeToString(sum[:])
}

func newID() string { return ulid.Make().String() }

var b64 = base64.RawURLEncoding

// key is an Ed25519 key under the name that its signatures bear.
type key struct {
	private ed25519.PrivateKey
	kid     string
}

func newKey(kid string) key {
	_, private, _ := ed25519.GenerateKey(rand.Reader) // never fails
	return key{private, kid}
}

func (k key) jwk() object {
	return object{"kty": "OKP", "crv": "Ed25519", "x": b64.EncodeToString(k.private.Public().(ed25519.PublicKey)), "kid": k.kid}
}

// sign is the detached JWS of a text.
func (k key) sign(text []byte) string {
	protected := b64.EncodeToString(canonical(object{"alg": "EdDSA", "typ": "JOSE", "kid": k.kid}))
	return protected + ".." + b64.EncodeToString(ed25519.Sign(k.private, []byte(protected+"."+b64.EncodeToString(text))))
}

// verify checks a detached JWS of a text by the key of a JWK.
func verify(payload []byte, jws string, jwk object) error {
	protected, signature, ok := strings.Cut(jws, "..")
	head, err := b64.DecodeString(protected)
	if !ok || err != nil {
		return errors.New("no detached JWS")
	}
	if want := canonical(object{"alg": "EdDSA", "typ": "JOSE", "kid": jwk["kid"]}); !same(head, want) {
		return fmt.Errorf("its protected header is %s, not %s", head, want)
	}
	public, err := b64.DecodeString(text(jwk, "x"))
	if err != nil || len(public) != ed25519.PublicKeySize {
		return errors.New("the key is no Ed25519 key")
	}
	raw, err := b64.DecodeString(signature)
	if err != nil || !ed25519.Verify(public, []byte(protected+"."+b64.EncodeToString(payload)), raw) {
		return errors.New("the signature does not verify")
	}
	return nil
}

// same reports whether two JSON texts say the same.
func same(a, b []byte) bool {
	var x, y any
	return json.Unmarshal(a, &x) == nil && json.Unmarshal(b, &y) == nil && bytes.Equal(canonical(x), canonical(y))
}
