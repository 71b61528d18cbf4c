package raftlog

import (
	"testing"

	"github.com/hashicorp/raft"
)

// These tests check that a vote is seen whole or not at all.

// halfway is a store on which a test looks at each write.
type halfway struct {
	raft.StableStore
	look func()
}

func (h halfway) SetUint64(k []byte, n uint64) error {
	defer h.look()
	h.look()
	return h.StableStore.SetUint64(k, n)
}

func (h halfway) Set(k, v []byte) error {
	defer h.look()
	h.look()
	return h.StableStore.Set(k, v)
}

func TestAVoteBeingWrittenIsNotTheCandidatesBefore(t *testing.T) {
	disk := raft.NewInmemStore()
	var v *Votes
	looks := 0
	keys := halfway{disk, func() {
		looks++
		if who, term := v.Voted(); who == "liar" && term != 2 || who == "honest" && term != 3 {
			t.Errorf("a vote for %s in term %d, which nobody has given", who, term)
		}
	}}
	disk.Set([]byte(keyVoteCandidate), []byte("liar"))
	disk.SetUint64([]byte(keyVoteTerm), 2)
	v, err := newVotes(keys)
	if err != nil {
		t.Fatal(err)
	}
	if who, term := v.Voted(); who != "liar" || term != 2 {
		t.Fatalf("after a restart: %s, %d", who, term)
	}
	if err := v.SetUint64([]byte(keyVoteTerm), 3); err != nil {
		t.Fatal(err)
	}
	if err := v.Set([]byte(keyVoteCandidate), []byte("honest")); err != nil {
		t.Fatal(err)
	}
	if who, term := v.Voted(); who != "honest" || term != 3 || looks != 4 {
		t.Errorf("%s, %d after %d looks", who, term, looks)
	}
}
