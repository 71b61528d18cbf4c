package coalition

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// An exported log is a text of lines, each a JSON object: an [ExportHead], then
// an [ExportLine] for every entry of the log, in order. So it is written and
// checked in constant memory.

// ExportHead says whose log follows, and for whom it was written.
type ExportHead struct {
	Genesis
	HostKey OwnerKey `json:"host_key"`
	Viewer  string   `json:"viewer"` // a participant, or host: then every entry is an original; "": only stubs are left
	Size    uint64   `json:"size"`   // entries of the whole log
	// After is how many entries are left out at the start, for a reader who has asked for that.
	After uint64 `json:"after,omitempty"`
}

// ExportLine is one entry as the viewer may see it.
type ExportLine struct {
	Event json.RawMessage `json:"event,omitempty"` // the original, or its projection
	Stub  *Stub           `json:"stub,omitempty"`  // instead of an event that the viewer may not see
	// Agent comes with the original of a coalition.join: the key of the member's
	// card, under which its later originals verify.
	Agent *OwnerKey `json:"agent,omitempty"`
	// Anchor is the entry of the cluster's log whose leaves in the decision log
	// hold the entry's seq and hash, and Proof, where there is one, that they do.
	Anchor uint64          `json:"anchor"`
	Proof  json.RawMessage `json:"proof,omitempty"`
}

// Check is what a reader of an exported log holds it against.
type Check struct {
	Host     *PublicKey // as pinned; nil: the export's own word for it is taken
	Receipts []Message  // that the reader kept
	// Visit is told of every line with its entry's place and hash, so that it can
	// check the proofs; nil: nobody is.
	Visit func(ExportLine, Stub) error
	// Known is the start of the log as the reader has checked it before, and grows with
	// each export that passes. The export may leave out any part of that start, and must
	// not contradict it. With nil, the export must be whole.
	Known *Known
}

// Known is the start of a log that has been checked. The zero value knows no entry.
type Known struct {
	hashes []string // by seq, from 1
	agents map[string]PublicKey
}

// Size is the number of entries.
func (k *Known) Size() uint64 { return uint64(len(k.hashes)) }

// covers reports whether a receipt is for one of the first n entries, as they are known.
func (k *Known) covers(receipt Message, n uint64) bool {
	r, ok := receipt.Body().(Receipt)
	return ok && r.Seq >= 1 && r.Seq <= n && k.hashes[r.Seq-1] == r.HeadHash
}

// checkRest checks the lines of an export that continues a known log.
func (k *Known) checkRest(log Log, head ExportHead, lines *bufio.Scanner, c Check) error {
	if head.After > k.Size() {
		return &LogError{SeqGap, k.Size() + 1, fmt.Sprintf("the export leaves out %d entries", head.After)}
	}
	last := Stub{Seq: head.After, Hash: log.Genesis}
	if head.After > 0 {
		last.Hash = k.hashes[head.After-1]
	}
	hashes, agents := k.hashes, map[string]PublicKey{}
	maps.Copy(agents, k.agents)
	visit := func(line ExportLine, at Stub) error {
		if at.Seq >= 1 && at.Seq <= k.Size() && at.Hash != k.hashes[at.Seq-1] {
			return &LogError{ChainMismatch, at.Seq, "it is not the entry that was read before"}
		}
		if c.Known != nil && at.Seq > k.Size() {
			hashes = append(hashes, at.Hash)
		}
		return tell(c.Visit, line, at)
	}
	log.Sender = func(who string) (PublicKey, bool) {
		key, ok := agents[who]
		return key, ok
	}
	receipts := slices.DeleteFunc(slices.Clone(c.Receipts), func(r Message) bool { return k.covers(r, head.After) })
	err := log.checkAfter(last, items(lines, head, agents, visit), receipts)
	if err == nil {
		k.hashes, k.agents = hashes, agents
	}
	return err
}

// maxLine bounds a line: an event, its proof, and what is around them.
const maxLine = 2 * canon.MaxBytes

// CheckExport reads an exported log and checks all of it: see [Log.CheckReceipts].
// It errs with a [*LogError], a [*Refusal], or the error of in or Visit.
func CheckExport(in io.Reader, c Check) (ExportHead, error) {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxLine)
	var head ExportHead
	if !lines.Scan() {
		return head, errors.Join(lines.Err(), refuse(SchemaInvalid, "the export is empty"))
	}
	if err := json.Unmarshal(lines.Bytes(), &head); err != nil {
		return head, refuse(SchemaInvalid, "the first line is no head of an exported log: %v", err)
	}
	key, err := head.HostKey.Public()
	if err != nil {
		return head, err
	}
	if c.Host != nil && *c.Host != key {
		return head, &LogError{ReceiptSignature, 0, "the log is of another host key than the one that was pinned"}
	}
	log := Log{CoalitionID: head.CoalitionID, Genesis: head.Hash(), Host: key}
	return head, cmp.Or(c.Known, &Known{}).checkRest(log, head, lines, c)
}

// items reads the lines behind the head, and pins the keys that come with them.
func items(lines *bufio.Scanner, head ExportHead, agents map[string]PublicKey, visit func(ExportLine, Stub) error) iter.Seq2[Item, error] {
	return func(yield func(Item, error) bool) {
		n, size := head.After, head.Size
		for ; lines.Scan(); n++ {
			item, err := readLine(lines.Bytes(), agents, visit)
			if err != nil {
				err = fmt.Errorf("line %d of the export: %w", n-head.After+2, err)
			}
			if !yield(item, err) || err != nil {
				return
			}
		}
		if err := lines.Err(); err != nil {
			yield(nil, err)
		} else if n != size {
			yield(nil, &LogError{SeqGap, n + 1, fmt.Sprintf("the export has %d entries and should have %d", n, size)})
		}
	}
}

func readLine(text []byte, agents map[string]PublicKey, visit func(ExportLine, Stub) error) (Item, error) {
	var line ExportLine
	if err := canon.Unmarshal(text, &line); err != nil {
		return nil, refuse(SchemaInvalid, "%v", err)
	}
	if (line.Stub == nil) == (line.Event == nil) {
		return nil, refuse(SchemaInvalid, "an entry is either an event or a stub")
	}
	if line.Stub != nil {
		return *line.Stub, tell(visit, line, *line.Stub)
	}
	m, err := Read(line.Event)
	if err != nil {
		return nil, err
	}
	at := m.Stub()
	switch body := m.Body().(type) {
	case Projection:
		at = Stub{Seq: body.Source.Seq, PrevHash: body.Source.PrevHash, Hash: body.Source.Hash}
	case Join:
		if line.Agent == nil {
			return nil, refuse(SchemaInvalid, "the join of %s comes without its agent's key", m.OnBehalfOf)
		}
		if agents[m.OnBehalfOf], err = line.Agent.Public(); err != nil {
			return nil, err
		}
	}
	return m, tell(visit, line, at)
}

func tell(visit func(ExportLine, Stub) error, line ExportLine, at Stub) error {
	if visit == nil {
		return nil
	}
	return visit(line, at)
}
