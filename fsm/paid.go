package fsm

import (
	"encoding/hex"
	"fmt"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// payment says who bears the cost of one copy of an action in an entry.
type payment uint8

const (
	unpaid   payment = iota // the leader
	paid                    // its sender, in this entry or an earlier one
	deferred                // the leader; the action has not run and still waits
)

// receiptKey is the key of an action that was charged and then refused for a reason that passes.
// Its answer is not kept, so only the receipt keeps a leader from having it charged again.
//
// Receipts are among the kept answers, so that they are pruned and survive a set-back by the same
// rule. No actor begins with a space. The hash covers the actor, and tells actions of one id apart.
func receiptKey(buffer []byte, it *prepared) []byte {
	hash := it.read.Hash()
	return hex.AppendEncode(appendIDKey(buffer[:0], it.action().ID, " "), hash[:])
}

// paidBefore reports whether an action has a receipt.
func (s *screen) paidBefore(it *prepared) (bool, error) {
	if s.version < feature.ChargeOnce {
		return false, nil
	}
	receipt, err := s.tx.Get(receiptKey(s.buffer, it))
	return receipt != nil, err
}

// keepReceipt stores a receipt. Its value ends as a [Kept] does, and holds no text to erase.
func (r *run) keepReceipt(it *prepared) error {
	r.tail.oldest = min(r.tail.oldest, it.action().ID)
	return r.top.Put(receiptKey(nil, it), fmt.Appendf(nil, `{"seq":%d,"stamp":%d}`, r.head.Seq, r.head.Stamp))
}

// passes reports whether the answer is a refusal that is not kept.
func (a Answer) passes() bool { return a.Refusal != nil && a.Refusal.Passes() }

// leavesTrace reports whether the writes and events of a refused action stand. A copy that is
// refused again leaves none, because nobody pays for it.
func (it *prepared) leavesTrace(refusal *machine.Refusal) bool {
	return refusal.Keeps() && !(it.paid && refusal.Passes())
}
