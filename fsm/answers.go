package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// keptAnswers is for how many entries the hashes of their answers are kept. One
// entry's answers can be proven as long.
const keptAnswers = 1 << 16

// saveAnswers keeps the hashes of an entry's answers and returns their root, in hex.
func saveAnswers(tx machine.Tx, seq uint64, hashes []byte) (string, error) {
	if seq > keptAnswers {
		if err := tx.Delete(seqKey(nsAnswers, seq-keptAnswers)); err != nil {
			return "", err
		}
	}
	if len(hashes) == 0 {
		return "", nil
	}
	tree := newAnswerTree(hashes)
	return hex.EncodeToString(tree[len(tree)-1]), tx.Put(seqKey(nsAnswers, seq), hashes)
}

// answerTree is the RFC 6962 tree over an entry's answers: its levels from the leaves to the
// root, each a row of 32-byte hashes. A last node without a sibling moves up unchanged.
type answerTree [][]byte

func newAnswerTree(level []byte) answerTree {
	tree := answerTree{level}
	pair := [65]byte{rfc6962.RFC6962NodeHashPrefix}
	for len(level) > 32 {
		above := make([]byte, 0, len(level)/2+16)
		for ; len(level) >= 64; level = level[64:] {
			copy(pair[1:], level)
			sum := sha256.Sum256(pair[:])
			above = append(above, sum[:]...)
		}
		level = append(above, level...)
		tree = append(tree, level)
	}
	return tree
}

// path is the inclusion proof of a leaf.
func (t answerTree) path(index int) []pbft.Digest {
	path := make([]pbft.Digest, 0, len(t)-1)
	for _, level := range t {
		if sibling := 32 * (index ^ 1); sibling+32 <= len(level) {
			path = append(path, pbft.Digest(level[sibling:]))
		}
		index /= 2
	}
	return path
}

// answerTrees caches the trees of a few entries. A tree is used only if it has the wanted
// leaves, so that of a revoked entry does no harm.
type answerTrees struct {
	mu    sync.Mutex
	trees [8]answerTree
}

func (c *answerTrees) of(seq uint64, hashes []byte) answerTree {
	c.mu.Lock()
	defer c.mu.Unlock()
	tree := &c.trees[seq%uint64(len(c.trees))]
	if *tree == nil || !bytes.Equal((*tree)[0], hashes) {
		*tree = newAnswerTree(bytes.Clone(hashes))
	}
	return *tree
}

// AnswerProof shows what an action was answered: the text is a leaf of the tree
// whose root the entry's own leaf of the decision log holds ([EntryData]).
type AnswerProof struct {
	Text  string        `json:"text"` // JSON of a [Kept], byte for byte
	Index uint64        `json:"index"`
	Count uint64        `json:"count"` // answers in the entry
	Path  []pbft.Digest `json:"path"`  // RFC 6962 inclusion proof
}

// ProveAnswer finds the proof of an action's first answer and the entry that
// holds it. It refuses with not_found when the action has not run, or its answer is no longer kept.
func ProveAnswer(tx machine.Tx, actor, id string) (p AnswerProof, seq uint64, err error) {
	return new(answerTrees).prove(tx, actor, id, nil)
}

// ProveAnswer is the function [ProveAnswer], but faster for many answers of one entry.
// It is safe for concurrent use.
func (f *FSM) ProveAnswer(tx machine.Tx, actor, id string) (p AnswerProof, seq uint64, err error) {
	return f.answerTrees.prove(tx, actor, id, nil)
}

// ProveResult is [FSM.ProveAnswer] for a caller that has the action's result. It also succeeds
// after an erasure has removed that result from the state, since the entry keeps its hash.
func (f *FSM) ProveResult(tx machine.Tx, actor, id string, result json.RawMessage) (p AnswerProof, seq uint64, err error) {
	return f.answerTrees.prove(tx, actor, id, result)
}

func (c *answerTrees) prove(tx machine.Tx, actor, id string, result json.RawMessage) (p AnswerProof, seq uint64, err error) {
	raw, err := tx.Get(idKey(id, actor))
	if err != nil {
		return p, 0, err
	}
	if raw == nil {
		return p, 0, machine.Refuse(machine.CodeNotFound, "check the action's effect, or ask as the principal that sent it",
			"this node has no answer to action %s of %s: it has not run here, or its answer has expired", id, actor)
	}
	var k struct { // of a [Kept]
		Code string `json:"code"`
		Seq  uint64 `json:"seq"`
	}
	if err := canon.Unmarshal(raw, &k); err != nil {
		return p, 0, fmt.Errorf("answer of %s: %w", id, err)
	}
	hashes, err := tx.Get(seqKey(nsAnswers, k.Seq))
	if err != nil || hashes == nil {
		return p, 0, orGone(err, id)
	}
	if p, found := c.find(k.Seq, hashes, raw); found {
		return p, k.Seq, nil
	}
	if k.Code != archive.CodeErased {
		return p, 0, fmt.Errorf("answer of %s: entry %d does not have its hash", id, k.Seq)
	}
	if raw, err = withResult(raw, result); err != nil {
		return p, 0, fmt.Errorf("answer of %s: %w", id, err)
	}
	if p, found := c.find(k.Seq, hashes, raw); found {
		return p, k.Seq, nil
	}
	return p, 0, orGone(nil, id)
}

// find proves a text if it is one of an entry's answers.
func (c *answerTrees) find(seq uint64, hashes, text []byte) (p AnswerProof, found bool) {
	own, count := hashLeaf(text), len(hashes)/32
	for i := range count {
		if [32]byte(hashes[32*i:]) == own {
			return AnswerProof{Text: string(text), Index: uint64(i), Count: uint64(count), Path: c.of(seq, hashes).path(i)}, true
		}
	}
	return p, false
}

// withResult is the text that an erased [Kept] had, if its action gave this result.
func withResult(erased []byte, result json.RawMessage) ([]byte, error) {
	var k Kept
	if err := json.Unmarshal(erased, &k); err != nil {
		return nil, err
	}
	k.Code, k.Result = "", result
	return k.encodeIn(nil)
}

func orGone(err error, id string) error {
	if err != nil {
		return err
	}
	return machine.Refuse(machine.CodeNotFound, "ask for the events that it caused", "the answer to action %s is not kept", id)
}

func inHex(hashes [][]byte) []string {
	out := make([]string, len(hashes))
	for i, h := range hashes {
		out[i] = hex.EncodeToString(h)
	}
	return out
}
