package seats

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"golang.org/x/crypto/chacha20poly1305"

	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/machine"
)

// padding is the step in which plaintexts grow, so that the log shows only a vault's rough size.
const padding = 256

// encrypt is a value as JSON under XChaCha20-Poly1305. The label binds it to its place.
func encrypt(key []byte, label string, v any) (string, error) {
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		return "", err
	}
	plain, err := encode(v)
	if err != nil {
		return "", err
	}
	plain = append(plain, bytes.Repeat([]byte(" "), padding-len(plain)%padding)...)
	nonce := make([]byte, aead.NonceSize())
	_, _ = rand.Read(nonce) // never fails
	return base64.RawURLEncoding.EncodeToString(aead.Seal(nonce, nonce, plain, []byte(label))), nil
}

func encode(v any) ([]byte, error) { return plainjson.Line(v) }

// CodeDamaged is the code of a seat whose ciphertext a faulty voter has written.
const CodeDamaged = "seat_damaged"

func decrypt(key []byte, label, text string, v any) error {
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		return fmt.Errorf("the seat key: %w", err)
	}
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if n := aead.NonceSize(); err == nil && len(raw) >= n {
		if plain, err := aead.Open(nil, raw[:n], raw[n:], []byte(label)); err == nil && json.Unmarshal(plain, v) == nil {
			return nil
		}
	}
	return machine.Refuse(CodeDamaged, "tell the cluster's operators, and ask the opener to invite you under a new name", "the stored seat cannot be decrypted: a faulty voter has written it")
}
