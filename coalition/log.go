package coalition

import (
	"fmt"
	"iter"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Genesis is what a Coalition's log begins from. CreatedAt is the text that
// every charter carries.
type Genesis struct {
	CoalitionID string `json:"coalition_id"`
	HostCardURL string `json:"host_card_url"`
	CreatedAt   string `json:"created_at"`
}

// Hash is the prev_hash of the first entry.
func (g Genesis) Hash() string { return hexHash(canon.MustMarshal(g)) }

// Stub stands for a logged event that a reader may not see.
type Stub struct {
	Seq      uint64 `json:"seq" minimum:"1"`
	PrevHash string `json:"prev_hash" is:"sha256"`
	Hash     string `json:"hash" is:"sha256"`
}

// Stub is what stands for a logged message in the hash chain.
func (m Message) Stub() Stub { return Stub{Seq: m.Seq, PrevHash: m.PrevHash, Hash: m.Hash()} }

// Receipt is what the host signs when it has accepted a message.
func (m Message) Receipt() Receipt {
	return Receipt{CoalitionID: m.CoalitionID, Seq: m.Seq, HeadHash: m.Hash()}
}

// Item is one entry of a log as a reader has it: a [Message], which is the
// original or a projection of it, or a [Stub].
type Item interface{ link(Log) (Stub, *LogError) }

// Log is what a reader knows of a log before reading it.
type Log struct {
	CoalitionID string
	Genesis     string    // see [Genesis.Hash]
	Host        PublicKey // as pinned when joining

	// Sender finds the key pinned for a participant's agent. Originals of those
	// it knows are verified, and those of the host. Where it is nil no signature
	// of an original is: the last entry could then have been edited unnoticed,
	// unless there is a receipt for it.
	Sender func(participant string) (PublicKey, bool)
}

// Reason says what is wrong with a log.
type Reason string

// The reasons.
const (
	SeqGap              Reason = "seq_gap"
	GenesisMismatch     Reason = "genesis_mismatch"
	ChainMismatch       Reason = "chain_mismatch"
	CoalitionMismatch   Reason = "coalition_mismatch"
	ProjectionSignature Reason = "projection_signature"
	EnvelopeSignature   Reason = "envelope_signature"
	ReceiptSignature    Reason = "receipt_signature"
	ReceiptCoalition    Reason = "receipt_coalition"
	ReceiptUnreached    Reason = "receipt_unreached" // the log was cut
	ReceiptMismatch     Reason = "receipt_mismatch"  // the log was rewritten
)

// LogError is why a log is not the one that its host signed for.
type LogError struct {
	Reason Reason
	Seq    uint64 // of the entry or of the receipt
	Detail string
}

func (e *LogError) Error() string {
	return fmt.Sprintf("%s at entry %d: %s", e.Reason, e.Seq, e.Detail)
}

// VerifyChain reads a log from its first entry: numbers without gaps, each
// entry linked to the one before, projections signed by the host. It errs with
// a [*LogError] or with the error that items yields, and keeps no entry.
//
// It notices edits inside the log. Only receipts show that its end was cut off
// or rewritten: see [Log.CheckReceipts].
func (l Log) VerifyChain(items iter.Seq2[Item, error]) error { return l.CheckReceipts(items, nil) }

// CheckReceipts is [Log.VerifyChain] and holds the log against receipts that
// the reader kept. What is wrong with the chain is told first.
func (l Log) CheckReceipts(items iter.Seq2[Item, error], receipts []Message) error {
	return l.checkAfter(Stub{Hash: l.Genesis}, items, receipts)
}

// checkAfter is [Log.CheckReceipts] for the items that follow an entry.
func (l Log) checkAfter(last Stub, items iter.Seq2[Item, error], receipts []Message) error {
	hashes := make(map[uint64]string, len(receipts)) // of the entries that receipts are for
	for _, r := range receipts {
		if body, ok := r.Body().(Receipt); ok {
			hashes[body.Seq] = ""
		}
	}
	var forged *LogError
	for item, err := range items {
		if err != nil {
			return err
		}
		next, wrong := item.link(l)
		if wrong != nil && wrong.Reason != EnvelopeSignature {
			return wrong
		}
		if forged == nil {
			forged = wrong
		}
		if err := last.follow(next); err != nil {
			return err
		}
		if _, ok := hashes[next.Seq]; ok {
			hashes[next.Seq] = next.Hash
		}
		last = next
	}
	if forged != nil {
		return forged
	}
	for _, r := range receipts {
		if err := l.checkReceipt(r, hashes); err != nil {
			return err
		}
	}
	return nil
}

// follow checks that next comes right after s.
func (s Stub) follow(next Stub) error {
	switch {
	case next.Seq != s.Seq+1:
		return &LogError{SeqGap, next.Seq, fmt.Sprintf("entry %d must come next", s.Seq+1)}
	case next.PrevHash != s.Hash && s.Seq == 0:
		return &LogError{GenesisMismatch, next.Seq, "it does not begin from this Coalition's genesis"}
	case next.PrevHash != s.Hash:
		return &LogError{ChainMismatch, next.Seq, "its prev_hash is not the hash of the entry before"}
	}
	return nil
}

func (l Log) checkReceipt(r Message, hashes map[uint64]string) error {
	body, ok := r.Body().(Receipt)
	if !ok {
		return &LogError{ReceiptSignature, 0, fmt.Sprintf("a %s is no receipt", r.Type)}
	}
	if err := r.Verify(l.Host); err != nil {
		return &LogError{ReceiptSignature, body.Seq, err.Error()}
	}
	switch hash := hashes[body.Seq]; {
	case body.CoalitionID != l.CoalitionID:
		return &LogError{ReceiptCoalition, body.Seq, "the receipt is for " + body.CoalitionID}
	case hash == "":
		return &LogError{ReceiptUnreached, body.Seq, "the host signed for this entry, and the log ends before it"}
	case hash != body.HeadHash:
		return &LogError{ReceiptMismatch, body.Seq, "the host signed for another entry in this place"}
	}
	return nil
}

func (s Stub) link(Log) (Stub, *LogError) { return s, nil }

func (m Message) link(l Log) (Stub, *LogError) {
	if p, ok := m.Body().(Projection); ok {
		if err := m.Verify(l.Host); err != nil {
			return Stub{}, &LogError{ProjectionSignature, p.Source.Seq, err.Error()}
		}
		return Stub{Seq: p.Source.Seq, PrevHash: p.Source.PrevHash, Hash: p.Source.Hash}, m.belongs(l, p.Source.Seq)
	}
	if wrong := m.belongs(l, m.Seq); wrong != nil {
		return Stub{}, wrong
	}
	if key, ok := l.keyOf(m.OnBehalfOf); ok {
		if err := m.Verify(key); err != nil {
			return m.Stub(), &LogError{EnvelopeSignature, m.Seq, err.Error()}
		}
	}
	return m.Stub(), nil
}

func (m Message) belongs(l Log, seq uint64) *LogError {
	if m.CoalitionID != l.CoalitionID {
		return &LogError{CoalitionMismatch, seq, "it belongs to " + m.CoalitionID}
	}
	return nil
}

func (l Log) keyOf(participant string) (PublicKey, bool) {
	switch {
	case l.Sender == nil:
		return PublicKey{}, false
	case participant == HostParticipant:
		return l.Host, true
	}
	return l.Sender(participant)
}
