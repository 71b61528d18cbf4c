// Package pushtest is a mock Web Push service.
package pushtest

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/webhook"
)

var base64url = base64.RawURLEncoding

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Service is a push service and the browser behind it. It shares no code with the sender's library.
type Service struct {
	*httptest.Server
	browser, vapid *ecdh.PrivateKey
	auth           []byte
	Messages       chan string
}

// New starts a service on loopback that responds to every message with a status.
func New(t *testing.T, status int) *Service {
	s := &Service{browser: must(ecdh.P256().GenerateKey(rand.Reader)), vapid: must(ecdh.P256().GenerateKey(rand.Reader)), auth: []byte(rand.Text()[:16]), Messages: make(chan string, 64)}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		message, err := s.decrypt(body)
		if err := errors.Join(err, s.authorize(r.Header.Get("Authorization"))); err != nil {
			t.Error(err)
		}
		if r.Header.Get("Content-Encoding") != "aes128gcm" || r.Header.Get("TTL") == "" || len(body) != 2048 {
			t.Errorf("%d bytes with %v", len(body), r.Header)
		}
		s.Messages <- message
		w.WriteHeader(status)
	}))
	t.Cleanup(func() { s.CloseClientConnections(); s.Close() })
	return s
}

// decrypt follows RFC 8291 §3.4, for the single record of RFC 8188 §2.
func (s *Service) decrypt(body []byte) (string, error) {
	if len(body) < 86 || body[20] != 65 {
		return "", fmt.Errorf("no aes128gcm header: %x", body)
	}
	salt, senderKey, record := body[:16], body[21:86], body[86:]
	sender, err := ecdh.P256().NewPublicKey(senderKey)
	if err != nil {
		return "", err
	}
	ikm := must(hkdf.Key(sha256.New, must(s.browser.ECDH(sender)), s.auth, "WebPush: info\x00"+string(s.browser.PublicKey().Bytes())+string(senderKey), 32))
	key := must(hkdf.Key(sha256.New, ikm, salt, "Content-Encoding: aes128gcm\x00", 16))
	nonce := must(hkdf.Key(sha256.New, ikm, salt, "Content-Encoding: nonce\x00", 12))
	padded, err := must(cipher.NewGCM(must(aes.NewCipher(key)))).Open(nil, nonce, record, nil)
	message, delimited := bytes.CutSuffix(bytes.TrimRight(padded, "\x00"), []byte{2})
	if err == nil && !delimited {
		err = errors.New("the record has no final delimiter")
	}
	return string(message), err
}

// authorize follows RFC 8292: the token is signed by the subscription's key, for this service, and lasts at most a day.
func (s *Service) authorize(header string) error {
	public := s.vapid.PublicKey().Bytes()
	token, named := strings.CutSuffix(strings.TrimPrefix(header, "vapid t="), ", k="+base64url.EncodeToString(public))
	parts := strings.Split(token, ".")
	if !named || len(parts) != 3 {
		return fmt.Errorf("not the subscription's key: %s", header)
	}
	var jwt struct {
		Alg, Aud, Sub string
		Exp           int64
	}
	for _, part := range parts[:2] {
		if err := json.Unmarshal(must(base64url.DecodeString(part)), &jwt); err != nil {
			return err
		}
	}
	signature, digest := must(base64url.DecodeString(parts[2])), sha256.Sum256([]byte(parts[0]+"."+parts[1]))
	key := must(ecdsa.ParseUncompressedPublicKey(elliptic.P256(), public))
	if len(signature) != 64 || !ecdsa.Verify(key, digest[:], new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:])) {
		return errors.New("the token's signature is wrong")
	}
	if left := time.Until(time.Unix(jwt.Exp, 0)); jwt.Alg != "ES256" || jwt.Aud != s.URL || !strings.HasPrefix(jwt.Sub, "https://") || left <= 0 || left > 24*time.Hour {
		return fmt.Errorf("the token says %+v", jwt)
	}
	return nil
}

// Keys are those of its subscription.
func (s *Service) Keys() webhook.PushKeys {
	return webhook.PushKeys{P256DH: base64url.EncodeToString(s.browser.PublicKey().Bytes()), Auth: base64url.EncodeToString(s.auth), VAPID: base64url.EncodeToString(s.vapid.Bytes())}
}
