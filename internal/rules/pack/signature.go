package pack

import (
	"encoding/json"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

const signatureFormat = "coalitionkit-pack/v0"

// signature is pack.sig.
type signature struct {
	Format    string             `json:"format"`
	KID       string             `json:"kid"`
	PublicKey coalition.OwnerKey `json:"public_key"`
	Sig       string             `json:"sig"` // detached JWS over signed
}

// signed covers the stored bytes of every file but pack.sig, a connector's programs included.
func (files Files) signed() []byte {
	hashes := map[string]string{}
	for name, f := range files { // order: each its own entry
		if name != SignatureFile {
			hashes[name] = f.SHA256
		}
	}
	return toJSON(map[string]any{"format": signatureFormat, "files": hashes})
}

// Sign returns the content of pack.sig.
func (files Files) Sign(author coalition.Key) ([]byte, error) {
	sig, err := author.SignText(files.signed())
	if err != nil {
		return nil, err
	}
	text, err := json.MarshalIndent(signature{signatureFormat, author.Public().KID(), author.Public().JWK(), sig}, "", "  ")
	return append(text, '\n'), err
}

// Verify checks pack.sig and returns the key that signed. The caller decides whether to
// trust that key. The error is [Problems].
func (files Files) Verify() (coalition.PublicKey, error) {
	if problems := files.Check(); problems != nil {
		return coalition.PublicKey{}, problems
	}
	fail := func(why string) (coalition.PublicKey, error) {
		return coalition.PublicKey{}, Problems{{RuleSignature, SignatureFile, 1, why}}
	}
	f, signed := files[SignatureFile]
	if !signed {
		return fail("the pack is not signed")
	}
	var s signature
	if canon.Check([]byte(f.Text)) != nil || json.Unmarshal([]byte(f.Text), &s) != nil || s.Format != signatureFormat {
		return fail("is not a signature in the format " + signatureFormat)
	}
	s.PublicKey.KID = s.KID
	author, err := s.PublicKey.Public()
	if err != nil {
		return fail("public_key is not an Ed25519 key with a kid")
	}
	key, _ := sign.ParseX(s.PublicKey.X) // checked above
	if (machine.Signature{Key: key, KID: s.KID, Typ: sign.TypJOSE, Payload: files.signed(), JWS: s.Sig}).Verify() != nil {
		return fail("does not match the files: one was changed, added or removed after signing")
	}
	return author, nil
}
