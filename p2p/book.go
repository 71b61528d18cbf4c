package p2p

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/record"
	"github.com/multiformats/go-multiaddr"
)

// maxRecordAddrs bounds the addresses in a record, as the log bounds a member's.
const maxRecordAddrs = 16

// book is where peers may be found. Its three sources add up, so a wrong address from one
// never hides a right one from another. A connection proves who is at an address.
type book struct {
	mu      sync.Mutex
	told    map[peer.ID][]multiaddr.Multiaddr // by [Host.SetAddrs]
	records map[peer.ID]signedRecord          // by the peers themselves, this host included
	found   map[string]sighting               // by address: who was last seen at a seed
}

type sighting struct {
	peer peer.ID
	addr multiaddr.Multiaddr
}

// addressRecord is what a node signs about itself, in a libp2p envelope. Anybody can pass it on.
type addressRecord struct {
	Seq   int64    `json:"seq"` // a higher one replaces a lower one
	Addrs []string `json:"addrs"`

	genesis string
}

// Domain implements [record.Record]: a record is valid in one cluster only.
func (r *addressRecord) Domain() string { return "deliberd/addresses/1 " + r.genesis }

// Codec implements [record.Record].
func (*addressRecord) Codec() []byte { return []byte("/deliberd/addresses") }

// MarshalRecord implements [record.Record].
func (r *addressRecord) MarshalRecord() ([]byte, error) { return json.Marshal(r) }

// UnmarshalRecord implements [record.Record].
func (r *addressRecord) UnmarshalRecord(text []byte) error { return json.Unmarshal(text, r) }

// signedRecord is a verified record with its envelope.
type signedRecord struct {
	addressRecord
	envelope []byte
}

// maxEnvelope bounds a signed record: 16 addresses of 255 characters fit.
const maxEnvelope = 5 << 10

// openRecord verifies an envelope, and tells who signed it.
func openRecord(envelope []byte, genesis string) (peer.ID, signedRecord, error) {
	r := signedRecord{addressRecord{genesis: genesis}, envelope}
	if len(envelope) > maxEnvelope {
		return "", r, errors.New("the record is too long")
	}
	e, err := record.ConsumeTypedEnvelope(envelope, &r.addressRecord)
	if err != nil {
		return "", r, err
	}
	if len(r.Addrs) > maxRecordAddrs || slices.ContainsFunc(r.Addrs, func(a string) bool { return CheckDial(a) != nil }) {
		return "", r, errors.New("the record has too many addresses, or one that cannot be dialed")
	}
	signer, err := peer.IDFromPublicKey(e.PublicKey)
	return signer, r, err
}

// sealRecord signs this host's addresses.
func (h *Host) sealRecord(seq int64, addrs []string) (signedRecord, error) {
	r := signedRecord{addressRecord: addressRecord{Seq: seq, Addrs: addrs, genesis: h.cfg.Genesis}}
	e, err := record.Seal(&r.addressRecord, h.h.Peerstore().PrivKey(h.h.ID()))
	if err == nil {
		r.envelope, err = e.Marshal()
	}
	return r, err
}

// publish hands all that the book knows of a peer to libp2p. Names stay names there, and are
// resolved at every dial. Called with book.mu held.
func (h *Host) publish(p peer.ID) {
	addrs := slices.Clone(h.book.told[p])
	for _, text := range h.book.records[p].Addrs {
		if bare, _ := peer.SplitAddr(multiaddr.StringCast(text)); bare != nil { // openRecord has parsed it
			addrs = append(addrs, bare)
		}
	}
	for s := range maps.Values(h.book.found) {
		if s.peer == p {
			addrs = append(addrs, s.addr)
		}
	}
	store := h.h.Peerstore()
	store.ClearAddrs(p)
	store.AddAddrs(p, addrs, peerstore.PermanentAddrTTL)
	h.forgive(p)
}

// maxSightings bounds the book when a seed's name keeps resolving to new addresses.
const maxSightings = 1024

// sight notes who is at a seed's address, and reports whether that is news.
func (h *Host) sight(p peer.ID, seed multiaddr.Multiaddr) bool {
	h.book.mu.Lock()
	defer h.book.mu.Unlock()
	before, known := h.book.found[seed.String()]
	if before.peer == p {
		return false
	}
	if len(h.book.found) >= maxSightings {
		clear(h.book.found)
	}
	bare, _ := peer.SplitAddr(seed)
	h.book.found[seed.String()] = sighting{p, bare}
	if known {
		h.publish(before.peer)
	}
	h.publish(p)
	return true
}

// unsight forgets who was at an address that no longer answers.
func (h *Host) unsight(addr multiaddr.Multiaddr) {
	h.book.mu.Lock()
	defer h.book.mu.Unlock()
	if before, known := h.book.found[addr.String()]; known {
		delete(h.book.found, addr.String())
		h.publish(before.peer)
	}
}

// learn keeps a member's record unless a later one is known, and reports whether it did.
func (h *Host) learn(p peer.ID, r signedRecord) bool {
	h.book.mu.Lock()
	defer h.book.mu.Unlock()
	known, has := h.book.records[p]
	if has && r.Seq <= known.Seq {
		return false
	}
	if p != h.h.ID() {
		h.book.records[p] = r
		h.publish(p)
		return true
	}
	// An earlier run signed this, and the clock has gone back since.
	if own, err := h.sealRecord(r.Seq+1, known.Addrs); err == nil {
		h.book.records[p] = own
	}
	return false
}

// envelopes lists the known records of these peers and of this host.
func (h *Host) envelopes(members []peer.ID) [][]byte {
	h.book.mu.Lock()
	defer h.book.mu.Unlock()
	out := [][]byte{h.book.records[h.h.ID()].envelope}
	for _, p := range members {
		if r, ok := h.book.records[p]; ok {
			out = append(out, r.envelope)
		}
	}
	return out
}
