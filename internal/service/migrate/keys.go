package migrate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// oldKeys is a key file of format 1. It holds the private attestation key, which
// format 2 keeps in a journal.
type oldKeys struct {
	text   []byte
	fields map[string]json.RawMessage
	attest sign.Key
}

// readKeys returns nil if the key file is missing or not of format 1; package node reports
// what is wrong with such a file.
func readKeys(dir string) (*oldKeys, error) {
	text, err := os.ReadFile(filepath.Join(dir, keyFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	k := &oldKeys{text: text}
	if json.Unmarshal(text, &k.fields) != nil || len(k.fields["attest"]) == 0 || k.fields["attest"][0] != '{' {
		return nil, nil
	}
	if k.attest, err = sign.ParseKey(k.fields["attest"]); err != nil {
		return nil, fmt.Errorf("%s: %w", keyFile, err)
	}
	return k, nil
}

// stageKeys writes the new key file and the attestation key's journal. The old key file is
// copied rather than moved later: a directory without one would be given a new identity.
func (m *migration) stageKeys() error {
	k, err := readKeys(m.Dir)
	if err != nil {
		return err
	}
	if k == nil {
		return errors.New("another process has changed the key file")
	}
	if err := disk.Replace(filepath.Join(m.Dir, stagingDir, keyFile), k.text); err != nil {
		return err
	}
	if err := bftpath.StoreAttestKey(k.attest, filepath.Join(m.staged, attestDir)); err != nil {
		return err
	}
	if k.fields["attest"], err = json.Marshal(k.attest.Public().X()); err != nil {
		return err
	}
	text, err := json.MarshalIndent(k.fields, "", "  ")
	if err != nil {
		return err
	}
	return disk.Replace(filepath.Join(m.staged, keyFile), append(text, '\n'))
}
