package oauth

import (
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/crypto/chacha20poly1305"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// A token's prefix gives its type, is authenticated with it, and lets secret scanners recognize it.
const (
	accessPrefix  = "dlba_"
	refreshPrefix = "dlbr_"
)

// claims are the encrypted content of a token.
type claims struct {
	Hosted     string `json:"hosted"` // the hosted token that holds the delegated key or the viewer token
	Client     string `json:"client"` // hash of the client id
	Resource   string `json:"aud"`
	Scope      string `json:"scope"`
	Coalition  string `json:"coalition,omitempty"` // of a seat
	Expires    int64  `json:"exp,omitempty"`       // of an access token, in Unix seconds
	Generation int    `json:"gen"`                 // how often the grant had been refreshed
}

// sealer encrypts claims under a key that it keeps in a file.
type sealer struct {
	path string
	log  *slog.Logger

	mu     sync.Mutex
	loaded bool
	aead   cipher.AEAD // nil: there is no key yet
}

type keyFile struct {
	Key []byte `json:"key"`
}

// cipher returns the key, or nil if there is none and create is false.
func (s *sealer) cipher(create bool) (_ cipher.AEAD, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.loaded {
		if err := s.load(); err != nil {
			return nil, err
		}
		s.loaded = true
	}
	if s.aead != nil || !create {
		return s.aead, nil
	}
	key := random(chacha20poly1305.KeySize)
	if err := errors.Join(disk.Replace(s.path, checked.SealJSON(canon.MustMarshal(keyFile{key}))), disk.SyncDir(filepath.Dir(s.path))); err != nil {
		return nil, err
	}
	s.aead, err = chacha20poly1305.NewX(key)
	return s.aead, err
}

func (s *sealer) load() error {
	text, err := os.ReadFile(s.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var file keyFile
	if err = errors.Join(checked.VerifyJSON(s.path, text), json.Unmarshal(text, &file)); err == nil {
		s.aead, err = chacha20poly1305.NewX(file.Key)
	}
	if err != nil {
		s.log.Warn("the key of OAuth tokens is damaged; MCP clients must be authorized again", "file", s.path, "err", err)
	}
	return nil
}

func (s *sealer) seal(prefix string, c claims) (string, error) {
	aead, err := s.cipher(true)
	if err != nil {
		return "", err
	}
	nonce := random(aead.NonceSize())
	return prefix + base64.RawURLEncoding.EncodeToString(aead.Seal(nonce, nonce, canon.MustMarshal(c), []byte(prefix))), nil
}

// open reports false for a string that is not this node's token of this type.
func (s *sealer) open(prefix, token string) (c claims, ok bool, err error) {
	aead, err := s.cipher(false)
	if aead == nil {
		return c, false, err
	}
	encoded, typed := strings.CutPrefix(token, prefix)
	sealed, err := base64.RawURLEncoding.DecodeString(encoded)
	if !typed || err != nil || len(sealed) < aead.NonceSize() {
		return c, false, nil
	}
	plain, err := aead.Open(nil, sealed[:aead.NonceSize()], sealed[aead.NonceSize():], []byte(prefix))
	return c, err == nil && json.Unmarshal(plain, &c) == nil, nil
}

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // it never fails
	return b
}
