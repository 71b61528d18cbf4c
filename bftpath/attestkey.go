package bftpath

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/disk"
	"github.com/deliberd/deliberd/internal/sign"
)

// An attestation key lives in its journal and nowhere else: who loses what the
// key has signed, or copies it, has lost or copied the key.

const journalSuffix = ".journal"

func keyPath(dir, x string) string { return filepath.Join(dir, x+journalSuffix) }

// NewAttestKey makes an attestation key with its journal in a folder, which it
// makes too, and returns the public half once both are on the disk.
func NewAttestKey(random io.Reader, dir string) (sign.PublicKey, error) {
	key, err := sign.NewKey(random)
	if err != nil {
		return sign.PublicKey{}, err
	}
	return key.Public(), StoreAttestKey(key, dir)
}

// StoreAttestKey starts the journal of an attestation key that has signed nothing yet.
func StoreAttestKey(key sign.Key, dir string) error {
	if err := errors.Join(disk.MkdirAll(dir), disk.SyncDir(filepath.Dir(dir))); err != nil {
		return err
	}
	j, _, err := openJournal(keyPath(dir, key.Public().X()), [32]byte(key.Public().Bytes()), true)
	if err != nil {
		return err
	}
	return errors.Join(j.append([]item{{itemSeed, key.Seed()}}), j.close())
}

// AttestKeys lists the keys that have a journal in the folder, by their x.
func AttestKeys(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	var out []string
	for _, e := range entries {
		if x, ok := strings.CutSuffix(e.Name(), journalSuffix); ok {
			out = append(out, x)
		}
	}
	return out, err
}

// EraseAttestKey deletes a key that will never sign again: nobody who takes over
// the machine later can sign another past with it.
func EraseAttestKey(dir, x string) error {
	path := keyPath(dir, x)
	// The journal goes last: while it is there, AttestKeys tells of the key.
	return errors.Join(disk.Remove(path+unfinished), disk.Remove(path+".lock"), disk.Remove(path), disk.SyncDir(dir))
}

// attestJournal is what one attestation key has signed in a view.
type attestJournal struct {
	*journal
	key  ed25519.PrivateKey
	last [2]item // what has to stay when the file is written afresh: the last seen and the last final
	used int64
}

// openAttestJournal opens the journal of the key with this x, and returns what
// the key has signed in a view.
func openAttestJournal(dir, x string, view attest.View) (*attestJournal, attest.Restored, error) {
	pub, err := sign.ParseX(x)
	if err != nil {
		return nil, attest.Restored{}, err
	}
	file, items, err := openJournal(keyPath(dir, x), [32]byte(pub.Bytes()), false)
	if err != nil {
		return nil, attest.Restored{}, err
	}
	j := &attestJournal{journal: file}
	before, err := j.recall(items, view)
	if err == nil && (j.key == nil || [32]byte(j.key.Public().(ed25519.PublicKey)) != [32]byte(pub.Bytes())) {
		err = errors.New("it holds no key, or another's")
	}
	if err != nil {
		return nil, before, errors.Join(fmt.Errorf("%w: %s: %w", ErrJournalCorrupt, file.path, err), file.close())
	}
	return j, before, nil
}

func (j *attestJournal) recall(items []item, view attest.View) (r attest.Restored, err error) {
	for _, it := range items {
		switch it.kind {
		case itemSeed:
			if len(it.data) != ed25519.SeedSize {
				return r, errors.New("its key is damaged")
			}
			j.key = ed25519.NewKeyFromSeed(it.data)
		case itemMuted:
			r.Muted = true
		case itemStatements:
			m, err := attest.Decode(it.data)
			if err != nil || len(m.Statements) == 0 {
				return r, fmt.Errorf("a record is damaged: %w", err)
			}
			if m.View == view {
				j.recallStatement(&r, m.Statements, it)
			}
		}
	}
	return r, nil
}

// recallStatement takes a statement of this key, first, with what it rests on.
func (j *attestJournal) recallStatement(r *attest.Restored, s []attest.Signed, it item) {
	if s[0].Kind == attest.Final {
		r.Final, r.Proof, j.last[1] = &s[0], s[1:], clone(it)
	} else {
		r.Seen, j.last[0] = &s[0], clone(it)
	}
}

func clone(it item) item { return item{it.kind, append([]byte(nil), it.data...)} }

// store makes signed statements durable, a final together with its proof.
func (j *attestJournal) store(signed []attest.Signed, proof []attest.Signed) error {
	items := make([]item, len(signed))
	for i, s := range signed {
		m, at := attest.Message{View: s.View, Statements: []attest.Signed{s}}, 0
		if s.Kind == attest.Final {
			m.Statements, at = append(m.Statements, proof...), 1
		}
		items[i] = item{itemStatements, m.Encode()}
		j.last[at] = items[i]
	}
	if j.used += sizeOf(items); j.used > compactFrom {
		return j.compact(nil)
	}
	return j.append(items)
}

// mute notes that the key must sign nothing more.
func (j *attestJournal) mute() error { return j.append([]item{{itemMuted, nil}}) }

// compact writes the file afresh with what still counts. Of earlier views
// nothing does: whoever shows a statement of one proves nothing by it.
func (j *attestJournal) compact(more []item) error {
	items := append([]item{{itemSeed, j.key.Seed()}}, more...)
	for _, it := range j.last {
		if it.data != nil {
			items = append(items, it)
		}
	}
	j.used = sizeOf(items)
	return j.rewrite(items)
}
