package fsm

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/logtree"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// Record is one leaf of the decision log. The leaf's bytes are the record's
// canonical JSON; its hash is RFC 6962's over these bytes.
type Record struct {
	Data       json.RawMessage `json:"data"`
	Epoch      uint64          `json:"epoch"`
	Generation uint64          `json:"generation"`
	Genesis    string          `json:"genesis"`
	Index      uint64          `json:"index"`                // leaf number, from 0
	Restricted bool            `json:"restricted,omitempty"` // see [FSM.MayRead]
	Seq        uint64          `json:"seq"`                  // entry number, from 1
	Stamp      machine.Stamp   `json:"stamp_ms"`
	Subject    string          `json:"subject"`
	To         []string        `json:"to"` // principals concerned; null: everybody
	Type       string          `json:"type"`
}

// encodeIn is the record's canonical JSON, in the memory of buffer if it fits. Data is canonical already.
func (r *Record) encodeIn(buffer []byte) ([]byte, error) {
	if len(r.Data) == 0 || max(r.Epoch, r.Generation, r.Index, r.Seq, uint64(r.Stamp)) > canon.MaxInteger || !r.validText() {
		return canon.Marshal(*r)
	}
	out := slices.Grow(buffer[:0], 256+len(r.Data)+len(r.Subject)+16*len(r.To))
	out = append(append(out, `{"data":`...), r.Data...)
	out = strconv.AppendUint(append(out, `,"epoch":`...), r.Epoch, 10)
	out = strconv.AppendUint(append(out, `,"generation":`...), r.Generation, 10)
	out = canon.AppendText(append(out, `,"genesis":`...), r.Genesis)
	out = strconv.AppendUint(append(out, `,"index":`...), r.Index, 10)
	if r.Restricted {
		out = append(out, `,"restricted":true`...)
	}
	out = strconv.AppendUint(append(out, `,"seq":`...), r.Seq, 10)
	out = strconv.AppendInt(append(out, `,"stamp_ms":`...), int64(r.Stamp), 10)
	out = canon.AppendText(append(out, `,"subject":`...), r.Subject)
	out = append(out, `,"to":`...)
	if r.To == nil {
		out = append(out, "null"...)
	} else {
		out = append(out, '[')
		for i, id := range r.To {
			if i > 0 {
				out = append(out, ',')
			}
			out = canon.AppendText(out, id)
		}
		out = append(out, ']')
	}
	out = canon.AppendText(append(out, `,"type":`...), r.Type)
	return append(out, '}'), nil
}

func (r Record) validText() bool {
	for _, id := range r.To {
		if !utf8.ValidString(id) {
			return false
		}
	}
	return utf8.ValidString(r.Genesis) && utf8.ValidString(r.Subject) && utf8.ValidString(r.Type)
}

// EntryRecord is the type of an entry's own leaf, the first of its leaves.
const EntryRecord = "entry"

// EntryData is the data of an entry's own leaf.
type EntryData struct {
	Actions int    `json:"actions"`
	Answers string `json:"answers,omitempty"` // RFC 6962 root, hex, of the answers that are kept: see [AnswerProof]
	Kept    int    `json:"kept,omitempty"`    // how many these are
	Code    string `json:"code,omitempty"`    // why the whole entry was a no-op
	Entry   string `json:"entry"`             // SHA-256 of the entry's bytes, hex
	Refused int    `json:"refused"`
	Writes  string `json:"writes"` // SHA-256 of what it wrote, hex
}

func nodeKey(id compact.NodeID) []byte {
	key := logtree.KeyOf(id)
	return key[:]
}

func seqKey(ns byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64(append(make([]byte, 0, 9), ns), n)
}

// appendRecords adds leaves, and stores their texts and every tree node that they complete.
func (t *tail) appendRecords(tx machine.Tx, records []Record) (err error) {
	key := make([]byte, 9)
	put := func(ns byte, n uint64, value []byte) {
		if key[0] = ns; err == nil {
			err = tx.Put(binary.BigEndian.AppendUint64(key[:1], n), value)
		}
	}
	putNode := func(id compact.NodeID, hash []byte) { put(nsNode, logtree.Number(id), hash) }
	leaves := make([][sha256.Size]byte, len(records)) // the range keeps some
	for i := 0; i < len(records) && err == nil; i++ {
		if t.buffer, err = records[i].encodeIn(t.buffer); err != nil {
			return fmt.Errorf("encode record %d: %w", records[i].Index, err)
		}
		put(nsRecord, records[i].Index, t.buffer)
		leaves[i] = hashLeaf(t.buffer)
		if err := t.r.Append(leaves[i][:], putNode); err != nil {
			return err
		}
	}
	return err
}

func rootOf(r *compact.Range) ([32]byte, error) {
	if r.End() == 0 {
		return [32]byte(rfc6962.DefaultHasher.EmptyRoot()), nil
	}
	root, err := r.GetRootHash(nil)
	if err != nil {
		return [32]byte{}, err
	}
	return [32]byte(root), nil
}

// Proof is an RFC 6962 proof in the decision log, hashes in hex.
type Proof struct {
	Size   uint64   `json:"size"`
	Root   string   `json:"root"`
	Hashes []string `json:"hashes"`
}

// Inclusion proves that leaf index is in the log of the given size.
func Inclusion(tx machine.Tx, index, size uint64) (Proof, error) {
	nodes, err := proof.Inclusion(index, size)
	if err != nil {
		return Proof{}, machine.Refuse(machine.CodeOutOfRange, "ask for a leaf below the size and a size up to the log's", "no proof of leaf %d in a log of %d", index, size)
	}
	return prove(tx, nodes, size)
}

// Consistency proves that the log of size2 extends the log of size1.
func Consistency(tx machine.Tx, size1, size2 uint64) (Proof, error) {
	nodes, err := proof.Consistency(size1, size2)
	if err != nil {
		return Proof{}, machine.Refuse(machine.CodeOutOfRange, "ask for 0 < size1 <= size2 up to the log's size", "no proof from %d to %d", size1, size2)
	}
	return prove(tx, nodes, size2)
}

func prove(tx machine.Tx, nodes proof.Nodes, size uint64) (Proof, error) {
	hashes, err := loadNodes(tx, nodes.IDs)
	if err != nil {
		return Proof{}, err
	}
	hashes, err = nodes.Rehash(hashes, rfc6962.DefaultHasher.HashChildren)
	if err != nil {
		return Proof{}, err
	}
	root, err := RootAt(tx, size)
	if err != nil {
		return Proof{}, err
	}
	return Proof{Size: size, Root: hex.EncodeToString(root[:]), Hashes: inHex(hashes)}, nil
}

func loadNodes(tx machine.Tx, ids []compact.NodeID) ([][]byte, error) {
	hashes := make([][]byte, 0, len(ids))
	for _, id := range ids {
		h, err := tx.Get(nodeKey(id))
		if err != nil {
			return nil, err
		}
		if h == nil {
			return nil, missingNode(tx, id)
		}
		hashes = append(hashes, append([]byte(nil), h...))
	}
	return hashes, nil
}

// rangeAt rebuilds the compact range of the log's first size leaves.
func rangeAt(tx machine.Tx, size uint64) (*compact.Range, error) {
	hashes, err := loadNodes(tx, compact.RangeNodes(0, size, nil))
	if err != nil {
		return nil, err
	}
	return newTree().NewRange(0, size, hashes)
}

// RootAt is the root that the log had with size leaves; it errs when it is shorter.
func RootAt(tx machine.Tx, size uint64) ([32]byte, error) {
	r, err := rangeAt(tx, size)
	if _, archived := archive.Needed(err); archived {
		if c, ok, failed := checkpointOfSize(tx, size); ok || failed != nil {
			return c.Root, failed
		}
	}
	if err != nil {
		return [32]byte{}, err
	}
	return rootOf(r)
}

// Records reads leaves from index on, in order, until f returns false. Where their texts
// have left the state it reads a record that stands in for them: see [Record.Gap].
func Records(tx machine.Tx, from uint64, f func(Record) (bool, error)) error {
	return tx.Range(seqKey(nsRecord, from), []byte{nsRecord + 1}, func(_, v []byte) (bool, error) {
		var rec Record
		if err := json.Unmarshal(v, &rec); err != nil {
			return false, fmt.Errorf("decision log: %w", err)
		}
		return f(rec)
	})
}

// LeafHash is the RFC 6962 hash of one leaf, in hex; it errs when the log is shorter.
func LeafHash(tx machine.Tx, index uint64) (string, error) {
	hashes, err := loadNodes(tx, []compact.NodeID{compact.NewNodeID(0, index)})
	if err != nil {
		return "", err
	}
	return hex.EncodeToString(hashes[0]), nil
}

// RecordText is the exact bytes of one leaf; nil when the log is shorter, or the text has left the state.
func RecordText(tx machine.Tx, index uint64) ([]byte, error) {
	text, err := tx.Get(seqKey(nsRecord, index))
	if isGap(text) {
		return nil, err
	}
	return text, err
}
