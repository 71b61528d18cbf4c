package secret

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
)

const keySize = 32

// Key computes the HMACs. It is safe for concurrent use.
type Key struct {
	bytes  func() []byte // a function, so that no log or format verb can print them
	encode func(any) []byte
}

// NewKey makes a key that is stored nowhere.
func NewKey() Key {
	key := make([]byte, keySize)
	rand.Read(key)
	return Key{func() []byte { return key }, encode}
}

// KeyOf is a key of the SDKs. Unlike the gate's, its HMACs cover canonical JSON.
func KeyOf(key [keySize]byte) Key {
	return Key{func() []byte { return key[:] }, canonical}
}

// canonical falls back to another form for what is too large for any call.
func canonical(v any) []byte {
	if text, err := canon.Marshal(v); err == nil {
		return text
	}
	return encode(v)
}

// OpenKey reads a file of 64 hex digits. It creates a missing one, for its owner only.
// Processes that do so at the same time get the same key.
func OpenKey(path string) (Key, error) {
	err := disk.WriteNew(path, fmt.Appendf(nil, "%x\n", NewKey().bytes()), 0o600)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return Key{}, err
	}
	f, err := input.Read(path, 1<<10)
	if err != nil {
		return Key{}, err
	}
	key, err := hex.DecodeString(strings.TrimSpace(string(f.Text)))
	if err != nil || len(key) != keySize {
		return Key{}, fmt.Errorf("%s does not contain %d hex digits", path, 2*keySize)
	}
	return Key{func() []byte { return key }, encode}, nil
}

// MAC is what is recorded for the value at a path of a call's arguments.
func (k Key) MAC(c Call, at []string, value []byte) string {
	h := hmac.New(sha256.New, k.bytes())
	h.Write(k.encode([]any{"deliberd hidden argument 1", c.Server, c.Tool, at}))
	h.Write(value)
	return toolcall.HiddenPrefix + hex.EncodeToString(h.Sum(nil))
}
