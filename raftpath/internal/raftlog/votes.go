package raftlog

import (
	"errors"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// Raft writes a vote in two steps, and the guard must never see the state between them.

// Keys under which raft keeps its last vote.
const (
	keyVoteTerm      = "LastVoteTerm"
	keyVoteCandidate = "LastVoteCand"
)

// Votes is raft's store of terms and votes, and knows the last vote that has been
// written whole. Raft writes the term before the candidate: in between the disk
// says that this node voted for whom it voted for the last time, who may be a liar
// that waits for it.
type Votes struct {
	raft.StableStore
	term uint64 // of the vote that is being written; raft writes one at a time
	last atomic.Pointer[vote]
}

type vote struct {
	candidate string
	term      uint64
}

func newVotes(keys raft.StableStore) (*Votes, error) {
	v := &Votes{StableStore: keys}
	candidate, err := keys.Get([]byte(keyVoteCandidate))
	if err == nil {
		v.term, err = keys.GetUint64([]byte(keyVoteTerm))
	}
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		err = nil // none yet
	}
	v.last.Store(&vote{string(candidate), v.term})
	return v, err
}

func (v *Votes) SetUint64(k []byte, n uint64) error {
	if string(k) == keyVoteTerm {
		v.term = n
	}
	return v.StableStore.SetUint64(k, n)
}

func (v *Votes) Set(k, value []byte) error {
	err := v.StableStore.Set(k, value)
	if err == nil && string(k) == keyVoteCandidate {
		v.last.Store(&vote{string(value), v.term})
	}
	return err
}

// Voted is the last vote this node has given, also while another is being written.
func (v *Votes) Voted() (candidate string, term uint64) {
	last := v.last.Load()
	return last.candidate, last.term
}
