package raftlog

import (
	"math/rand/v2"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that the cache changes no result.

func TestTheLogCacheAnswersLikeItsStoreWithinItsBounds(t *testing.T) {
	store, random, data := raft.NewInmemStore(), rand.New(rand.NewPCG(1, 1)), make([]byte, wire.MaxEntryBytes)
	c, next := &cachedLogs{LogStore: store}, uint64(100)
	for term := range uint64(6000) {
		size := 1 // at first the count is the bound
		if term > 2*cachedEntries {
			switch size = random.IntN(len(data)); random.IntN(40) {
			case 0:
				next -= 3
				_ = c.DeleteRange(next, next+3)
			case 1:
				next += random.Uint64N(7) - 3 // a gap, or entries overwritten
			case 2:
				_ = c.DeleteRange(next-9, next-2)
			}
		}
		if err := c.StoreLog(&raft.Log{Index: next, Term: term, Data: data[:size]}); err != nil || c.find(next) == nil {
			t.Fatalf("entry %d is not cached: %v", next, err)
		}
		next++
		for index := next - 12; index < next+4; index++ {
			var got, want raft.Log
			if c.GetLog(index, &got) != store.GetLog(index, &want) || got.Term != want.Term {
				t.Fatalf("entry %d has term %d, want %d", index, got.Term, want.Term)
			}
		}
		held := 0
		for _, l := range c.tail {
			held += len(l.Data)
		}
		if held > cachedBytes || len(c.tail) > cachedEntries {
			t.Fatalf("%d entries of %d bytes are cached", len(c.tail), held)
		}
	}
}
