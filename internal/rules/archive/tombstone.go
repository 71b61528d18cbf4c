package archive

import (
	"cmp"
	"encoding/binary"

	"github.com/deliberd/deliberd/machine"
)

// Codes of the refusals for what has left the state, or cannot leave it yet.
const (
	CodeArchived = "archived"
	CodeErased   = "erased"
	CodeNotEnded = "not_ended"
)

// A tombstone stands among a protocol's own keys, in the place of a decision, so that its id is never
// used again. The value is 'a' and the segment's number, or 'e' and the erasure's.
const tombstonePrefix = "\xff"

// BuryArchived leaves the tombstone of an archived decision.
func BuryArchived(tx machine.Tx, id string, segment uint64) error {
	return tx.Put([]byte(tombstonePrefix+id), binary.AppendUvarint([]byte{'a'}, segment))
}

// BuryErased leaves the tombstone of an erased decision.
func BuryErased(tx machine.Tx, id string, erasure uint64) error {
	return tx.Put([]byte(tombstonePrefix+id), binary.AppendUvarint([]byte{'e'}, erasure))
}

// Taken reports whether a protocol has the key of a decision's record, or the tombstone of its id.
func Taken[K machine.Key](tx machine.Tx, key K, id string) (bool, error) {
	if has, err := machine.Has(tx, key); has || err != nil {
		return has, err
	}
	return machine.Has(tx, tombstonePrefix+id)
}

// Missing says why a protocol has no record of a decision: archived, erased, or else notFound.
func Missing(tx machine.Tx, id string, notFound error) error {
	tombstone, err := tx.Get([]byte(tombstonePrefix + id))
	if len(tombstone) == 0 {
		return cmp.Or(err, notFound)
	}
	number, _ := binary.Uvarint(tombstone[1:])
	if tombstone[0] == 'a' {
		return InSegment(number, id)
	}
	return machine.Refuse(CodeErased, "deliberd retention status lists the erasures; the hashes of its events can still be proven",
		"the texts of %s were erased with the operators' approval (erasure %d)", id, number).With("erasure", number)
}

// InSegment refuses something that needs an archived segment.
func InSegment(segment uint64, what string) error {
	return machine.Refuse(CodeArchived, "it can no longer change; to read it, ask a node that has this archive file, or use deliberd archive show",
		"%s is in archive %d", what, segment).With("segment", segment)
}

// Needed is the segment that a refusal of [InSegment] names.
func Needed(err error) (segment uint64, ok bool) {
	if r, refused := machine.IsRefusal(err); refused && r.Code == CodeArchived {
		segment, ok = r.Data["segment"].(uint64)
	}
	return segment, ok
}

// NotEnded refuses to remove a decision that is open.
func NotEnded(id string) error {
	return machine.Refuse(CodeNotEnded, "let it end, or withdraw it", "%s has not ended", id)
}
