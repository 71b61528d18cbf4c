package finality

import (
	"crypto/sha256"
	"reflect"
	"testing"

	"github.com/transparency-dev/merkle/compact"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/logtree"
	"github.com/deliberd/deliberd/machine"
)

// endlessTree has a made-up hash for every node but one, and counts its reads.
type endlessTree struct {
	machine.Tx
	version  byte
	archived logtree.Key
	reads    int
}

func (e *endlessTree) Get(k []byte) ([]byte, error) {
	if e.reads++; logtree.Key(k) == e.archived {
		return nil, nil
	}
	hash := sha256.Sum256(append([]byte{e.version}, k...))
	return hash[:], nil
}

func (e *endlessTree) view(f func(machine.Tx) error) error { return f(e) }

func (e *endlessTree) attest(t *testing.T, top *treeTop, size uint64) attest.Head {
	t.Helper()
	root, err := fsm.RootAt(e, size)
	if err != nil {
		t.Fatal(err)
	}
	head := attest.Head{Size: size, Root: root}
	for top.extend(e.view, head) {
	}
	return head
}

func TestAProofReadsOnlyTheLowLevelsFromTheStore(t *testing.T) {
	t.Parallel()
	tree, top := new(endlessTree), new(treeTop)
	for _, size := range []uint64{3 << topLowest, 1001 << topLowest} {
		tree.attest(t, top, size)
		for _, leaf := range []uint64{0, size / 3, size - 1} {
			want, _ := fsm.Inclusion(tree, leaf, size)
			tree.reads = 0
			got, err := fsm.Inclusion(topTx{tree, top}, leaf, size)
			if err != nil || !reflect.DeepEqual(got, want) || tree.reads != topLowest {
				t.Errorf("leaf %d of %d: %v, %v after %d reads; want %v after %d", leaf, size, got, err, tree.reads, want, topLowest)
			}
		}
	}
}

func TestTheTreeTopHoldsOnlyStoredNodesOfTheAttestedLog(t *testing.T) {
	t.Parallel()
	tree, top := &endlessTree{archived: logtree.KeyOf(compact.NewNodeID(topLowest, 0))}, new(treeTop)
	head := tree.attest(t, top, 3<<topLowest-1)
	if len(top.nodes) != 2 {
		t.Errorf("%d nodes, want the archived one's sibling and parent", len(top.nodes))
	}
	if tree.version++; new(treeTop).extend(tree.view, head) {
		t.Error("nodes of another log were read")
	}
}

func TestTheTreeTopIsBounded(t *testing.T) {
	t.Parallel()
	tree, top := new(endlessTree), new(treeTop)
	tree.attest(t, top, 1<<20)
	tree.attest(t, top, 1<<27)
	if want := 1<<topLevels - 1; len(top.nodes) != want {
		t.Errorf("%d nodes, want %d", len(top.nodes), want)
	}
}
