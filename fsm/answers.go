package fsm

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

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
	r, err := answersTree(hashes, nil)
	if err != nil {
		return "", err
	}
	root, err := rootOf(r)
	if err != nil {
		return "", err
	}
	return hex.EncodeToString(root[:]), tx.Put(seqKey(nsAnswers, seq), hashes)
}

// answersTree is the RFC 6962 tree over hashes of 32 bytes each. visit may be nil.
func answersTree(hashes []byte, visit compact.VisitFn) (*compact.Range, error) {
	r := newTree().NewEmptyRange(0)
	for ; len(hashes) >= 32; hashes = hashes[32:] {
		if err := r.Append(hashes[:32], visit); err != nil {
			return nil, err
		}
	}
	return r, nil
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
// holds it. It refuses with not_found when the answer is not kept (any more).
func ProveAnswer(tx machine.Tx, actor, id string) (p AnswerProof, seq uint64, err error) {
	raw, err := tx.Get(idKey(id, actor))
	if err != nil || raw == nil {
		return p, 0, orGone(err, id)
	}
	var k Kept
	if err := json.Unmarshal(raw, &k); err != nil {
		return p, 0, fmt.Errorf("answer of %s: %w", id, err)
	}
	hashes, err := tx.Get(seqKey(nsAnswers, k.Seq))
	if err != nil || hashes == nil {
		return p, 0, orGone(err, id)
	}
	if k.Code == archive.CodeErased && !bytes.Contains(hashes, rfc6962.DefaultHasher.HashLeaf(raw)) {
		return p, 0, orGone(nil, id)
	}
	p = AnswerProof{Text: string(raw), Count: uint64(len(hashes) / 32)}
	own := string(rfc6962.DefaultHasher.HashLeaf(raw))
	for p.Index < p.Count && string(hashes[32*p.Index:32*p.Index+32]) != own {
		p.Index++
	}
	nodes := map[compact.NodeID][]byte{}
	if _, err := answersTree(hashes, func(id compact.NodeID, hash []byte) { nodes[id] = hash }); err != nil {
		return p, 0, err
	}
	at, err := proof.Inclusion(p.Index, p.Count)
	if err != nil {
		return p, 0, fmt.Errorf("answer of %s: %w", id, err)
	}
	path := make([][]byte, len(at.IDs))
	for i, id := range at.IDs {
		path[i] = nodes[id]
	}
	if path, err = at.Rehash(path, rfc6962.DefaultHasher.HashChildren); err != nil {
		return p, 0, err
	}
	p.Path = make([]pbft.Digest, len(path))
	for i, h := range path {
		p.Path[i] = pbft.Digest(h)
	}
	return p, k.Seq, nil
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
