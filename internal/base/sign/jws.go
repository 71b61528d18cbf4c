package sign

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/go-jose/go-jose/v4"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Header types (typ) in use. A signature made for one purpose never verifies
// for another.
const (
	TypAction     = "deliberd-action"     // an [Action]
	TypToken      = "deliberd-token"      // a bearer token
	TypGenesis    = "deliberd-genesis"    // a founder's signature of a genesis
	TypInvitation = "deliberd-invitation" // an invited node's proof
	TypProof      = "deliberd-proof"      // a new key's proof that it is held
	TypSeat       = "deliberd-seat"       // the proof of who redeems an invitation to a Coalition
	TypSuccession = "deliberd-succession" // an operator's key names its successor, for restores
	TypJOSE       = "JOSE"                // Coalition Protocol envelopes, §5
)

// header is the whole protected header: exactly these members.
type header struct {
	Alg string `json:"alg"`
	KID string `json:"kid"`
	Typ string `json:"typ"`
}

// Detached signs payload, which is canonical JSON, and returns the compact
// JWS with its payload removed (RFC 7515 appendix F): header..signature.
func (k Key) Detached(typ string, payload []byte) (string, error) {
	return k.DetachedAs(k.KID(), typ, payload)
}

// DetachedAs is [Key.Detached] for protocols in which a kid is any text that
// the key was made known under. kid must not be empty.
func (k Key) DetachedAs(kid, typ string, payload []byte) (string, error) {
	signer, err := jose.NewSigner(
		jose.SigningKey{Algorithm: jose.EdDSA, Key: jose.JSONWebKey{Key: k.private, KeyID: kid}},
		(&jose.SignerOptions{}).WithType(jose.ContentType(typ)))
	if err != nil {
		return "", fmt.Errorf("sign: %w", err)
	}
	jws, err := signer.Sign(payload)
	if err != nil {
		return "", fmt.Errorf("sign: %w", err)
	}
	return jws.DetachedCompactSerialize()
}

// VerifyDetached checks a detached JWS over payload under one key. The header
// must be exactly {alg: EdDSA, kid: the key's, typ}. It errs with
// [ErrBadSignature].
//
// go-jose would also take extra header members, jku, white space and a
// non-canonical last base64 character, so the header is read here and the
// signature checked with the one rule of this package.
func (k PublicKey) VerifyDetached(typ string, payload []byte, jws string) error {
	return k.VerifyDetachedAs(k.kid, typ, payload, jws)
}

// VerifyDetachedAs is [PublicKey.VerifyDetached] for a key that was made known
// under another kid than its thumbprint: the header must name that one.
func (k PublicKey) VerifyDetachedAs(kid, typ string, payload []byte, jws string) error {
	return ExpandedKey{key: k}.verifyDetached(kid, typ, payload, jws)
}

// VerifyDetachedAs is [PublicKey.VerifyDetachedAs] under an expanded key.
func (k ExpandedKey) VerifyDetachedAs(kid, typ string, payload []byte, jws string) error {
	return k.verifyDetached(kid, typ, payload, jws)
}

// scratch is memory for signing inputs, which are needed only while they are checked.
type scratch struct{ room []byte }

var scratches = sync.Pool{New: func() any { return new(scratch) }}

// scratchFor has room for the signing inputs of texts with so many bytes in all.
func scratchFor(size int) *scratch {
	s := scratches.Get().(*scratch)
	s.room = slices.Grow(s.room, size*4/3+256)
	return s
}

func (s *scratch) release() {
	if cap(s.room) <= 512<<10 {
		scratches.Put(s)
	}
}

var errNotVerified = fmt.Errorf("%w: it does not verify", ErrBadSignature)

func (k ExpandedKey) verifyDetached(kid, typ string, payload []byte, jws string) error {
	buffer := scratchFor(len(payload))
	defer buffer.release()
	input, sig, err := k.key.signingInput(buffer.room, kid, typ, payload, jws)
	if err == nil && !k.verify(input, sig) {
		return errNotVerified
	}
	return err
}

// signingInput checks the header of a detached JWS, and appends what its signature covers to buffer.
func (k PublicKey) signingInput(buffer []byte, kid, typ string, payload []byte, jws string) (input, sig []byte, err error) {
	head, sig, err := split(kid, typ, jws)
	switch {
	case err != nil:
		return nil, nil, err
	case head.parsed.KID != kid:
		return nil, nil, ucd.Errorf("%w: made by key %q, expected %q", ErrBadSignature, head.parsed.KID, kid)
	case head.parsed.Typ != typ:
		return nil, nil, ucd.Errorf("%w: typ is %q, expected %q", ErrBadSignature, head.parsed.Typ, typ)
	case k.IsZero():
		return nil, nil, errNotVerified
	}
	return base64.RawURLEncoding.AppendEncode(append(append(buffer, head.encoded...), '.'), payload), sig, nil
}

// split is splitDetached that recognises the one header it expects.
func split(kid, typ, jws string) (protected, []byte, error) {
	want := header{Alg: "EdDSA", KID: kid, Typ: typ}
	text := canon.AppendText(append(make([]byte, 0, 128), `{"alg":"EdDSA","kid":`...), kid)
	text = append(append(text, `,"typ":"`...), typ...)
	expected := base64.RawURLEncoding.AppendEncode(make([]byte, 0, 192), append(text, `"}`...))
	if encoded, last, ok := strings.Cut(jws, ".."); ok && encoded == string(expected) {
		sig, err := signature(last)
		return protected{encoded, want}, sig, err
	}
	return splitDetached(jws)
}

type protected struct {
	encoded string
	parsed  header
}

func splitDetached(jws string) (protected, []byte, error) {
	parts := strings.Split(jws, ".")
	if len(parts) != 3 || parts[1] != "" {
		return protected{}, nil, fmt.Errorf("%w: not a detached compact JWS (header..signature)", ErrBadSignature)
	}
	text, err := strictBase64(parts[0])
	if err != nil {
		return protected{}, nil, fmt.Errorf("%w: the header is not strict base64url", ErrBadSignature)
	}
	var h header
	if err := canon.Decode(text, &h); err != nil {
		return protected{}, nil, fmt.Errorf("%w: the header must be exactly {alg, kid, typ}: %w", ErrBadSignature, err)
	}
	if h.Alg != "EdDSA" {
		return protected{}, nil, ucd.Errorf("%w: alg is %q, expected EdDSA", ErrBadSignature, h.Alg)
	}
	sig, err := signature(parts[2])
	return protected{parts[0], h}, sig, err
}

func signature(encoded string) ([]byte, error) {
	sig, err := strictBase64(encoded)
	if err != nil || len(sig) != ed25519.SignatureSize {
		return nil, fmt.Errorf("%w: the signature is not 64 bytes of strict base64url", ErrBadSignature)
	}
	return sig, nil
}

// HeaderKID reads the kid that a detached JWS claims, unverified: to look up
// the key to verify with.
func HeaderKID(jws string) (string, error) {
	head, _, err := splitDetached(jws)
	return head.parsed.KID, err
}
