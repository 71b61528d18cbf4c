package boltstore

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, path string) *Store {
	t.Helper()
	s, err := Open(path)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

// round is a pending round in which one agent has voted.
func round(id, voter string, at int64) agora.State {
	return agora.State{
		Proposal: agora.Proposal{ID: id, ProposerID: "ada", Action: json.RawMessage(`{"do":"it"}`), Voters: []string{"ben", "cyd"}, Quorum: agora.Count(2)},
		Votes:    map[string]agora.Vote{voter: {AgentID: voter, Choice: agora.No, Reason: "too early", CastAt: at}}, Status: agora.Pending,
	}
}

// shown is what a store says of all its rounds and of one.
func shown(t *testing.T, s agora.Store, id string) string {
	t.Helper()
	ids, err := s.ListIDs()
	must(t, err)
	state, found, err := s.Load(id)
	must(t, err)
	if !found {
		return fmt.Sprint(ids)
	}
	text, err := json.Marshal(state)
	must(t, err)
	return fmt.Sprint(ids, string(text))
}

func TestItBehavesLikeTheMemoryStoreAcrossRestarts(t *testing.T) {
	path := filepath.Join(t.TempDir(), "rounds.db")
	disk, memory, random := open(t, path), &agora.MemoryStore{}, rand.New(rand.NewPCG(1, 2))
	for i := range int64(100) {
		id := fmt.Sprint("round-", random.IntN(12))
		switch random.IntN(4) {
		case 0:
			must(t, disk.Close())
			disk = open(t, path)
		case 1:
			must(t, disk.Delete(id))
			must(t, memory.Delete(id))
		default:
			must(t, disk.Save(round(id, "ben", i)))
			must(t, memory.Save(round(id, "ben", i)))
		}
		if got, want := shown(t, disk, id), shown(t, memory, id); got != want {
			t.Fatalf("step %d:\n%s\nwant\n%s", i, got, want)
		}
	}
}

func TestAnImpossibleStateDoesNotReplaceAGoodOne(t *testing.T) {
	s := open(t, filepath.Join(t.TempDir(), "rounds.db"))
	must(t, s.Save(round("r", "ben", 1)))
	before := shown(t, s, "r")
	if r, ok := machine.IsRefusal(s.Save(round("r", "stranger", 2))); !ok || r.Code != agora.CodeNotAVoter {
		t.Errorf("saving a stranger's vote: %v", r)
	}
	if after := shown(t, s, "r"); after != before {
		t.Errorf("the store holds %s", after)
	}
}

func TestADamagedRoundIsAnErrorAndNotAbsent(t *testing.T) {
	s := open(t, filepath.Join(t.TempDir(), "rounds.db"))
	must(t, s.db.Update(func(tx *bbolt.Tx) error { return tx.Bucket(bucket).Put([]byte("r"), []byte(`{"propo`)) }))
	if _, _, err := s.Load("r"); err == nil {
		t.Error("it was loaded")
	}
}

func TestAFileIsOpenedOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "rounds.db")
	open(t, path)
	_, err := Open(path)
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeInUse {
		t.Errorf("the second time: %v", err)
	}
}
