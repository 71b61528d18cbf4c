package raftpath

import (
	"encoding/binary"
	"time"
)

// These are the frames with which a node fetches attested state and entries.

// The sync protocol: one request, then frames from the server for as long as
// both want. The first byte of a frame is its kind.
const (
	syncState   byte = 1 // a state follows: stateHeader
	syncData    byte = 2 // a piece of the state's stream
	syncEntries byte = 3 // entriesFrame
	syncBeat    byte = 4 // beatFrame
	syncSize    byte = 5 // the proof of the size of the state that follows
)

// A version begins a request. A server of 7a5c163 refuses sizedVersion as malformed, and its
// clients know no syncSize frame.
const (
	syncVersion  = 2
	sizedVersion = 3
)

// maxLeaderID bounds the peer id in a beat.
const maxLeaderID = 128

// syncRequest says how many entries the asking node has applied, and what it knows
// (raftpath.Prover). The server sends a state if it no longer keeps the next entry, then entries.
type syncRequest struct{ seq, known uint64 }

func (m syncRequest) encode() []byte { return m.encodeAs(syncVersion) }

func (m syncRequest) encodeAs(version byte) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte{version}, m.seq), m.known)
}

func decodeSyncRequest(b []byte) (syncRequest, error) {
	r := newReader(b)
	if version := r.byte(); version != syncVersion && version != sizedVersion {
		r.fail()
	}
	m := syncRequest{seq: r.position(), known: r.u64()}
	return m, r.end()
}

// stateHeader announces a state: its length in bytes, the entry it ends with and that entry's
// number, and the proof of both. Without a raftpath.Prover the length is an estimate.
type stateHeader struct {
	size        int64
	seq         uint64
	last, proof []byte
}

func (m stateHeader) encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{syncState}, uint64(m.size))
	return appendBytes(appendBytes(binary.BigEndian.AppendUint64(b, m.seq), m.last), m.proof)
}

func decodeStateHeader(b []byte) (stateHeader, error) {
	r := newReader(b)
	m := stateHeader{size: int64(r.position()), seq: r.position(), last: r.bytes(), proof: r.bytes()}
	return m, r.end()
}

// entriesFrame carries consecutive entries, the number of the last one, and the decision
// log's head after it with its proof.
type entriesFrame struct {
	beatFrame
	entries [][]byte
	seq     uint64
	head    logHead
	proof   []byte
}

func (m entriesFrame) encode() []byte {
	b := binary.BigEndian.AppendUint64(m.beatFrame.append([]byte{syncEntries}), m.seq)
	b = binary.AppendUvarint(appendBytes(m.head.append(b), m.proof), uint64(len(m.entries)))
	for _, e := range m.entries {
		b = appendBytes(b, e)
	}
	return b
}

func decodeEntriesFrame(b []byte) (entriesFrame, error) {
	r := newReader(b)
	m := entriesFrame{beatFrame: r.beat(), seq: r.position(), head: r.logHead(), proof: r.bytes()}
	for n := r.uvarint(min(maxEntriesAwire, m.seq)); n > 0 && r.err == nil; n-- {
		m.entries = append(m.entries, r.bytes())
	}
	return m, r.end()
}

// oversized reports whether a frame has more than feed.sendNext puts into one.
func (m entriesFrame) oversized() bool {
	size := 0
	for i, e := range m.entries {
		if i >= syncBatch || size >= syncBatchSize {
			return true
		}
		size += len(e)
	}
	return false
}

// beatFrame says up to which entry the server has something to send, and who leads.
type beatFrame struct {
	target uint64
	leader string
	group  plainGroup
}

func (m beatFrame) append(b []byte) []byte {
	return m.group.append(appendBytes(binary.BigEndian.AppendUint64(b, m.target), []byte(m.leader)))
}

func (r *reader) beat() beatFrame {
	return beatFrame{target: r.position(), leader: string(r.take(int(r.uvarint(maxLeaderID)))), group: r.plainGroup()}
}

func decodeBeatFrame(b []byte) (beatFrame, error) {
	r := newReader(b)
	m := r.beat()
	return m, r.end()
}

// Sizes and times of the sync stream.
const (
	syncPiece     = 256 << 10   // bytes of state in one frame
	syncBatch     = 256         // entries in one frame at most
	syncBatchSize = 1 << 20     // bytes of entries in one frame, beyond the first
	syncEvery     = time.Second // between frames when nothing happens
)
