// A node's keys are its identity, so they are written once and never replaced by others.

package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// KeysFile holds a node's private keys, readable by its user only.
const KeysFile = "node.key.json"

// Keys are the contents of [KeysFile]. node.Keys documents them.
type Keys struct {
	Identity sign.Key `json:"identity"`
	PBFT     sign.Key `json:"pbft"`
	Attest   string   `json:"attest"` // x of the first attestation key
	Uses
}

// AttestDir is the folder of a node's attestation keys, inside its data folder.
const AttestDir = "attest"

func newKeys(dir string, random io.Reader) (k Keys, err error) {
	for _, into := range []*sign.Key{&k.Identity, &k.PBFT} {
		if *into, err = sign.NewKey(random); err != nil {
			return Keys{}, err
		}
	}
	attest, err := bftpath.NewAttestKey(random, filepath.Join(dir, AttestDir))
	k.Attest = attest.X()
	return k, err
}

// ID is the node's peer id.
func (k Keys) ID() string { return k.Identity.Public().PeerID() }

// LoadKeys reads a data folder's keys. It errs with fs.ErrNotExist when there
// are none, and refuses a data format that is newer than this build.
func LoadKeys(dir string) (Keys, error) {
	if _, err := migrate.Recorded(dir); err != nil {
		return Keys{}, err
	}
	raw, err := os.ReadFile(filepath.Join(dir, KeysFile))
	if err != nil {
		return Keys{}, err
	}
	var file struct {
		Identity json.RawMessage `json:"identity"`
		PBFT     json.RawMessage `json:"pbft"`
		Attest   json.RawMessage `json:"attest"`
		Uses
	}
	if err := canon.Decode(raw, &file); err != nil {
		return Keys{}, damagedKeys(dir, err)
	}
	k := Keys{Uses: file.Uses}
	if private, err := sign.ParseKey(file.Attest); err == nil { // data format 1, until Start migrates it
		k.Attest = private.Public().X()
	} else if err := json.Unmarshal(file.Attest, &k.Attest); err != nil && file.Attest != nil {
		return Keys{}, damagedKeys(dir, err)
	}
	for into, text := range map[*sign.Key]json.RawMessage{&k.Identity: file.Identity, &k.PBFT: file.PBFT} {
		if *into, err = sign.ParseKey(text); err != nil {
			return Keys{}, damagedKeys(dir, err)
		}
	}
	return k, nil
}

func damagedKeys(dir string, err error) error {
	return machine.Refuse(CodeCorrupt,
		"if the file was edited, undo that; otherwise replace the node (`deliberd help recovery`)", "%s is damaged: %v", filepath.Join(dir, KeysFile), err)
}

// save writes fresh keys into a data folder, which is made if missing. It never
// replaces keys: that would take the node's identity away.
func (k Keys) save(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	text, err := json.MarshalIndent(k, "", "  ")
	if err != nil {
		return err
	}
	path := filepath.Join(dir, KeysFile)
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(err, fmt.Errorf("%s: %w", path, fs.ErrExist))
	}
	return disk.Replace(path, append(text, '\n'))
}

// EnsureKeys loads a data folder's keys, or makes and saves them.
func EnsureKeys(dir string, random io.Reader) (Keys, error) {
	k, err := LoadKeys(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return k, err
	}
	if k, err = newKeys(dir, random); err != nil {
		return Keys{}, err
	}
	return k, k.save(dir)
}
