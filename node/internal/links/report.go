// Package links combines what members say about their connections. It names the pairs that have no
// direct link, and computes how many voters may fail over the links that remain.
package links

import (
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
)

// fingerprint stands for a node's ID. The receiver of a report only compares it with those of its own
// members, so a report can carry no text, and the two nodes need not agree on who the members are.
type fingerprint uint64

func fingerprintOf(id string) fingerprint {
	sum := sha256.Sum256([]byte(id))
	return fingerprint(binary.BigEndian.Uint64(sum[:]))
}

// A Report maps each member that a node reaches to the first hop: the member itself, or a relay.
// It is nil for a node that has sent none.
type Report map[fingerprint]fingerprint

const (
	format     = 1 // the first byte, which also tells an empty report from none
	entrySize  = 16
	maxEntries = 4096
)

// Add notes that a member is reached through a relay, or directly if via is empty.
func (r Report) Add(id, via string) {
	if via == "" {
		via = id
	}
	r[fingerprintOf(id)] = fingerprintOf(via)
}

// Encode returns the report as it is sent.
func (r Report) Encode() []byte {
	b := []byte{format}
	for _, member := range slices.Sorted(maps.Keys(r)) {
		b = binary.BigEndian.AppendUint64(b, uint64(member))
		b = binary.BigEndian.AppendUint64(b, uint64(r[member]))
	}
	return b
}

// Decode returns nil for anything but a report.
func Decode(b []byte) Report {
	if len(b)%entrySize != 1 || b[0] != format || len(b)/entrySize > maxEntries {
		return nil
	}
	r := Report{}
	for entry := range slices.Chunk(b[1:], entrySize) {
		r[fingerprint(binary.BigEndian.Uint64(entry))] = fingerprint(binary.BigEndian.Uint64(entry[8:]))
	}
	return r
}
