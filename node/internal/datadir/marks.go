// A node that has lost the record of its votes must not vote again. Marks show that there was such a record.

package datadir

import (
	"encoding/json"
	"log/slog"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// Uses are what a node's keys have been used for. From then on the node needs
// the file that remembers it. A use is noted in the key file and in the node's
// own part of the store, so that a node restored from either alone does not
// begin afresh and contradict what it has said.
type Uses struct {
	SignedPBFT bool `json:"signed_pbft,omitempty"` // the PBFT key may have signed: it signs only with its journal
	VotedRaft  bool `json:"voted_raft,omitempty"`  // this node may have voted in Raft: it is a voter only with Raft's folder
}

// A use is one of them, and where the store notes it.
type use struct {
	store []byte
	flag  func(*Uses) *bool
}

var (
	SignedPBFT = use{[]byte("pbft-key-used"), func(u *Uses) *bool { return &u.SignedPBFT }}
	votedRaft  = use{[]byte("raft-ran"), func(u *Uses) *bool { return &u.VotedRaft }}
)

// Used reports whether the key file notes any use.
func Used(k Keys) bool { return k.Uses != Uses{} }

// Marks reads and notes the uses of a running node's keys. It is for one goroutine at a time.
type Marks struct {
	dir   string
	keys  Keys
	store *store.Store
	log   *slog.Logger

	uses   Uses // as noted since the keys were read
	marked bool // the store says that Raft has run here
}

// NewMarks takes the keys and the open store of the directory.
func NewMarks(dir string, keys Keys, s *store.Store, log *slog.Logger) *Marks {
	return &Marks{dir: dir, keys: keys, store: s, log: log, uses: keys.Uses}
}

// Noted reports whether a use has been noted, in either place.
func (m *Marks) Noted(u use) (bool, error) {
	noted := *u.flag(&m.uses)
	err := m.store.Local(func(tx machine.Tx) error {
		mark, err := tx.Get(u.store)
		noted = noted || mark != nil
		return err
	})
	return noted, err
}

// Note remembers a use in both places.
func (m *Marks) Note(u use) error {
	if flag := u.flag(&m.uses); !*flag {
		*flag = true
		keys := m.keys
		keys.Uses = m.uses
		if err := keys.replace(m.dir); err != nil {
			m.log.Warn("the key file cannot be written: when this node's state is lost, do not start it with these keys again", "err", err)
		}
	}
	return m.store.UpdateLocal(func(tx machine.Tx) error { return tx.Put(u.store, []byte{1}) })
}

// replace writes the key file afresh.
func (k Keys) replace(dir string) error {
	text, err := json.MarshalIndent(k, "", "  ")
	if err != nil {
		return err
	}
	return disk.Replace(filepath.Join(dir, KeysFile), append(text, '\n'))
}

// CheckVotes refuses to run a voter that has lost Raft's folder. It would vote
// again in a term in which it has voted, and for a log that lacks what it has
// acknowledged: a write that a majority has could be undone.
func (m *Marks) CheckVotes() error {
	ran, err := m.Noted(votedRaft)
	if err != nil || !ran || health.HasRaft(m.dir) {
		return err
	}
	return health.RaftLost(m.dir)
}

// MarkRaft notes once that Raft runs here.
func (m *Marks) MarkRaft() error {
	if m.marked || !health.HasRaft(m.dir) {
		return nil
	}
	err := m.Note(votedRaft)
	m.marked = err == nil
	return err
}
