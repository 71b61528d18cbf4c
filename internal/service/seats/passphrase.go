package seats

import (
	"crypto/rand"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"
)

// The costs of Argon2id. They are not stored, so that whoever writes a vault cannot choose a node's work.
const (
	argonPasses = 2
	argonKiB    = 19 << 10
)

// LockedToken is a viewer token that is encrypted under a passphrase.
type LockedToken struct {
	Salt string `json:"salt"`
	Text string `json:"text"`
}

// LockToken encrypts the token of a seat in a Coalition.
func LockToken(token, coalitionID, passphrase string) (l LockedToken, err error) {
	l.Salt = rand.Text()
	l.Text, err = encrypt(l.key(passphrase), coalitionID, token)
	return l, err
}

// Open returns the token if the passphrase is right.
func (l LockedToken) Open(coalitionID, passphrase string) (token string, ok bool) {
	err := decrypt(l.key(passphrase), coalitionID, l.Text, &token)
	return token, err == nil
}

func (l LockedToken) key(passphrase string) []byte {
	return argon2.IDKey([]byte(passphrase), []byte(l.Salt), argonPasses, argonKiB, 1, chacha20poly1305.KeySize)
}
