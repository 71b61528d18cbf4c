package check

import (
	"encoding/hex"
	"math/bits"
	"slices"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/jepsen/history"
)

// gapFree relies on each entry having one leaf of its own, before those of its events.
func gapFree(h *history.History, v *Verdict) {
	for _, node := range h.Nodes() {
		log, sizes := h.Logs[node], map[string]uint64{}
		for i, e := range log {
			if v.Checked++; i > 0 && (e.Seq < log[i-1].Seq || e.Index != log[i-1].Index+1+e.Seq-log[i-1].Seq) {
				v.violate("at %s index %d of entry %d follows index %d of entry %d", node, e.Index, e.Seq, log[i-1].Index, log[i-1].Seq)
			}
			if e.Type == "coalition.accepted" {
				if e.Link.Seq != sizes[e.Subject]+1 {
					v.violate("at %s seq %d of Coalition %s follows seq %d", node, e.Link.Seq, e.Subject, sizes[e.Subject])
				}
				sizes[e.Subject] = e.Link.Seq
			}
		}
	}
	for _, op := range correctOps(h, "coalition.log") {
		for i, l := range op.Chain {
			if v.Checked++; l.Seq != uint64(i+1) || i > 0 && l.Prev != op.Chain[i-1].Hash {
				v.violate("at %s the chain of Coalition %s breaks after %d entries", op.Node, op.Key, i)
				break
			}
		}
	}
}

func receipts(h *history.History, v *Verdict) {
	ops, given := correctOps(h, "coalition."), map[string][]*history.Op{}
	for _, op := range ops {
		if op.Receipt.Seq != 0 {
			given[op.Key] = append(given[op.Key], op)
		}
		if op.Method != "coalition.log" || op.Outcome != history.Acknowledged {
			continue
		}
		for _, said := range given[op.Key] {
			if r := said.Receipt; said.Return < op.Call && (r.Seq > uint64(len(op.Chain)) || op.Chain[r.Seq-1].EventID != r.EventID) {
				v.violate("%s gave a receipt for seq %d of Coalition %s, which %s did not honour later", said.Node, r.Seq, op.Key, op.Node)
			}
		}
	}
	verified(ops, v)
	if log := correctLog(h); log != nil {
		anchored(ops, log, v)
	}
}

// anchored holds what members were told against the decision log as it is in the end.
func anchored(ops []*history.Op, log []history.Event, v *Verdict) {
	type place struct {
		coalition string
		seq       uint64
	}
	hashes := map[place]string{}
	for _, e := range log {
		if e.Link.Seq != 0 {
			hashes[place{e.Subject, e.Link.Seq}] = e.Link.Hash
		}
	}
	for _, op := range ops {
		if seq := op.Receipt.Seq; seq != 0 && hashes[place{op.Key, seq}] == "" {
			v.violate("%s gave a receipt for seq %d of Coalition %s, which the decision log lacks", op.Node, seq, op.Key)
		}
		if slices.ContainsFunc(op.Chain, func(l history.Link) bool { return hashes[place{op.Key, l.Seq}] != l.Hash }) {
			v.violate("%s showed another chain of Coalition %s than the decision log has", op.Node, op.Key)
		}
	}
}

func inclusion(h *history.History, v *Verdict) {
	ops := correctOps(h, "node.proof")
	for _, op := range ops {
		if p := op.Proof; p != nil {
			root, err := proof.RootFromInclusionProof(rfc6962.DefaultHasher, p.Index, p.Head.Size, p.Leaf, p.Path)
			if err != nil || hex.EncodeToString(root) != p.Head.Root {
				v.violate("the path that %s gave for leaf %d does not lead to the root of %d leaves", op.Node, p.Index, p.Head.Size)
			}
		}
	}
	verified(ops, v)
}

// consistency compares the heads that proofs show: the signed one, and that of the log up to the leaf.
func consistency(h *history.History, v *Verdict) {
	roots := map[uint64]string{}
	for _, op := range correctOps(h, "node.proof") {
		if op.Proof == nil {
			continue
		}
		for _, head := range slices.Compact([]history.Head{prefix(op.Proof), op.Proof.Head}) {
			if first, ok := roots[head.Size]; !ok {
				roots[head.Size] = head.Root
			} else if v.Checked++; first != head.Root {
				v.violate("by a proof of %s the first %d leaves have root %.12s, by an earlier one %.12s", op.Node, head.Size, head.Root, first)
			}
		}
	}
}

// prefix is the head of the log that ends with a proof's leaf. The left siblings on the path cover all leaves before it.
func prefix(p *history.Proof) history.Head {
	root, inner := p.Leaf, bits.Len64(p.Index^(p.Head.Size-1))
	for level, sibling := range p.Path {
		if level >= inner || p.Index>>level&1 == 1 {
			root = rfc6962.DefaultHasher.HashChildren(sibling, root)
		}
	}
	return history.Head{Size: p.Index + 1, Root: hex.EncodeToString(root)}
}
