package wire

import (
	"encoding/binary"
	"time"
)

// These are the frames with which a node fetches attested state and entries.

// The sync protocol: one request, then frames from the server for as long as
// both want. The first byte of a frame is its kind.
const (
	SyncState   byte = 1 // a state follows: StateHeader
	SyncData    byte = 2 // a piece of the state's stream
	SyncEntries byte = 3 // EntriesFrame
	SyncBeat    byte = 4 // BeatFrame
	SyncSize    byte = 5 // the proof of the size of the state that follows
)

// A version begins a request. A server of 7a5c163 refuses SizedVersion as malformed, and its
// clients know no SyncSize frame.
const (
	SyncVersion  = 2
	SizedVersion = 3
)

// maxLeaderID bounds the peer id in a beat.
const maxLeaderID = 128

// SyncRequest says how many entries the asking node has applied, and what it knows
// (raftpath.Prover). The server sends a state if it no longer keeps the next entry, then entries.
type SyncRequest struct{ Seq, Known uint64 }

func (m SyncRequest) Encode() []byte { return m.EncodeAs(SyncVersion) }

func (m SyncRequest) EncodeAs(version byte) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte{version}, m.Seq), m.Known)
}

func DecodeSyncRequest(b []byte) (SyncRequest, error) {
	r := NewReader(b)
	if version := r.byte(); version != SyncVersion && version != SizedVersion {
		r.fail()
	}
	m := SyncRequest{Seq: r.Position(), Known: r.U64()}
	return m, r.End()
}

// StateHeader announces a state: its length in bytes, the entry it ends with and that entry's
// number, and the proof of both. Without a raftpath.Prover the length is an estimate.
type StateHeader struct {
	Size        int64
	Seq         uint64
	Last, Proof []byte
}

func (m StateHeader) Encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{SyncState}, uint64(m.Size))
	return AppendBytes(AppendBytes(binary.BigEndian.AppendUint64(b, m.Seq), m.Last), m.Proof)
}

func DecodeStateHeader(b []byte) (StateHeader, error) {
	r := NewReader(b)
	m := StateHeader{Size: int64(r.Position()), Seq: r.Position(), Last: r.Bytes(), Proof: r.Bytes()}
	return m, r.End()
}

// EntriesFrame carries consecutive entries, the number of the last one, and the decision
// log's head after it with its proof.
type EntriesFrame struct {
	BeatFrame
	Entries [][]byte
	Seq     uint64
	Head    LogHead
	Proof   []byte
}

func (m EntriesFrame) Encode() []byte {
	b := binary.BigEndian.AppendUint64(m.BeatFrame.Append([]byte{SyncEntries}), m.Seq)
	b = binary.AppendUvarint(AppendBytes(m.Head.Append(b), m.Proof), uint64(len(m.Entries)))
	for _, e := range m.Entries {
		b = AppendBytes(b, e)
	}
	return b
}

func DecodeEntriesFrame(b []byte) (EntriesFrame, error) {
	r := NewReader(b)
	m := EntriesFrame{BeatFrame: r.beat(), Seq: r.Position(), Head: r.LogHead(), Proof: r.Bytes()}
	for n := r.Uvarint(min(maxEntriesAwire, m.Seq)); n > 0 && r.Err == nil; n-- {
		m.Entries = append(m.Entries, r.Bytes())
	}
	return m, r.End()
}

// Oversized reports whether a frame has more than feed.sendNext puts into one.
func (m EntriesFrame) Oversized() bool {
	size := 0
	for i, e := range m.Entries {
		if i >= SyncBatch || size >= SyncBatchSize {
			return true
		}
		size += len(e)
	}
	return false
}

// BeatFrame says up to which entry the server has something to send, and who leads.
type BeatFrame struct {
	Target uint64
	Leader string
	Group  PlainGroup
}

func (m BeatFrame) Append(b []byte) []byte {
	return m.Group.Append(AppendBytes(binary.BigEndian.AppendUint64(b, m.Target), []byte(m.Leader)))
}

func (r *Reader) beat() BeatFrame {
	return BeatFrame{Target: r.Position(), Leader: string(r.Take(int(r.Uvarint(maxLeaderID)))), Group: r.PlainGroup()}
}

func DecodeBeatFrame(b []byte) (BeatFrame, error) {
	r := NewReader(b)
	m := r.beat()
	return m, r.End()
}

// Sizes and times of the sync stream.
const (
	SyncPiece     = 256 << 10   // bytes of state in one frame
	SyncBatch     = 256         // entries in one frame at most
	SyncBatchSize = 1 << 20     // bytes of entries in one frame, beyond the first
	SyncEvery     = time.Second // between frames when nothing happens
)
