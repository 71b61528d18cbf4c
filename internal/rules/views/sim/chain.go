package sim

import (
	"encoding/binary"
	"fmt"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// entry is the end of one log. All logs of a schedule form a tree of entries, each of
// which adds one leaf. Its root is its number in the schedule, not a hash.
type entry struct {
	parent *entry
	head   attest.Head
	epoch  int
	last   bool // it closes the epoch
	writes int  // the log has the clients' writes up to this one
}

// grow appends an entry of an epoch to a log, or with nil makes the genesis.
func (r *run) grow(parent *entry, epoch, writes int) *entry {
	e := &entry{parent: parent, head: attest.Head{Size: 1}, epoch: epoch, writes: writes}
	if parent != nil {
		e.head.Size += parent.head.Size
	}
	e.last = epoch < len(r.handovers) && writes >= r.handovers[epoch].write
	binary.LittleEndian.PutUint32(e.head.Root[:], uint32(len(r.entries)))
	r.entries = append(r.entries, e)
	return e
}

// entryAt is the entry that ends with a head; nil: no log has it.
func (r *run) entryAt(h attest.Head) *entry {
	if i := number(h); i < len(r.entries) && r.entries[i].head == h {
		return r.entries[i]
	}
	return nil
}

func number(h attest.Head) int {
	return int(binary.LittleEndian.Uint16(h.Root[:])) | int(h.Root[2])<<16
}

// at is the log cut to a size.
func (e *entry) at(size uint64) *entry {
	for e != nil && e.head.Size > size {
		e = e.parent
	}
	return e
}

// extends reports whether the log contains an entry.
func (e *entry) extends(o *entry) bool { return e != nil && o != nil && e.at(o.head.Size) == o }

// agrees reports whether one log contains the other.
func (e *entry) agrees(o *entry) bool { return e.extends(o) || o.extends(e) }

func (e *entry) String() string {
	if e == nil {
		return "no entry"
	}
	return headText(e.head)
}

func headText(h attest.Head) string { return fmt.Sprintf("%d#%d", h.Size, number(h)) }

// Root implements [attest.Log].
func (p *node) Root(size uint64) (pbft.Digest, bool) {
	if size == 0 || size > p.tip.head.Size {
		return pbft.Digest{}, false
	}
	return p.tip.at(size).head.Root, true
}

// Consistency implements [attest.Log] with empty proofs: package attest/sim checks real ones.
func (p *node) Consistency(smaller, larger uint64) ([]pbft.Digest, bool) {
	return nil, smaller > 0 && larger <= p.tip.head.Size
}

// Last implements [views.Log].
func (p *node) Last(epoch uint64) attest.Entry {
	e := p.tip.within(int(epoch))
	return attest.Entry{Seq: e.head.Size - 1, Head: e.head, Last: e.last && e.epoch == int(epoch)}
}

// within is the log without the entries of later epochs.
func (e *entry) within(epoch int) *entry {
	for e.epoch > epoch {
		e = e.parent
	}
	return e
}

// Closing implements [views.Log].
func (p *node) Closing(epoch uint64) *attest.Certificate {
	if epoch >= uint64(len(p.closings)) {
		return nil
	}
	return p.closings[epoch]
}
