package finality

import (
	"context"
	"math/bits"
	"sync"
	"time"

	"github.com/transparency-dev/merkle/compact"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/logtree"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
)

const (
	topLowest = 9  // the lowest level that a treeTop holds
	topLevels = 16 // how many it holds at most, which is fewer than 2^17 nodes
	topBatch  = 64 // nodes of the lowest level that one transaction reads

	topPause = 5 * time.Millisecond // between two batches
	topRest  = time.Second          // once nothing is left to read
)

// treeTop keeps the upper levels of the decision log's tree in memory. On disk each of
// them costs a proof one more block. It holds only attested nodes, which no reset,
// erasure or state install changes.
type treeTop struct {
	keeper sync.WaitGroup // of keepTreeTop

	mu    sync.RWMutex
	nodes map[logtree.Key][32]byte

	// Only extend uses these.
	lowest uint
	leaves uint64 // below the nodes that have been read
}

// keepTreeTop follows the attested log until ctx ends.
func (s *Service) keepTreeTop(ctx context.Context) {
	rested, stop := s.cfg.Ticker(topRest)
	defer stop()
	for {
		select {
		case <-rested:
		case <-ctx.Done():
			return
		}
		for a := s.Attested(); a != nil && s.top.extend(s.cfg.Store.View, a.Head); a = s.Attested() {
			if sleep.For(ctx, topPause) != nil {
				return
			}
		}
	}
}

// extend reads the next batch of nodes under an attested head, and reports whether it has.
// It leaves errors to the proofs, which read the store for every node that is not here.
func (t *treeTop) extend(view func(func(machine.Tx) error) error, head attest.Head) bool {
	if lowest := uint(max(topLowest, bits.Len64(head.Size)-topLevels)); lowest > t.lowest {
		t.mu.Lock()
		t.nodes, t.lowest, t.leaves = map[logtree.Key][32]byte{}, lowest, 0
		t.mu.Unlock()
	}
	from, step := t.leaves, uint64(1)<<t.lowest
	if from+step > head.Size {
		return false
	}
	_ = view(func(tx machine.Tx) error {
		if root, err := fsm.RootAt(tx, head.Size); err != nil || root != head.Root {
			return err // this state lacks the attested log
		}
		for ; t.leaves+step <= min(head.Size, from+topBatch*step); t.leaves += step {
			if err := t.read(tx, t.leaves+step); err != nil {
				return err
			}
		}
		return nil
	})
	return t.leaves > from
}

// read adds the nodes that the log completed when it reached a size.
func (t *treeTop) read(tx machine.Tx, size uint64) error {
	for level := t.lowest; level <= uint(bits.TrailingZeros64(size)); level++ {
		key := logtree.KeyOf(compact.NewNodeID(level, size>>level-1))
		hash, err := tx.Get(key[:])
		if err != nil {
			return err
		}
		if len(hash) == 32 { // else it is archived
			t.mu.Lock()
			t.nodes[key] = [32]byte(hash)
			t.mu.Unlock()
		}
	}
	return nil
}

// topTx reads from a treeTop the nodes that it has.
type topTx struct {
	machine.Tx
	top *treeTop
}

func (t topTx) Get(k []byte) ([]byte, error) {
	if len(k) == len(logtree.Key{}) {
		t.top.mu.RLock()
		hash, ok := t.top.nodes[logtree.Key(k)]
		t.top.mu.RUnlock()
		if ok {
			return append([]byte(nil), hash[:]...), nil
		}
	}
	return t.Tx.Get(k)
}
