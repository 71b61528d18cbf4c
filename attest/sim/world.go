package sim

import (
	"fmt"
	"math"
	"strings"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/pbft"
)

// genesis is the cluster of every simulation.
var genesis = strings.Repeat("0", 62) + "ff"

// epochs is how many a schedule has at most.
const epochs = 4

// world is what all schedules of one number of voters share.
type world struct {
	n         int
	rings     [epochs]*simrand.Ring // each epoch has its own keys
	voters    [epochs]*attest.Voters
	histories map[uint64]*history // by the last entry that is the trunk's
}

func newWorld(n int) *world {
	w := &world{n: n, histories: map[uint64]*history{}}
	for i := range epochs {
		w.rings[i] = simrand.New(uint64(i), n)
		w.voters[i] = attest.NewVoters(genesis, pbft.NewSimulatedCommittee(uint64(i), w.rings[i]))
	}
	return w
}

// sign makes a voter's statement, with the key of the epoch that it names.
func (w *world) sign(s attest.Statement, seat int) attest.Signed {
	epoch := s.View.Epoch % epochs
	return w.voters[epoch].SignWith(s, seat, func(m []byte) pbft.Signature { return w.rings[epoch].Sign(seat, m) }).Signed()
}

// history is one way that the log could go: one to three leaves an entry.
type history struct {
	fork  uint64 // up to this entry it is the trunk
	tree  *testonly.Tree
	ends  []uint64      // size at the end of each entry; the genesis has one leaf
	roots []pbft.Digest // by size
}

// trunk is the fork of the history that leaves the trunk nowhere.
const trunk = math.MaxUint64

// history is the one that leaves the trunk after an entry, with at least that many entries.
func (w *world) history(fork, entries uint64) *history {
	h := w.histories[fork]
	if h == nil {
		h = &history{fork: fork, tree: testonly.New(rfc6962.DefaultHasher), roots: make([]pbft.Digest, 1)}
		w.histories[fork] = h
	}
	for seq := uint64(len(h.ends)); seq <= entries; seq++ {
		way := uint64(0)
		if seq > fork {
			way = fork + 1
		}
		for i := range 1 + (seq+way)*5%7%3*min(seq, 1) {
			h.tree.AppendData(fmt.Append(nil, seq, way, i))
			h.roots = append(h.roots, pbft.Digest(h.tree.Hash()))
		}
		h.ends = append(h.ends, h.tree.Size())
	}
	return h
}

func (h *history) String() string {
	if h.fork == trunk {
		return "the trunk"
	}
	return fmt.Sprintf("the log that forks after entry %d", h.fork)
}

// head is the log's head at a size.
func (h *history) head(size uint64) attest.Head { return attest.Head{Size: size, Root: h.roots[size]} }

// has reports whether the log has a head.
func (h *history) has(head attest.Head) bool {
	return head.Size < uint64(len(h.roots)) && h.roots[head.Size] == head.Root
}

// consistency is the proof that one size of the log extends another.
func (h *history) consistency(smaller, larger uint64) ([]pbft.Digest, bool) {
	hashes, err := h.tree.ConsistencyProof(smaller, larger)
	out := make([]pbft.Digest, len(hashes))
	for i := range hashes {
		out[i] = pbft.Digest(hashes[i])
	}
	return out, err == nil
}

// shared is the size up to which two histories are one.
func (h *history) shared(o *history) uint64 {
	if h == o {
		return math.MaxUint64
	}
	return h.ends[min(h.fork, o.fork)]
}
