// Package boltstore keeps Agora rounds in a bbolt file, for programs that use
// package agora without a cluster and must survive a restart.
package boltstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
)

// CodeInUse refuses a file that is open elsewhere.
const CodeInUse = "file_in_use"

// bucket maps a round's id to its state as JSON.
var bucket = []byte("rounds")

// Store is an [agora.Store] on disk. It is safe for concurrent use, but does not
// make loading, changing and saving one round a single step.
type Store struct{ db *bbolt.DB }

var _ agora.Store = (*Store)(nil)

// Open opens the file, or creates it for its owner alone. It refuses with [CodeInUse].
func Open(path string) (*Store, error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: 100 * time.Millisecond})
	if errors.Is(err, bolterrors.ErrTimeout) {
		return nil, machine.Refuse(CodeInUse, "close it there, or choose another file", "%s is open elsewhere", path)
	}
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		_, err := tx.CreateBucketIfNotExists(bucket)
		return err
	})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return &Store{db}, nil
}

// Close releases the file.
func (s *Store) Close() error { return s.db.Close() }

// Save returns once the round is on disk. It refuses a state that
// [agora.FromState] would refuse, and keeps the earlier one.
func (s *Store) Save(state agora.State) error {
	if _, err := agora.FromState(state); err != nil {
		return err
	}
	text, err := json.Marshal(state)
	if err != nil {
		return err
	}
	return s.db.Update(func(tx *bbolt.Tx) error { return tx.Bucket(bucket).Put([]byte(state.Proposal.ID), text) })
}

// Load reports false when there is no such round.
func (s *Store) Load(id string) (state agora.State, found bool, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		text := tx.Bucket(bucket).Get([]byte(id))
		if found = text != nil; !found {
			return nil
		}
		return json.Unmarshal(text, &state)
	})
	if err != nil {
		return agora.State{}, false, fmt.Errorf("load round %.64q: %w", id, err)
	}
	return state, found, nil
}

// Delete removes a round, if it is there.
func (s *Store) Delete(id string) error {
	return s.db.Update(func(tx *bbolt.Tx) error { return tx.Bucket(bucket).Delete([]byte(id)) })
}

// ListIDs lists all ids, ascending.
func (s *Store) ListIDs() (ids []string, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		return tx.Bucket(bucket).ForEach(func(id, _ []byte) error {
			ids = append(ids, string(id))
			return nil
		})
	})
	return ids, err
}
