package bftpath

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/store"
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

// KeyJournal is an attestation key with what it has signed. It is locked against other
// processes while it is open, and is not safe for concurrent use.
type KeyJournal struct {
	file  *journal
	key   ed25519.PrivateKey
	state signing.Journal // what has to stay when the file is written afresh
	used  int64
}

// OpenKeyJournal opens the journal of the key with this x. insist, if not nil, repeats a
// write until the disk has room. It errs with [ErrNoJournal], [ErrJournalInUse] or
// [ErrJournalCorrupt].
func OpenKeyJournal(dir, x string, insist func(write func() error) error) (*KeyJournal, error) {
	pub, err := sign.ParseX(x)
	if err != nil {
		return nil, err
	}
	file, items, err := openJournal(keyPath(dir, x), [32]byte(pub.Bytes()), false)
	if err != nil {
		return nil, err
	}
	j := &KeyJournal{file: file, used: sizeOf(items)}
	err = j.recall(items)
	if err == nil && (j.key == nil || [32]byte(j.key.Public().(ed25519.PublicKey)) != [32]byte(pub.Bytes())) {
		err = errors.New("it holds no key, or another's")
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%w: %s: %w", ErrJournalCorrupt, file.path, err), file.close())
	}
	file.insist = insist
	return j, nil
}

func (j *KeyJournal) recall(items []item) error {
	for _, it := range items {
		switch it.kind {
		case itemSeed:
			if len(it.data) != ed25519.SeedSize {
				return errors.New("its key is damaged")
			}
			j.key = ed25519.NewKeyFromSeed(it.data)
		case itemMuted:
			j.state.Muted = true
		case itemStatements:
			if err := j.state.Add(it.data); err != nil {
				return fmt.Errorf("a record is damaged: %w", err)
			}
		}
	}
	return nil
}

// State is the last statement of each kind that the journal holds.
func (j *KeyJournal) State() signing.Journal { return j.state }

// Sign signs with the key. The caller stores a statement before anybody else sees it.
func (j *KeyJournal) Sign(message []byte) pbft.Signature {
	return pbft.Signature(voi.Sign(voi.PrivateKey(j.key), message)) // the same bytes as crypto/ed25519 gives, but faster
}

// Store makes statements durable, all or none. After an error the journal must be closed.
func (j *KeyJournal) Store(later signing.Journal) error {
	j.state.Merge(later)
	items := itemsOf(later)
	if j.used += sizeOf(items); j.used <= compactFrom {
		return j.file.append(items)
	}
	items = append([]item{{itemSeed, j.key.Seed()}}, itemsOf(j.state)...)
	j.used = sizeOf(items)
	return j.file.rewrite(items)
}

func itemsOf(state signing.Journal) (items []item) {
	for _, record := range state.Records() {
		items = append(items, item{itemStatements, record})
	}
	if state.Muted {
		items = append(items, item{itemMuted, nil})
	}
	return items
}

// Transient reports whether an error of a journal is for lack of space, memory or
// descriptors, so that opening it again later may succeed.
func Transient(err error) bool {
	return store.IsFull(err) || errors.Is(err, syscall.ENOMEM) || errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

// Close releases the journal.
func (j *KeyJournal) Close() error { return j.file.close() }
