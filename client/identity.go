package client

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// Identity is a principal and its private key: who signs.
type Identity struct {
	Cluster string // genesis hash, 64 hex digits; empty until it is known
	ID      string // agent, human or operator
	// History lets an operator restore backups from before its key changed: see [Client.Succeed].
	History membership.KeyHistory
	key     sign.Key
}

// CodeLocked is the code for an identity file that `deliberd agent passphrase` has encrypted.
const CodeLocked = "identity_locked"

// identityFile is what an identity file holds. It is a secret.
type identityFile struct {
	Cluster string          `json:"cluster,omitempty"`
	ID      string          `json:"id"`
	Key     json.RawMessage `json:"key"` // private JWK, RFC 8037

	History membership.KeyHistory `json:"history,omitzero"` // 7a5c163 refuses a file that has it
}

// NewIdentity makes a principal's key from the system's random source.
func NewIdentity(id string) (*Identity, error) {
	key, err := sign.NewKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	return IdentityOf("", id, key), nil
}

// IdentityOf joins a key to its principal; cluster may be empty.
func IdentityOf(cluster, id string, key sign.Key) *Identity {
	return &Identity{Cluster: cluster, ID: id, key: key}
}

// ParseIdentity reads the text of an identity file, strictly. It errs with an
// [*Error] of code bad_identity.
func ParseIdentity(text []byte) (*Identity, error) {
	var f identityFile
	if err := canon.Decode(text, &f); err != nil && bytes.Contains(text, []byte(`"ciphertext"`)) {
		return nil, &Error{Code: CodeLocked, Message: "the identity is encrypted under a passphrase", Fix: "decrypt it for this with `deliberd agent passphrase NAME --remove`, and encrypt it again afterwards"}
	} else if err != nil {
		return nil, badIdentity("it is not {cluster, id, key}: %v", err)
	}
	key, err := sign.ParseKey(f.Key)
	if err != nil {
		return nil, badIdentity("its key cannot be used: %v", err)
	}
	if f.ID == "" || f.Cluster != "" && len(f.Cluster) != 64 {
		return nil, badIdentity("its id is empty, or its cluster is no genesis hash")
	}
	return &Identity{Cluster: f.Cluster, ID: f.ID, History: f.History, key: key}, nil
}

func badIdentity(format string, args ...any) *Error {
	return &Error{Code: "bad_identity", Message: "this is no identity file: " + fmt.Sprintf(format, args...), Fix: "make one with `deliberd agent new`"}
}

// ReadIdentity reads an identity file.
func ReadIdentity(path string) (*Identity, error) {
	f, err := input.Read(path, canon.MaxBytes)
	var wrong *input.Error
	if err == nil {
		err = f.CheckJSON()
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, &Error{Code: "no_identity", Message: fmt.Sprintf("there is no identity file %s", path), Fix: "make one with `deliberd agent new`, name another, or say with --config or --keys where the keys are"}
	case errors.As(err, new(*fs.PathError)):
		return nil, errors.Unwrap(err)
	case errors.As(err, &wrong):
		return nil, badIdentity("%v", wrong)
	}
	id, err := ParseIdentity(f.Text)
	var e *Error
	if errors.As(err, &e) {
		e.Message = path + ": " + e.Message
	}
	return id, err
}

// Encode is the text of an identity file: a secret.
func (i *Identity) Encode() ([]byte, error) {
	key, err := json.Marshal(i.key)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	text, err := json.Marshal(identityFile{Cluster: i.Cluster, ID: i.ID, Key: key, History: i.History})
	if err != nil {
		return nil, err
	}
	err = json.Indent(&out, text, "", "  ")
	out.WriteByte('\n')
	return out.Bytes(), err
}

// Create writes a new identity file that only its owner can read. It errs
// when the file exists: a lost key cannot be made again.
func (i *Identity) Create(path string) error {
	text, err := i.Encode()
	if err != nil {
		return err
	}
	err = disk.WriteNew(path, text, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return &Error{Code: machine.CodeAlreadyExists, Message: fmt.Sprintf("the file %s exists", path), Fix: "choose another name, or move the old key away"}
	}
	return err
}

// Replace writes an identity file in place of an older one, in one step. It leaves an encrypted one alone.
func (i *Identity) Replace(path string) error {
	if _, err := ReadIdentity(path); CodeOf(err) == CodeLocked {
		return err
	}
	text, err := i.Encode()
	if err != nil {
		return err
	}
	return disk.WriteFile(path, text, 0o600)
}

// Succeed records in the client's identity that it succeeds previous, so that it restores the
// backups which previous restores. Call it as an operator's new key or new spare key, after
// registry.rotate or registry.spare, and then save the identity. It errs, and signs nothing,
// unless the cluster has accepted the new key. For an agent or a human it changes nothing.
func (c *Client) Succeed(ctx context.Context, previous *Identity) error {
	who, err := Query(ctx, c, registry.QueryGet, registry.GetParams{ID: previous.ID})
	if err != nil || who.Kind != machine.Operator {
		return err
	}
	g, err := c.genesis(ctx)
	if err != nil {
		return err
	}
	history := previous.History.Join(g.Hash())
	for _, r := range g.Restores {
		history = history.Join(r.Cluster)
	}
	c.me.History, err = history.Pass(previous.ID, previous.key, c.me.PublicJWK().X)
	return err
}

// Key is the signing key: a secret.
func (i *Identity) Key() sign.Key { return i.key }

// PublicJWK is the public key as a JWK, what a registry takes.
func (i *Identity) PublicJWK() sign.JWK { return i.key.Public().JWK() }

// Token makes a bearer token for reading, good from now for life, an hour at most.
func (i *Identity) Token(life time.Duration) (string, error) {
	text, err := token.Make(i.key, i.Cluster, i.ID, time.Now(), life)
	return text, fromRefusal(err)
}
