package fsm

import (
	"bytes"
	"slices"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/pbft"
)

// All trees here have one entry number and one buffer, as after a revocation.
func TestACachedAnswerTreeIsTheRFC6962TreeOfItsLeaves(t *testing.T) {
	var cache answerTrees
	buffer := make([]byte, 0, 32*35)
	for round := range 70 {
		reference, hashes := testonly.New(rfc6962.DefaultHasher), buffer
		for i := range 1 + round/2 {
			leaf := hashLeaf([]byte{byte(round), byte(i)})
			reference.Append(leaf[:])
			hashes = append(hashes, leaf[:]...)
		}
		for i := range reference.Size() {
			tree := cache.of(1, hashes)
			want, err := reference.InclusionProof(i, reference.Size())
			same := slices.EqualFunc(tree.path(int(i)), want, func(a pbft.Digest, b []byte) bool { return a == pbft.Digest(b) })
			if err != nil || !same || !bytes.Equal(tree[len(tree)-1], reference.Hash()) {
				t.Fatalf("leaf %d of %d has another path or root (%v)", i, reference.Size(), err)
			}
		}
	}
}
